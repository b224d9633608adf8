using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>A message that etcd sent on a watch stream.</summary>
internal sealed record WatchAnswer(
    ResponseHeader Header,
    long WatchId,
    bool IsCreated,
    bool IsCanceled,
    long CompactRevision,
    string CancelReason,
    List<WatchEvent> Events
)
{
    /// <summary>Whether the message held changes, even if all of them were left out.</summary>
    public bool HasEvents { get; init; }
}

/// <summary>Writes and reads the messages of watch streams.</summary>
internal sealed class WatchCodec(KeySpace keys, TransactionReader items)
{
    private readonly ProtoWriter writer = new(256);

    /// <summary>A framed request to begin a watch.</summary>
    public byte[] WriteCreate(long watchId, KeyRange range, long fromRevision)
    {
        writer.Clear();
        // A watch of an empty range never gets a change, but it must learn when its revision is compacted.
        (byte[] key, byte[] end) = KeySpace.IsEmpty(range)
            ? (keys.NoKey, [])
            : (keys.Outer(range.Start), keys.OuterEnd(range));
        WatchCreateRequestProto request = new(key, end, fromRevision, progressNotify: true, watchId);
        request.Write(writer, WatchRequestProto.CreateRequestField);
        return GrpcFrame.Of(writer);
    }

    /// <summary>A framed request to end a watch.</summary>
    public byte[] WriteCancel(long watchId)
    {
        writer.Clear();
        new WatchCancelRequestProto(watchId).Write(writer, WatchRequestProto.CancelRequestField);
        return GrpcFrame.Of(writer);
    }

    /// <summary>Reads a message. Changes before the watch's first revision are left out.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public WatchAnswer Read(byte[] answer, Func<long, long> firstRevisionOf)
    {
        WatchResponseProto read = WatchResponseProto.Read(answer);
        ResponseHeader header = ResponseHeader.Read(read.Header);
        // It may stand in the place of changes. A compaction has no revision, and a proxy confirms with the id 0.
        if (!read.Created && (read.WatchId == 0 || (!read.Canceled && header.Revision <= 0)))
            throw new WireFormatException("a message of a watch is empty or incomplete");
        List<WatchEvent> events = [];
        long first = read.Events.Count > 0 ? firstRevisionOf(read.WatchId) : long.MaxValue;
        foreach (ReadOnlySpan<byte> bytes in first < long.MaxValue ? read.Events : default)
        {
            EventProto change = EventProto.Read(bytes);
            WatchEventKind kind = (WatchEventKind)change.Type;
            if (!change.HasKv || kind is not (WatchEventKind.Put or WatchEventKind.Delete))
                throw new WireFormatException("a change has no key, or an unknown type");
            KeyValue item = items.ReadItem(change.Kv, answer);
            if (item.ModRevision >= first)
                events.Add(new WatchEvent(kind, item));
        }

        return new(header, read.WatchId, read.Created, read.Canceled, read.CompactRevision, read.CancelReason, events)
        {
            HasEvents = read.Events.Count > 0,
        };
    }
}
