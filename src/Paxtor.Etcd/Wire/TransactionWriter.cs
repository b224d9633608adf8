using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>Writes transactions in etcd's format.</summary>
[OnLoop]
internal sealed class TransactionWriter(KeySpace keys)
{
    private const int Ascending = 1;
    private const int Descending = 2;

    private readonly ProtoWriter writer = new();

    /// <summary>The framed request for the method that <see cref="MethodOf"/> names.</summary>
    /// <remarks>
    /// A transaction without operations gets a read, whose result is ignored. Without it etcd would compare with the
    /// local state of the member, which may be old.
    /// </remarks>
    public byte[] Write(Transaction transaction)
    {
        writer.Clear();
        if (IsOneOperation(transaction))
        {
            WriteFields(transaction.Then[0]);
            return GrpcFrame.Of(writer);
        }

        foreach (Compare compare in transaction.Compares)
            Write(compare);
        foreach (Operation operation in transaction.Then)
            Write(TxnRequestProto.SuccessField, operation);
        foreach (Operation operation in transaction.Else)
            Write(TxnRequestProto.FailureField, operation);
        if (transaction.Then.Length == 0 && transaction.Else.Length == 0)
            Write(TxnRequestProto.SuccessField, ReadNothing);
        return GrpcFrame.Of(writer);
    }

    /// <summary>The method that carries out a transaction.</summary>
    /// <remarks>
    /// A single operation without a condition has its own method. The result is the same, but before etcd 3.5 each
    /// transaction makes every member copy all that it has not yet written to its file.
    /// </remarks>
    public static string MethodOf(Transaction transaction) =>
        !IsOneOperation(transaction)
            ? GrpcMethod.Txn
            : transaction.Then[0].Kind switch
            {
                OperationKind.Get => GrpcMethod.Range,
                OperationKind.Put => GrpcMethod.Put,
                _ => GrpcMethod.DeleteRange,
            };

    /// <summary>Whether a transaction is a single operation without a condition.</summary>
    public static bool IsOneOperation(Transaction transaction) =>
        transaction.Compares.Length == 0 && transaction.Then.Length == 1;

    /// <summary>A framed linearizable read of a key as it was at a revision.</summary>
    public byte[] WriteReadAt(StoreKey key, long revision)
    {
        writer.Clear();
        new RangeRequestProto(keys.Outer(key), revision: revision).Write(writer);
        return GrpcFrame.Of(writer);
    }

    private static Operation ReadNothing { get; } =
        Operation.Get(KeyRange.Single(StoreKey.FromText("\0")), countOnly: true);

    private void Write(Compare compare) =>
        new CompareProto((int)compare.Operator, (int)compare.Target, keys.Outer(compare.Range.Start))
        {
            Version = compare.Target == CompareTarget.Version ? compare.Number : null,
            CreateRevision = compare.Target == CompareTarget.CreateRevision ? compare.Number : null,
            ModRevision = compare.Target == CompareTarget.ModRevision ? compare.Number : null,
            Value = compare.Target == CompareTarget.Value ? compare.Value.Span : default,
            HasValue = compare.Target == CompareTarget.Value,
            Lease = compare.Target == CompareTarget.Lease ? compare.Number : null,
            RangeEnd = keys.OuterEnd(compare.Range),
        }.Write(writer, TxnRequestProto.CompareField);

    private void Write(int branch, Operation operation)
    {
        int mark = writer.BeginMessage(branch);
        int inner = writer.BeginMessage((int)operation.Kind);
        WriteFields(operation);
        writer.EndMessage(inner);
        writer.EndMessage(mark);
    }

    private void WriteFields(Operation operation)
    {
        byte[] key = keys.Outer(operation.Range.Start);
        if (operation.Kind == OperationKind.Get)
            WriteRange(key, operation);
        else if (operation.Kind == OperationKind.Put)
            new PutRequestProto(key, operation.Value.Span, operation.Lease.Value, operation.ReturnPrevious).Write(
                writer
            );
        else
            new DeleteRangeRequestProto(key, keys.OuterEnd(operation.Range), operation.ReturnPrevious).Write(writer);
    }

    private void WriteRange(byte[] key, Operation get) =>
        new RangeRequestProto(key, keys.OuterEnd(get.Range), get.Limit)
        {
            // etcd reads in the order of keys anyway. If the request named this order, etcd would read the whole range
            // first.
            SortOrder =
                get.Descending ? Descending
                : get.SortBy != SortTarget.Key ? Ascending
                : 0,
            SortTarget = (int)get.SortBy,
            KeysOnly = get.IgnoresValues,
            CountOnly = get.CountOnly,
            MaxCreateRevision = get.MaxCreateRevision,
        }.Write(writer);
}
