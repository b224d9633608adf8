namespace Paxtor.Coordination;

/// <summary>A single key or a half-open range of keys, equivalent to etcd's <c>key</c> and <c>range_end</c>.</summary>
internal readonly record struct KeyRange
{
    private static readonly StoreKey NoEnd = new([0]);

    private KeyRange(StoreKey start, StoreKey end)
    {
        Start = start;
        End = end;
    }

    /// <summary>The inclusive lower bound.</summary>
    public StoreKey Start { get; }

    /// <summary>
    /// The exclusive upper bound. Empty if the range is the single key <see cref="Start"/>, and a single zero byte if
    /// the range is unbounded.
    /// </summary>
    public StoreKey End { get; }

    /// <summary>Whether the range is a single key.</summary>
    public bool IsSingle => End.IsEmpty;

    /// <summary>Whether the range has no upper bound.</summary>
    public bool IsUnbounded => End.Length == 1 && End.Span[0] == 0;

    /// <summary>Creates a range that contains a single key.</summary>
    /// <param name="key">The key. Must not be empty.</param>
    public static KeyRange Single(StoreKey key)
    {
        if (key.IsEmpty)
            throw new ArgumentException("A key must not be empty.", nameof(key));
        return new KeyRange(key, default);
    }

    /// <summary>Creates the range of all keys that start with a prefix.</summary>
    /// <param name="prefix">The prefix. An empty prefix matches all keys.</param>
    public static KeyRange Prefix(StoreKey prefix)
    {
        if (prefix.IsEmpty)
            return From(NoEnd);
        byte[] end = prefix.Span.TrimEnd((byte)0xFF).ToArray();
        if (end.Length == 0)
            return From(prefix);
        end[^1]++;
        return new KeyRange(prefix, new StoreKey(end));
    }

    /// <summary>Creates a range with no upper bound.</summary>
    /// <param name="start">The first key. Must not be empty.</param>
    public static KeyRange From(StoreKey start)
    {
        if (start.IsEmpty)
            throw new ArgumentException("A key must not be empty.", nameof(start));
        return new KeyRange(start, NoEnd);
    }

    /// <summary>Creates a half-open range.</summary>
    /// <param name="start">The inclusive lower bound. Must not be empty.</param>
    /// <param name="end">
    /// The exclusive upper bound. Must not be empty. As in etcd, a single zero byte means no upper bound. Any other key
    /// that is not after the start gives an empty range.
    /// </param>
    public static KeyRange Between(StoreKey start, StoreKey end)
    {
        if (start.IsEmpty || end.IsEmpty)
            throw new ArgumentException("A key must not be empty.", start.IsEmpty ? nameof(start) : nameof(end));
        return new KeyRange(start, end);
    }

    /// <summary>Determines whether the range contains a key.</summary>
    /// <param name="key">The key.</param>
    public bool Contains(ReadOnlySpan<byte> key)
    {
        if (IsSingle)
            return key.SequenceEqual(Start.Span);
        return key.SequenceCompareTo(Start.Span) >= 0 && (IsUnbounded || key.SequenceCompareTo(End.Span) < 0);
    }

    /// <summary>Returns the bounds as text.</summary>
    public override string ToString() =>
        IsSingle ? Start.ToString()
        : IsUnbounded ? $"[{Start}, …)"
        : $"[{Start}, {End})";
}
