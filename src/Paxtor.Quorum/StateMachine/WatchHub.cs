using System.Diagnostics.CodeAnalysis;
using Paxtor.Coordination;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>
/// The watches on a <see cref="StoreStateMachine"/>. Each watch gets all changes of its keys once and in order, from
/// its first revision on. If they are no longer kept, it ends as compacted.
/// </summary>
/// <remarks>
/// Watches have no queues. If a sink has no room, its watch later gets the changes from the history. So slow watches
/// need no memory besides the history. A change costs a look-up of its key, and a comparison with each watched range.
/// </remarks>
internal sealed partial class WatchHub
{
    /// <summary>
    /// A batch of this size gets no further revision. It must fit a frame, and a queue that is partly full.
    /// </summary>
    private const long BatchDataBytesMax = 64 << 10;

    private readonly Dictionary<StoreKey, WatchGroup> singles = new(KeyBytesComparer.Instance);
    private readonly Dictionary<StoreKey, WatchGroup>.AlternateLookup<ReadOnlySpan<byte>> singlesBySpan;
    private readonly List<WatchGroup> ranges = [];
    private readonly int batchChangesMax;
    private readonly int crowdWatches;

    /// <summary>The groups with changes that were not delivered yet.</summary>
    private readonly List<WatchGroup> touched = [];

    /// <summary>The watches that were closed during an enumeration of their groups.</summary>
    private readonly List<StoreWatcher> closedMeanwhile = [];

    private ChangeHistory history;
    private long revision;
    private int walks;

    /// <summary>Makes a hub.</summary>
    internal WatchHub(ChangeHistory history, long revision, StoreStateMachineOptions options)
    {
        this.history = history;
        this.revision = revision;
        batchChangesMax = options.WatchBatchChangesMax;
        crowdWatches = options.CrowdWatches;
        singlesBySpan = singles.GetAlternateLookup<ReadOnlySpan<byte>>();
    }

    /// <summary>The number of open watches.</summary>
    public int Count { get; private set; }

    /// <summary>Whether sinks are being called.</summary>
    internal bool IsPublishing { get; private set; }

    /// <summary>
    /// Called when changes wait for <see cref="DeliverWaiting"/>. Only the changes of ranges that very many watch wait;
    /// see <see cref="StoreStateMachineOptions.CrowdWatches"/>. Null if none may wait.
    /// </summary>
    public Action? OnWaiting { get; set; }

    /// <summary>The revision up to which every watch that is not paused got all its changes.</summary>
    public long DeliveredRevision
    {
        get
        {
            long delivered = revision;
            foreach (WatchGroup group in touched)
                delivered = Math.Min(delivered, group.Pending!.Changes[0].Revision - 1);
            return delivered;
        }
    }

