using Paxtor.Foundation.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>Writes and reads the records of the log; see <see cref="WalGroupProto"/>.</summary>
internal static class WalRecords
{
    /// <summary>The maximum size of a record besides the data of its entry.</summary>
    public const int OverheadBytesMax = 128;

    public static void WriteHardState(ProtoWriter writer, in RaftHardState state) =>
        new WalHardStateProto(state.Term, state.Vote).Write(writer, WalGroupProto.HardStateField);

    public static void WriteEntry(ProtoWriter writer, in RaftEntry entry)
    {
        WalEntryProto record = new(entry.Index, entry.Term, (ulong)entry.Kind, entry.Data.Span);
        record.Write(writer, WalGroupProto.EntryField);
    }

    public static void WriteMark(ProtoWriter writer, ulong index, ulong term, bool reset) =>
        new WalMarkProto(index, term, reset).Write(writer, WalGroupProto.MarkField);

    public static void WriteSeal(ProtoWriter writer, ulong nextSequence) =>
        new WalSealProto(nextSequence).Write(writer, WalGroupProto.SealField);

    /// <summary>Reads an entry. Its data is a slice of <paramref name="body"/>.</summary>
    public static RaftEntry ReadEntry(ReadOnlyMemory<byte> body)
    {
        WalEntryProto entry = WalEntryProto.Read(body.Span);
        if (entry.Kind > byte.MaxValue || !Enum.IsDefined((RaftEntryKind)entry.Kind))
            throw new WireFormatException(
                $"entry {entry.Index} is of kind {entry.Kind}, which this version does not know"
            );
        return new RaftEntry(entry.Index, entry.Term, (RaftEntryKind)entry.Kind, ProtoReader.Slice(body, entry.Data));
    }
}

internal readonly ref partial struct WalHeader
{
    public const int CurrentFormat = 1;

    public Id128 ClusterId => new(ClusterHigh, ClusterLow);

    public RaftHardState HardState => new(Term, Vote);

    partial void Validate()
    {
        if (Format != CurrentFormat)
            throw new WireFormatException(
                $"the log has format {Format}, and this version reads format {CurrentFormat}"
            );
    }
}
