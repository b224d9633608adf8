using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>An <c>Operation</c> message, read without a copy.</summary>
internal ref struct OperationView
{
    public OperationKind Kind;
    public KeyInterval Range;
    public ReadOnlySpan<byte> Value;
    public long Lease;
    public bool ReturnPrevious;
    public SortTarget SortBy;
    public bool Descending;
    public int Limit;
    public bool CountOnly;
    public long MaxCreateRevision;
    public int OmitValuesOver;

    /// <summary>The number of an unknown field, or 0.</summary>
    public int UnknownField;

    /// <summary>Reads a message.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static OperationView Read(ReadOnlySpan<byte> bytes)
    {
        OperationView view = default;
        ReadOnlySpan<byte> start = default;
        ReadOnlySpan<byte> end = default;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    view.Kind = (OperationKind)reader.Int32();
                    break;
                case 2:
                    start = reader.Bytes();
                    break;
                case 3:
                    end = reader.Bytes();
                    break;
                case 4:
                    view.Value = reader.Bytes();
                    break;
                case 5:
                    view.Lease = reader.Int64();
                    break;
                case 6:
                    view.ReturnPrevious = reader.Bool();
                    break;
                case 7:
                    view.SortBy = (SortTarget)reader.Int32();
                    break;
                case 8:
                    view.Descending = reader.Bool();
                    break;
                case 9:
                    view.Limit = reader.Int32();
                    break;
                case 10:
                    view.CountOnly = reader.Bool();
                    break;
                case 11:
                    view.MaxCreateRevision = reader.Int64();
                    break;
                case 12:
                    view.OmitValuesOver = reader.Int32();
                    break;
                default:
                    view.UnknownField = field;
                    reader.Skip();
                    break;
            }
        }

        view.Range = new KeyInterval(start, end);
        return view;
    }

    /// <summary>Writes a message.</summary>
    public static void Write(ProtoWriter writer, int field, in Operation operation)
    {
        int mark = writer.BeginMessage(field);
        writer.Int64(1, (int)operation.Kind);
        writer.Bytes(2, operation.Range.Start.Span);
        writer.Bytes(3, operation.Range.End.Span);
        writer.Bytes(4, operation.Value.Span);
        writer.Int64(5, operation.Lease.Value);
        writer.Bool(6, operation.ReturnPrevious);
        writer.Int64(7, (int)operation.SortBy);
        writer.Bool(8, operation.Descending);
        writer.Int64(9, operation.Limit);
        writer.Bool(10, operation.CountOnly);
        writer.Int64(11, operation.MaxCreateRevision);
        writer.Int64(12, operation.OmitValuesOver);
        writer.EndMessage(mark);
    }
}

/// <summary>A <c>Compare</c> message, read without a copy.</summary>
internal ref struct CompareView
{
    public KeyInterval Range;
    public CompareTarget Target;
    public CompareOperator Operator;
    public long Number;
    public ReadOnlySpan<byte> Value;

    /// <summary>The number of an unknown field, or 0.</summary>
    public int UnknownField;

    /// <summary>Reads a message.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed, or a value is out of range.</exception>
    public static CompareView Read(ReadOnlySpan<byte> bytes)
    {
        CompareView view = default;
        ReadOnlySpan<byte> start = default;
        ReadOnlySpan<byte> end = default;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    start = reader.Bytes();
                    break;
                case 2:
                    end = reader.Bytes();
                    break;
                case 3:
                    view.Target = (CompareTarget)reader.Int32();
                    break;
                case 4:
                    view.Operator = (CompareOperator)reader.Int32();
                    break;
                case 5:
                    view.Number = reader.Int64();
                    break;
                case 6:
                    view.Value = reader.Bytes();
                    break;
                default:
                    view.UnknownField = field;
                    reader.Skip();
                    break;
            }
        }

        view.Range = new KeyInterval(start, end);
        return view;
    }

    /// <summary>Writes a message.</summary>
    public static void Write(ProtoWriter writer, int field, in Compare compare)
    {
        int mark = writer.BeginMessage(field);
        writer.Bytes(1, compare.Range.Start.Span);
        writer.Bytes(2, compare.Range.End.Span);
        writer.Int64(3, (int)compare.Target);
        writer.Int64(4, (int)compare.Operator);
        writer.Int64(5, compare.Number);
        writer.Bytes(6, compare.Value.Span);
        writer.EndMessage(mark);
    }
}

/// <summary>A <c>KeyValue</c> message, read without a copy.</summary>
internal ref struct KeyValueView
{
    public ReadOnlySpan<byte> Key;
    public ReadOnlySpan<byte> Value;
    public long CreateRevision;
    public long ModRevision;
    public long Version;
    public long Lease;

    /// <summary>Reads a message.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed, or there is no key.</exception>
    public static KeyValueView Read(ReadOnlySpan<byte> bytes)
    {
        KeyValueView view = default;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    view.Key = reader.Bytes();
                    break;
                case 2:
                    view.Value = reader.Bytes();
                    break;
                case 3:
                    view.CreateRevision = reader.Int64();
                    break;
                case 4:
                    view.ModRevision = reader.Int64();
                    break;
                case 5:
                    view.Version = reader.Int64();
                    break;
                case 6:
                    view.Lease = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (view.Key.IsEmpty)
            throw new WireFormatException("a key is empty");
        return view;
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
