using Paxtor.Foundation.Wire;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Backup;

/// <summary>The content of the data directory of a stopped voter.</summary>
/// <param name="Identity">The voter and its cluster.</param>
/// <param name="Members">The members of the cluster, by the newest list in the log.</param>
/// <param name="LastTerm">The term of the last entry of the log.</param>
/// <param name="LastIndex">The index of that entry.</param>
/// <param name="State">The state after that entry.</param>
internal sealed record VoterDirectory(
    StoredIdentity Identity,
    QuorumMembers Members,
    ulong LastTerm,
    ulong LastIndex,
    StoreSnapshot State
)
{
    /// <summary>The names of the voters.</summary>
    public IEnumerable<string> Voters => Members.Members.Where(static m => m.IsVoter).Select(static m => m.Name);
}

/// <summary>
/// Reads the data directory of a stopped voter. It changes no file, unless it must finish an interrupted recovery.
/// </summary>
internal static class VoterDirectoryReader
{
    /// <summary>
    /// Reads the state after the last entry in the voter's log. Other voters may have more entries. The last entries
    /// here may not be committed; they are applied all the same.
    /// </summary>
    /// <param name="directory">The data directory.</param>
    /// <exception cref="StorageException">The directory is not that of a voter, is damaged, or is in use.</exception>
    public static VoterDirectory Read(string directory)
    {
        if (!Directory.Exists(directory))
            throw new StorageException($"The directory {directory} does not exist.");
        return Read(PhysicalDisk.OpenDirectory(directory), new StorageOptions());
    }

    /// <inheritdoc cref="Read(string)"/>
    /// <param name="disk">The data directory. This method locks and disposes it.</param>
    /// <param name="options">The limits of the storage.</param>
    public static VoterDirectory Read(IDisk disk, StorageOptions options)
    {
        using IDisk owned = disk;
        Lock(disk, options);
        return ReadLocked(disk, options);
    }

    /// <summary>Locks a directory, unless it is refused before it has a lock file.</summary>
    public static void Lock(IDisk disk, StorageOptions options)
    {
        VoterStorage.Lock(disk, () => ReadLocked(disk, options));
        DirectoryReplacement.Finish(disk);
    }

    /// <summary>Reads a directory after <see cref="Lock"/>.</summary>
    public static VoterDirectory ReadLocked(IDisk disk, StorageOptions options)
    {
        if (IdentityStore.Load(disk) is not { State: FormationState.Formed, IsRemoved: false } identity)
            throw new StorageException(
                $"The directory {disk.Directory} is not the data directory of a voter: it contains no data."
            );
        StoredLog recovered = new(disk, options, identity);
        StoreStateMachine machine = new(new StoreStateMachineOptions());
        if (recovered.Snapshot is { } snapshot)
            machine.Restore(snapshot.Chunks);
        try
        {
            foreach (RaftEntry entry in recovered.Entries)
                Apply(machine, entry);
        }
        catch (UnsupportedCommandException e)
        {
            throw new StorageException(
                $"The log in {disk.Directory} was written by a newer version: {e.Message} Use that version or a later "
                    + "one.",
                e
            );
        }

        (ulong term, ulong index) = recovered.Entries is [.., var last]
            ? (last.Term, last.Index)
            : (recovered.Snapshot?.Meta.Term ?? 0, recovered.Snapshot?.Meta.Index ?? 0);
        return new VoterDirectory(identity, MembersOf(identity, recovered), term, index, machine.Capture());
    }

    private static QuorumMembers MembersOf(StoredIdentity identity, StoredLog recovered)
    {
        RaftConfiguration first = identity.Joined.IsEmpty
            ? new RaftConfiguration(identity.Voters.Select(static v => v.Id))
            : QuorumMembers.ReadConfiguration(identity.Joined);
        RaftConfiguration newest = recovered.Snapshot?.Meta.Configuration ?? first;
        foreach (RaftEntry entry in recovered.Entries)
        {
            if (entry.Kind == RaftEntryKind.Configuration)
                newest = QuorumMembers.ReadConfiguration(entry.Data);
        }

        return identity.MembersIn(newest);
    }

    private static void Apply(StoreStateMachine machine, in RaftEntry entry)
    {
        if (entry.Kind != RaftEntryKind.Normal)
            return;
        ProtoReader reader = new(entry.Data.Span);
        while (BatchCodec.Next(ref reader, out ReadOnlySpan<byte> command))
            machine.Apply(command, entry.Term, null);
    }
}
