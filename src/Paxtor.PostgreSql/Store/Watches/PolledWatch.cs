using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>One watch of a <see cref="WatchSet"/>, which picks its events from each poll.</summary>
[OnLoop]
internal sealed class PolledWatch(WatchSet set, WatchRequest request, IWatchObserver observer) : IWatch
{
    private readonly int keyHash = request.Range.Start.GetHashCode();
    private bool ended;

    public KeyGroups Groups { get; } = KeyGrouping.OfRange(request.Range);

    /// <summary>The first revision that was not reported.</summary>
    public long NextRevision { get; private set; } = request.FromRevision;

    private KeyRange Range => request.Range;

    public bool MayHaveEvents(ChangeHint hint)
    {
        if (hint.Revision < NextRevision || (Groups & hint.Groups) == KeyGroups.None)
            return false;
        return !Range.IsSingle || hint.Keys is null || hint.Keys.Contains(keyHash);
    }

    /// <summary>Reports its new events, and returns whether there were any.</summary>
    public bool Report(PollResult poll, ILookup<int, KeyValue> changesByHash)
    {
        if (NextRevision <= poll.Compacted)
            End(new CompactedException(NextRevision, poll.Compacted));
        if (ended)
            return false;

        List<WatchEvent>? events = FindEvents(Range.IsSingle ? changesByHash[keyHash] : poll.Changes);
        NextRevision = Math.Max(NextRevision, poll.Reached + 1);
        if (events is null)
            return false;
        if (observer is ILockQueueObserver waiter && Groups == KeyGroups.Locks)
            ReportSuccessor(waiter, changesByHash);
        observer.OnEvents(events, events[^1].Item.ModRevision);
        return true;
    }

    public void End(StoreException reason)
    {
        if (ended)
            return;
        Dispose();
        observer.OnEnded(reason);
    }

    public void Dispose()
    {
        ended = true;
        set.Remove(this);
    }

    private List<WatchEvent>? FindEvents(IEnumerable<KeyValue> changes)
    {
        List<WatchEvent>? events = null;
        foreach (KeyValue change in changes)
        {
            if (change.ModRevision < NextRevision || !Range.Contains(change.Key.Span))
                continue;
            events ??= [];
            events.Add(new WatchEvent(change.Version == 0 ? WatchEventKind.Delete : WatchEventKind.Put, change));
        }

        return events;
    }

    /// <summary>
    /// Saves a waiter from reading the queue. The commit of a release names the first remaining entry, in a change that
    /// has the queue's key and no revision.
    /// </summary>
    private void ReportSuccessor(ILockQueueObserver waiter, ILookup<int, KeyValue> changesByHash)
    {
        StoreKey queue = StoreKey.Copy(Range.Start.Span[..^LockRun.SuffixBytes]);
        KeyValue? first = changesByHash[queue.GetHashCode()].LastOrDefault(c => c.ModRevision == 0 && c.Key == queue);
        if (first is not null)
            waiter.OnFirstInQueue(first.CreateRevision);
    }
}