    /// <summary>
    /// Opens a watch. It gets no changes before <see cref="Resume"/>, so that the caller can store it first.
    /// </summary>
    /// <param name="range">The keys.</param>
    /// <param name="fromRevision">The first revision whose changes are reported. It may be a future one.</param>
    /// <param name="sink">The receiver of its changes.</param>
    /// <param name="id">See <see cref="StoreWatcher.Id"/>.</param>
    public StoreWatcher Open(KeyRange range, long fromRevision, IWatchSink sink, ulong id)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(fromRevision);
        StoreWatcher watcher = new(GroupOf(range), id, fromRevision, sink);
        watcher.Group.Add(watcher);
        Count++;
        return watcher;
    }

    /// <summary>Closes a watch. Its sink is not called after that. A second call does nothing.</summary>
    /// <param name="watcher">The watch.</param>
    public void Close(StoreWatcher watcher)
    {
        if (watcher.IsClosed)
            return;
        watcher.IsClosed = true;
        Count--;
        if (walks > 0)
            closedMeanwhile.Add(watcher);
        else
            Forget(watcher);
    }

    /// <summary>
    /// Sends a paused watch its changes from the history. When it has all of them, it is no longer paused, and gets new
    /// changes when they are applied. If its sink has no room, it stays paused. If its next revision is compacted, it
    /// ends. Does nothing for a watch that is not paused.
    /// </summary>
    /// <param name="watcher">The watch.</param>
    public void Resume(StoreWatcher watcher)
    {
        if (watcher.IsClosed || !watcher.IsPaused)
            return;
        watcher.IsPaused = false;
        Feed(watcher);
    }

    /// <summary>
    /// Sends an empty batch to watches that had no changes for long. So after a failure they can resume at a later
    /// revision, which is not compacted. Call it at intervals. It takes time for each watch.
    /// </summary>
    /// <param name="minimumLag">
    /// The minimum number of revisions since the last report of a watch. 1 for all watches that are behind.
    /// </param>
    public void Progress(long minimumLag)
    {
        DeliverWaiting();
        WatchBatch batch = new(revision);
        walks++;
        WatchGroup[] groups = [.. singles.Values, .. ranges]; // a copy, because sinks may open watches
        foreach (WatchGroup group in groups)
            NotifyProgress(group, batch, minimumLag);
        EndWalk();
    }

    private static void NotifyProgress(WatchGroup group, WatchBatch batch, long minimumLag)
    {
        for (int i = 0; i < group.Count; i++)
        {
            StoreWatcher watcher = group[i];
            if (watcher.IsClosed || watcher.IsPaused || batch.Revision - (watcher.NextRevision - 1) < minimumLag)
                continue;
            // If the sink has no room, it misses nothing: the next batch has a later revision.
            if (watcher.Sink.TryDeliver(watcher, batch))
                watcher.NextRevision = batch.Revision + 1;
        }
    }

    private WatchGroup GroupOf(KeyRange range)
    {
        WatchGroup? group = range.IsSingle
            ? singles.GetValueOrDefault(range.Start)
            : ranges.Find(g => g.Range.Equals(range));
        if (group is null)
        {
            group = new WatchGroup(range);
            if (range.IsSingle)
                singles.Add(range.Start, group);
            else
                ranges.Add(group);
        }

        return group;
    }

    private void Forget(StoreWatcher watcher)
    {
        WatchGroup group = watcher.Group;
        group.Remove(watcher);
        if (group.Count > 0)
            return;
        if (group.Range.IsSingle)
            singles.Remove(group.Range.Start);
        else
            ranges.Remove(group);
    }

    private void EndWalk()
    {
        if (--walks > 0)
            return;
        foreach (StoreWatcher watcher in closedMeanwhile)
            Forget(watcher);
        closedMeanwhile.Clear();
    }

    // Delivery to the sinks.

    /// <summary>
    /// Reports the changes of a new revision to all watches that are not behind. The revision must already be in the
    /// history.
    /// </summary>
    internal void Publish(ReadOnlySpan<StoreChange> changes, long newRevision)
    {
        revision = newRevision;
        if (Count == 0)
            return;
        foreach (ref readonly StoreChange change in changes)
            Gather(in change);
        if (touched.Count > 0)
            DeliverTouched(mayWait: OnWaiting is not null);
    }

    /// <summary>Reports the changes that wait.</summary>
    public void DeliverWaiting()
    {
        if (touched.Count > 0)
            DeliverTouched(mayWait: false);
    }

    private void DeliverTouched(bool mayWait)
    {
        IsPublishing = true;
        walks++;
        int waiting = 0;
        for (int i = 0; i < touched.Count; i++)
        {
            WatchGroup group = touched[i];
            WatchBatch batch = group.Pending!;
            if (mayWait && MayWait(group, batch))
            {
                touched[waiting++] = group;
                continue;
            }

            batch.Extend(revision);
            Deliver(group, batch);
            group.Pending = null;
        }

        touched.RemoveRange(waiting, touched.Count - waiting);
        EndWalk();
        IsPublishing = false;
        if (waiting > 0)
            OnWaiting!();
    }

    /// <summary>
    /// Whether changes may wait for later ones. A range that many nodes watch costs a frame for each node and change. A
    /// thousand nodes that join one after the other would cost half a million frames.
    /// </summary>
    private bool MayWait(WatchGroup group, WatchBatch batch) =>
        !group.Range.IsSingle
        && group.Count >= crowdWatches
        && batch.Changes.Length < batchChangesMax
        && batch.DataBytes < BatchDataBytesMax;

    /// <summary>
    /// Sends all watches their changes from a new history, because a snapshot has replaced the state.
    /// </summary>
    internal void Replace(ChangeHistory newHistory, long newRevision)
    {
        history = newHistory;
        revision = newRevision;
        foreach (WatchGroup group in touched)
            group.Pending = null; // the new history has these changes

        touched.Clear();
        List<StoreWatcher> all = [];
        foreach (WatchGroup group in singles.Values.Concat(ranges))
        {
            for (int i = 0; i < group.Count; i++)
                all.Add(group[i]);
        }

        foreach (StoreWatcher watcher in all)
        {
            if (!watcher.IsClosed && !watcher.IsPaused)
                Feed(watcher);
        }
    }

    private void Gather(in StoreChange change)
    {
        if (singlesBySpan.TryGetValue(change.Record.Key, out WatchGroup? single))
            Gather(single, in change);
        foreach (WatchGroup group in ranges)
        {
            if (group.Interval.Contains(change.Record.Key))
                Gather(group, in change);
        }
    }

    private void Gather(WatchGroup group, in StoreChange change)
    {
        if (group.Pending is null)
        {
            group.Pending = new WatchBatch(change.Revision);
            touched.Add(group);
        }

        group.Pending.Add(in change);
    }

    private void Deliver(WatchGroup group, WatchBatch batch)
    {
        // A sink may open or resume watches of this group meanwhile. They get these changes from the history, so they
        // are skipped here. So do watches that were opened or resumed while the first of the changes waited.
        long first = batch.Changes[0].Revision;
        for (int i = 0; i < group.Count; i++)
        {
            StoreWatcher watcher = group[i];
            if (watcher.IsClosed || watcher.IsPaused || watcher.NextRevision > batch.Revision)
                continue;
            if (watcher.NextRevision <= first)
                Offer(watcher, batch, first);
            else
                Feed(watcher);
        }
    }

    /// <summary>
    /// Offers a batch to a watch. If its sink has no room, the watch is paused at the first revision of the batch.
    /// </summary>
    private static bool Offer(StoreWatcher watcher, WatchBatch batch, long firstRevision)
    {
        if (watcher.Sink.TryDeliver(watcher, batch))
        {
            watcher.NextRevision = batch.Revision + 1;
            return true;
        }

        watcher.NextRevision = Math.Max(watcher.NextRevision, firstRevision);
        watcher.IsPaused = true;
        return false;
    }

    private void Feed(StoreWatcher watcher)
    {
        long next = watcher.NextRevision;
        while (!watcher.IsClosed && next <= revision)
        {
            if (next <= history.CompactedRevision)
            {
                long compacted = history.CompactedRevision;
                Close(watcher);
                watcher.Sink.OnCompacted(watcher, compacted);
                break;
            }

            WatchBatch batch = new(next);
            next = Fill(batch, watcher.Group, next) + 1;
            if (batch.Changes.Length > 0 && !Offer(watcher, batch, batch.Changes[0].Revision))
                break;
        }
    }

    /// <summary>
    /// Fills a batch with the changes of a group from a revision on. Returns the last revision that the batch covers.
    /// </summary>
    private long Fill(WatchBatch batch, WatchGroup group, long from)
    {
        int index = history.IndexOf(from);
        while (index < history.Count && batch.Changes.Length < batchChangesMax && batch.DataBytes < BatchDataBytesMax)
        {
            long whole = history[index].Revision;
            for (; index < history.Count && history[index].Revision == whole; index++)
            {
                if (group.Interval.Contains(history[index].Record.Key))
                    batch.Add(in history[index]);
            }

            batch.Extend(whole);
        }

        if (index == history.Count)
            batch.Extend(revision);
        return batch.Revision;
    }
}

