using Paxtor.Coordination;

namespace Paxtor.Tests.Differential;

/// <summary>
/// A step of a run on both stores. Revisions and leases are relative to the run, so that steps can be removed.
/// </summary>
internal abstract record Step;

/// <summary>Commits a transaction.</summary>
internal sealed record TransactionStep(PlannedCompare[] Compares, PlannedOperation[] Then, PlannedOperation[] Else)
    : Step
{
    /// <summary>Whether it is sent in the same loop turn as its neighbours that have this too.</summary>
    public bool IsBatched { get; init; }

    public override string ToString() =>
        $"{(IsBatched ? "batched: " : "")}if ({string.Join(" && ", Compares.Select(static c => c.ToString()))}) then [{string.Join("; ", Then.Select(static o => o.ToString()))}] else [{string.Join("; ", Else.Select(static o => o.ToString()))}]";
}

/// <summary>Sends transactions in one loop turn.</summary>
internal sealed record BatchStep(List<TransactionStep> Transactions) : Step
{
    /// <summary>Joins batched transactions. Until then they are separate steps, so that each can be removed.</summary>
    public static Step[] Join(Step[] steps)
    {
        List<Step> joined = [];
        foreach (Step step in steps)
        {
            if (step is not TransactionStep { IsBatched: true } batched)
                joined.Add(step);
            else if (joined is [.., BatchStep open])
                open.Transactions.Add(batched);
            else
                joined.Add(new BatchStep([batched]));
        }

        return [.. joined];
    }

    public override string ToString() => string.Join('\n', Transactions);
}

/// <summary>Grants a lease.</summary>
internal sealed record GrantStep(int Lease) : Step;

/// <summary>Revokes a lease.</summary>
internal sealed record RevokeStep(int Lease) : Step;

/// <summary>Renews a lease.</summary>
internal sealed record KeepAliveStep(int Lease) : Step;

/// <summary>Begins a watch at an earlier or later revision.</summary>
internal sealed record WatchStep(KeyRange Range, int Ahead) : Step;

/// <summary>Ends the oldest watch.</summary>
internal sealed record EndWatchStep : Step;

/// <summary>Compacts the history up to the present revision.</summary>
internal sealed record CompactStep : Step;

/// <summary>
/// A comparison with the revision <paramref name="Back"/> steps ago, or with <paramref name="Number"/> if that is null.
/// </summary>
internal sealed record PlannedCompare(
    KeyRange Range,
    CompareTarget Target,
    CompareOperator Operator,
    long Number,
    int? Back,
    byte[] Value
)
{
    /// <summary>Whether it compares with the revision that its key had before the last batch.</summary>
    public bool IsAsRead { get; init; }

    public Compare Of(World world) =>
        Target switch
        {
            _ when IsAsRead => Compare.Of(Range, Target, Operator, world.AsRead(Range.Start, Target)),
            CompareTarget.Value => Compare.OfValue(Range, Operator, Value),
            CompareTarget.Lease => Compare.Of(
                Range,
                Target,
                Operator,
                Number == 0 ? 0 : world.Lease((int)Number).Value
            ),
            _ => Compare.Of(Range, Target, Operator, Back is { } back ? world.Back(back) : Number),
        };

    public override string ToString() =>
        $"{Range} {Target} {Operator} {(IsAsRead ? "as read" : Target == CompareTarget.Value ? Convert.ToHexString(Value) : Back is { } back ? $"now-{back}" : $"{Number}")}";
}

/// <summary>An operation.</summary>
internal sealed record PlannedOperation(
    OperationKind Kind,
    KeyRange Range,
    byte[] Value,
    int Lease,
    bool Previous,
    SortTarget Sort,
    bool Descending,
    int Limit,
    bool Count,
    int? MaxCreateBack
)
{
    public Operation Of(World world) =>
        Kind switch
        {
            OperationKind.Put => Operation.Put(Range.Start, Value, Lease == 0 ? default : world.Lease(Lease), Previous),
            OperationKind.Delete => Operation.Delete(Range, Previous),
            _ => Operation.Get(Range, Sort, Descending, Limit, Count, MaxCreateBack is { } back ? world.Back(back) : 0),
        };

    public override string ToString() =>
        Kind switch
        {
            OperationKind.Put =>
                $"put {Range}={Convert.ToHexString(Value)} lease {Lease}{(Previous ? " previous" : "")}",
            OperationKind.Delete => $"delete {Range}{(Previous ? " previous" : "")}",
            _ =>
                $"get {Range} by {Sort}{(Descending ? " descending" : "")} limit {Limit}{(Count ? " count" : "")}{(MaxCreateBack is { } back ? $" created by now-{back}" : "")}",
        };
}
