namespace Paxtor.Coordination;

/// <summary>Specifies the keys to watch and the revision to start from.</summary>
internal sealed record WatchRequest
{
    /// <summary>Creates a watch request.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="fromRevision">
    /// The first revision to report. To avoid missing changes, read the keys first and pass the revision of that
    /// response plus one.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The range is uninitialized or starts at a key that cannot be watched, or the revision is not positive.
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

    /// <summary>The keys to watch.</summary>
    public KeyRange Range { get; }

    /// <summary>The first revision to report. It is positive, and may be in the future.</summary>
    public long FromRevision { get; }

    /// <summary>The error message for a watch of a key with <see cref="WellKnownKeys.IsUnwatched"/>.</summary>
    internal static string CannotWatch(StoreKey key) =>
        $"The key {key} cannot be watched, because changes to states and their wake times are not recorded. Read it "
        + "instead.";
}
