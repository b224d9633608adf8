using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>Reads the commands of a <see cref="BatchProto"/> in one pass, up to an unknown field.</summary>
internal static class BatchCodec
{
    /// <summary>Reads the next command. Returns false at the end.</summary>
    /// <exception cref="UnsupportedCommandException">The batch has a field of a later version.</exception>
    public static bool Next(ref ProtoReader reader, out ReadOnlySpan<byte> command)
    {
        if (reader.Next(out int field))
        {
            if (field == BatchProto.CommandField)
            {
                command = reader.Bytes();
                return true;
            }

            // If this voter ignored the field, its state could differ from that of other voters.
            throw new UnsupportedCommandException($"field {field} of a batch");
        }

        command = default;
        return false;
    }
}
