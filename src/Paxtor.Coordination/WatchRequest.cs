namespace Paxtor.Coordination;

/// <summary>The keys to watch, and the first revision.</summary>
public sealed record WatchRequest
{
    /// <summary>Makes a request.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="fromRevision">
    /// The first revision whose changes are reported. To miss none, read the keys first, and take the revision of that
    /// answer plus one.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The range is the default value, which has no key, or begins at a key that cannot be watched, or the revision is
    /// not positive.
    /// </exception>
    public WatchRequest(KeyRange range, long fromRevision)
    {
        if (range.Start.IsEmpty)
            throw new ArgumentException("A watch needs a key.", nameof(range));
        if (WellKnownKeys.IsUnwatched(range.Start.Span))
            throw new ArgumentException(CannotWatch(range.Start), nameof(range));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(fromRevision);
        Range = range;
        FromRevision = fromRevision;
    }

    /// <summary>The keys.</summary>
    public KeyRange Range { get; }

    /// <summary>The first revision whose changes are reported. Positive; it may be a future one.</summary>
    public long FromRevision { get; }

    /// <summary>The error message for a watch of a key with <see cref="WellKnownKeys.IsUnwatched"/>.</summary>
    internal static string CannotWatch(StoreKey key) =>
        $"The key {key} cannot be watched, because changes to states and their wake times are not recorded. Read it "
        + "instead.";
}
