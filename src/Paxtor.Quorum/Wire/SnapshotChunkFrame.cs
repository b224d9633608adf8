using Paxtor.Foundation.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Wire;

internal readonly ref partial struct SnapshotChunkFrame
{
    /// <summary>Writes a part without its bytes. They must follow as the body.</summary>
    public static void WriteHead(
        ProtoWriter writer,
        ulong term,
        RaftSnapshot snapshot,
        long length,
        long offset,
        int dataLength
    )
    {
        new SnapshotChunkFrame(term, snapshot.Index, snapshot.Term).Write(writer);
        foreach (ulong voter in snapshot.Configuration.Voters)
            writer.UInt64(VotersField, voter);
        foreach (ulong learner in snapshot.Configuration.Learners)
            writer.UInt64(LearnersField, learner);
        new SnapshotChunkFrame
        {
            Members = snapshot.Configuration.Data.Span,
            Length = length,
            Offset = offset,
        }.WriteFields(writer);
        FrameHead.BytesLength(writer, DataField, dataLength);
    }

    /// <summary>Returns the description of a part's snapshot. An answer has only its index and term.</summary>
    public RaftSnapshot Describe() =>
        RaftCodec.DescribeSnapshot(
            SnapshotIndex,
            SnapshotTerm,
            Voters.Numbers(),
            Learners.Numbers(),
            Members.ToArray()
        );

    partial void Validate()
    {
        if (SnapshotIndex == 0 || Length < 0 || Offset < 0 || Voters.Count > 64 || Learners.Count > 64)
            throw new WireFormatException("a snapshot chunk is out of range");
        if (Answer == SnapshotAnswer.None)
            _ = Describe(); // throws if the members are invalid
    }
}
