using System.Buffers.Binary;
using Paxtor.Coordination;

namespace Paxtor.Etcd;

/// <summary>The keys that say whether etcd can give safe fencing tokens. Every probe reads them.</summary>
/// <param name="Revision">The revision of the read.</param>
/// <param name="BaseKey">The key <see cref="WellKnownKeys.TokenBase"/>, or null.</param>
/// <param name="FloorKey">The key with the <see cref="Floor"/>, or null.</param>
internal sealed record TokenKeys(long Revision, KeyValue? BaseKey, KeyValue? FloorKey)
{
    /// <summary>The key of the floor. Its value has the format of the token base.</summary>
    public static readonly StoreKey FloorName = StoreKey.FromText("\0paxtor/token-floor");

    /// <summary>Reads both keys with a single range.</summary>
    public static readonly Transaction Read = Transaction.Of(
        Operation.Get(KeyRange.Prefix(StoreKey.FromText("\0paxtor/token-")))
    );

    /// <summary>The token base. Null if Paxtor did not write its value, which the sessions report.</summary>
    public long? Base => NumberOf(BaseKey);

    /// <summary>
    /// A token that was given before etcd was restored. A node that remembers it writes it for the nodes that do not.
    /// </summary>
    public long Floor => NumberOf(FloorKey) ?? 0;

    /// <summary>Takes the keys from the result of <see cref="Read"/>.</summary>
    public static TokenKeys Of(TransactionResult result) =>
        new(
            result.Revision,
            Array.Find(result.Results[0].Items, static item => item.Key == WellKnownKeys.TokenBase),
            Array.Find(result.Results[0].Items, static item => item.Key == FloorName)
        );

    /// <summary>
    /// Returns a transaction that sets the floor and ends all sessions, unless one of the keys has changed since.
    /// </summary>
    public Transaction SetFloor(long floor)
    {
        byte[] value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, floor);
        return new Transaction(
            [
                Compare.ModIs(WellKnownKeys.TokenBase, BaseKey?.ModRevision ?? 0),
                Compare.ModIs(FloorName, FloorKey?.ModRevision ?? 0),
            ],
            [Operation.Put(FloorName, value), Operation.Delete(KeyRange.Prefix(WellKnownKeys.Sessions))],
            []
        );
    }

    private static long? NumberOf(KeyValue? key) =>
        key is null ? 0
        : key.Value.Length == sizeof(long)
        && BinaryPrimitives.ReadInt64BigEndian(key.Value.Span) is >= 0 and <= long.MaxValue / 2 and var number
            ? number
        : null;
}
