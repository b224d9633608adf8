using Paxtor.Coordination;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Connections;

/// <summary>
/// The watches of a connection. Changes that find no room in its queue stay in the store's history, and are sent later.
/// </summary>
internal sealed class ConnectionWatches(
    PeerConnection connection,
    Outbox outbox,
    StoreStateMachine machine,
    Action needsRetry
) : IWatchSink
{
    private readonly WatchHub hub = machine.Watches;
    private readonly Dictionary<ulong, StoreWatcher> open = [];
    private readonly List<StoreWatcher> paused = [];
    private readonly List<StoreWatcher> resuming = [];
    private readonly Queue<(ulong Watch, WatchEndReason Reason, long Requested, long Compacted, string Message)> ends =
        new();

    /// <summary>The number of open watches.</summary>
    public int Count => open.Count;

    /// <summary>Whether frames wait for room in the queue.</summary>
    public bool IsBehind => paused.Count > 0 || ends.Count > 0;

    /// <summary>Whether a watch with this id is open.</summary>
    public bool Has(ulong watch) => open.ContainsKey(watch);

    /// <summary>Returns the revision up to which every watch got all its changes.</summary>
    /// <param name="applied">The revision of the store.</param>
    public long NotifiedRevision(long applied)
    {
        long notified = Math.Min(applied, hub.DeliveredRevision);
        foreach (StoreWatcher watcher in paused)
            notified = Math.Min(notified, watcher.NextRevision - 1);
        return notified;
    }

    public void Open(ulong watch, WatchRequest request)
    {
        new WatchEventsFrame { Watch = watch }.WriteHead(outbox.Head, 0);
        if (!outbox.TrySend(connection))
        {
            End(watch, WatchEndReason.Overloaded, "The send queue of the connection is full.");
            return;
        }

        StoreWatcher watcher = hub.Open(request.Range, request.FromRevision, this, watch);
        open.Add(watch, watcher);
        QuorumMetrics.Watches.Add(1);
        hub.Resume(watcher);
    }

    public void Close(ulong watch)
    {
        if (open.Remove(watch, out StoreWatcher? watcher))
            Drop(watcher);
    }

    /// <summary>Closes all watches, because the connection is lost.</summary>
    public void CloseAll()
    {
        paused.Clear();
        foreach (StoreWatcher watcher in open.Values)
            Drop(watcher);
        open.Clear();
        ends.Clear();
    }

    /// <summary>Ends all watches, and sends the reason.</summary>
    public void EndAll(WatchEndReason reason, string message)
    {
        paused.Clear(); // first, so that Drop need not search it
        foreach (StoreWatcher watcher in open.Values)
        {
            Drop(watcher);
            End(watcher.Id, reason, message);
        }

        open.Clear();
    }

    /// <summary>Sends that a watch has ended, or was refused.</summary>
    public void End(ulong watch, WatchEndReason reason, string message, long requested = 0, long compacted = 0)
    {
        ends.Enqueue((watch, reason, requested, compacted, message));
        SendEnds();
        if (ends.Count > 0)
            needsRetry();
    }

    /// <summary>Sends the frames that found no room before.</summary>
    public void Retry()
    {
        SendEnds();
        if (paused.Count == 0)
            return;
        resuming.AddRange(paused);
        paused.Clear();
        foreach (StoreWatcher watcher in resuming)
        {
            if (!watcher.IsClosed)
                hub.Resume(watcher);
        }

        resuming.Clear();
    }

    bool IWatchSink.TryDeliver(StoreWatcher watcher, WatchBatch batch)
    {
        ReadOnlySpan<byte> encoded = batch.Encoded;
        if (encoded.Length > outbox.MaxFrameBytes - 64)
        {
            open.Remove(watcher.Id);
            Drop(watcher);
            End(
                watcher.Id,
                WatchEndReason.Overloaded,
                $"Changes of {encoded.Length} bytes exceed the frame limit of {outbox.MaxFrameBytes} bytes."
            );
            return true;
        }

        long first =
            watcher.Group.Range.IsSingle && batch.Changes is [.., { Kind: WatchEventKind.Delete } removal]
                ? machine.FirstInQueueOf(removal.Record.Key)
                : 0;
        new WatchEventsFrame { Watch = watcher.Id, FirstInQueue = first }.WriteHead(outbox.Head, encoded.Length);
        if (outbox.TrySend(connection, encoded))
            return true;
        paused.Add(watcher);
        needsRetry();
        return false;
    }

    void IWatchSink.OnCompacted(StoreWatcher watcher, long compactedRevision)
    {
        if (open.Remove(watcher.Id))
            QuorumMetrics.Watches.Add(-1);
        End(
            watcher.Id,
            WatchEndReason.Compacted,
            "The changes that the watch needs have been compacted.",
            watcher.NextRevision,
            compactedRevision
        );
    }

    private void Drop(StoreWatcher watcher)
    {
        hub.Close(watcher);
        paused.Remove(watcher);
        QuorumMetrics.Watches.Add(-1);
    }

    private void SendEnds()
    {
        while (ends.TryPeek(out var end))
        {
            WatchEndedFrame frame = new()
            {
                Watch = end.Watch,
                Reason = end.Reason,
                RequestedRevision = end.Requested,
                CompactedRevision = end.Compacted,
                Message = end.Message,
            };
            frame.Write(outbox.Head);
            if (!outbox.TrySend(connection))
                return;
            ends.Dequeue();
        }
    }
}
