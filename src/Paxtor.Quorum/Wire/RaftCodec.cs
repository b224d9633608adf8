using Paxtor.Foundation.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// Encodes and decodes Raft messages, and checks the descriptions of snapshots. A message has a head, which differs for
/// each follower, and a body with the entries, which is encoded once for all followers.
/// </summary>
internal static class RaftCodec
{
    /// <summary>Writes a message without its entries.</summary>
    public static void WriteHead(ProtoWriter writer, in RaftMessage message) =>
        new RaftProto
        {
            Type = (int)message.Type,
            From = message.From,
            To = message.To,
            Term = message.Term,
            LogIndex = message.LogIndex,
            LogTerm = message.LogTerm,
            Commit = message.Commit,
            Context = message.Context,
            RejectHint = message.RejectHint,
            Reject = message.Reject,
            Transfer = message.Transfer,
        }.Write(writer);

    /// <summary>
    /// Writes the entries, without their indexes. The first index is <see cref="RaftMessage.LogIndex"/> + 1.
    /// </summary>
    public static void WriteEntries(ProtoWriter writer, ReadOnlySpan<RaftEntry> entries)
    {
        foreach (ref readonly RaftEntry entry in entries)
            new RaftEntryProto(entry.Term, (int)entry.Kind, entry.Data.Span).Write(writer, RaftProto.EntriesField);
    }

    /// <summary>Reads a frame, without the byte of its kind. The data of the entries are slices of one copy.</summary>
    /// <exception cref="WireFormatException">The bytes are not a message, or the core would refuse it.</exception>
    public static RaftMessage Read(ReadOnlySpan<byte> message)
    {
        RaftProto raft = RaftProto.Read(message);
        if (raft.Type is <= 0 or > (int)RaftMessageType.CommitNotice or (int)RaftMessageType.InstallSnapshot)
            throw new WireFormatException("a Raft message has a type that is not sent in a frame of its own");
        return new RaftMessage
        {
            Type = (RaftMessageType)raft.Type,
            From = raft.From,
            To = raft.To,
            Term = raft.Term,
            LogIndex = raft.LogIndex,
            LogTerm = raft.LogTerm,
            Commit = raft.Commit,
            Context = raft.Context,
            RejectHint = raft.RejectHint,
            Reject = raft.Reject,
            Transfer = raft.Transfer,
            Entries = raft.Entries.Count == 0 ? null : ReadEntries(raft, message),
        };
    }

    /// <summary>Makes the description of a snapshot that was read from a file or from another voter.</summary>
    /// <param name="index">The last entry in it.</param>
    /// <param name="term">The term of that entry.</param>
    /// <param name="voters">The ids of the voters.</param>
    /// <param name="learners">The ids of the learners.</param>
    /// <param name="members">The data of the configuration; empty if the cluster never changed its members.</param>
    /// <exception cref="WireFormatException">The list of voters is invalid.</exception>
    public static RaftSnapshot DescribeSnapshot(
        ulong index,
        ulong term,
        ulong[] voters,
        ulong[] learners,
        ReadOnlyMemory<byte> members
    )
    {
        try
        {
            RaftConfiguration configuration = new(voters, learners, members);
            if (!members.IsEmpty && !QuorumMembers.ReadConfiguration(members).Equals(configuration))
                throw new WireFormatException("a snapshot has two membership lists");
            return new RaftSnapshot(index, term, configuration);
        }
        catch (ArgumentException e)
        {
            throw new WireFormatException("a snapshot's configuration is invalid", e);
        }
    }

    private static RaftEntry[] ReadEntries(in RaftProto raft, ReadOnlySpan<byte> message)
    {
        if (raft.Type != (int)RaftMessageType.Append)
            throw new WireFormatException("a Raft message that is not an append has entries");
        if (raft.LogIndex > ulong.MaxValue - (ulong)raft.Entries.Count)
            throw new WireFormatException("an append has an invalid log position");
        ReadOnlyMemory<byte> copy = message.ToArray();
        RaftEntry[] entries = new RaftEntry[raft.Entries.Count];
        int i = 0;
        foreach (ReadOnlySpan<byte> bytes in raft.Entries)
        {
            RaftEntryProto entry = RaftEntryProto.Read(bytes);
            if (entry.Kind is < 0 or > (int)RaftEntryKind.Configuration)
                throw new WireFormatException("an entry is of a kind that this version does not know");
            if (entry.Term < (i == 0 ? raft.LogTerm : entries[i - 1].Term) || entry.Term > raft.Term)
                throw new WireFormatException("the terms of an append decrease, or exceed the sender's term");
            ReadOnlyMemory<byte> data = message.Overlaps(entry.Data, out int at)
                ? copy.Slice(at, entry.Data.Length)
                : default;
            entries[i] = new RaftEntry(raft.LogIndex + 1 + (ulong)i, entry.Term, (RaftEntryKind)entry.Kind, data);
            i++;
        }

        return entries;
    }
}
