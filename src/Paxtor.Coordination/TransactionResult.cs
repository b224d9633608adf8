namespace Paxtor.Coordination;

/// <summary>The result of a transaction.</summary>
/// <param name="Succeeded">Whether all conditions held, so that <see cref="Transaction.Then"/> ran.</param>
/// <param name="Revision">The revision of the changes, or the store's revision at the time if nothing changed.</param>
/// <param name="Results">A result for each operation of the branch that ran, in order.</param>
internal sealed record TransactionResult(bool Succeeded, long Revision, OperationResult[] Results);

/// <summary>The result of one operation.</summary>
/// <param name="Kind">The kind of the operation.</param>
/// <param name="Items">
/// For a get, the keys that were read. For a put or delete with <see cref="Operation.ReturnPrevious"/>, their previous
/// state.
/// </param>
/// <param name="Count">
/// For a get, the number of keys in the range, regardless of the limit. For a delete, the number of deleted keys. For a
/// put, 0.
/// </param>
internal sealed record OperationResult(OperationKind Kind, KeyValue[] Items, long Count)
{
    /// <summary>The first item, or null.</summary>
    public KeyValue? First => Items.Length == 0 ? null : Items[0];
}
