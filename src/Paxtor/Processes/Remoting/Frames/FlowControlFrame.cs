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
    /// <summary>Stands for large messages to any process of a node.</summary>
    public static FlowControlFrame WholeNode => new(long.MaxValue, null);

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer, ProcessFrameKind kind)
    {
        writer.Raw([(byte)kind]);
        new BusyProto(Number, Name).WriteFields(writer);
    }

    /// <summary>Reads a frame without its first byte.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static FlowControlFrame Read(ReadOnlySpan<byte> message)
    {
        BusyProto read = BusyProto.Read(message);
        return read.Number >= 0 && (read.Number == 0) == (read.Name.Length > 0)
            ? new FlowControlFrame(read.Number, read.Number == 0 ? read.Name : null)
            : throw new WireFormatException("a mailbox must be identified exactly once");
    }
}
