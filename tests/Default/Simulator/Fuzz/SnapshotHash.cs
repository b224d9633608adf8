using System.Buffers.Binary;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.StateMachine;

namespace Fuzz;

/// <summary>Gives a snapshot the hash of what it holds, so that the fuzzer gets behind the check of it.</summary>
internal static class SnapshotHash
{
    /// <exception cref="WireFormatException">It is malformed before the hash would be looked at.</exception>
    public static byte[] Corrected(byte[] snapshot)
    {
        byte[] corrected = [.. snapshot];
        ulong sum = 0;
        long revision = 0,
            grants = 0;
        int hashAt = -1;
        ProtoReader reader = new(snapshot);
        while (reader.Next(out int field))
        {
            ReadOnlySpan<byte> bytes = reader.Bytes();
            int start = reader.Position - bytes.Length;
            if (field == 3)
            {
                sum += StateHasher.Of(RecordCodec.ReadRecord(bytes));
                continue;
            }

            ProtoReader inner = new(bytes);
            long first = 0,
                second = 0,
                third = 0;
            while ((field is 1 or 2) && inner.Next(out int part))
            {
                switch (part)
                {
                    case 1:
                        first = inner.Int64();
                        break;
                    case 2:
                        second = inner.Int64();
                        break;
                    case 3:
                        third = inner.Int64();
                        break;
                    case 5 when inner.WireType == 1:
                        inner.Fixed64();
                        hashAt = start + inner.Position - 8;
                        break;
                    default:
                        inner.Skip();
                        break;
                }
            }

            if (field == 1)
                (revision, grants) = (second, third);
            else if (field == 2)
                sum += StateHasher.Of(new LeaseRecord(first, second, third));
        }

        if (hashAt >= 0)
            BinaryPrimitives.WriteUInt64LittleEndian(corrected.AsSpan(hashAt), StateHasher.Of(sum, revision, grants));
        return corrected;
    }
}
