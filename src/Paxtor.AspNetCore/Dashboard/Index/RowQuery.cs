namespace Paxtor.AspNetCore.Dashboard;

/// <summary>The part of a sorted list that a page shows.</summary>
/// <param name="Offset">The position of the first row among those that match.</param>
/// <param name="Count">The number of rows, at most <see cref="MaxRows"/>.</param>
/// <param name="Search">
/// A part of the shown key, of the name of the owner's node, or of its pid, in any case. Null or empty for all.
/// </param>
/// <param name="Node">Only what this node owns. Null for all nodes.</param>
/// <param name="OnlyWaiting">Only locks for which a request waits, or names without a process.</param>
internal sealed record RowQuery(
    int Offset,
    int Count,
    string? Search = null,
    string? Node = null,
    bool OnlyWaiting = false
)
{
    public const int MaxRows = 100;
}

/// <summary>The state of the list of all locks, or of all names.</summary>
/// <param name="Version">Another number after each change of the cluster that the list shows.</param>
/// <param name="Total">The number of locks or names.</param>
/// <param name="Waiting">The number of locks for which a request waits, or of names without a process.</param>
/// <param name="Read">The part that is read already, from 0 to 1. Null when all is read.</param>
/// <param name="IsDelayed">
/// Whether the cluster changes so fast that the list is read again only at intervals.
/// </param>
/// <param name="AsOf">With <paramref name="IsDelayed"/>: the time from which the list is.</param>
internal sealed record IndexState(
    long Version,
    int Total,
    int Waiting,
    double? Read,
    bool IsDelayed,
    DateTimeOffset? AsOf
)
{
    /// <summary>The number of records that the list lacks, because they cannot be read.</summary>
    public int Unreadable { get; init; }
}
