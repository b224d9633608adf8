using Paxtor.Coordination;

namespace Paxtor.Locks;

/// <summary>
/// <see cref="LockQueueKeys"/> with a small cache, since a node mostly acquires the same locks again. On the loop.
/// </summary>
internal sealed class RecentQueueKeys
{
    private const int Places = 1024;
    private const int KeyBytesMax = 128;

    private Place[]? recent;

    /// <inheritdoc cref="LockQueueKeys.QueueOf"/>
    public KeyRange QueueOf(LockKey key)
    {
        if (key.Encoded.Length > KeyBytesMax)
            return LockQueueKeys.QueueOf(key);
        ref Place place = ref PlaceOf(key);
        if (place.Key != key)
            place = new Place { Key = key, Queue = LockQueueKeys.QueueOf(key) };
        return place.Queue;
    }

    /// <inheritdoc cref="LockQueueKeys.EntryIn"/>
    public StoreKey EntryIn(LockKey key, KeyRange queue, LeaseId lease, long slot)
    {
        ref Place place = ref PlaceOf(key);
        if (place.Key != key)
            return LockQueueKeys.EntryIn(queue, lease, slot);
        ref StoreKey entry = ref (slot & 1) == 0 ? ref place.Even : ref place.Odd;
        if (!LockQueueKeys.IsEntry(entry, lease, slot))
            entry = LockQueueKeys.EntryIn(queue, lease, slot);
        return entry;
    }

    private ref Place PlaceOf(LockKey key) => ref (recent ??= new Place[Places])[key.GetHashCode() & (Places - 1)];

    /// <summary>It has two entries, since a caller acquires again before its last entry is removed.</summary>
    private struct Place
    {
        public LockKey Key;
        public KeyRange Queue;
        public StoreKey Even;
        public StoreKey Odd;
    }
}
