using Paxtor.Coordination;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// Shares the results that locks get all the time: a put into an empty queue, and the removal of a key.
/// </summary>
internal static class CommonResults
{
    private static readonly OperationResult NotFound = new(OperationKind.Get, [], 0);
    private static readonly OperationResult Put = new(OperationKind.Put, [], 0);
    private static readonly OperationResult Deleted = new(OperationKind.Delete, [], 1);
    private static readonly OperationResult[] Entered = [NotFound, Put];
    private static readonly OperationResult[] Removed = [Deleted];

    public static OperationResult WithoutItems(OperationKind kind, long count) =>
        (kind, count) switch
        {
            (OperationKind.Get, 0) => NotFound,
            (OperationKind.Put, 0) => Put,
            (OperationKind.Delete, 1) => Deleted,
            _ => new OperationResult(kind, [], count),
        };

    /// <summary>Returns the results that are not null. The array must not be changed.</summary>
    public static OperationResult[] Of(OperationResult? first, OperationResult? second)
    {
        if (first is null)
            return [];
        if (second is null)
            return ReferenceEquals(first, Deleted) ? Removed : [first];
        return ReferenceEquals(first, NotFound) && ReferenceEquals(second, Put) ? Entered : [first, second];
    }
}
