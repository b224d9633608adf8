using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.StateMachine;

/// <summary>
/// Runs checked transactions on a state. It reads the encoded transaction, and writes the encoded answer.
/// </summary>
internal sealed class TransactionRunner(StoreState state, int responseBytesMax)
{
    private readonly RangeReader ranges = new();
    private readonly List<StoreRecord> doomed = [];

    /// <summary>Runs a transaction. The caller must then call <see cref="StoreState.Seal"/>.</summary>
    /// <param name="transaction">The <c>Transaction</c> message.</param>
    /// <param name="response">The writer for the <c>StoreResponse</c> message, or null.</param>
    public void Run(ReadOnlySpan<byte> transaction, ProtoWriter? response)
    {
        TransactionProto parts = TransactionProto.Read(transaction);
        bool succeeded = Holds(parts.Compares);
        RepeatedField branch = succeeded ? parts.Then : parts.Otherwise;
        long missing = MissingLease(branch);
        if (missing != 0)
        {
            if (response is not null)
                StoreCodec.WriteError(response, new LeaseNotFoundException(new LeaseId(missing)));
            return;
        }

        BoundedResponse bounded = new(response, responseBytesMax);
        int mark = response?.BeginMessage(StoreResponseProto.TransactionField) ?? 0;
        response?.Bool(TransactionResultProto.SucceededField, succeeded);
        foreach (ReadOnlySpan<byte> bytes in branch)
            Run(OperationView.Read(bytes), ref bounded);
        if (response is null)
            return;
        response.Int64(TransactionResultProto.RevisionField, state.RevisionBeingMade);
        response.EndMessage(mark);
        bounded.Close(wrote: state.Changes.Length > 0);
    }

    private bool Holds(in RepeatedField compares)
    {
        foreach (ReadOnlySpan<byte> bytes in compares)
        {
            if (!CompareEvaluator.Holds(CompareView.Read(bytes), state.Keys))
                return false;
        }

        return true;
    }

    /// <summary>
    /// Returns the first missing lease of a put in a branch, or 0. This must be checked before the first change.
    /// </summary>
    private long MissingLease(in RepeatedField branch)
    {
        foreach (ReadOnlySpan<byte> bytes in branch)
        {
            OperationView operation = OperationView.Read(bytes);
            if (
                operation.Kind == OperationKind.Put
                && operation.Lease != 0
                && state.Leases.Find(operation.Lease) is null
            )
                return operation.Lease;
        }

        return 0;
    }

    private void Run(in OperationView operation, ref BoundedResponse bounded)
    {
        int mark = bounded.Writer?.BeginMessage(TransactionResultProto.ResultsField) ?? 0;
        bounded.Writer?.Int64(OperationResultProto.KindField, (int)operation.Kind);
        switch (operation.Kind)
        {
            case OperationKind.Get:
                if (bounded.Writer is not null)
                    ranges.Read(operation, state.Keys, ref bounded);
                break;
            case OperationKind.Put:
                Put(operation, ref bounded);
                break;
            default:
                Delete(operation, ref bounded);
                break;
        }

        bounded.Writer?.EndMessage(mark);
    }

    private void Put(in OperationView operation, ref BoundedResponse bounded)
    {
        if (
            operation.ReturnPrevious
            && bounded.Writer is not null
            && state.Keys.Find(operation.Range.Start) is { } previous
        )
            bounded.Item(previous);
        state.Put(operation.Range.Start, operation.Value, operation.Lease);
    }

    private void Delete(in OperationView operation, ref BoundedResponse bounded)
    {
        if (operation.Range.IsSingle)
        {
            if (state.Keys.Find(operation.Range.Start) is { } record)
                doomed.Add(record);
            else
                state.Observer?.OnMissing(operation.Range.Start);
        }
        else
        {
            RecordCursor cursor = state.Keys.Scan(operation.Range);
            while (cursor.MoveNext())
                doomed.Add(cursor.Current);
        }

        foreach (StoreRecord record in doomed)
        {
            if (operation.ReturnPrevious && bounded.Writer is not null)
                bounded.Item(record);
            state.Delete(record);
        }

        bounded.Writer?.Int64(OperationResultProto.CountField, doomed.Count);
        doomed.Clear();
    }
}

/// <summary>Writes the items of a response, up to a maximum size. A larger response becomes an error.</summary>
internal ref struct BoundedResponse(ProtoWriter? writer, int bytesMax)
{
    private readonly int start = writer?.Length ?? 0;

    /// <summary>The writer for the response, or null.</summary>
    public ProtoWriter? Writer { get; } = writer;

    /// <summary>Whether the response is too large. Then the rest need not be written.</summary>
    public bool IsPassed { get; private set; }

    /// <summary>Adds an item to the result of the current operation.</summary>
    /// <param name="record">The item.</param>
    /// <param name="omitValuesOver">A longer value is left out; 0 for no limit.</param>
    public void Item(StoreRecord record, int omitValuesOver = 0)
    {
        if (IsPassed)
            return;
        bool omitsValue = omitValuesOver > 0 && record.Value.Length > omitValuesOver;
        RecordCodec.WriteKeyValue(Writer!, OperationResultProto.ItemsField, record, omitsValue);
        IsPassed = Writer!.Length - start > bytesMax;
    }

    /// <summary>Ends the response.</summary>
    /// <param name="wrote">Whether the transaction has made changes. They stay.</param>
    public readonly void Close(bool wrote)
    {
        if (!IsPassed)
            return;
        Writer!.Truncate(start);
        StoreCodec.WriteError(
            Writer,
            wrote
                ? new OutcomeUnknownException(
                    $"The transaction was executed, but its response would be larger than {bytesMax} bytes."
                )
                : new InvalidStoreRequestException(
                    $"The response would be larger than {bytesMax} bytes; read with a limit."
                )
        );
    }
}

/// <summary>Evaluates the conditions of transactions.</summary>
internal static class CompareEvaluator
{
    /// <summary>
    /// Whether a condition holds for every key of its range. A range without keys counts as one key that does not
    /// exist.
    /// </summary>
    public static bool Holds(in CompareView compare, RecordTree keys)
    {
        if (compare.Range.IsSingle)
        {
            StoreRecord? record = keys.Find(compare.Range.Start);
            return record is null ? HoldsForNone(compare) : HoldsFor(compare, record);
        }

        RecordCursor cursor = keys.Scan(compare.Range);
        bool any = false;
        while (cursor.MoveNext())
        {
            if (!HoldsFor(compare, cursor.Current))
                return false;
            any = true;
        }

        return any || HoldsForNone(compare);
    }

    private static bool HoldsForNone(in CompareView compare) =>
        compare.Target != CompareTarget.Value && Decide(compare.Operator, 0L.CompareTo(compare.Number));

    private static bool HoldsFor(in CompareView compare, StoreRecord record) =>
        Decide(
            compare.Operator,
            compare.Target switch
            {
                CompareTarget.Version => record.Version.CompareTo(compare.Number),
                CompareTarget.CreateRevision => record.CreateRevision.CompareTo(compare.Number),
                CompareTarget.ModRevision => record.ModRevision.CompareTo(compare.Number),
                CompareTarget.Lease => record.Lease.CompareTo(compare.Number),
                _ => record.Value.SequenceCompareTo(compare.Value),
            }
        );

    private static bool Decide(CompareOperator @operator, int order) =>
        @operator switch
        {
            CompareOperator.Equal => order == 0,
            CompareOperator.Greater => order > 0,
            CompareOperator.Less => order < 0,
            _ => order != 0,
        };
}
