using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Says that one-way messages to a process must wait because its mailbox is nearly full, or that there is room again.
/// It names the process as the messages did.
/// </summary>
/// <param name="Number">The number of the process. 0 when <paramref name="Name"/> is set.</param>
/// <param name="Name">The local name of the process, when <paramref name="Number"/> is 0. Otherwise null.</param>
internal readonly record struct FlowControlFrame(long Number, string? Name)
{
    /// <summary>
    /// Stands for large messages to any process of a node. Older nodes take it for a process, and so ignore it.
    /// </summary>
    public static FlowControlFrame WholeNode => new(long.MaxValue, null);

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer, ProcessFrameKind kind)
    {
        writer.Raw([(byte)kind]);
        writer.Int64(1, Number);
        writer.String(2, Name ?? "");
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static FlowControlFrame Read(ReadOnlySpan<byte> message)
    {
        long number = 0;
        string name = "";
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    number = reader.Int64();
                    break;
                case 2:
                    name = reader.String();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return number >= 0 && (number == 0) == (name.Length > 0)
            ? new FlowControlFrame(number, number == 0 ? name : null)
            : throw new WireFormatException("a mailbox must be identified exactly once");
    }
}

/// <summary>
/// The last frame of a node that stops in order. It says how much of this connection the node has read. So the other
/// node knows which of its requests were not handled.
/// </summary>
/// <param name="Bytes">
/// The bytes that were read since the other side's hello. Each frame counts with the four bytes of its length.
/// </param>
internal readonly record struct ClosingFrame(long Bytes)
{
    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)ProcessFrameKind.Closing]);
        writer.Int64(1, Bytes);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ClosingFrame Read(ReadOnlySpan<byte> message)
    {
        long bytes = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            if (field == 1)
                bytes = reader.Int64();
            else
                reader.Skip();
        }

        return bytes >= 0 ? new ClosingFrame(bytes) : throw new WireFormatException("the amount read is negative");
    }
}
