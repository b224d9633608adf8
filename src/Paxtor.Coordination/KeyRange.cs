namespace Paxtor.Coordination;

/// <summary>
/// One key, or all keys from a first one up to an end, which is excluded. Like etcd's <c>key</c> and <c>range_end</c>.
/// </summary>
public readonly record struct KeyRange
{
    private static readonly StoreKey NoEnd = new([0]);

    private KeyRange(StoreKey start, StoreKey end)
    {
        Start = start;
        End = end;
    }

    /// <summary>The first key.</summary>
    public StoreKey Start { get; }

    /// <summary>
    /// The first key after the range. Empty if the range is the one key <see cref="Start"/>; a single zero byte if the
    /// range has no end.
    /// </summary>
    public StoreKey End { get; }

    /// <summary>Whether the range is one key.</summary>
    public bool IsSingle => End.IsEmpty;

    /// <summary>Whether the range has no end.</summary>
    public bool IsUnbounded => End.Length == 1 && End.Span[0] == 0;

    /// <summary>Makes a range of one key.</summary>
    /// <param name="key">The key; not empty.</param>
    public static KeyRange Single(StoreKey key)
    {
        if (key.IsEmpty)
            throw new ArgumentException("A key must not be empty.", nameof(key));
        return new KeyRange(key, default);
    }

    /// <summary>Makes the range of all keys that begin with a prefix.</summary>
    /// <param name="prefix">The prefix; if it is empty, the range has all keys.</param>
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

    /// <summary>Makes a range without an end.</summary>
    /// <param name="start">The first key; not empty.</param>
    public static KeyRange From(StoreKey start)
    {
        if (start.IsEmpty)
            throw new ArgumentException("A key must not be empty.", nameof(start));
        return new KeyRange(start, NoEnd);
    }

    /// <summary>Makes a range from a first key up to an end, which is excluded.</summary>
    /// <param name="start">The first key; not empty.</param>
    /// <param name="end">
    /// The end; not empty. If it is not after the start, the range is empty. As in etcd, a single zero byte means "no
    /// end".
    /// </param>
    public static KeyRange Between(StoreKey start, StoreKey end)
    {
        if (start.IsEmpty || end.IsEmpty)
            throw new ArgumentException("A key must not be empty.", start.IsEmpty ? nameof(start) : nameof(end));
        return new KeyRange(start, end);
    }

    /// <summary>Whether a key is in the range.</summary>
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
