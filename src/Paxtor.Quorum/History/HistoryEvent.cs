using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.History;

/// <summary>An event that voters keep in memory for people.</summary>
/// <param name="Id">Its id. It is the same on all voters, except for <see cref="HistoryKind.NamesMoved"/>.</param>
/// <param name="At">When this voter applied it.</param>
/// <param name="Kind">The kind.</param>
/// <param name="Node">The node that it is about; empty if that is not known.</param>
/// <param name="Text">A sentence.</param>
internal sealed record HistoryEvent(string Id, DateTimeOffset At, HistoryKind Kind, string Node, string Text)
{
    /// <summary>The number of its last change on this voter. It is greater than those of all earlier changes.</summary>
    public ulong Number { get; init; }

    /// <summary>Writes it as a field of another message.</summary>
    public void Write(ProtoWriter writer, int field) =>
        new HistoryEventProto(Id, (ulong)At.ToUnixTimeMilliseconds(), Kind, Node, Text).Write(writer, field);

    /// <summary>Reads a <c>HistoryEvent</c> message.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static HistoryEvent Read(ReadOnlySpan<byte> message)
    {
        HistoryEventProto read = HistoryEventProto.Read(message);
        if (read.AtUnixMs > (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
            throw new WireFormatException("an event has an invalid timestamp");
        DateTimeOffset at = DateTimeOffset.FromUnixTimeMilliseconds((long)read.AtUnixMs);
        HistoryKind kind = read.Kind is > HistoryKind.None and <= HistoryKind.Action ? read.Kind : HistoryKind.None;
        return new HistoryEvent(read.Id, at, kind, read.Node, read.Text);
    }
}
