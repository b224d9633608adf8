using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>The watches of a node. One poll serves them all. On the loop.</summary>
internal sealed class WatchSet(EventLoop loop)
{
    private readonly HashSet<Watch> watches = [];
    private int lockWatches;

    /// <summary>Whether a caller waits for a lock, or a dashboard shows the locks.</summary>
    public bool WatchesLocks => lockWatches > 0;

    public IWatch Begin(WatchRequest request, IWatchObserver observer)
    {
        Watch watch = new(this, request, observer);
        watches.Add(watch);
        lockWatches += watch.Topics.HasFlag(Topics.Locks) ? 1 : 0;
        if (StoreRequestValidator.Validate(request.Range, PostgreSqlStore.RequestLimits) is { } refusal)
            loop.Post(static s => s.Watch.End(new InvalidStoreRequestException(s.Why)), (Watch: watch, Why: refusal));
        return watch;
    }

    /// <summary>Whether a batch may have changes that a watch has not reported yet.</summary>
    public bool Awaits(ChangeHint hint)
    {
        if (hint.Topics == Topics.None || (hint.Topics == Topics.Locks && lockWatches == 0))
            return false;
        foreach (Watch watch in watches)
        {
            if (
                watch.Next <= hint.Revision
                && (watch.Topics & hint.Topics) != Topics.None
                && (!watch.Range.IsSingle || hint.Keys?.Contains(watch.Hash) != false)
            )
                return true;
        }

        return false;
    }

    /// <summary>Returns what a poll must read for the present watches.</summary>
    public Round BeginRound() => new([.. watches]);

    public void Close()
    {
        foreach (Watch watch in watches.ToArray())
            watch.Dispose();
    }

    /// <summary>The watches that one poll serves. Those that begin meanwhile may need other revisions.</summary>
    internal sealed class Round
    {
        private readonly Watch[] watches;

        public Round(Watch[] watches)
        {
            this.watches = watches;
            foreach (Watch watch in watches)
            {
                First = Math.Min(First, watch.Next);
                Topics |= watch.Topics;
            }
        }

        public long First { get; } = long.MaxValue;

        public Topics Topics { get; }

        /// <summary>Reports the changes, and returns whether a watch had some.</summary>
        public bool Deliver(PollResult poll)
        {
            ILookup<int, KeyValue> byKey = poll.Changes.ToLookup(static c => c.Key.GetHashCode());
            bool any = false;
            foreach (Watch watch in watches)
            {
                if (watch.Next <= poll.Compacted)
                    watch.End(new CompactedException(watch.Next, poll.Compacted));
                else
                    any |= watch.Report(poll, byKey);
            }

            return any;
        }
    }

    internal sealed class Watch(WatchSet set, WatchRequest request, IWatchObserver observer) : IWatch
    {
        private bool ended;

        public KeyRange Range => request.Range;

        public Topics Topics { get; } = TopicsOf.Range(request.Range);

        public int Hash { get; } = request.Range.Start.GetHashCode();

        /// <summary>The first revision that was not reported.</summary>
        public long Next { get; private set; } = request.FromRevision;

        public bool Report(PollResult poll, ILookup<int, KeyValue> byKey)
        {
            List<WatchEvent>? events = null;
            foreach (
                KeyValue change in ended ? []
                : Range.IsSingle ? byKey[Hash]
                : poll.Changes
            )
            {
                if (change.ModRevision >= Next && Range.Contains(change.Key.Span))
                    (events ??= []).Add(new(change.Version == 0 ? WatchEventKind.Delete : WatchEventKind.Put, change));
            }

            Next = Math.Max(Next, poll.Reached + 1);
            if (events is null)
                return false;
            if (observer is ILockQueueObserver waiter && Topics == Topics.Locks)
            {
                // The commit of a release names the first entry, under the key of the queue and without a revision.
                StoreKey queue = StoreKey.Copy(Range.Start.Span[..^LockRun.SuffixBytes]);
                if (byKey[queue.GetHashCode()].LastOrDefault(c => c.ModRevision == 0 && c.Key == queue) is { } first)
                    waiter.OnFirstInQueue(first.CreateRevision);
            }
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
            if (set.watches.Remove(this))
                set.lockWatches -= Topics.HasFlag(Topics.Locks) ? 1 : 0;
        }
    }
}