/// <summary>A watch on the store of this voter.</summary>
internal sealed class StoreWatcher(WatchGroup group, ulong id, long nextRevision, IWatchSink sink)
{
    /// <summary>Its index in <see cref="Group"/>.</summary>
    internal int Slot;

    /// <summary>The id that the caller gave it. Only the sink uses it.</summary>
    public ulong Id { get; } = id;

    /// <summary>The first revision that was not reported yet.</summary>
    public long NextRevision { get; internal set; } = nextRevision;

    /// <summary>Whether it has ended or was closed.</summary>
    public bool IsClosed { get; internal set; }

    /// <summary>Whether it waits for <see cref="WatchHub.Resume"/>.</summary>
    public bool IsPaused { get; internal set; } = true;

    /// <summary>The receiver of its changes.</summary>
    public IWatchSink Sink { get; } = sink;

    /// <summary>The group of all watches with the same keys.</summary>
    internal WatchGroup Group { get; } = group;
}

/// <summary>
/// Receives the changes of watches, for example for a connection. Called within <see cref="StoreStateMachine.Apply"/>,
/// <see cref="WatchHub.Resume"/> and <see cref="WatchHub.Progress"/>. It may open, close and resume watches, but must
/// not apply commands.
/// </summary>
internal interface IWatchSink
{
    /// <summary>Accepts the next changes of a watch.</summary>
    /// <param name="watcher">The watch.</param>
    /// <param name="batch">
    /// The changes of one or more revisions, in order. Empty if it only reports progress. It is valid only during the
    /// call.
    /// </param>
    /// <returns>
    /// False if there is no room. Then the watch is paused until <see cref="WatchHub.Resume"/>, which sends it the
    /// changes from the history. If they are no longer there, the watch ends as compacted.
    /// </returns>
    bool TryDeliver(StoreWatcher watcher, WatchBatch batch);

