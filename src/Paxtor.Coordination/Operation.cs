namespace Paxtor.Coordination;

/// <summary>The kind of an <see cref="Operation"/>.</summary>
internal enum OperationKind
{
    /// <summary>Reads one key or a range.</summary>
    Get = 1,

    /// <summary>Writes one key.</summary>
    Put = 2,

    /// <summary>Deletes one key or a range.</summary>
    Delete = 3,
}

/// <summary>The property by which a get sorts its results. The numeric values match etcd's.</summary>
internal enum SortTarget
{
    /// <summary>The key.</summary>
    Key = 0,

    /// <summary>The version.</summary>
    Version = 1,

    /// <summary>The create revision.</summary>
    CreateRevision = 2,

    /// <summary>The mod revision.</summary>
    ModRevision = 3,

    /// <summary>The value.</summary>
    Value = 4,
}

/// <summary>
/// A get, put or delete within a <see cref="Transaction"/>. A get sees earlier writes of the same transaction.
/// </summary>
internal readonly record struct Operation
{
    /// <summary>The kind of operation.</summary>
    public OperationKind Kind { get; private init; }

    /// <summary>The keys to operate on. Always a single key for a put.</summary>
    public KeyRange Range { get; private init; }

    /// <summary>The value that a put writes.</summary>
    public ReadOnlyMemory<byte> Value { get; private init; }

    /// <summary>The lease to which a put attaches the key, or <see cref="LeaseId.None"/>.</summary>
    public LeaseId Lease { get; private init; }

    /// <summary>Whether a put or delete returns the previous state of the keys.</summary>
    public bool ReturnPrevious { get; private init; }

    /// <summary>The property by which a get sorts its results. The order of ties is undefined.</summary>
    public SortTarget SortBy { get; private init; }

    /// <summary>Whether a get sorts in descending order.</summary>
    public bool Descending { get; private init; }

    /// <summary>The maximum number of keys that a get returns, or 0 for no limit.</summary>
    public int Limit { get; private init; }

    /// <summary>Whether a get returns only the number of keys.</summary>
    public bool CountOnly { get; private init; }

    /// <summary>Restricts a get to keys created at or before this revision; 0 means no restriction.</summary>
    public long MaxCreateRevision { get; private init; }

    /// <summary>
    /// Get: longer values may be returned empty; 0 for all values. Only in a transaction that writes nothing. An engine
    /// may ignore it.
    /// </summary>
    internal int OmitValuesOver { get; init; }

    /// <summary>Get: the caller does not use the count, so an engine need not find it.</summary>
    internal bool IgnoresCount { get; init; }

    /// <summary>Get: the caller uses only the keys, so an engine may return empty values.</summary>
    internal bool IgnoresValues { get; init; }

    /// <summary>
    /// Get of a whole range of a few small keys: the length of a prefix that is unique among them, or 0. An engine can
    /// then skip the deleted keys that precede a key with the same prefix.
    /// </summary>
    internal int UniquePrefixBytes { get; init; }

    /// <summary>Put: nobody reads or compares the key, so an engine may tell the watches without storing it.</summary>
    internal bool IsOnlyWatched { get; init; }

    /// <summary>Creates an operation that reads a range of keys.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="sortBy">The property to sort by. The order of ties is undefined.</param>
    /// <param name="descending">Whether to sort in descending order.</param>
    /// <param name="limit">The maximum number of keys to return; 0 for all.</param>
    /// <param name="countOnly">Whether to return only the number of keys.</param>
    /// <param name="maxCreateRevision">
    /// Return only keys created at this revision or earlier; 0 for all. The count includes all keys of the range, as in
    /// etcd.
    /// </param>
    public static Operation Get(
        KeyRange range,
        SortTarget sortBy = SortTarget.Key,
        bool descending = false,
        int limit = 0,
        bool countOnly = false,
        long maxCreateRevision = 0
    ) =>
        new()
        {
            Kind = OperationKind.Get,
            Range = range,
            SortBy = sortBy,
            Descending = descending,
            Limit = limit,
            CountOnly = countOnly,
            MaxCreateRevision = maxCreateRevision,
        };

    /// <summary>Creates an operation that reads a key.</summary>
    /// <param name="key">The key.</param>
    public static Operation Get(StoreKey key) => Get(KeyRange.Single(key));

    /// <summary>Creates an operation that writes a key. An existing key keeps its create revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="lease">The lease that the key is attached to, or none.</param>
    /// <param name="returnPrevious">Whether to return the previous state of the key.</param>
    public static Operation Put(
        StoreKey key,
        ReadOnlyMemory<byte> value,
        LeaseId lease = default,
        bool returnPrevious = false
    ) =>
        new()
        {
            Kind = OperationKind.Put,
            Range = KeyRange.Single(key),
            Value = value,
            Lease = lease,
            ReturnPrevious = returnPrevious,
        };

    /// <summary>Creates an operation that deletes a range. Deleting no keys does not advance the revision.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="returnPrevious">Whether to return the previous state of the keys.</param>
    public static Operation Delete(KeyRange range, bool returnPrevious = false) =>
        new()
        {
            Kind = OperationKind.Delete,
            Range = range,
            ReturnPrevious = returnPrevious,
        };

    /// <summary>Creates an operation that deletes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="returnPrevious">Whether to return the previous state of the key.</param>
    public static Operation Delete(StoreKey key, bool returnPrevious = false) =>
        Delete(KeyRange.Single(key), returnPrevious);
}
