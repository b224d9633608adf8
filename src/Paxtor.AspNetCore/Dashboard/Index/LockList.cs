using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Locks;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>The list of all locks.</summary>
internal sealed class LockList : KeyList
{
    /// <summary>
    /// The queues of the locks that have not just one exclusive owner, and those of singletons, by the identity of
    /// their entries. In the order of the create revisions.
    /// </summary>
    private readonly Dictionary<object, List<Place>> queues = new(ReferenceEqualityComparer.Instance);

    /// <summary>The queue of a lock that is not in <see cref="queues"/>.</summary>
    private readonly List<Place> single = [];

    /// <inheritdoc/>
    protected override bool TryPut(KeyValue item)
    {
        if (!TryRead(item.Key, out byte[] text, out long lease, out long slot))
            return false;
        LockQueueRecord record;
        try
        {
            record = LockQueueRecord.Decode(item);
        }
        catch (ForeignValueException)
        {
            return false;
        }

        Place place = new(
            lease,
            slot,
            item.CreateRevision,
            item.ModRevision,
            record.Pid.Number,
            record.Mode,
            record.Upgrade,
            record.IsStandby
        );
        Entry? known = Find(text, 0);
        Entry entry = known ?? new Entry(text, 0);
        List<Place> queue = QueueOf(entry);
        int at = queue.Count;
        while (at > 0 && queue[at - 1].Created > place.Created)
            at--;
        bool isThere = at > 0 && queue[at - 1].Created == place.Created && queue[at - 1].Slot == slot;
        Know(lease & long.MaxValue, record.Pid);
        if (known is not null)
            BeginChange(entry);
        if (isThere)
            queue[at - 1] = place;
        else
            queue.Insert(at, place);
        Keep(entry, queue);
        EndChange(entry, isGone: false);
        return true;
    }

    /// <inheritdoc/>
    protected override void Remove(StoreKey key)
    {
        if (!TryRead(key, out byte[] text, out long lease, out long slot) || Find(text, 0) is not { } entry)
            return;
        List<Place> queue = QueueOf(entry);
        if (!queue.Exists(IsDeleted))
            return;
        BeginChange(entry);
        // A page that was read may have brought a newer entry with this key, too. Its own change comes yet.
        queue.RemoveAll(IsDeleted);
        Keep(entry, queue);
        EndChange(entry, isGone: queue.Count == 0);

        bool IsDeleted(Place place) => place.Lease == lease && place.Slot == slot;
    }

    /// <inheritdoc/>
    protected override bool ReadOwners(Entry entry, List<EntryOwner> owners)
    {
        if (entry.Lease != 0)
        {
            owners.Add(new EntryOwner(SessionOf(entry.Lease & long.MaxValue), entry.Number));
            return false;
        }

        bool waits = false;
        LockQueueScan scan = new();
        foreach (Place place in queues[entry.Identity])
        {
            if (scan.IsClosed && !place.IsStandby)
                return true;
            if (scan.Admits(place.Mode, place.Created))
                owners.Add(new EntryOwner(SessionOf(place.Lease & long.MaxValue), place.Number));
            else
                waits |= !place.IsStandby;
            waits |= place.Upgrade == UpgradeStage.Waiting;
            scan.Pass(place.Mode, place.Upgrade, place.Changed);
        }

        return waits;
    }

    /// <summary>Takes the key of an entry in a queue apart.</summary>
    private static bool TryRead(StoreKey key, out byte[] text, out long lease, out long slot)
    {
        ReadOnlySpan<byte> locked = LockQueueKeys.Split(key.Span, out _);
        lease = slot = 0;
        text = locked.IsEmpty ? [] : TextOf(locked) ?? [];
        if (text.Length == 0)
            return false;
        // With the bit of shared entries.
        lease = BinaryPrimitives.ReadInt64BigEndian(key.Span[^16..]);
        slot = BinaryPrimitives.ReadInt64BigEndian(key.Span[^8..]);
        return true;
    }

    private List<Place> QueueOf(Entry entry)
    {
        if (queues.TryGetValue(entry.Identity, out List<Place>? queue))
            return queue;
        single.Clear();
        if (entry.Lease != 0)
            single.Add(
                new Place(entry.Lease, entry.Other, entry.Revision, entry.Revision, entry.Number, default, default)
            );
        return single;
    }

    private void Keep(Entry entry, List<Place> queue)
    {
        entry.Lease = 0;
        // An entry has no room for the mark of a standby, which counts if the owner is read after it.
        if (queue is [{ Mode.Kind: LockKind.Exclusive, IsStandby: false } owner])
        {
            entry.Lease = owner.Lease;
            entry.Other = owner.Slot;
            entry.Revision = owner.Created;
            entry.Number = owner.Number;
        }

        if (entry.Lease != 0 || queue.Count == 0)
            queues.Remove(entry.Identity);
        else if (queue == single)
            queues.Add(entry.Identity, [.. queue]);
    }

    /// <summary>An entry in a queue.</summary>
    /// <param name="Lease">The lease in its key, with the bit of shared entries.</param>
    /// <param name="Slot">The slot in its key.</param>
    /// <param name="Created">The create revision.</param>
    /// <param name="Changed">The mod revision.</param>
    /// <param name="Number">The number in the pid.</param>
    /// <param name="Mode">The mode.</param>
    /// <param name="Upgrade">The stage of its upgrade.</param>
    /// <param name="IsStandby">Whether its wait is that of a standby, which needs no attention.</param>
    private readonly record struct Place(
        long Lease,
        long Slot,
        long Created,
        long Changed,
        long Number,
        LockMode Mode,
        UpgradeStage Upgrade,
        bool IsStandby = false
    );
}
