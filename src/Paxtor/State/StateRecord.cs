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
/// State and reminders share a record, so that one transaction changes both and an export can read each record on its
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
        StateProto head = new(Class, Version, Token, Number, Value.GetValueOrDefault().Span)
        {
            HasValue = Value is not null,
        };
        head.Write(writer);
        foreach (ReminderRecord r in Reminders)
        {
            ReminderProto reminder = new(r.Name, r.Schedule.Encode(), r.DueMs, r.Failures, r.RetryMs);
            reminder.Write(writer, StateProto.RemindersField);
        }

        new StateProto(start: Start.Span, run: Run.Span).Write(writer);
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
        StateProto read = StateProto.Read(bytes.Span);
        return new StateRecord
        {
            Class = read.Class,
            Version = read.Version,
            Token = read.Token ?? 0,
            Number = read.Number ?? 0,
            Value = read.HasValue ? ProtoReader.Slice(bytes, read.Value) : default(ReadOnlyMemory<byte>?),
            Reminders = read.Reminders.Count == 0 ? [] : [.. read.Reminders.Select(ReminderRecord.Decode)],
            Start = ProtoReader.Slice(bytes, read.Start),
            Run = ProtoReader.Slice(bytes, read.Run),
        };
    }
}

/// <summary>A reminder of a named process.</summary>
/// <param name="Name">The name that the process has given it.</param>
/// <param name="Schedule">Its schedule.</param>
/// <param name="DueMs">The next due time in milliseconds since 1970.</param>
internal sealed record ReminderRecord(string Name, Schedule Schedule, long DueMs)
{
    /// <summary>The failed attempts for this due time.</summary>
    public int Failures { get; init; }

    /// <summary>
    /// The end of the pause after the last of the <see cref="Failures"/>, in milliseconds since 1970; 0 for none. The
    /// key that wakes the name stays at <see cref="DueMs"/>, where a node that drops this field would look for it.
    /// </summary>
    public long RetryMs { get; init; }

    /// <summary>Ignores <see cref="Failures"/>, or a failure on another node would end the pause on this one.</summary>
    public bool Equals(ReminderRecord? other) =>
        other is not null
        && (Name, DueMs, RetryMs) == (other.Name, other.DueMs, other.RetryMs)
        && Schedule == other.Schedule;

    public override int GetHashCode() => HashCode.Combine(Name, DueMs);

    /// <summary>Returns the reminder with one more failure.</summary>
    public ReminderRecord Failed() => this with { Failures = Math.Min(Failures, int.MaxValue - 1) + 1 };

    /// <summary>Returns the reminder with one more failure, and a pause before its retry.</summary>
    public ReminderRecord Failed(long nowMs, TimeSpan pause) =>
        Failed() with
        {
            RetryMs = nowMs + (long)Math.Ceiling(pause.TotalMilliseconds),
        };

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ReminderRecord Decode(ReadOnlySpan<byte> bytes)
    {
        ReminderProto read = ReminderProto.Read(bytes);
        if (!read.HasSchedule)
            throw new WireFormatException("a reminder has no schedule");
        return new ReminderRecord(read.Name, Schedule.Decode(read.Schedule), StoredTime.Check(read.Due))
        {
            Failures = Math.Max(0, read.Failures),
            RetryMs = StoredTime.Check(read.Retry),
        };
    }
}
