using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>
/// The kinds of watched keys. A node reads only the changes of the kinds that it watches, so the locks and actors of a
/// busy node cost the others nothing. The numbers are stored.
/// </summary>
[Flags]
internal enum Topics
{
    None = 0,

    /// <summary>Queue entries. Their removal is notified if the queue has more entries.</summary>
    Locks = 1,

    /// <summary>The claims of actors that are not permanent. Only dashboards watch them, so none is notified.</summary>
    Claims = 2,

    /// <summary>Sessions, permanent actors and jobs. They change rarely, and each change is notified.</summary>
    Others = 4,

    All = Locks | Claims | Others,
}

/// <summary>Finds the <see cref="Topics"/> of keys.</summary>
internal static class TopicsOf
{
    private static readonly KeyRange Locks = KeyRange.Prefix(WellKnownKeys.Locks);
    private static readonly KeyRange Claims = KeyRange.Prefix(StoreKey.FromText("paxtor/names/t/"));

    public static Topics Key(StoreKey key) =>
        Locks.Contains(key.Span) && key.Length > Locks.Start.Length + 16 ? Topics.Locks
        : Claims.Contains(key.Span) ? Topics.Claims
        : WellKnownKeys.IsUnwatched(key.Span) ? Topics.None
        : Topics.Others;

    /// <summary>Any range may hold <see cref="Topics.Others"/>, if only a malformed queue entry.</summary>
    public static Topics Range(KeyRange range) =>
        range.IsSingle
            ? Key(range.Start)
            : Topics.Others
                | (Overlaps(range, Locks) ? Topics.Locks : Topics.None)
                | (Overlaps(range, Claims) ? Topics.Claims : Topics.None);

    private static bool Overlaps(KeyRange range, KeyRange part) =>
        range.Start < part.End && (range.IsUnbounded || range.End > part.Start);
}
