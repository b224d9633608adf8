using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>The reasons for the end of a watch. The numbers are part of the wire format.</summary>
internal enum WatchEndReason
{
    /// <summary>No reason that this version knows.</summary>
    None = 0,

    /// <summary>The changes are no longer kept. The client must read the keys, and begin a new watch.</summary>
    Compacted = 1,

    /// <summary>
    /// This voter has no quorum. The client continues on another voter, after the last reported revision.
    /// </summary>
    NoQuorum = 2,

    /// <summary>
    /// There are too many watches, or the client reads too slowly. It may continue later, after the last reported
    /// revision.
    /// </summary>
    Overloaded = 3,

    /// <summary>The request is invalid.</summary>
    Invalid = 4,
}

/// <summary>Client to voter: opens a watch. The span is a slice of the received frame.</summary>
internal readonly ref struct WatchOpenFrame
{
    /// <summary>The id that the client gave it. It is used only once on a connection.</summary>
    public ulong Watch { get; init; }

    /// <summary>The keys and the first revision, as <see cref="StoreCodec.WriteWatchRequest"/> writes them.</summary>
    public ReadOnlySpan<byte> Target { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)FrameKind.WatchOpen]);
        writer.UInt64(1, Watch);
        writer.Bytes(2, Target);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static WatchOpenFrame Read(ReadOnlySpan<byte> message)
    {
        ulong watch = 0;
        ReadOnlySpan<byte> target = default;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    watch = reader.UInt64();
                    break;
                case 2:
                    target = reader.Bytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new WatchOpenFrame { Watch = watch, Target = target };
    }
}

/// <summary>Client to voter: closes a watch.</summary>
internal readonly ref struct WatchCloseFrame
{
    /// <summary>The watch.</summary>
    public ulong Watch { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)FrameKind.WatchClose]);
        writer.UInt64(1, Watch);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static WatchCloseFrame Read(ReadOnlySpan<byte> message)
    {
        ulong watch = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            if (field == 1)
                watch = reader.UInt64();
            else
                reader.Skip();
        }

        return new WatchCloseFrame { Watch = watch };
    }
}

/// <summary>Voter to client: changes for a watch. The span is a slice of the received frame.</summary>
internal readonly ref struct WatchEventsFrame
{
    /// <summary>The watch.</summary>
    public ulong Watch { get; init; }

    /// <summary>
    /// The changes, and the revision up to which all changes are reported; see
    /// <see cref="StoreCodec.ReadWatchEvents"/>. The first frame of a watch is empty, and confirms the watch. Only
    /// after it, <see cref="VoterStatusFrame.WatchRevision"/> applies to the watch. Otherwise a status from before the
    /// voter had the watch could make the client skip changes.
    /// </summary>
    public ReadOnlySpan<byte> Payload { get; init; }

    /// <summary>
    /// If the watched key is a removed entry of a lock's queue: the create revision of the first entry now. Otherwise,
    /// and from older voters, 0.
    /// </summary>
    public long FirstInQueue { get; init; }

    /// <summary>Writes the frame without the bytes of the payload. They must follow as the body.</summary>
    public void WriteHead(ProtoWriter writer, int payloadLength)
    {
        writer.Raw([(byte)FrameKind.WatchEvents]);
        writer.UInt64(1, Watch);
        writer.Int64(3, FirstInQueue);
        FrameHead.BytesLength(writer, 2, payloadLength);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static WatchEventsFrame Read(ReadOnlySpan<byte> message)
    {
        ulong watch = 0;
        long first = 0;
        ReadOnlySpan<byte> payload = default;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    watch = reader.UInt64();
                    break;
                case 2:
                    payload = reader.Bytes();
                    break;
                case 3:
                    first = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new WatchEventsFrame
        {
            Watch = watch,
            Payload = payload,
            FirstInQueue = first,
        };
    }
}

/// <summary>Voter to client: a watch has ended.</summary>
internal readonly ref struct WatchEndedFrame
{
    /// <summary>The watch.</summary>
    public ulong Watch { get; init; }

    /// <summary>The reason.</summary>
    public WatchEndReason Reason { get; init; }

    /// <summary>Compacted: the requested revision.</summary>
    public long RequestedRevision { get; init; }

    /// <summary>Compacted: the last revision that was compacted.</summary>
    public long CompactedRevision { get; init; }

    /// <summary>The error message, or null.</summary>
    public string? Message { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)FrameKind.WatchEnded]);
        writer.UInt64(1, Watch);
        writer.UInt64(2, (ulong)Reason);
        writer.Int64(3, RequestedRevision);
        writer.Int64(4, CompactedRevision);
        if (Message is not null)
            writer.String(5, Message);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static WatchEndedFrame Read(ReadOnlySpan<byte> message)
    {
        ulong watch = 0;
        int reason = 0;
        long requested = 0,
            compacted = 0;
        string? text = null;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    watch = reader.UInt64();
                    break;
                case 2:
                    reason = reader.Int32();
                    break;
                case 3:
                    requested = reader.Int64();
                    break;
                case 4:
                    compacted = reader.Int64();
                    break;
                case 5:
                    text = reader.String();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new WatchEndedFrame
        {
            Watch = watch,
            Reason = (WatchEndReason)reason,
            RequestedRevision = requested,
            CompactedRevision = compacted,
            Message = text,
        };
    }
}
