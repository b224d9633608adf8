using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>The watches of a node. One poll serves them all.</summary>
[OnLoop]
internal sealed class WatchSet(EventLoop loop)
{
    private readonly HashSet<PolledWatch> watches = [];
    private int lockWatches;

    /// <summary>Whether a caller waits for a lock, or a dashboard shows the locks.</summary>
    public bool WatchesLocks => lockWatches > 0;

    public IWatch Add(WatchRequest request, IWatchObserver observer)
    {
        PolledWatch watch = new(this, request, observer);
        watches.Add(watch);
        if (watch.Groups.HasFlag(KeyGroups.Locks))
            lockWatches++;
        string? refusal = StoreRequestValidator.Validate(request.Range, PostgreSqlStore.RequestLimits);
        // Posted, so that the caller has the watch before its observer is called.
        if (refusal is not null)
            loop.Post<StoreException>(watch.End, new InvalidStoreRequestException(refusal));
        return watch;
    }

    public void Remove(PolledWatch watch)
    {
        bool wasPresent = watches.Remove(watch);
        if (wasPresent && watch.Groups.HasFlag(KeyGroups.Locks))
            lockWatches--;
    }

    /// <summary>Whether a batch may have changes that a watch has not reported yet.</summary>
    public bool MayHaveEvents(ChangeHint hint)
    {
        // Saves and uncontended locks, the most frequent batches, need no search.
        if (hint.Groups == KeyGroups.None || (hint.Groups == KeyGroups.Locks && !WatchesLocks))
            return false;
        foreach (PolledWatch watch in watches)
        {
            if (watch.MayHaveEvents(hint))
                return true;
        }

        return false;
    }

    /// <summary>Returns what a poll must read for the present watches.</summary>
    public Snapshot TakeSnapshot() => new([.. watches]);

    public void Close()
    {
        foreach (PolledWatch watch in watches.ToArray())
            watch.Dispose();
    }

    /// <summary>The watches that one poll serves. Those that begin meanwhile may need other revisions.</summary>
    internal sealed class Snapshot
    {
        private readonly PolledWatch[] watches;

        public Snapshot(PolledWatch[] watches)
        {
            this.watches = watches;
            foreach (PolledWatch watch in watches)
            {
                FirstRevision = Math.Min(FirstRevision, watch.NextRevision);
                Groups |= watch.Groups;
            }
        }

        public long FirstRevision { get; } = long.MaxValue;

        public KeyGroups Groups { get; }

        /// <summary>Reports the changes, and returns whether a watch had some.</summary>
        public bool Deliver(PollResult poll)
        {
            ILookup<int, KeyValue> changesByHash = poll.Changes.ToLookup(static c => c.Key.GetHashCode());
            bool anyEvents = false;
            foreach (PolledWatch watch in watches)
            {
                bool hadEvents = watch.Report(poll, changesByHash);
                anyEvents |= hadEvents;
            }

            return anyEvents;
        }
    }
}
