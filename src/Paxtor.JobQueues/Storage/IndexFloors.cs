namespace Paxtor.JobQueues;

/// <summary>The times from which the indexes of waiting jobs are read. The default reads them whole.</summary>
/// <remarks>
/// Before the first entry lie the deleted ones, which a store may have to pass over: PostgreSQL keeps them while a
/// transaction is open, and etcd until its next compaction.
/// </remarks>
internal readonly record struct IndexFloors(long Ready, long Scheduled, long Blocked)
{
    /// <summary>Covers the entries of commits that are under way, or come from a clock that is behind.</summary>
    private const long MarginMilliseconds = 15_000;

    /// <summary>Returns the floors of the entries that are written from now on, except for restarted jobs.</summary>
    public static IndexFloors OfNewEntries(long now)
    {
        long floor = Math.Max(0, now - MarginMilliseconds);
        return new IndexFloors(floor, floor, floor);
    }

    /// <summary>Returns floors that are at most the given times.</summary>
    public IndexFloors Lower(long? ready, long? scheduled, long? blocked) =>
        new(
            Math.Min(Ready, ready ?? Ready),
            Math.Min(Scheduled, scheduled ?? Scheduled),
            Math.Min(Blocked, blocked ?? Blocked)
        );
}
