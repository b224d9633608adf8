using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Compiles a transaction to steps, and makes its result from theirs.</summary>
/// <remarks>
/// The conditions come first, and jump to the else branch. A branch checks its leases before it writes, so no step is
/// ever undone.
/// </remarks>
internal sealed class TransactionRequest(EventLoop loop, Transaction transaction) : BatchRequest
{
    /// <summary>Greater than any value, and small enough to share a mode with the sort order.</summary>
    private const int OmitsNothing = 1 << 26;

    /// <summary>The mode of a <see cref="StepKind.GetRange"/> in key order that omits nothing.</summary>
    public const int WholeInKeyOrder = OmitsNothing << 4;

    private readonly LoopCompletion<TransactionResult> done = new(loop);

    /// <summary>The first step of the else branch; -1 unless it was added as general steps.</summary>
    private int elseAt = -1;

    public static OperationResult PlainPut { get; } = new(OperationKind.Put, [], 0);

    public Transaction Transaction => transaction;

    /// <summary>The run that it was sent in. If that did not run, it is not put into another.</summary>
    public LockRun? Run { get; private set; }

    public ValueTask<TransactionResult> Task => done.Task;

    public override bool Writes => !transaction.IsReadOnly;

    public override LoopCompletion<bool>? Ordered => transaction.Ordered;

    /// <summary>Records that it is sent as one step of a run.</summary>
    public void Join(LockRun run, int step)
    {
        Run = run;
        FirstStep = step;
        elseAt = -1;
    }

    protected override void AddSteps(Batch batch)
    {
        Compare[] compares = transaction.Compares;
        for (int i = 0; i < compares.Length; i++)
            batch.AddCondition(compares[i], isFirst: i == 0);
        int thenAt = batch.Count;
        AddBranch(batch, transaction.Then, compares);
        elseAt = batch.Count;
        for (int step = FirstStep; step < thenAt; step++)
            batch.JumpHere(step);
        if (compares.Length > 0)
            AddBranch(batch, transaction.Else, []);

        // The end of either branch, and a failed lease check, continue with the next request.
        for (int step = thenAt; step < batch.Count; step++)
        {
            if ((StepKind)batch.Kinds[step] is StepKind.End or StepKind.LeaseLives)
                batch.JumpHere(step);
        }
    }

    public override long Complete(Batch batch)
    {
        bool wasSentInRun = elseAt < 0;
        if (wasSentInRun)
        {
            TransactionResult result = Run!.ResultOf(batch, FirstStep);
            Answer(result);
            return result.Revision;
        }

        int thenAt = FirstStep + transaction.Compares.Length;
        bool succeeded = !batch.Numbers.AsSpan(FirstStep..thenAt).ContainsAnyExcept(0);
        int step = succeeded ? thenAt : elseAt;
        while ((StepKind)batch.Kinds[step] == StepKind.LeaseLives)
        {
            if (batch.Numbers[step] != 0)
            {
                Fail(new LeaseNotFoundException(new LeaseId(batch.Args[step])));
                return 0;
            }

            step++;
        }

        return CompleteBranch(batch, step, succeeded);
    }

    public override void Fail(StoreException error) => done.TrySetException(error);

    /// <summary>Reads the operations' results, in the order in which <see cref="AddBranch"/> adds steps.</summary>
    private long CompleteBranch(Batch batch, int step, bool succeeded)
    {
        Operation[] operations = succeeded ? transaction.Then : transaction.Else;
        OperationResult[] results = new OperationResult[operations.Length];
        long bytes = 0;
        for (int i = 0; i < results.Length; i++)
        {
            ref readonly Operation operation = ref operations[i];
            byte[]? found = null;
            if (Reads(operation))
            {
                found = batch.Found[step];
                bytes += found?.Length ?? 0;
                step++;
            }

            KeyValue[] items = KeyValueReader.Read(found);
            long count = items.Length;
            if (operation.Kind != OperationKind.Get || Counts(operation))
            {
                count = batch.Numbers[step];
                step++;
            }

            bool isPlainPut = operation.Kind == OperationKind.Put && found is null;
            results[i] = isPlainPut ? PlainPut : new OperationResult(operation.Kind, items, count);
        }

        long revision = batch.Numbers[step];
        int limit = PostgreSqlStore.RequestLimits.MaxResponseBytes;
        if (bytes <= limit)
            Answer(new TransactionResult(succeeded, revision, results));
        else if (Writes)
            Fail(new OutcomeUnknownException($"The transaction was executed, but its answer exceeds {limit} bytes."));
        else
            Fail(new InvalidStoreRequestException($"The answer exceeds {limit} bytes. Read with a limit."));
        return revision;
    }

