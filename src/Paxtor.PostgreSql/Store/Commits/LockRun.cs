using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>
/// Consecutive transactions of a batch that all enter lock queues, or all leave them. Two statements serve the whole
/// run, where the general steps need up to three for each transaction.
/// </summary>
/// <remarks>
/// Each transaction is one step and makes one revision. If one of them would not succeed, the server changes nothing
/// and ends the batch before the run. Its transactions are then sent again as general steps.
/// </remarks>
internal sealed class LockRun
{
    /// <summary>Shorter runs are faster as general steps.</summary>
    private const int MinLength = 3;

    private const int MaxLength = 1024;
    private const int MaxValueBytes = 1024;

    /// <summary>The lease and the slot, which follow the lock in the key of a queue entry.</summary>
    public const int SuffixBytes = 16;

    private readonly List<TransactionRequest> members;

    /// <summary>For each member, the one that entered the same queue just before it, or -1.</summary>
    private readonly int[] follows;
    private int first;

    private LockRun(List<TransactionRequest> members) => (this.members, follows) = (members, new int[members.Count]);

    /// <summary>Adds the run that begins at a request, and returns its length; 0 if none begins there.</summary>
    public static int TryAdd(Batch batch, RequestQueue<BatchRequest> requests, int from)
    {
        if (requests.Count - from < MinLength || Candidate(requests[from]) is not { } leader)
            return 0;
        bool enters = Enters(leader.Transaction);
        if (!enters && !Leaves(leader.Transaction))
            return 0;
        List<TransactionRequest> run = [];
        HashSet<StoreKey> keys = [];
        while (
            run.Count < Math.Min(MaxLength, requests.Count - from)
            && Candidate(requests[from + run.Count]) is { Transaction: var next } request
            && (enters ? Enters(next) && IsSameSession(next, leader.Transaction) : Leaves(next))
            && keys.Add(next.Then[^1].Range.Start)
        )
            run.Add(request);
        if (run.Count < MinLength)
            return 0;
        new LockRun(run).AddTo(batch, enters);
        return run.Count;
    }

    /// <summary>Returns the result of the member that has a step.</summary>
    public TransactionResult ResultOf(Batch batch, int step)
    {
        int index = step - first;
        long before = batch.Numbers[first];
        if (members[index].Transaction.Then.Length == 1)
            return new TransactionResult(true, before + index + 1, [new OperationResult(OperationKind.Delete, [], 1)]);
        KeyValue[] newest = Items.Read(batch.Found[step]);
        if (follows[index] is >= 0 and int ahead)
        {
            Operation put = members[ahead].Transaction.Then[1];
            newest = [new KeyValue(put.Range.Start, put.Value, before + ahead + 1, before + ahead + 1, 1, put.Lease)];
        }

        return new TransactionResult(
            true,
            before + index + 1,
            [new OperationResult(OperationKind.Get, newest, newest.Length), TransactionRequest.PlainPut]
        );
    }

    private static TransactionRequest? Candidate(BatchRequest request) =>
        request is TransactionRequest { Run: null } transaction ? transaction : null;

    private static bool Leaves(Transaction transaction) =>
        transaction is { Compares: [], Then: [{ Kind: OperationKind.Delete, ReturnPrevious: false } delete] }
        && IsEntry(delete.Range);

    /// <summary>Whether it checks a fence, reads the newest entry of a queue, and appends its own.</summary>
    private static bool Enters(Transaction transaction) =>
        transaction
            is {
                Compares: [_, var isNew],
                Then: [
                    {
                        Kind: OperationKind.Get,
                        SortBy: SortTarget.CreateRevision,
                        Descending: true,
                        Limit: 1,
                        MaxCreateRevision: 0,
                        CountOnly: false,
                        IgnoresCount: true,
                    } get,
                    { Kind: OperationKind.Put, ReturnPrevious: false, Lease.IsNone: false } put,
                ],
            }
        && IsEntry(put.Range)
        && put.Value.Length <= MaxValueBytes
        && isNew == Compare.CreateIs(put.Range.Start, 0)
        && get.Range.Start.Span.SequenceEqual(put.Range.Start.Span[..^SuffixBytes])
        && get.Range == KeyRange.Prefix(get.Range.Start);

    private static bool IsEntry(KeyRange range) =>
        range is { IsSingle: true, Start.Length: <= Batch.IndexedKeyBytes }
        && TopicsOf.Key(range.Start) == Topics.Locks;

    /// <summary>The fence is checked once, so no member may write it.</summary>
    private static bool IsSameSession(Transaction one, Transaction other) =>
        one.Compares[0] == other.Compares[0]
        && one.Then[1].Lease == other.Then[1].Lease
        && !one.Compares[0].Range.Contains(one.Then[1].Range.Start.Span);

    private void AddTo(Batch batch, bool enters)
    {
        if (enters)
        {
            // Without a jump, a condition that fails ends the batch.
            batch.AddCondition(members[0].Transaction.Compares[0], isFirst: true);
            batch.Add(StepKind.LeaseLives, arg: members[0].Transaction.Then[1].Lease.Value);
        }

        first = batch.Count;
        // No encoded lock key is the start of another, so queues do not overlap.
        Dictionary<StoreKey, int> lastInQueue = [];
        for (int i = 0; i < members.Count; i++)
        {
            Operation[] operations = members[i].Transaction.Then;
            Operation write = operations[^1];
            byte[] key = Batch.ArrayOf(write.Range.Start.Memory);
            batch.Changes(write.Range, isAwaited: !enters && !members[i].Transaction.IsPassedOn);
            members[i].Join(this);
            if (!enters)
            {
                members[i].First = batch.Add(StepKind.LeaveAll, jump: first + members.Count, key: key);
                continue;
            }

            KeyRange queue = operations[0].Range;
            follows[i] = lastInQueue.GetValueOrDefault(queue.Start, -1);
            lastInQueue[queue.Start] = i;
            members[i].First = batch.Add(
                StepKind.EnterAll,
                jump: first + members.Count,
                arg: write.Lease.Value,
                key: key,
                stop: follows[i] < 0 ? Batch.ArrayOf(queue.End.Memory) : null,
                value: Batch.ArrayOf(write.Value)
            );
        }
    }
}
