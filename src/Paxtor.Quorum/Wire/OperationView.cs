using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

internal readonly ref partial struct OperationView
{
    public KeyInterval Range => new(Start, End);

    public static OperationView Of(scoped in Operation operation) =>
        new()
        {
            Kind = operation.Kind,
            Start = operation.Range.Start.Span,
            End = operation.Range.End.Span,
            Value = operation.Value.Span,
            Lease = operation.Lease.Value,
            ReturnPrevious = operation.ReturnPrevious,
            SortBy = operation.SortBy,
            Descending = operation.Descending,
            Limit = operation.Limit,
            CountOnly = operation.CountOnly,
            MaxCreateRevision = operation.MaxCreateRevision,
            OmitValuesOver = operation.OmitValuesOver,
        };
}

internal readonly ref partial struct CompareView
{
    public KeyInterval Range => new(Start, End);

    public static CompareView Of(scoped in Compare compare) =>
        new()
        {
            Start = compare.Range.Start.Span,
            End = compare.Range.End.Span,
            Target = compare.Target,
            Operator = compare.Operator,
            Number = compare.Number,
            Value = compare.Value.Span,
        };
}

internal readonly ref partial struct KeyValueView
{
    partial void Validate()
    {
        if (Key.IsEmpty)
            throw new WireFormatException("a key is empty");
    }
}

/// <summary>The operations of both branches of a checked request, as sent. Only a transaction has any.</summary>
internal ref struct OperationEnumerator(ReadOnlySpan<byte> request)
{
    private ProtoReader reader = new(StoreRequestProto.Read(request).Transaction);

    public OperationView Current { get; private set; }

    /// <summary>Whether the operation runs when a condition is false.</summary>
    public bool IsElse { get; private set; }

    public readonly OperationEnumerator GetEnumerator() => this;

    public bool MoveNext()
    {
        while (reader.Next(out int field))
        {
            ReadOnlySpan<byte> bytes = reader.Bytes();
            if (field == TransactionProto.ComparesField)
                continue;
            Current = OperationView.Read(bytes);
            IsElse = field == TransactionProto.OtherwiseField;
            return true;
        }

        return false;
    }
}

/// <summary>A <see cref="KeyRange"/> whose keys are spans.</summary>
internal readonly ref struct KeyInterval
{
    /// <summary>Makes an interval.</summary>
    /// <param name="start">The first key.</param>
    /// <param name="end">
    /// The first key after the interval. Empty if the interval is only the first key; a single zero byte if it has no
    /// end.
    /// </param>
    public KeyInterval(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        Start = start;
        End = end;
    }

    /// <summary>Makes an interval from a range.</summary>
    public KeyInterval(KeyRange range)
        : this(range.Start.Span, range.End.Span) { }

    /// <summary>The first key.</summary>
    public ReadOnlySpan<byte> Start { get; }

    /// <summary>The end; see the constructor.</summary>
    public ReadOnlySpan<byte> End { get; }

    /// <summary>Whether the interval is one key.</summary>
    public bool IsSingle => End.IsEmpty;

    /// <summary>Whether the interval has no end.</summary>
    public bool IsUnbounded => End.Length == 1 && End[0] == 0;

    /// <summary>Whether a key is after the interval. The key must not be before <see cref="Start"/>.</summary>
    public bool IsBeyond(ReadOnlySpan<byte> key) =>
        IsSingle ? !key.SequenceEqual(Start) : !IsUnbounded && key.SequenceCompareTo(End) >= 0;

    /// <summary>Whether a key is in the interval.</summary>
    public bool Contains(ReadOnlySpan<byte> key) =>
        IsSingle ? key.SequenceEqual(Start) : key.SequenceCompareTo(Start) >= 0 && !IsBeyond(key);
}
