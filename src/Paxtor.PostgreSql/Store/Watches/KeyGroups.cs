using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>
/// The groups of watched keys. A node reads only the changes of the groups that it watches, so the locks and actors of
/// a busy node cost the others nothing. The numbers are stored; <c>schema.sql</c> calls them <c>topics</c>.
/// </summary>
[Flags]
internal enum KeyGroups
{
    None = 0,

    /// <summary>Queue entries. Their removal is notified if the queue has more entries.</summary>
    Locks = 1,

    /// <summary>The claims of actors that are not permanent. Only dashboards watch them, so none is notified.</summary>
    Claims = 2,

    /// <summary>Sessions, permanent actors and jobs. They change rarely, and each change is notified.</summary>
    Others = 4,

    /// <summary>The signals of job queues. Each is notified, but only nodes with workers then poll.</summary>
    Signals = 8,

    All = Locks | Claims | Others | Signals,
}

/// <summary>Finds the <see cref="KeyGroups"/> of keys.</summary>
internal static class KeyGrouping
{
    private static readonly KeyRange Locks = KeyRange.Prefix(WellKnownKeys.Locks);
    private static readonly KeyRange Claims = KeyRange.Prefix(StoreKey.FromText("paxtor/names/t/"));
    private static readonly KeyRange Signals = KeyRange.Prefix(WellKnownKeys.QueueSignalPrefix);

    public static KeyGroups OfKey(StoreKey key)
    {
        if (Locks.Contains(key.Span) && key.Length > Locks.Start.Length + LockRun.SuffixBytes)
            return KeyGroups.Locks;
        if (Claims.Contains(key.Span))
            return KeyGroups.Claims;
        if (Signals.Contains(key.Span))
            return KeyGroups.Signals;
        return WellKnownKeys.IsUnwatched(key.Span) ? KeyGroups.None : KeyGroups.Others;
    }

    public static KeyGroups OfRange(KeyRange range)
    {
        // The routines file the deletion of a range or a lease under the first three groups only.
        if (range.IsSingle)
            return Signals.Contains(range.Start.Span) ? KeyGroups.Signals | KeyGroups.Others : OfKey(range.Start);
        // Even a range of locks may hold other keys: those that are too short to be queue entries.
        KeyGroups groups = KeyGroups.Others;
        if (Overlaps(range, Locks))
            groups |= KeyGroups.Locks;
        if (Overlaps(range, Claims))
            groups |= KeyGroups.Claims;
        if (Overlaps(range, Signals))
            groups |= KeyGroups.Signals;
        return groups;
    }

    private static bool Overlaps(KeyRange range, KeyRange part) =>
        range.Start < part.End && (range.IsUnbounded || range.End > part.Start);
}
