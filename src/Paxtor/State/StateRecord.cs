using System.Collections.Immutable;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.State;

/// <summary>
/// What outlives a named process or a cluster singleton: its state and its reminders. Each record is whole in itself.
/// Protobuf, so that fields can be added.
/// </summary>
/// <remarks>
/// State and reminders share a record, so that one transaction changes both and a backup can read each record on its
/// own. Deleting a state leaves an empty record until the actor exits. If it were removed at once, a late copy of the
/// first save, which expects no record, would bring the state back.
/// </remarks>
internal sealed record StateRecord
{
    /// <summary>The name of the class, as nodes send it.</summary>
    public string Class { get; init; } = "";

    /// <summary>See <see cref="ProcessAttribute.StateVersion"/>.</summary>
    public int Version { get; init; }

    /// <summary>The fencing token of the owner that has saved the record.</summary>
    public long Token { get; init; }

    /// <summary>The number of saves since the record was created, this one included.</summary>
    public long Number { get; init; }

    /// <summary>The state as the application's serializer writes it. Null when there is none.</summary>
    public ReadOnlyMemory<byte>? Value { get; init; }

    public ImmutableArray<ReminderRecord> Reminders { get; init; } = [];

    /// <summary>
    /// The reference to the name, which starts its process for a reminder. Empty when there are no reminders.
    /// </summary>
    public ReadOnlyMemory<byte> Start { get; init; }

    /// <summary>The run of a singleton that has a schedule. Empty for none.</summary>
    public ReadOnlyMemory<byte> Run { get; init; }

    /// <summary>Whether nothing is left that a later owner needs.</summary>
    public bool IsEmpty => Value is null && Reminders.IsEmpty && Run.IsEmpty;

    /// <summary>The due time of the earliest reminder in milliseconds since 1970; null when there is none.</summary>
    public long? WakeAt => Reminders.IsEmpty ? null : Reminders.Min(static r => r.DueMs);

    /// <summary>Returns the reminders as applications see them, the earliest first.</summary>
    public ReminderInfo[] ListReminders() =>
        [
            .. Reminders
                .OrderBy(static r => r.DueMs)
                .ThenBy(static r => r.Name, StringComparer.Ordinal)
                .Select(static r => new ReminderInfo(
                    r.Name,
                    r.Schedule,
                    DateTimeOffset.FromUnixTimeMilliseconds(r.DueMs)
                )),
        ];

    /// <summary>Reads <see cref="Run"/>; null when it is empty.</summary>
    /// <param name="key">The key of this record.</param>
    /// <exception cref="ForeignValueException">It is malformed.</exception>
    public RunRecord? ReadRun(StoreKey key)
    {
        try
        {
            return Run.IsEmpty ? null : RunRecord.Decode(Run.Span);
        }
        catch (WireFormatException e)
        {
            throw new ForeignValueException(key.ToString(), e);
        }
    }

    public byte[] Encode()
    {
        ProtoWriter writer = new(128 + (Value?.Length ?? 0) + Start.Length + Run.Length);
        writer.String(1, Class);
        writer.Int64(2, Version);

        // With a fixed length, so that a record with the same state never becomes longer. A full store refuses that.
        writer.Fixed64Always(3, (ulong)Token);
        writer.Fixed64Always(4, (ulong)Number);
        if (Value is { } value)
            writer.BytesAlways(5, value.Span);
        foreach (ReminderRecord reminder in Reminders)
        {
            int mark = writer.BeginMessage(6);
            writer.String(1, reminder.Name);
            writer.Bytes(2, reminder.Schedule.Encode());
            writer.Int64(3, reminder.DueMs);
            writer.Int64(4, reminder.Failures);
            writer.Int64(5, reminder.RetryMs);
            writer.EndMessage(mark);
        }

        writer.Bytes(7, Start.Span);
        writer.Bytes(8, Run.Span);
        return writer.Written.ToArray();
    }

    /// <exception cref="ForeignValueException">The value was not written by Paxtor.</exception>
    public static StateRecord Decode(KeyValue record)
    {
        try
        {
            return Decode(record.Value);
        }
        catch (WireFormatException e)
        {
            throw new ForeignValueException(record.Key.ToString(), e);
        }
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static StateRecord Decode(ReadOnlyMemory<byte> bytes)
    {
        StateRecord record = new();
        ImmutableArray<ReminderRecord>.Builder? reminders = null;
        ProtoReader reader = new(bytes.Span);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    record = record with { Class = reader.String() };
                    break;
                case 2:
                    record = record with { Version = reader.Int32() };
                    break;
                case 3:
                    record = record with { Token = (long)reader.Fixed64() };
                    break;
                case 4:
                    record = record with { Number = (long)reader.Fixed64() };
                    break;
                case 5:
                    record = record with { Value = Slice(bytes, ref reader) };
                    break;
                case 6:
                    (reminders ??= ImmutableArray.CreateBuilder<ReminderRecord>()).Add(
                        ReminderRecord.Decode(reader.Bytes())
                    );
                    break;
                case 7:
                    record = record with { Start = Slice(bytes, ref reader) };
                    break;
                case 8:
                    record = record with { Run = Slice(bytes, ref reader) };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return reminders is null ? record : record with { Reminders = reminders.ToImmutable() };
    }

    private static ReadOnlyMemory<byte> Slice(ReadOnlyMemory<byte> bytes, ref ProtoReader reader)
    {
        int length = reader.Bytes().Length;
        return bytes.Slice(reader.Position - length, length);
    }
}

/// <summary>A reminder of a named process.</summary>
/// <param name="Name">The name that the process has given it.</param>
/// <param name="Schedule">Its schedule.</param>
/// <param name="DueMs">The next due time in milliseconds since 1970.</param>
internal sealed record ReminderRecord(string Name, Schedule Schedule, long DueMs)
{
    /// <summary>The failed attempts for this due time. Counted only for a class with a retry policy.</summary>
    public int Failures { get; init; }

    /// <summary>
    /// The end of the pause after the last of the <see cref="Failures"/>, in milliseconds since 1970; 0 for none. The
    /// key that wakes the name stays at <see cref="DueMs"/>, where a node that drops this field would look for it.
    /// </summary>
    public long RetryMs { get; init; }

    /// <summary>Returns the reminder with one more failure, and a pause before its retry.</summary>
    public ReminderRecord Failed(long nowMs, TimeSpan pause) =>
        this with
        {
            Failures = Math.Min(Failures, int.MaxValue - 1) + 1,
            RetryMs = nowMs + (long)Math.Ceiling(pause.TotalMilliseconds),
        };

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ReminderRecord Decode(ReadOnlySpan<byte> bytes)
    {
        string name = "";
        Schedule? schedule = null;
        long due = 0;
        int failures = 0;
        long retry = 0;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    name = reader.String();
                    break;
                case 2:
                    schedule = Schedule.Decode(reader.Bytes());
                    break;
                case 3:
                    due = StoredTime.Check(reader.Int64());
                    break;
                case 4:
                    failures = Math.Max(0, reader.Int32());
                    break;
                case 5:
                    retry = StoredTime.Check(reader.Int64());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new ReminderRecord(name, schedule ?? throw new WireFormatException("a reminder has no schedule"), due)
        {
            Failures = failures,
            RetryMs = retry,
        };
    }
}
