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

    /// <summary>For each member, the index of the one that enters the same queue just before it, or -1.</summary>
    private readonly int[] predecessors;
    private int firstStep;

    private LockRun(List<TransactionRequest> members)
    {
        this.members = members;
        predecessors = new int[members.Count];
    }

    public int Length => members.Count;

    /// <summary>Leaving is one delete, and entering is a get and a put.</summary>
    private bool IsLeaving => members[0].Transaction.Then.Length == 1;

    /// <summary>Returns the run that begins at a request, or null.</summary>
    public static LockRun? Find(RequestQueue<BatchRequest> requests, int from)
    {
        int available = Math.Min(MaxLength, requests.Count - from);
        if (available < MinLength)
            return null;
        Transaction? first = Candidate(requests[from])?.Transaction;
        if (first is null)
            return null;
        bool enters = Enters(first);
        if (!enters && !Leaves(first))
            return null;

        List<TransactionRequest> run = [];
        HashSet<StoreKey> entries = [];
        while (run.Count < available)
        {
            TransactionRequest? request = Candidate(requests[from + run.Count]);
            if (request is null)
                break;
            Transaction next = request.Transaction;
            bool fits = enters ? Enters(next) && IsSameSession(next, first) : Leaves(next);
            if (!fits)
                break;
            // One statement serves all members, so a second request for an entry would not see the first.
            bool isNewEntry = entries.Add(next.Then[^1].Range.Start);
            if (!isNewEntry)
                break;
            run.Add(request);
        }

        return run.Count < MinLength ? null : new LockRun(run);
    }

    public void AddTo(Batch batch)
    {
        if (IsLeaving)
            AddLeaveSteps(batch);
        else
            AddEnterSteps(batch);
    }

    /// <summary>Returns the result of the member that has a step.</summary>
    public TransactionResult ResultOf(Batch batch, int step)
    {
        int index = step - firstStep;
        long firstRevision = batch.Numbers[firstStep] + 1;
        long revision = firstRevision + index;
        if (IsLeaving)
            return new TransactionResult(true, revision, [new OperationResult(OperationKind.Delete, [], 1)]);

        KeyValue[] newest = KeyValueReader.Read(batch.Found[step]);
        int predecessor = predecessors[index];
        if (predecessor >= 0)
        {
            // The server reads the queues before it inserts any entry of the run.
            Operation put = members[predecessor].Transaction.Then[1];
            long created = firstRevision + predecessor;
            newest = [new KeyValue(put.Range.Start, put.Value, created, created, 1, put.Lease)];
        }

        return new TransactionResult(
            true,
            revision,
            [new OperationResult(OperationKind.Get, newest, newest.Length), TransactionRequest.PlainPut]
        );
    }

    /// <summary>A request joins only one run, or one that cannot succeed would stop batch after batch.</summary>
    private static TransactionRequest? Candidate(BatchRequest request) =>
        request is TransactionRequest transaction && transaction.Run is null ? transaction : null;

    private static bool Leaves(Transaction transaction)
    {
        if (transaction.Compares.Length != 0 || transaction.Then.Length != 1)
            return false;
        ref readonly Operation delete = ref transaction.Then[0];
        return delete.Kind == OperationKind.Delete && !delete.ReturnPrevious && IsEntry(delete.Range);
    }

    /// <summary>Whether it checks a fence, reads the newest entry of a queue, and appends its own.</summary>
    private static bool Enters(Transaction transaction)
    {
        if (transaction.Compares.Length != 2 || transaction.Then.Length != 2)
            return false;
        ref readonly Operation get = ref transaction.Then[0];
        ref readonly Operation put = ref transaction.Then[1];
        if (!ReadsNewest(get) || !PutsEntry(put))
            return false;

        StoreKey entry = put.Range.Start;
        bool requiresNewEntry = transaction.Compares[1] == Compare.CreateIs(entry, 0);
        bool startsAtQueue = get.Range.Start.Span.SequenceEqual(entry.Span[..^SuffixBytes]);
        return requiresNewEntry && startsAtQueue && get.Range == KeyRange.Prefix(get.Range.Start);
    }

    private static bool ReadsNewest(in Operation get) =>
        get.Kind == OperationKind.Get
        && get.SortBy == SortTarget.CreateRevision
        && get.Descending
        && get.Limit == 1
        && get.MaxCreateRevision == 0
        && !get.CountOnly
        && get.IgnoresCount;

    private static bool PutsEntry(in Operation put) =>
        put.Kind == OperationKind.Put
        && !put.ReturnPrevious
        && !put.Lease.IsNone
        && IsEntry(put.Range)
        && put.Value.Length <= MaxValueBytes;

    private static bool IsEntry(KeyRange range) =>
        range.IsSingle
        && range.Start.Length <= Batch.IndexedKeyBytes
        && KeyGrouping.OfKey(range.Start) == KeyGroups.Locks;

    /// <summary>The fence is checked once, so no member may write it.</summary>
    private static bool IsSameSession(Transaction one, Transaction other) =>
        one.Compares[0] == other.Compares[0]
        && one.Then[1].Lease == other.Then[1].Lease
        && !one.Compares[0].Range.Contains(one.Then[1].Range.Start.Span);

    private void AddLeaveSteps(Batch batch)
    {
        firstStep = batch.Count;
        foreach (TransactionRequest member in members)
        {
            StoreKey entry = member.Transaction.Then[0].Range.Start;
            batch.RecordChange(entry, mayUnblockWaiter: !member.Transaction.IsPassedOn);
            int step = batch.Add(StepKind.LeaveAll, jump: firstStep + Length, key: Batch.ArrayOf(entry.Memory));
            member.Join(this, step);
        }
    }

    private void AddEnterSteps(Batch batch)
    {
        // Without a jump, a condition that fails ends the batch.
        batch.AddCondition(members[0].Transaction.Compares[0], isFirst: true);
        batch.Add(StepKind.LeaseLives, arg: members[0].Transaction.Then[1].Lease.Value);

        firstStep = batch.Count;
        // No encoded lock key is the start of another, so queues do not overlap.
        Dictionary<StoreKey, int> lastInQueue = [];
        for (int i = 0; i < Length; i++)
        {
            KeyRange queue = members[i].Transaction.Then[0].Range;
            Operation put = members[i].Transaction.Then[1];
            predecessors[i] = lastInQueue.GetValueOrDefault(queue.Start, -1);
            lastInQueue[queue.Start] = i;

            batch.RecordChange(put.Range.Start, mayUnblockWaiter: false);
            bool readsQueue = predecessors[i] < 0;
            int step = batch.Add(
                StepKind.EnterAll,
                jump: firstStep + Length,
                arg: put.Lease.Value,
                key: Batch.ArrayOf(put.Range.Start.Memory),
                stop: readsQueue ? Batch.ArrayOf(queue.End.Memory) : null,
                value: Batch.ArrayOf(put.Value)
            );
            members[i].Join(this, step);
        }
    }
}
