using System.Buffers.Binary;
using Paxtor.Coordination;

namespace Paxtor.Locks;

/// <summary>
/// The keys of queue entries. They consist of <c>paxtor/locks/</c>, the canonical bytes of the lock's key, the
/// session's lease, and a slot. Shared entries have the highest bit of the lease set, which leases never have. So they
/// are a separate range, and a reader need not read the entries of all others. A slot is given again only when no
/// message about it can be on its way (<see cref="LockQueueSlots"/>). So a late copy of a release cannot remove a newer
/// entry.
/// </summary>
internal static class LockQueueKeys
{
    private static ReadOnlySpan<byte> Root => WellKnownKeys.Locks.Span;

    /// <summary>The prefix of all queues.</summary>
    public static StoreKey All => WellKnownKeys.Locks;

    /// <summary>
    /// Returns the key of the lock that an entry belongs to; null when the key is not that of an entry.
    /// </summary>
    public static LockKey? LockOf(StoreKey entry) =>
        Split(entry.Span, out _) is { IsEmpty: false } locked ? LockKey.Read(locked) : null;

    /// <summary>
    /// Returns the part of an entry's key that stands for the lock, and the lease of the entry's session. The part may
    /// not be a valid key. Empty when the store's key is not that of an entry.
    /// </summary>
    public static ReadOnlySpan<byte> Split(ReadOnlySpan<byte> entry, out long lease)
    {
        const int SuffixBytes = 16;
        lease = 0;
        if (entry.Length <= Root.Length + SuffixBytes || !entry.StartsWith(Root))
            return default;
        lease = BinaryPrimitives.ReadInt64BigEndian(entry[^SuffixBytes..]) & long.MaxValue;
        return entry[Root.Length..^SuffixBytes];
    }

    /// <summary>Returns the range of all entries of one lock.</summary>
    public static KeyRange QueueOf(LockKey key)
    {
        byte[] prefix = new byte[Root.Length + key.Encoded.Length];
        Root.CopyTo(prefix);
        key.Encoded.CopyTo(prefix.AsSpan(Root.Length));
        return KeyRange.Prefix(new StoreKey(prefix));
    }

    /// <summary>Returns the part of a queue with its shared entries, or that with all others.</summary>
    public static KeyRange PartOf(KeyRange queue, bool shared)
    {
        StoreKey middle = queue.Start.Append([0x80]);
        return shared ? KeyRange.Between(middle, queue.End) : KeyRange.Between(queue.Start, middle);
    }

    /// <summary>Returns the slot of an entry of a session; null for an entry of another session.</summary>
    public static long? SlotIn(StoreKey entry, LeaseId lease) =>
        entry.Length > 16 && BinaryPrimitives.ReadInt64BigEndian(entry.Span[^16..]) == lease.Value
            ? BinaryPrimitives.ReadInt64BigEndian(entry.Span[^8..])
            : null;

    /// <summary>Makes the key of an entry.</summary>
    public static StoreKey EntryIn(KeyRange queue, LeaseId lease, long slot, bool shared = false)
    {
        ReadOnlySpan<byte> prefix = queue.Start.Span;
        byte[] key = new byte[prefix.Length + 16];
        prefix.CopyTo(key);
        BinaryPrimitives.WriteInt64BigEndian(
            key.AsSpan(prefix.Length),
            shared ? lease.Value | long.MinValue : lease.Value
        );
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(prefix.Length + 8), slot);
        return new StoreKey(key);
    }
}
