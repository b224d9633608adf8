namespace Paxtor.Coordination;

/// <summary>
/// Validates requests before an engine sends them. Each method returns an error message, or null if the request is
/// valid.
/// </summary>
/// <remarks>
/// An invalid request therefore fails immediately, even without a quorum, and in the same way on every engine.
/// </remarks>
internal static class StoreRequestValidator
{
    private const int MaxPairwiseOperations = 16;

    /// <summary>Validates a transaction.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="limits">The limits of the store.</param>
    public static string? Validate(Transaction transaction, StoreLimits limits)
    {
        if (transaction.Compares.Length > limits.MaxOperations)
            return $"A transaction has {transaction.Compares.Length} comparisons; the limit is {limits.MaxOperations}.";
        long bytes = 0;
        foreach (ref readonly Compare compare in transaction.Compares.AsSpan())
        {
            if ((Validate(compare.Range, limits) ?? ValidateValue(compare.Value.Length, limits)) is { } error)
                return error;
            if (!Enum.IsDefined(compare.Target) || !Enum.IsDefined(compare.Operator))
                return $"A comparison has an undefined target or operator: {compare.Target}, {compare.Operator}.";
            bytes += BytesOf(compare.Range) + compare.Value.Length;
        }

        return ValidateBranch(transaction.Then, limits, ref bytes)
            ?? ValidateBranch(transaction.Else, limits, ref bytes)
            ?? ValidateSize(bytes, limits);
    }

    /// <summary>Validates a range of keys.</summary>
    /// <param name="range">The range.</param>
    /// <param name="limits">The limits of the store.</param>
    public static string? Validate(KeyRange range, StoreLimits limits)
    {
        if (range.Start.IsEmpty)
            return "A key is empty.";
        int longest = Math.Max(range.Start.Length, range.End.Length);
        return longest > limits.MaxKeyBytes ? $"A key has {longest} bytes; the limit is {limits.MaxKeyBytes}." : null;
    }

    /// <summary>Validates the id of an existing lease.</summary>
    /// <param name="lease">The id.</param>
    public static string? Validate(LeaseId lease) =>
        lease.Value > 0 ? null : $"The lease id {lease.Value} is not positive.";

    /// <summary>Validates the id and TTL of a new lease.</summary>
    /// <param name="lease">The id.</param>
    /// <param name="timeToLive">The TTL.</param>
    public static string? Validate(LeaseId lease, TimeSpan timeToLive)
    {
        if (Validate(lease) is { } error)
            return error;
        return timeToLive <= TimeSpan.Zero || timeToLive.TotalSeconds > StoreLimits.MaxTimeToLiveSeconds
            ? $"The TTL {timeToLive} is out of range: it must be positive and at most "
                + $"{StoreLimits.MaxTimeToLiveSeconds} s."
            : null;
    }

    /// <summary>Validates the size of a request.</summary>
    /// <param name="bytes">The encoded size, in bytes.</param>
    /// <param name="limits">The limits of the store.</param>
    public static string? ValidateSize(long bytes, StoreLimits limits) =>
        bytes > limits.MaxRequestBytes ? $"A request has {bytes} bytes; the limit is {limits.MaxRequestBytes}." : null;

    private static string? ValidateValue(int bytes, StoreLimits limits) =>
        bytes > limits.MaxValueBytes ? $"A value has {bytes} bytes; the limit is {limits.MaxValueBytes}." : null;

    private static string? ValidateBranch(Operation[] operations, StoreLimits limits, ref long bytes)
    {
        if (operations.Length > limits.MaxOperations)
            return $"A branch of a transaction has {operations.Length} operations; the limit is {limits.MaxOperations}.";
        foreach (ref readonly Operation operation in operations.AsSpan())
        {
            if (
                (
                    Validate(operation.Range, limits)
                    ?? ValidateValue(operation.Value.Length, limits)
                    ?? ValidateForm(operation)
                ) is
                { } error
            )
                return error;
            bytes += BytesOf(operation.Range) + operation.Value.Length;
        }

        return ValidatePuts(operations);
    }

    private static string? ValidateForm(in Operation operation) =>
        operation.Kind switch
        {
            OperationKind.Get when operation.Limit < 0 || operation.MaxCreateRevision < 0 =>
                "The limit and the maximum create revision must not be negative.",
            OperationKind.Put when !operation.Range.IsSingle => "A put writes one key, not a range.",
            OperationKind.Put when operation.Lease.Value < 0 => "The id of a lease must not be negative.",
            < OperationKind.Get or > OperationKind.Delete => $"Unknown operation {(int)operation.Kind}.",
            _ => null,
        };

    /// <summary>Refuses a key that is put twice, or put and deleted, as etcd does.</summary>
    private static string? ValidatePuts(ReadOnlySpan<Operation> operations)
    {
        // Most transactions write a few keys, and are not worth a set.
        if (operations.Length > MaxPairwiseOperations && WritesDistinctKeys(operations))
            return null;
        for (int i = 0; i < operations.Length; i++)
        {
            if (operations[i].Kind != OperationKind.Put)
                continue;
            ReadOnlySpan<byte> key = operations[i].Range.Start.Span;
            for (int j = 0; j < operations.Length; j++)
            {
                if (j == i || operations[j].Kind == OperationKind.Get || !operations[j].Range.Contains(key))
                    continue;
                return operations[j].Kind == OperationKind.Put
                    ? "A key is put twice in one branch of a transaction."
                    : "A key is put and deleted in one branch of a transaction.";
            }
        }

        return null;
    }

    private static bool WritesDistinctKeys(ReadOnlySpan<Operation> operations)
    {
        HashSet<StoreKey> written = new(operations.Length);
        foreach (ref readonly Operation operation in operations)
        {
            if (
                operation.Kind != OperationKind.Get
                && !(operation.Range.IsSingle && written.Add(operation.Range.Start))
            )
                return false;
        }

        return true;
    }

    private static int BytesOf(KeyRange range) => range.Start.Length + range.End.Length;
}
