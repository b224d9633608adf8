using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Paxtor.Foundation.Wire;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.State;

namespace Paxtor.Cli.Commands;

/// <summary>
/// A state with its reminders, as a line of JSON. It has neither fencing token nor number of saves, because they belong
/// to one cluster.
/// </summary>
internal sealed record StateLine
{
    // An older program must not drop what a newer one has exported. So an unknown property is an error.
    public static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,
        MaxDepth = int.MaxValue,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public required LockKey Key { get; init; }

    /// <summary>Whether it is the key of a cluster singleton, and not a name.</summary>
    public bool Singleton { get; init; }

    public string Class { get; init; } = "";

    public int Version { get; init; }

    /// <summary>The state, if it is JSON that other programs can read.</summary>
    public StateJson? State { get; init; }

    /// <summary>
    /// The stored bytes of the state, unless <see cref="State"/> has exactly these. If the two are different values,
    /// the user has edited <see cref="State"/>, and that counts.
    /// </summary>
    public byte[]? Bytes { get; init; }

    public ReminderLine[]? Reminders { get; init; }

    /// <summary>See <see cref="StateRecord.Start"/>.</summary>
    public byte[]? Start { get; init; }

    /// <summary>See <see cref="StateRecord.Run"/>.</summary>
    public byte[]? Run { get; init; }

    /// <summary>Returns the line in UTF-8, without a line break.</summary>
    public static ReadOnlyMemory<byte> Write(StateInfo state)
    {
        StateRecord record = state.Record;
        StateJson? json = record.Value is { } value ? Shown(value.Span) : null;
        bool isExact = json?.Bytes.Span.SequenceEqual(record.Value!.Value.Span) == true;
        byte[] line = JsonSerializer.SerializeToUtf8Bytes(
            new StateLine
            {
                Key = state.Address.Key,
                Singleton = state.Address.IsSingleton,
                Class = record.Class,
                Version = record.Version,
                State = json,
                Bytes = isExact ? null : record.Value?.ToArray(),
                Reminders = record.Reminders.IsEmpty
                    ? null
                    :
                    [
                        .. record.Reminders.Select(static r => new ReminderLine(
                            r.Name,
                            DateTimeOffset.FromUnixTimeMilliseconds(r.DueMs),
                            r.Schedule.Encode()
                        )
                        {
                            Failures = r.Failures,
                            RetryAt = r.RetryMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(r.RetryMs),
                        }),
                    ],
                Start = record.Start.IsEmpty ? null : record.Start.ToArray(),
                Run = record.Run.IsEmpty ? null : record.Run.ToArray(),
            },
            Format
        );
        return StateJson.Escape(line);
    }

    /// <returns>Also whether the value comes from <see cref="State"/>, and not from <see cref="Bytes"/>.</returns>
    /// <exception cref="FormatException">The line is malformed.</exception>
    public static (StateAddress Address, StateRecord Record, bool IsJson) Read(ReadOnlySpan<byte> text)
    {
        try
        {
            if (text is not [(byte)'{', ..])
                throw new FormatException("it is not an object with a 'key', as 'paxtor state export' writes them");
            StateLine line = JsonSerializer.Deserialize<StateLine>(text, Format)!;
            if (line.Key == default)
                throw new FormatException("its key is empty");
            if (line.Reminders?.Contains(null!) == true)
                throw new FormatException("a reminder is null");
            // No listing could read the record afterwards.
            if (line.Run is { Length: > 0 } run)
                _ = RunRecord.Decode(run);
            StateRecord record = line.ToRecord();
            return record.IsEmpty ? throw new FormatException("it has neither a state nor reminders")
                : record.Reminders.DistinctBy(static r => r.Name).Count() < record.Reminders.Length
                    ? throw new FormatException("two reminders have the same name")
                : !record.Reminders.IsEmpty && NamedProcessSpecCodec.Read(line.Start).Key != line.Key
                    ? throw new FormatException("'start' belongs to another key")
                : (new StateAddress(line.Key, line.Singleton), record, line.IsJson());
        }
        catch (Exception e) when (e is JsonException or WireFormatException)
        {
            // The position in the message is one within the record, and the type is not the user's.
            string reason = e.Message.Split(" | LineNumber:")[0].Replace(typeof(StateLine).FullName!, "record");
            throw new FormatException(reason, e);
        }
    }

    private static StateJson? Shown(ReadOnlySpan<byte> state) =>
        StateJson.Read(state) is { IsPortable: true } json ? json.Visible() : null;

    private bool IsJson() =>
        State is not null
        && (Bytes is null || Shown(Bytes)?.Bytes.Span.SequenceEqual(State.Visible().Bytes.Span) != true);

    private ReadOnlyMemory<byte>? ToValue() =>
        IsJson() || Bytes is null ? State?.Bytes : new ReadOnlyMemory<byte>(Bytes);

    private StateRecord ToRecord() =>
        new()
        {
            Class = Class,
            Version = Version,
            Value = ToValue(),
            Reminders =
            [
                .. (Reminders ?? []).Select(static r => new ReminderRecord(
                    r.Name,
                    Paxtor.Schedule.Decode(r.Schedule),
                    r.Due.ToUnixTimeMilliseconds()
                )
                {
                    Failures = r.Failures >= 0 ? r.Failures : throw new FormatException("'failures' is negative"),
                    RetryMs = r.RetryAt?.ToUnixTimeMilliseconds() ?? 0,
                }),
            ],
            Start = Start,
            Run = Run,
        };
}

/// <summary>A reminder in a <see cref="StateLine"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Due">Its next time.</param>
/// <param name="Schedule">Its schedule, as <see cref="Schedule.Encode"/> writes it.</param>
internal sealed record ReminderLine(string Name, DateTimeOffset Due, byte[] Schedule)
{
    /// <summary>See <see cref="ReminderRecord.Failures"/>.</summary>
    public int Failures { get; init; }

    /// <summary>See <see cref="ReminderRecord.RetryMs"/>.</summary>
    public DateTimeOffset? RetryAt { get; init; }
}
