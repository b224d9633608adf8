using System.Buffers;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// Checks requests on voters. A leader checks them with limits before it proposes them. Committed commands are checked
/// without limits, because all voters must apply them in the same way, also with different settings.
/// </summary>
/// <remarks>
/// The first fault in a command decides whether a voter answers with an error or stops. Voters of all versions must
/// agree on that, so the fields are checked in the order in which they were sent.
/// </remarks>
internal ref struct StoreRequestChecker
{
    private readonly StoreLimits? limits;
    private ReadOnlySpan<byte> request;
    private bool writes;
    private bool omitsValues;

    /// <summary>Makes a checker. Without limits it checks only the form.</summary>
    public StoreRequestChecker(StoreLimits? limits) => this.limits = limits;

    /// <summary>The error message of a refused request, or null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Whether the request was refused because it needs a later version.</summary>
    public bool IsUnsupported { get; private set; }

    /// <summary>Checks a request. Never throws.</summary>
    public bool Check(ReadOnlySpan<byte> bytes, out StoreRequestKind kind)
    {
        kind = default;
        request = bytes;
        try
        {
            if (limits is not null && bytes.Length > limits.MaxRequestBytes)
                return Refuse($"The request has {bytes.Length} bytes; at most {limits.MaxRequestBytes} are allowed.");
            ProtoReader reader = new(bytes);
            while (reader.Next(out int field))
            {
                if (kind != default)
                    return Refuse("A request contains more than one command.");
                if (field is < StoreRequestProto.TransactionField or > StoreRequestProto.KeepAliveField)
                    return Unsupported($"request {field}");
                if (!CheckMember(field, reader.Bytes(), out kind))
                    return false;
            }

            return kind != default || Refuse("A request is empty.");
        }
        catch (WireFormatException e)
        {
            return Refuse($"The request is malformed: {e.Message}.");
        }
    }

    /// <summary>Returns the error message for an invalid range, or null.</summary>
    public static string? RefuseRange(KeyInterval range, int maxKeyBytes)
    {
        if (range.Start.IsEmpty)
            return "A key must not be empty.";
        int longest = Math.Max(range.Start.Length, range.End.Length);
        return longest > maxKeyBytes ? $"A key has {longest} bytes; at most {maxKeyBytes} are allowed." : null;
    }

    private bool CheckMember(int field, ReadOnlySpan<byte> bytes, out StoreRequestKind kind)
    {
        switch (field)
        {
            case StoreRequestProto.TransactionField:
                kind = StoreRequestKind.Transaction;
                if (!CheckTransaction(bytes))
                    return false;
                kind = writes ? StoreRequestKind.Transaction : StoreRequestKind.ReadTransaction;
                return true;
            case StoreRequestProto.GrantLeaseField:
                kind = StoreRequestKind.GrantLease;
                return CheckLease(bytes, isGrant: true);
            case StoreRequestProto.RevokeLeaseField:
                kind = StoreRequestKind.RevokeLease;
                return CheckLease(bytes, isGrant: false);
            case StoreRequestProto.KeepAliveField:
                kind = StoreRequestKind.KeepAlive;
                return CheckLease(bytes, isGrant: false);
            default:
                kind = StoreRequestKind.ExpireLeases;
                return CheckExpiry(bytes);
        }
    }

    private bool CheckLease(ReadOnlySpan<byte> bytes, bool isGrant)
    {
        // All versions read the three requests as a grant, and so accept an explicit TTL of 0 in the other two.
        GrantLeaseProto grant = GrantLeaseProto.Read(bytes);
        (long lease, long seconds, int unknown) = (grant.Lease, grant.TimeToLiveSeconds, grant.UnknownField);
        if (unknown != 0 || (!isGrant && seconds != 0))
            return Unsupported($"field {(unknown != 0 ? unknown : 2)} of a lease request");
        if (lease <= 0)
            return Refuse("The id of a lease must be positive.");
        if (isGrant && seconds is <= 0 or > StoreLimits.MaxTimeToLiveSeconds)
            return Refuse(
                $"The requested TTL is {seconds} s; it must be positive and at most "
                    + $"{StoreLimits.MaxTimeToLiveSeconds} s."
            );
        return true;
    }

    private bool CheckExpiry(ReadOnlySpan<byte> bytes)
    {
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case ExpireLeasesProto.TermField:
                    reader.UInt64();
                    break;
                case ExpireLeasesProto.ExpiriesField:
                    if (ExpiryProto.Read(reader.Bytes()).UnknownField is not 0 and var unknown)
                        return Unsupported($"field {unknown} of an expiry");
                    break;
                default:
                    return Unsupported($"field {field} of an expiry");
            }
        }

        return true;
    }

    private bool CheckTransaction(ReadOnlySpan<byte> bytes)
    {
        int compares = 0,
            then = 0,
            otherwise = 0,
            thenWrites = 0,
            otherwiseWrites = 0;
        int max = limits?.MaxOperations ?? int.MaxValue;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            bool passed;
            switch (field)
            {
                case TransactionProto.ComparesField:
                    compares++;
                    passed = CheckCompare(reader.Bytes());
                    break;
                case TransactionProto.ThenField:
                    then++;
                    passed = CheckOperation(reader.Bytes(), ref thenWrites);
                    break;
                case TransactionProto.OtherwiseField:
                    otherwise++;
                    passed = CheckOperation(reader.Bytes(), ref otherwiseWrites);
                    break;
                default:
                    return Unsupported($"field {field} of a transaction");
            }

            if (!passed)
                return false;
            if (Math.Max(compares, Math.Max(then, otherwise)) > max)
                return Refuse(
                    $"A transaction may have at most {max} comparisons, and as many operations in each branch."
                );
        }

        // Such a command would be in the log, where no level of the member list allows it.
        if (writes && omitsValues)
            return Unsupported("omitting values in a transaction that writes");
        return (thenWrites < 2 || CheckBranch(TransactionProto.Read(bytes).Then))
            && (otherwiseWrites < 2 || CheckBranch(TransactionProto.Read(bytes).Otherwise));
    }

    private bool CheckCompare(ReadOnlySpan<byte> bytes)
    {
        CompareView view = CompareView.Read(bytes);
        if (view.UnknownField != 0)
            return Unsupported($"field {view.UnknownField} of a comparison");
        if (
            view.Target is < CompareTarget.Version or > CompareTarget.Lease
            || view.Operator is < CompareOperator.Equal or > CompareOperator.NotEqual
        )
            return Unsupported($"comparison {view.Operator} of {view.Target}");
        if (RefuseRange(view.Range, limits?.MaxKeyBytes ?? int.MaxValue) is { } refusal)
            return Refuse(refusal);
        return CheckValue(view.Value);
    }

    private bool CheckOperation(ReadOnlySpan<byte> bytes, ref int branchWrites)
    {
        OperationView view = OperationView.Read(bytes);
        if (view.UnknownField != 0)
            return Unsupported($"field {view.UnknownField} of an operation");
        omitsValues |= view.OmitValuesOver != 0;
        if (view.Kind is < OperationKind.Get or > OperationKind.Delete)
            return Unsupported($"operation {(int)view.Kind}");
        if (RefuseRange(view.Range, limits?.MaxKeyBytes ?? int.MaxValue) is { } refusal)
            return Refuse(refusal);
        if (view.Kind == OperationKind.Get)
        {
            if (view.SortBy is < SortTarget.Key or > SortTarget.Value)
                return Unsupported($"sorting by {(int)view.SortBy}");
            if (view.Limit < 0 || view.MaxCreateRevision < 0)
                return Refuse("The limit and the maximum create revision must not be negative.");
            return true;
        }

        writes = true;
        branchWrites++;
        if (view.Kind == OperationKind.Delete)
            return true;
        if (!view.Range.IsSingle)
            return Refuse("A put writes one key, not a range.");
        if (view.Lease < 0)
            return Refuse("The id of a lease must not be negative.");
        return CheckValue(view.Value);
    }

    private bool CheckValue(ReadOnlySpan<byte> value) =>
        limits is null
        || value.Length <= limits.MaxValueBytes
        || Refuse($"A value has {value.Length} bytes; at most {limits.MaxValueBytes} are allowed.");

    /// <summary>
    /// Checks that a branch does not put a key twice, or put and delete it. It compares each put with each write, which
    /// is fast because of the limit of operations.
    /// </summary>
    private bool CheckBranch(RepeatedField branch)
    {
        (int Start, int Length)[] puts = ArrayPool<(int Start, int Length)>.Shared.Rent(branch.Count);
        try
        {
            int count = 0;
            foreach (ReadOnlySpan<byte> bytes in branch)
            {
                OperationView view = OperationView.Read(bytes);
                if (view.Kind != OperationKind.Put)
                    continue;
                ReadOnlySpan<byte> key = view.Range.Start;
                foreach ((int start, int length) in puts.AsSpan(0, count))
                {
                    if (key.SequenceEqual(request.Slice(start, length)))
                        return Refuse("A key is put twice in one branch of a transaction.");
                }

                request.Overlaps(key, out int offset);
                puts[count++] = (offset, key.Length);
            }

            return CheckDeletes(branch, puts.AsSpan(0, count));
        }
        finally
        {
            ArrayPool<(int Start, int Length)>.Shared.Return(puts);
        }
    }

    private bool CheckDeletes(RepeatedField branch, ReadOnlySpan<(int Start, int Length)> puts)
    {
        if (puts.IsEmpty)
            return true;
        foreach (ReadOnlySpan<byte> bytes in branch)
        {
            OperationView view = OperationView.Read(bytes);
            if (view.Kind != OperationKind.Delete)
                continue;
            foreach ((int start, int length) in puts)
            {
                if (view.Range.Contains(request.Slice(start, length)))
                    return Refuse("A key is put and deleted in one branch of a transaction.");
            }
        }

        return true;
    }

    private bool Refuse(string why)
    {
        Refusal = why;
        return false;
    }

    private bool Unsupported(string what)
    {
        IsUnsupported = true;
        return Refuse($"This voter does not support {what}; it may run an older version.");
    }
}
