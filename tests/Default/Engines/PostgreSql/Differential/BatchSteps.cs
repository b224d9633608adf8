using Paxtor.Coordination;
using Paxtor.Tests.Differential;

namespace Paxtor.PostgreSql.Tests.Differential;

/// <summary>
/// Makes batches in which most transactions have the shapes of locks and saves. They share two fences and few keys, so
/// what the store remembers of one transaction is often outdated for the next.
/// </summary>
internal sealed class BatchSteps(Random random) : RandomSteps(random)
{
    private int left;

    protected override Step Next()
    {
        if (left-- == 0)
        {
            left = Random.Next(2, 40);
            return Random.Next(2) == 0 ? new GrantStep(Lease()) : base.Next();
        }

        int queue = Random.Next(2);
        KeyRange all = KeyRange.Prefix(StoreKey.FromText($"k{queue}"));
        KeyRange entry = KeyRange.Single(StoreKey.FromText($"k{queue}{Random.Next(4)}"));
        KeyRange fence = KeyRange.Single(StoreKey.FromText($"k2{Random.Next(2)}"));
        PlannedCompare fenced = AsRead(fence, CompareTarget.ModRevision);
        TransactionStep step = Random.Next(20) switch
        {
            < 5 => new(
                [fenced, Absent(entry)],
                [Oldest(all) with { Descending = true }, Put(entry)],
                [Get(fence), Get(entry)]
            ),
            < 7 => new([fenced, Absent(all)], [Put(entry)], [Get(fence), Oldest(all)]),
            < 10 => new(
                [AsRead(entry, CompareTarget.CreateRevision)],
                [Delete(entry), .. Many(2, () => Oldest(all))],
                []
            ),
            < 12 => new(
                [fenced, AsRead(entry, CompareTarget.ModRevision)],
                [Put(entry) with { Lease = 0 }],
                [Get(entry)]
            ),
            < 13 => new([], [Random.Next(3) == 0 ? Delete(fence) : Put(fence)], []),
            < 14 => new([], [Delete(entry)], []),
            < 16 => new([fenced], Many(4, Operation), Many(3, Operation)),
            _ => new(Many(3, Compare), Many(5, Operation), Many(4, Operation)),
        };
        return step with { IsBatched = true };
    }

    private static PlannedCompare Absent(KeyRange range) =>
        new(range, CompareTarget.CreateRevision, CompareOperator.Equal, 0, null, []);

    private static PlannedCompare AsRead(KeyRange key, CompareTarget target) =>
        Absent(key) with
        {
            Target = target,
            IsAsRead = true,
        };

    private static PlannedOperation Get(KeyRange range) =>
        new(OperationKind.Get, range, [], 0, false, SortTarget.Key, false, 0, false, null);

    private static PlannedOperation Oldest(KeyRange range) =>
        Get(range) with
        {
            Sort = SortTarget.CreateRevision,
            Limit = 1,
        };

    private static PlannedOperation Delete(KeyRange key) => Get(key) with { Kind = OperationKind.Delete };

    private PlannedOperation Put(KeyRange key) =>
        Get(key) with
        {
            Kind = OperationKind.Put,
            Value = Value(),
            Lease = Lease(),
        };
}
