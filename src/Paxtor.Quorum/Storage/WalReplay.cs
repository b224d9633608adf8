using Paxtor.Foundation.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>Reads the records of the log in order, and calculates the state that they result in.</summary>
internal sealed class WalReplay
{
    private readonly List<RaftEntry> entries = [];

    public RaftHardState HardState { get; private set; }

    public ulong MarkIndex { get; private set; }

    public ulong MarkTerm { get; private set; }

    /// <summary>The index of the first entry; <see cref="LastIndex"/> + 1 if there is none.</summary>
    public ulong FirstIndex { get; private set; } = 1;

    public ulong LastIndex { get; private set; }

    /// <summary>The next segment, if the last record is a seal; otherwise 0.</summary>
    public ulong SealedBy { get; private set; }

    /// <summary>The highest index of an entry in the last segment, including replaced entries.</summary>
    public ulong SegmentMaxIndex { get; private set; }

    /// <summary>Whether the last segment had a mark that made the earlier log void.</summary>
    public bool SegmentWasReset { get; private set; }

    /// <summary>The number of records in the last segment, without its header.</summary>
    public int SegmentRecords { get; private set; }

    /// <summary>The entries from <see cref="FirstIndex"/> on.</summary>
    public IReadOnlyList<RaftEntry> Entries => entries;

    /// <summary>Reads the records of a segment.</summary>
    public void Read(WalSegmentReader segment, bool isFirst)
    {
        SegmentMaxIndex = 0;
        SegmentRecords = 0;
        SegmentWasReset = false;
        SealedBy = 0;
        try
        {
            var reader = new ProtoReader(segment.Stream.Span);
            while (reader.Next(out int kind))
            {
                ReadOnlyMemory<byte> body = ProtoReader.Slice(segment.Stream, reader.Bytes());
                if (SealedBy != 0)
                    throw segment.Damaged(segment.End, "records follow the seal of the segment");
                if (kind == WalGroupProto.HeaderField)
                {
                    ReadHeader(segment, WalHeader.Read(body.Span), isFirst);
                    continue;
                }

                SegmentRecords++;
                ReadRecord(segment, kind, body);
            }
        }
        catch (WireFormatException e)
        {
            throw segment.Unreadable(e);
        }
    }

    private void ReadHeader(WalSegmentReader segment, in WalHeader header, bool isFirst)
    {
        if (isFirst)
        {
            HardState = header.HardState;
            MarkIndex = header.MarkIndex;
            MarkTerm = header.MarkTerm;
            LastIndex = header.LastIndex;
            FirstIndex = LastIndex + 1;
        }
        else if (
            header.HardState != HardState
            || header.MarkIndex != MarkIndex
            || header.MarkTerm != MarkTerm
            || header.LastIndex != LastIndex
        )
        {
            throw segment.Damaged(0, "the segment's header contradicts the segments before it");
        }
    }

    private void ReadRecord(WalSegmentReader segment, int kind, ReadOnlyMemory<byte> body)
    {
        switch (kind)
        {
            case WalGroupProto.HardStateField:
                WalHardStateProto state = WalHardStateProto.Read(body.Span);
                if (state.Term < HardState.Term)
                    throw segment.Damaged(segment.End, $"the term decreases from {HardState.Term} to {state.Term}");
                HardState = new RaftHardState(state.Term, state.Vote);
                break;
            case WalGroupProto.EntryField:
                ReadEntry(segment, WalRecords.ReadEntry(body));
                break;
            case WalGroupProto.MarkField:
                WalMarkProto mark = WalMarkProto.Read(body.Span);
                ReadMark(segment, mark.Index, mark.Term, mark.Reset);
                break;
            case WalGroupProto.SealField:
                SealedBy = WalSealProto.Read(body.Span).NextSequence;
                break;
            default:
                throw new WireFormatException($"it has a record of kind {kind}, which this version does not know");
        }
    }

    private void ReadEntry(WalSegmentReader segment, in RaftEntry entry)
    {
        if (entry.Index > LastIndex + 1 || entry.Index <= MarkIndex)
            throw segment.Damaged(
                segment.End,
                $"entry {entry.Index} follows entry {LastIndex} and a snapshot of {MarkIndex}"
            );
        if (entry.Index < FirstIndex)
        {
            entries.Clear();
            FirstIndex = entry.Index;
        }
        else if (entry.Index <= LastIndex)
        {
            int keep = (int)(entry.Index - FirstIndex);
            entries.RemoveRange(keep, entries.Count - keep);
        }

        entries.Add(entry);
        LastIndex = entry.Index;
        SegmentMaxIndex = Math.Max(SegmentMaxIndex, entry.Index);
    }

    private void ReadMark(WalSegmentReader segment, ulong index, ulong term, bool reset)
    {
        if (index <= MarkIndex || (!reset && index > LastIndex))
            throw segment.Damaged(
                segment.End,
                $"a snapshot of {index} is marked after one of {MarkIndex}, in a log that ends at {LastIndex}"
            );
        MarkIndex = index;
        MarkTerm = term;
        if (!reset)
            return;
        entries.Clear();
        LastIndex = index;
        FirstIndex = index + 1;
        SegmentMaxIndex = 0;
        SegmentWasReset = true;
    }
}
