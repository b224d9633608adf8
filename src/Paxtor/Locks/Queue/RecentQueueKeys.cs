using Paxtor.Coordination;

namespace Paxtor.Locks;

/// <summary>
/// <see cref="LockQueueKeys"/> with a small cache, since a node mostly acquires the same locks again. On the loop.
/// </summary>
internal sealed class RecentQueueKeys
{
    private const int Places = 1024;
    private const int KeyBytesMax = 128;

    private (LockKey Key, KeyRange Queue, StoreKey Entry)[]? recent;

    /// <inheritdoc cref="LockQueueKeys.QueueOf"/>
    public KeyRange QueueOf(LockKey key)
    {
        if (key.Encoded.Length > KeyBytesMax)
            return LockQueueKeys.QueueOf(key);
        ref var place = ref PlaceOf(key);
        if (place.Key != key)
            place = (key, LockQueueKeys.QueueOf(key), default);
        return place.Queue;
    }

    /// <inheritdoc cref="LockQueueKeys.EntryIn"/>
    public StoreKey EntryIn(LockKey key, KeyRange queue, LeaseId lease, long slot)
    {
        ref var place = ref PlaceOf(key);
        if (place.Key != key)
            return LockQueueKeys.EntryIn(queue, lease, slot);
        if (!LockQueueKeys.IsEntry(place.Entry, lease, slot))
            place.Entry = LockQueueKeys.EntryIn(queue, lease, slot);
        return place.Entry;
    }

    private ref (LockKey Key, KeyRange Queue, StoreKey Entry) PlaceOf(LockKey key) =>
        ref (recent ??= new (LockKey, KeyRange, StoreKey)[Places])[key.GetHashCode() & (Places - 1)];
}
