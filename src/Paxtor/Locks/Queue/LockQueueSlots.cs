using Paxtor.Foundation.Loop;

namespace Paxtor.Locks;

/// <summary>
/// Gives each acquisition of this node a slot in its queue. Free slots are used again before new ones are made, but
/// none about which a message may still be on its way.
/// </summary>
/// <remarks>
/// <para>Slots are used again because of etcd. It keeps each key that ever existed in its index until it compacts, and
/// walks over all of them whenever a queue is read. With a new key for each acquisition, a lock would grow slower the
/// more often it was acquired. PostgreSQL is the opposite: while any transaction stays open, it walks over all old
/// versions of a key to find, insert or delete it.</para>
/// <para>A release deletes the entry without a condition. When the outcome of a release is unknown for a while, a copy
/// of it may arrive later still. The copy would remove the entry of an acquisition that got the same slot meanwhile. So
/// from then on all slots are of a new series. (The session's fence keeps out an acquire that comes late.)</para>
/// </remarks>
/// <param name="reuses">False to give each slot only once.</param>
[OnLoop]
internal sealed class LockQueueSlots(bool reuses = true)
{
    private const int SeriesShift = 32;

    private readonly Dictionary<LockKey, Queue> queues = [];
    private long series;
    private long lastFresh;

    /// <summary>The number of queues with a slot in use, for tests.</summary>
    public int Queues => queues.Count;

    /// <summary>
    /// Takes a slot that no other acquisition has in this queue, and about which no message can still be on its way.
    /// </summary>
    /// <param name="key">The lock.</param>
    /// <param name="acquisition">The acquisition that gets the slot, for <see cref="Find"/>; null for other kinds.</param>
    public long Take(LockKey key, ExclusiveAcquisition? acquisition = null)
    {
        if (!queues.TryGetValue(key, out Queue? queue))
            queues.Add(key, queue = new Queue());
        if (queue.Series != series)
        {
            queue.Series = series;
            queue.Free = null;
            queue.Next = 0;
        }

        queue.InUse++;
        int number = queue.Free is { Count: > 0 } free ? free.Pop() : queue.Next++;
        long taken = reuses ? (series << SeriesShift) | (uint)number : ++lastFresh;
        if (acquisition is not null)
            queue.Record(taken, acquisition);
        return taken;
    }

    /// <summary>Finds the acquisition of this node that has a slot; null when there is none.</summary>
    public ExclusiveAcquisition? Find(LockKey key, long slot) =>
        queues.TryGetValue(key, out Queue? queue) ? queue.Find(slot) : null;

    /// <summary>Frees a slot. Its entry is removed, or will end with its session.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="mayComeLate">Whether a copy of the entry's removal may still arrive.</param>
    public void Return(LockKey key, long slot, bool mayComeLate)
    {
        Queue queue = queues[key];
        if (mayComeLate && slot >> SeriesShift == series)
            series++;
        queue.Forget(slot);
        if (--queue.InUse == 0)
            queues.Remove(key);
        else if (slot >> SeriesShift == queue.Series && queue.Series == series)
            (queue.Free ??= new Stack<int>()).Push((int)(slot & uint.MaxValue));
    }

    /// <summary>The slots of one queue.</summary>
    private sealed class Queue
    {
        public long Series { get; set; } = -1;

        public int InUse { get; set; }

        public int Next { get; set; }

        public Stack<int>? Free { get; set; }

        /// <summary>The first acquisition. Most queues have only one of this node.</summary>
        private (long Slot, ExclusiveAcquisition? Acquisition) one;
        private Dictionary<long, ExclusiveAcquisition>? others;

        public void Record(long slot, ExclusiveAcquisition acquisition)
        {
            if (one.Acquisition is null)
                one = (slot, acquisition);
            else
                (others ??= []).Add(slot, acquisition);
        }

        public ExclusiveAcquisition? Find(long slot) =>
            one.Acquisition is not null && one.Slot == slot ? one.Acquisition : others?.GetValueOrDefault(slot);

        public void Forget(long slot)
        {
            if (one.Acquisition is not null && one.Slot == slot)
                one = default;
            else
                others?.Remove(slot);
        }
    }
}