    private void Answer(TransactionResult result)
    {
        // A lock request first reads its predecessor in the queue.
        bool changesLockQueue = transaction.LazyUnderPrefix.Length > 0;
        ExpectsNoRequest = changesLockQueue && result.Results.Length > 0 && result.Results[0].First is not null;
        done.TrySetResult(result);
    }

    /// <summary>Whether the first step of an operation returns keys.</summary>
    private static bool Reads(in Operation operation) =>
        operation.Kind == OperationKind.Get ? !operation.CountOnly : operation.ReturnPrevious;

    /// <summary>Whether a get needs a step that counts, because it may not return all keys of its range.</summary>
    private static bool Counts(in Operation get)
    {
        bool mayOmitKeys = get.MaxCreateRevision > 0 || (get.Limit > 0 && !get.Range.IsSingle);
        return get.CountOnly || (mayOmitKeys && !get.IgnoresCount);
    }

    private void AddBranch(Batch batch, Operation[] operations, Compare[] knownTrue)
    {
        LeaseId previous = LeaseId.None;
        foreach (ref readonly Operation operation in operations.AsSpan())
        {
            if (!operation.Lease.IsNone && operation.Lease != previous)
            {
                batch.Add(StepKind.LeaseLives, arg: operation.Lease.Value);
                previous = operation.Lease;
            }
        }

        foreach (ref readonly Operation operation in operations.AsSpan())
        {
            if (Reads(operation))
                AddRead(batch, operation.Kind == OperationKind.Get ? operation : Operation.Get(operation.Range));
            if (operation.Kind != OperationKind.Get)
                AddWrite(batch, operation, knownTrue);
            else if (Counts(operation))
                batch.AddRange(StepKind.Count, operation.Range);
        }

        batch.Add(StepKind.End);
    }

    private static void AddRead(Batch batch, in Operation get)
    {
        long upTo = get.MaxCreateRevision > 0 ? get.MaxCreateRevision : long.MaxValue;
        if (get.Range.IsSingle && get.MaxCreateRevision == 0 && get.OmitValuesOver == 0)
            batch.Add(StepKind.GetKey, key: Batch.ArrayOf(get.Range.Start.Memory));
        else if (get.SortBy == SortTarget.CreateRevision && get.Limit == 1 && Batch.IsShort(get.Range))
            batch.AddRange(get.Descending ? StepKind.GetNewest : StepKind.GetOldest, get.Range, arg: upTo);
        else
        {
            int omit = get.OmitValuesOver is > 0 and < OmitsNothing ? get.OmitValuesOver : OmitsNothing;
            int mode = (int)get.SortBy | (get.Descending ? 8 : 0) | (omit << 4);
            int step = batch.AddRange(StepKind.GetRange, get.Range, mode, get.Limit, upTo);
            bool readsAll = mode == WholeInKeyOrder && get.Limit == 0 && get.MaxCreateRevision == 0;
            if (readsAll && get.UniquePrefixBytes > 0)
                batch.Shortcuts[step] = (Shortcut.GetLastOfGroups, get.UniquePrefixBytes);
        }
    }

    private void AddWrite(Batch batch, in Operation write, Compare[] knownTrue)
    {
        KeyRange range = write.Range;
        bool deletes = write.Kind == OperationKind.Delete;
        if (deletes && !range.IsSingle)
        {
            batch.RecordUnknownChange();
            batch.AddRange(StepKind.DeleteRange, range);
            return;
        }

        KeyGroups group = batch.RecordChange(range.Start, mayUnblockWaiter: deletes && !transaction.IsPassedOn);
        byte[] key = Batch.ArrayOf(range.Start.Memory);
        if (deletes)
        {
            batch.Add(StepKind.DeleteKey, (int)group, key: key);
            return;
        }

        bool canInsert = key.Length <= Batch.IndexedKeyBytes && IsAbsent(key, knownTrue);
        StepKind kind = canInsert ? StepKind.Insert : StepKind.Put;
        int step = batch.Add(kind, (int)group, arg: write.Lease.Value, key: key, value: Batch.ArrayOf(write.Value));
        if (write.IsOnlyWatched && group != KeyGroups.None)
            batch.Shortcuts[step] = (Shortcut.Announce, Reach: 0);
    }

    private static bool IsAbsent(byte[] key, Compare[] knownTrue)
    {
        foreach (ref readonly Compare compare in knownTrue.AsSpan())
        {
            bool provesAbsence =
                compare.Target == CompareTarget.CreateRevision
                && compare.Operator == CompareOperator.Equal
                && compare.Number == 0;
            if (provesAbsence && compare.Range.Contains(key))
                return true;
        }

        return false;
    }
}
