using Paxtor.Coordination;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Follows the queue of one lock for all acquisitions of this node that wait in it. It reads the queue once, and then
/// watches it. So a change costs one event for the node, however many of its acquisitions wait. On the loop.
/// </summary>
/// <remarks>
/// <para>What it knows may be old. That is no danger: an entry whose turn has come keeps its turn
/// (<see cref="LockQueueScan"/>), until it is removed by its owner or with its session.</para>
/// <para>The pages of a long queue have different revisions, so the view may never have been true as a whole. But up to
/// <see cref="Revision"/> it has every entry that existed when the last page was read, and an entry too many only
/// delays a turn. The one value that matters and changes is the stage of an upgrade, and an upgradeable owner is the
/// first entry that is not shared. So that entry is read again after the pages. Counter-example without that: the first
/// page has the owner before its upgrade. The owner upgrades past a writer that waits, and the writer is cancelled. The
/// second page has only the reader behind the writer, which is let in beside the exclusive owner.</para>
/// </remarks>
internal sealed class LockQueueView : IDisposable
{
    /// <summary>
    /// The entries by create revision. Each request has one entry in a queue, so revisions are unique.
    /// </summary>
    private readonly SortedList<long, Entry> entries = [];
    private readonly Dictionary<StoreKey, long> created = [];
    private readonly Dictionary<long, LockSetAcquisition> waiters = [];
    private readonly ForeignRecordLog foreign;
    private readonly StoreMirror mirror;

    public LockQueueView(ICoordinationStore store, LockKey key, ForeignRecordLog foreign, int pageKeys)
    {
        this.foreign = foreign;
        KeyRange queue = LockQueueKeys.QueueOf(key);
        mirror = new StoreMirror(store, queue.Start, foreign, Read, Changed)
        {
            PageKeys = pageKeys,
            LastRead = Operation.Get(LockQueueKeys.PartOf(queue, shared: false), SortTarget.CreateRevision, limit: 1),
        };
        mirror.Start();
    }

    /// <summary>All changes up to this revision are known.</summary>
    public long Revision { get; private set; }

    /// <summary>The number of acquisitions that use it.</summary>
    public int Users { get; set; }

    public void Dispose() => mirror.Dispose();

    /// <summary>
    /// Calls <see cref="LockSetAcquisition.TurnHasCome"/> once when the turn of an entry has come. That may be now.
    /// </summary>
    /// <param name="createRevision">The create revision of the entry.</param>
    /// <param name="acquisition">Its acquisition.</param>
    public void Add(long createRevision, LockSetAcquisition acquisition)
    {
        waiters.Add(createRevision, acquisition);
        if (entries.TryGetValue(createRevision, out Entry? entry))
        {
            entry.Waiter = acquisition;
            CallTurns();
        }
    }

    public void Remove(long createRevision)
    {
        waiters.Remove(createRevision);
        if (entries.TryGetValue(createRevision, out Entry? entry))
            entry.Waiter = null;
    }

    /// <summary>Finds out whether an upgradeable entry may become exclusive.</summary>
    /// <param name="createRevision">The create revision of the entry.</param>
    /// <param name="since">The revision since which it keeps out new shared entries.</param>
    /// <param name="guard">
    /// The first exclusive entry behind it, or null. The result is true only while this entry exists, because it keeps
    /// out the shared entries behind it.
    /// </param>
    public bool CanUpgrade(long createRevision, long since, out Compare? guard)
    {
        guard = null;
        if (Revision < since)
            return false;
        long end = since;
        foreach ((long other, Entry entry) in entries)
        {
            if (other > createRevision && other < since && entry.Mode.Kind == LockKind.Exclusive)
            {
                guard = Compare.CreateIs(entry.Key, other);
                end = other;
                break;
            }
        }

        foreach ((long other, Entry entry) in entries)
        {
            if (other >= end)
                break;
            if (entry.Mode.IsShared)
                return false;
        }

        return true;
    }

    /// <summary>Returns the shared entries that hold the lock while an upgrade waits.</summary>
    /// <param name="since">The revision since which the upgrade keeps out new shared entries.</param>
    public KeyValue[] ReadersBefore(long since) =>
        [
            .. entries
                .TakeWhile(e => e.Key < since && e.Value.Mode.Kind != LockKind.Exclusive)
                .Where(static e => e.Value.Mode.IsShared)
                .Select(static e => e.Value.Item),
        ];

    private void Read(IReadOnlyDictionary<StoreKey, KeyValue> items, long readAt)
    {
        entries.Clear();
        created.Clear();
        foreach (KeyValue item in items.Values)
            Put(item);
        Revision = readAt;
        CallTurns();
    }

    private void Changed(IReadOnlyList<WatchEvent> events)
    {
        foreach (WatchEvent change in events)
        {
            if (change.Kind == WatchEventKind.Put)
                Put(change.Item);
            else if (created.TryGetValue(change.Item.Key, out long at) && at < change.Item.ModRevision)
                Delete(change.Item.Key, at);
            Revision = Math.Max(Revision, change.Item.ModRevision);
        }

        CallTurns();
    }

    private void Put(KeyValue item)
    {
        if (created.TryGetValue(item.Key, out long before))
        {
            // A page of the first read can be newer than the first events.
            if (entries[before].ModRevision >= item.ModRevision)
                return;
            if (before != item.CreateRevision)
                Delete(item.Key, before);
        }

        LockQueueRecord record = LockQueueRecord.Read(item, foreign);
        created[item.Key] = item.CreateRevision;
        entries[item.CreateRevision] = new Entry(item, record.Mode, record.Upgrade)
        {
            Waiter = waiters.GetValueOrDefault(item.CreateRevision),
        };
    }

    private void Delete(StoreKey key, long createRevision)
    {
        created.Remove(key);
        entries.Remove(createRevision);
    }

    /// <summary>
    /// Tells the acquisitions whose turn has come. An entry that is newer than the known revision must wait: the
    /// entries before it may not be known yet.
    /// </summary>
    private void CallTurns()
    {
        LockQueueScan scan = new();
        List<LockSetAcquisition>? called = null;
        foreach ((long createRevision, Entry entry) in entries)
        {
            if (createRevision > Revision)
                break;
            if (entry.Waiter is { } waiter && (waiter.Upgrades || scan.Admits(entry.Mode, createRevision)))
                (called ??= []).Add(waiter);
            scan.Pass(entry.Mode, entry.Upgrade, entry.ModRevision);
            if (scan.IsClosed)
                break;
        }

        foreach (LockSetAcquisition acquisition in called ?? [])
            acquisition.TurnHasCome(this);
    }

    private sealed class Entry(KeyValue item, LockMode mode, UpgradeStage upgrade)
    {
        public KeyValue Item => item;

        public StoreKey Key => item.Key;

        public long ModRevision => item.ModRevision;

        public LockMode Mode => mode;

        public UpgradeStage Upgrade => upgrade;

        /// <summary>The acquisition of this node that waits with this entry, or null.</summary>
        public LockSetAcquisition? Waiter { get; set; }
    }
}