    /// <summary>A watch has ended, because the changes that it needs are compacted. It is already closed.</summary>
    /// <param name="watcher">The watch. Its <see cref="StoreWatcher.NextRevision"/> is the missing revision.</param>
    /// <param name="compactedRevision">The last revision that was compacted.</param>
    void OnCompacted(StoreWatcher watcher, long compactedRevision);
}

/// <summary>Compares keys by their bytes. With it, a span can be looked up in a dictionary of keys.</summary>
internal sealed class KeyBytesComparer
    : IEqualityComparer<StoreKey>,
        IAlternateEqualityComparer<ReadOnlySpan<byte>, StoreKey>
{
    /// <summary>The only instance.</summary>
    public static KeyBytesComparer Instance { get; } = new();

    /// <inheritdoc/>
    public bool Equals(StoreKey x, StoreKey y) => x.Equals(y);

    /// <inheritdoc/>
    public int GetHashCode([DisallowNull] StoreKey obj) => GetHashCode(obj.Span);

    /// <inheritdoc/>
    public bool Equals(ReadOnlySpan<byte> alternate, StoreKey other) => alternate.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public int GetHashCode(ReadOnlySpan<byte> alternate) => (int)StateHasher.Bytes(0, alternate);

    /// <inheritdoc/>
    public StoreKey Create(ReadOnlySpan<byte> alternate) => StoreKey.Copy(alternate);
}

/// <summary>All watches of the same key or range.</summary>
internal sealed class WatchGroup(KeyRange range)
{
    /// <summary>The watches, in undefined order.</summary>
    private readonly List<StoreWatcher> watchers = [];

    /// <summary>The keys.</summary>
    public KeyRange Range => range;

    /// <summary>The keys, for comparisons with spans.</summary>
    public KeyInterval Interval => new(range);

    /// <summary>The number of watches.</summary>
    public int Count => watchers.Count;

    /// <summary>The changes that were not delivered yet; null without any.</summary>
    public WatchBatch? Pending { get; set; }

    /// <summary>Returns a watch by its index.</summary>
    public StoreWatcher this[int index] => watchers[index];

    /// <summary>Adds a watch.</summary>
    public void Add(StoreWatcher watcher)
    {
        watcher.Slot = watchers.Count;
        watchers.Add(watcher);
    }

    /// <summary>Removes a watch. The last one moves to its slot.</summary>
    public void Remove(StoreWatcher watcher)
    {
        StoreWatcher last = watchers[^1];
        watchers[watcher.Slot] = last;
        last.Slot = watcher.Slot;
        watchers.RemoveAt(watchers.Count - 1);
    }
}
