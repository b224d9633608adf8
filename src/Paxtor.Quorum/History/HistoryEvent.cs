using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.History;

/// <summary>The kinds of events. The numbers are part of the wire format.</summary>
internal enum HistoryKind
{
    /// <summary>A kind of a later version.</summary>
    None = 0,

    /// <summary>Another voter leads.</summary>
    Election = 1,

    /// <summary>The session of a node has ended.</summary>
    SessionEnded = 2,

    /// <summary>A node has begun a session.</summary>
    NodeJoined = 3,

    /// <summary>Names have moved from one node to another.</summary>
    NamesMoved = 4,

    /// <summary>A node votes from now on, or no longer.</summary>
    VotersChanged = 5,

    /// <summary>An operator has changed something.</summary>
    Action = 6,
}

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

    /// <summary>Writes a <c>HistoryEvent</c> message of quorum.proto.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.String(1, Id);
        writer.UInt64(2, (ulong)At.ToUnixTimeMilliseconds());
        writer.UInt64(3, (ulong)Kind);
        writer.String(4, Node);
        writer.String(5, Text);
    }

    /// <summary>Reads a <c>HistoryEvent</c> message.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static HistoryEvent Read(ReadOnlySpan<byte> message)
    {
        string id = "",
            node = "",
            text = "";
        long at = 0;
        int kind = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    id = reader.String();
                    break;
                case 2:
                    at = reader.Int64();
                    break;
                case 3:
                    kind = reader.Int32();
                    break;
                case 4:
                    node = reader.String();
                    break;
                case 5:
                    text = reader.String();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (at < 0 || at > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
            throw new WireFormatException("an event has an invalid timestamp");
        return new HistoryEvent(
            id,
            DateTimeOffset.FromUnixTimeMilliseconds(at),
            kind is > 0 and <= (int)HistoryKind.Action ? (HistoryKind)kind : HistoryKind.None,
            node,
            text
        );
    }
}
