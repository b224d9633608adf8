using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Follows the queue of one lock for all acquisitions of this node that wait in it. It reads the queue once, and then
/// watches it. So a change costs one event for the node, however many of its acquisitions wait.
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
[OnLoop]
internal sealed class LockQueueView : IDisposable
{
    private readonly Dictionary<StoreKey, long> created = [];
    private readonly Dictionary<long, LockSetAcquisition> waiters = [];

    /// <summary>
    /// The create revisions of the known entries whose waiters are not called yet. Among those of one mode, no turn
    /// comes before that of the first. So a change needs one decision for each mode, and one for each turn.
    /// </summary>
    private readonly Dictionary<LockMode, SortedSet<long>> uncalled = [];

    /// <summary>The owners that wait to upgrade.</summary>
    private readonly Dictionary<long, LockSetAcquisition> upgrading = [];
    private readonly ForeignRecordLog foreign;
    private readonly StoreMirror mirror;
    private LockQueueIndex entries = new();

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
        if (!acquisition.IsPending)
        {
            upgrading.Add(createRevision, acquisition);
            return;
        }

        waiters.Add(createRevision, acquisition);
        if (entries.Find(createRevision) is { } entry)
        {
            AddUncalled(entry.Mode, createRevision);
            CallTurns();
        }
    }

    public void Remove(long createRevision)
    {
        upgrading.Remove(createRevision);
        if (waiters.Remove(createRevision) && entries.Find(createRevision) is { } entry)
            uncalled.GetValueOrDefault(entry.Mode)?.Remove(createRevision);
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
        if (entries.ExclusiveAfter(createRevision) is { } writer && writer.CreateRevision < since)
        {
            guard = Compare.CreateIs(writer.Key, writer.CreateRevision);
            end = writer.CreateRevision;
        }

        return !entries.HasSharedBefore(end);
    }

    /// <summary>Returns the shared entries that hold the lock while an upgrade waits.</summary>
    /// <param name="since">The revision since which the upgrade keeps out new shared entries.</param>
    public KeyValue[] ReadersBefore(long since) =>
        entries.SharedBefore(Math.Min(since, entries.ExclusiveAfter(0)?.CreateRevision ?? since));

    private void Read(IReadOnlyDictionary<StoreKey, KeyValue> items, long readAt)
    {
        entries = new LockQueueIndex();
        uncalled.Clear();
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
            if (entries.Find(before)?.Item.ModRevision >= item.ModRevision)
                return;
            Delete(item.Key, before);
        }

        // Only another program can have created two entries at one revision. The last one stands for both.
        Delete(item.Key, item.CreateRevision);
        LockQueueRecord record = LockQueueRecord.Read(item, foreign);
        created[item.Key] = item.CreateRevision;
        entries.Add(new LockQueueIndex.Entry(item, record.Mode, record.Upgrade));
        if (waiters.ContainsKey(item.CreateRevision))
            AddUncalled(record.Mode, item.CreateRevision);
    }

    private void Delete(StoreKey key, long createRevision)
    {
        created.Remove(key);
        if (entries.Remove(createRevision) is { } entry)
            uncalled.GetValueOrDefault(entry.Mode)?.Remove(createRevision);
    }

    private void AddUncalled(LockMode mode, long createRevision)
    {
        if (!uncalled.TryGetValue(mode, out SortedSet<long>? line))
            uncalled.Add(mode, line = []);
        line.Add(createRevision);
    }

    /// <summary>
    /// Tells the acquisitions whose turn has come. An entry that is newer than the known revision must wait: the
    /// entries before it may not be known yet.
    /// </summary>
    private void CallTurns()
    {
        List<LockSetAcquisition>? called = upgrading.Count > 0 ? [.. upgrading.Values] : null;
        foreach ((LockMode mode, SortedSet<long> line) in uncalled)
        {
            while (line.Count > 0 && line.Min is var first && first <= Revision && entries.Admits(first))
            {
                line.Remove(first);
                (called ??= []).Add(waiters[first]);
            }

            if (line.Count == 0)
                uncalled.Remove(mode);
        }

        foreach (LockSetAcquisition acquisition in called ?? [])
            acquisition.TurnHasCome(this);
    }
}
