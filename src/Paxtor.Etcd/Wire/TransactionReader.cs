using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd.Wire;

/// <summary>
/// Reads responses to transactions. Values are slices of the response. Keys are copied without the prefix.
/// </summary>
internal sealed class TransactionReader(KeySpace keys)
{
    /// <summary>Reads the response to a transaction.</summary>
    /// <exception cref="WireFormatException">The response is malformed.</exception>
    /// <exception cref="InvalidDataException">The response does not fit the transaction.</exception>
    public TransactionResult Read(Transaction transaction, byte[] answer)
    {
        if (TransactionWriter.IsOneOperation(transaction))
            return new TransactionResult(
                true,
                ResponseHeader.Of(answer).Revision,
                [ReadResult(transaction.Then[0], answer, answer)]
            );
        TxnResponseProto read = TxnResponseProto.Read(answer);
        (bool succeeded, int count) = (read.Succeeded, read.Responses.Count);
        long revision = ResponseHeader.Read(read.Header).Revision;
        Operation[] operations = succeeded ? transaction.Then : transaction.Else;
        // The writer adds a read to a transaction without operations.
        if (count != (succeeded && transaction is { Then: [], Else: [] } ? 1 : operations.Length))
            throw new InvalidDataException($"etcd returned {count} results for {operations.Length} operations");
        OperationResult[] results = operations.Length == 0 ? [] : new OperationResult[operations.Length];
        RepeatedField responses = read.Responses;
        for (int i = 0; i < results.Length && responses.MoveNext(); i++)
            results[i] = ReadOperation(operations[i], responses.Current, answer);
        if (!succeeded && AllHold(transaction, results))
            throw new InvalidDataException("etcd reported a failure, although no condition failed");
        return new TransactionResult(succeeded, revision, results);
    }

    /// <summary>Reads a key with its value.</summary>
    public KeyValue ReadItem(ReadOnlySpan<byte> bytes, byte[] answer)
    {
        KeyValueProto read = KeyValueProto.Read(bytes);
        if (read.ModRevision <= 0)
            throw new InvalidDataException("etcd returned a key without a revision");
        ReadOnlyMemory<byte> value = ProtoReader.Slice(answer, read.Value);
        return new(keys.Inner(read.Key), value, read.CreateRevision, read.ModRevision, read.Version, new(read.Lease));
    }

    /// <summary>Whether what a failed transaction has read before its first write proves all its conditions.</summary>
    private static bool AllHold(Transaction failed, OperationResult[] results) =>
        Array.TrueForAll(failed.Compares, compare =>
        {
            int at = Array.FindIndex(failed.Else, o => o.Kind != OperationKind.Get || o.Range == compare.Range);
            if (at < 0 || results[at].Kind != OperationKind.Get || compare.Operator != CompareOperator.Equal)
                return false;
            return results[at] is { Count: 1, First: { } item }
                ? compare.Target == CompareTarget.ModRevision && compare.Number == item.ModRevision
                : results[at].Count == 0 && compare is { Target: not CompareTarget.Value, Number: 0 };
        });

    /// <summary>Whether a number of items fits the count of a result, which ignores the limit and the filter.</summary>
    private static bool Fits(in Operation operation, int items, long count) =>
        operation switch
        {
            { Kind: OperationKind.Put } => items <= 1,
            { CountOnly: true } or { Kind: OperationKind.Delete, ReturnPrevious: false } => items == 0 && count >= 0,
            { MaxCreateRevision: not 0 } => items <= count,
            _ => items == (operation.Limit > 0 ? Math.Min(operation.Limit, count) : count),
        };

    private OperationResult ReadOperation(in Operation operation, ReadOnlySpan<byte> bytes, byte[] answer)
    {
        ResponseOpProto read = ResponseOpProto.Read(bytes);
        return operation.Kind switch
        {
            OperationKind.Get when read.HasResponseRange => ReadResult(operation, read.ResponseRange, answer),
            OperationKind.Put when read.HasResponsePut => ReadResult(operation, read.ResponsePut, answer),
            OperationKind.Delete when read.HasResponseDeleteRange => ReadResult(
                operation,
                read.ResponseDeleteRange,
                answer
            ),
            _ => throw new InvalidDataException($"etcd returned no result for the operation {operation.Kind}"),
        };
    }

    private OperationResult ReadResult(in Operation operation, ReadOnlySpan<byte> bytes, byte[] answer)
    {
        OperationKind kind = operation.Kind;
        // The previous item of a put has the number of a range's items.
        RangeResponseProto range = kind == OperationKind.Delete ? default : RangeResponseProto.Read(bytes);
        DeleteRangeResponseProto delete = kind == OperationKind.Delete ? DeleteRangeResponseProto.Read(bytes) : default;
        RepeatedField items = kind == OperationKind.Delete ? delete.PrevKvs : range.Kvs;
        long count = kind == OperationKind.Get ? range.Count : delete.Deleted;

        // Each result within a transaction has a header of its own, with the revision.
        if (ResponseHeader.Of(bytes).Revision <= 0 || !Fits(operation, items.Count, count))
            throw new InvalidDataException($"etcd returned an incomplete result for the operation {kind}");
        KeyValue[] found = items.Count == 0 ? [] : new KeyValue[items.Count];
        for (int i = 0; items.MoveNext(); i++)
        {
            KeyValue item = found[i] = ReadItem(items.Current, answer);
            if (!operation.Range.Contains(item.Key.Span) || item.CreateRevision <= 0)
                throw new InvalidDataException($"etcd returned the key {item.Key}, which does not fit the request");
        }

        return new OperationResult(kind, found, count);
    }
}
