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

    private readonly LoopCompletion<TransactionResult> done = new(loop);

    /// <summary>The first step of the else branch; -1 unless it was added as general steps.</summary>
    private int elseAt = -1;

    public static OperationResult PlainPut { get; } = new(OperationKind.Put, [], 0);

    public Transaction Transaction => transaction;

    /// <summary>The run that it was sent in. If that did not run, it is not put into another.</summary>
    public LockRun? Run { get; private set; }

    public ValueTask<TransactionResult> Task => done.Task;

    public override bool Writes => !transaction.IsReadOnly;

    public void Join(LockRun run) => (Run, elseAt) = (run, -1);

    public override void AddTo(Batch batch)
    {
        Compare[] compares = transaction.Compares;
        for (int i = 0; i < compares.Length; i++)
            batch.AddCondition(compares[i], isFirst: i == 0);
        int thenAt = batch.Count;
        AddBranch(batch, transaction.Then, compares);
        elseAt = batch.Count;
        for (int step = First; step < thenAt; step++)
            batch.JumpHere(step);
        if (compares.Length > 0)
            AddBranch(batch, transaction.Else, []);
        for (int step = thenAt; step < batch.Count; step++)
        {
            if ((StepKind)batch.Kinds[step] is StepKind.End or StepKind.LeaseLives)
                batch.JumpHere(step);
        }
    }

    public override long Complete(Batch batch)
    {
        if (elseAt < 0)
        {
            TransactionResult result = Run!.ResultOf(batch, First);
            Answer(result);
            return result.Revision;
        }

        int step = First + transaction.Compares.Length;
        bool succeeded = !batch.Numbers.AsSpan(First..step).ContainsAnyExcept(0);
        step = succeeded ? step : elseAt;
        for (; (StepKind)batch.Kinds[step] == StepKind.LeaseLives; step++)
        {
            if (batch.Numbers[step] == 0)
                continue;
            Fail(new LeaseNotFoundException(new LeaseId(batch.Args[step])));
            return 0;
        }

        Operation[] operations = succeeded ? transaction.Then : transaction.Else;
        OperationResult[] results = new OperationResult[operations.Length];
        long bytes = 0;
        for (int i = 0; i < results.Length; i++)
        {
            ref readonly Operation operation = ref operations[i];
            byte[]? found = Reads(operation) ? batch.Found[step++] : null;
            bytes += found?.Length ?? 0;
            KeyValue[] items = Items.Read(found);
            long count =
                operation.Kind != OperationKind.Get || Counts(operation) ? batch.Numbers[step++] : items.Length;
            results[i] =
                operation.Kind == OperationKind.Put && found is null
                    ? PlainPut
                    : new OperationResult(operation.Kind, items, count);
        }

        int limit = PostgreSqlStore.RequestLimits.MaxResponseBytes;
        if (bytes <= limit)
            Answer(new TransactionResult(succeeded, batch.Numbers[step], results));
        else if (Writes)
            Fail(new OutcomeUnknownException($"The transaction was executed, but its answer exceeds {limit} bytes."));
        else
            Fail(new InvalidStoreRequestException($"The answer exceeds {limit} bytes. Read with a limit."));
        return batch.Numbers[step];
    }

    public override void Fail(StoreException error) => done.TrySetException(error);

    private void Answer(TransactionResult result)
    {
        IsQueued = transaction.LazyUnderPrefix.Length > 0 && result.Results is [{ First: not null }, ..];
        done.TrySetResult(result);
    }

    /// <summary>Whether the first step of an operation returns keys.</summary>
    private static bool Reads(in Operation operation) =>
        operation.Kind == OperationKind.Get ? !operation.CountOnly : operation.ReturnPrevious;

    /// <summary>Whether a get needs a step that counts, because it may not return all keys of its range.</summary>
    private static bool Counts(in Operation get) =>
        get.CountOnly || (!get.IgnoresCount && (get.MaxCreateRevision > 0 || (get.Limit > 0 && !get.Range.IsSingle)));

    private void AddBranch(Batch batch, Operation[] operations, Compare[] held)
    {
        LeaseId previous = LeaseId.None;
        foreach (ref readonly Operation operation in operations.AsSpan())
        {
            if (!operation.Lease.IsNone && operation.Lease != previous)
                batch.Add(StepKind.LeaseLives, arg: (previous = operation.Lease).Value);
        }

        foreach (ref readonly Operation operation in operations.AsSpan())
        {
            if (Reads(operation))
                AddRead(batch, operation.Kind == OperationKind.Get ? operation : Operation.Get(operation.Range));
            if (operation.Kind != OperationKind.Get)
                AddWrite(batch, operation, held);
            else if (Counts(operation))
                batch.AddRange(StepKind.Count, operation.Range);
        }

        batch.Add(StepKind.End);
    }

    private static void AddRead(Batch batch, in Operation get)
    {
        long upTo = get.MaxCreateRevision > 0 ? get.MaxCreateRevision : long.MaxValue;
        if (get is { Range.IsSingle: true, MaxCreateRevision: 0, OmitValuesOver: 0 })
            batch.Add(StepKind.GetKey, key: Batch.ArrayOf(get.Range.Start.Memory));
        else if (get is { SortBy: SortTarget.CreateRevision, Limit: 1 } && Batch.IsShort(get.Range))
            batch.AddRange(get.Descending ? StepKind.GetNewest : StepKind.GetOldest, get.Range, arg: upTo);
        else
        {
            int omit = get.OmitValuesOver is > 0 and < OmitsNothing ? get.OmitValuesOver : OmitsNothing;
            int mode = (int)get.SortBy | (get.Descending ? 8 : 0) | (omit << 4);
            batch.AddRange(StepKind.GetRange, get.Range, mode, get.Limit, upTo);
        }
    }

    private void AddWrite(Batch batch, in Operation write, Compare[] held)
    {
        KeyRange range = write.Range;
        int topic = (int)batch.Changes(range, write.Kind == OperationKind.Delete && !transaction.IsPassedOn);
        byte[] key = Batch.ArrayOf(range.Start.Memory);
        if (write.Kind == OperationKind.Put)
        {
            StepKind kind = key.Length <= Batch.IndexedKeyBytes && IsAbsent(key, held) ? StepKind.Insert : StepKind.Put;
            batch.Add(kind, topic, arg: write.Lease.Value, key: key, value: Batch.ArrayOf(write.Value));
        }
        else if (range.IsSingle)
            batch.Add(StepKind.DeleteKey, topic, key: key);
        else
            batch.AddRange(StepKind.DeleteRange, range);
    }

    private static bool IsAbsent(byte[] key, Compare[] held)
    {
        foreach (ref readonly Compare compare in held.AsSpan())
        {
            if (
                compare is { Target: CompareTarget.CreateRevision, Operator: CompareOperator.Equal, Number: 0 }
                && compare.Range.Contains(key)
            )
                return true;
        }

        return false;
    }
}
