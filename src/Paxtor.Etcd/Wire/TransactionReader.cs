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
        bool succeeded = false;
        long revision = 0;
        int count = 0;
        ProtoReader reader = new(answer);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    revision = ResponseHeader.Read(reader.Bytes()).Revision;
                    break;
                case 2:
                    succeeded = reader.Bool();
                    break;
                case 3:
                    reader.Bytes();
                    count++;
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        Operation[] operations = succeeded ? transaction.Then : transaction.Else;
        // The writer adds a read to a transaction without operations.
        if (count != (succeeded && transaction is { Then: [], Else: [] } ? 1 : operations.Length))
            throw new InvalidDataException($"etcd returned {count} results for {operations.Length} operations");
        OperationResult[] results = operations.Length == 0 ? [] : ReadResults(operations, answer);
        if (!succeeded && AllHold(transaction, results))
            throw new InvalidDataException("etcd reported a failure, although no condition failed");
        return new TransactionResult(succeeded, revision, results);
    }

    /// <summary>Reads a key with its value.</summary>
    public KeyValue ReadItem(ReadOnlySpan<byte> bytes, byte[] answer)
    {
        ReadOnlySpan<byte> key = default,
            value = default;
        long created = 0,
            modified = 0,
            version = 0,
            lease = 0;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    key = reader.Bytes();
                    break;
                case 2:
                    created = reader.Int64();
                    break;
                case 3:
                    modified = reader.Int64();
                    break;
                case 4:
                    version = reader.Int64();
                    break;
                case 5:
                    value = reader.Bytes();
                    break;
                case 6:
                    lease = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (modified <= 0)
            throw new InvalidDataException("etcd returned a key without a revision");
        return new KeyValue(keys.Inner(key), SliceOf(answer, value), created, modified, version, new LeaseId(lease));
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

    private static ReadOnlyMemory<byte> SliceOf(byte[] answer, ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty)
            return default;
        if (!answer.AsSpan().Overlaps(value, out int offset))
            throw new InvalidOperationException("A value is not a slice of the response it was read from.");
        return answer.AsMemory(offset, value.Length);
    }

    private OperationResult[] ReadResults(Operation[] operations, byte[] answer)
    {
        OperationResult[] results = new OperationResult[operations.Length];
        int next = 0;
        ProtoReader reader = new(answer);
        while (next < results.Length && reader.Next(out int field))
        {
            if (field != 3)
            {
                reader.Skip();
                continue;
            }

            Operation operation = operations[next];
            results[next++] = ReadOperation(operation, reader.Bytes(), answer);
        }

        return results;
    }

    private OperationResult ReadOperation(in Operation operation, ReadOnlySpan<byte> bytes, byte[] answer)
    {
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            if (field == (int)operation.Kind)
                return ReadResult(operation, reader.Bytes(), answer);
            reader.Skip();
        }

        throw new InvalidDataException($"etcd returned no result for the operation {operation.Kind}");
    }

    private OperationResult ReadResult(in Operation operation, ReadOnlySpan<byte> bytes, byte[] answer)
    {
        OperationKind kind = operation.Kind;
        // Get: items in field 2, count in 4. Put: previous item in 2. Delete: count in 2, previous items in 3.
        int itemField = kind == OperationKind.Delete ? 3 : 2;
        int countField = kind switch
        {
            OperationKind.Get => 4,
            OperationKind.Delete => 2,
            _ => 0,
        };
        long count = 0;
        int items = 0;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            if (field == itemField)
            {
                reader.Bytes();
                items++;
            }
            else if (field == countField)
            {
                count = reader.Int64();
            }
            else
            {
                reader.Skip();
            }
        }

        // Each result within a transaction has a header of its own, with the revision.
        if (ResponseHeader.Of(bytes).Revision <= 0 || !Fits(operation, items, count))
            throw new InvalidDataException($"etcd returned an incomplete result for the operation {kind}");
        KeyValue[] found = items == 0 ? [] : ReadItems(bytes, itemField, items, answer);
        foreach (KeyValue item in found)
        {
            if (!operation.Range.Contains(item.Key.Span) || item.CreateRevision <= 0)
                throw new InvalidDataException($"etcd returned the key {item.Key}, which does not fit the request");
        }

        return new OperationResult(kind, found, count);
    }

    private KeyValue[] ReadItems(ReadOnlySpan<byte> bytes, int itemField, int count, byte[] answer)
    {
        KeyValue[] items = new KeyValue[count];
        int next = 0;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            if (field == itemField)
                items[next++] = ReadItem(reader.Bytes(), answer);
            else
                reader.Skip();
        }

        return items;
    }
}
