using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Storage;
using Paxtor.Raft;

namespace Paxtor.Quorum.Wire;

/// <summary>The answers to a part of a snapshot. The numbers are part of the wire format.</summary>
internal enum SnapshotAnswer
{
    /// <summary>The frame is a part, not an answer.</summary>
    None = 0,

    /// <summary>The receiver has all bytes below the offset.</summary>
    Continue = 1,

    /// <summary>The receiver has the whole snapshot.</summary>
    Done = 2,

    /// <summary>The receiver does not need the snapshot, or it is too large.</summary>
    Refused = 3,
}

/// <summary>A part of a snapshot for a follower, or the answer to one.</summary>
internal readonly ref struct SnapshotChunkFrame
{
    /// <summary>The term of the InstallSnapshot message.</summary>
    public ulong Term { get; init; }

    /// <summary>The description of the snapshot; null in an answer, which has only index and term.</summary>
    public RaftSnapshot? Snapshot { get; init; }

    /// <summary>The last entry in the snapshot.</summary>
    public ulong SnapshotIndex { get; init; }

    /// <summary>The term of that entry.</summary>
    public ulong SnapshotTerm { get; init; }

    /// <summary>The length of the whole snapshot in bytes.</summary>
    public long Length { get; init; }

    /// <summary>The offset of <see cref="Data"/>. In an answer, the offset of the next part.</summary>
    public long Offset { get; init; }

    /// <summary>The bytes of the part. A slice of the received frame.</summary>
    public ReadOnlySpan<byte> Data { get; init; }

    /// <summary>The answer; <see cref="SnapshotAnswer.None"/> if this is a part.</summary>
    public SnapshotAnswer Answer { get; init; }

    /// <summary>Writes the frame without the bytes of the data. They must follow as the body.</summary>
    public void WriteHead(ProtoWriter writer, int dataLength)
    {
        writer.Raw([(byte)FrameKind.SnapshotChunk]);
        writer.UInt64(1, Term);
        writer.UInt64(2, Snapshot?.Index ?? SnapshotIndex);
        writer.UInt64(3, Snapshot?.Term ?? SnapshotTerm);
        if (Snapshot is not null)
        {
            foreach (ulong voter in Snapshot.Configuration.Voters)
                writer.UInt64(4, voter);
            foreach (ulong learner in Snapshot.Configuration.Learners)
                writer.UInt64(5, learner);
            writer.Bytes(10, Snapshot.Configuration.Data.Span);
        }

        writer.Int64(6, Length);
        writer.Int64(7, Offset);
        writer.UInt64(9, (ulong)Answer);
        FrameHead.BytesLength(writer, 8, dataLength);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static SnapshotChunkFrame Read(ReadOnlySpan<byte> message)
    {
        ulong term = 0,
            index = 0,
            snapshotTerm = 0;
        long length = 0,
            offset = 0;
        int answer = 0;
        List<ulong> voters = [],
            learners = [];
        ReadOnlySpan<byte> data = default;
        byte[] members = [];
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    term = reader.UInt64();
                    break;
                case 2:
                    index = reader.UInt64();
                    break;
                case 3:
                    snapshotTerm = reader.UInt64();
                    break;
                case 4:
                    voters.Add(reader.UInt64());
                    break;
                case 5:
                    learners.Add(reader.UInt64());
                    break;
                case 6:
                    length = reader.Int64();
                    break;
                case 7:
                    offset = reader.Int64();
                    break;
                case 8:
                    data = reader.Bytes();
                    break;
                case 9:
                    answer = reader.Int32();
                    break;
                case 10:
                    members = reader.Bytes().ToArray();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (index == 0 || length < 0 || offset < 0 || voters.Count > 64 || learners.Count > 64)
            throw new WireFormatException("a snapshot chunk is out of range");
        return new SnapshotChunkFrame
        {
            Term = term,
            SnapshotIndex = index,
            SnapshotTerm = snapshotTerm,
            Snapshot =
                answer == (int)SnapshotAnswer.None
                    ? SnapshotFormat.Describe(index, snapshotTerm, voters, learners, members)
                    : null,
            Length = length,
            Offset = offset,
            Data = data,
            Answer = (SnapshotAnswer)answer,
        };
    }
}
