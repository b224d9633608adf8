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
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public required LockKey Key { get; init; }

    /// <summary>Whether it is the key of a cluster singleton, and not a name.</summary>
    public bool Singleton { get; init; }

    public string Class { get; init; } = "";

    public int Version { get; init; }

    /// <summary>The state, if the application writes JSON.</summary>
    public JsonElement? State { get; init; }

    /// <summary>The state, if the application writes something else.</summary>
    public byte[]? Bytes { get; init; }

    public ReminderLine[]? Reminders { get; init; }

    /// <summary>See <see cref="StateRecord.Start"/>.</summary>
    public byte[]? Start { get; init; }

    /// <summary>See <see cref="StateRecord.Run"/>.</summary>
    public byte[]? Run { get; init; }

    public static string Write(StateInfo state)
    {
        StateRecord record = state.Record;
        JsonElement? json = record.Value is { } value ? StateJson.Read(value) : null;
        return JsonSerializer.Serialize(
            new StateLine
            {
                Key = state.Address.Key,
                Singleton = state.Address.IsSingleton,
                Class = record.Class,
                Version = record.Version,
                State = json,
                Bytes = json is null ? record.Value?.ToArray() : null,
                Reminders = record.Reminders.IsEmpty
                    ? null
                    :
                    [
                        .. record.Reminders.Select(static r => new ReminderLine(
                            r.Name,
                            DateTimeOffset.FromUnixTimeMilliseconds(r.DueMs),
                            r.Schedule.Encode()
                        )),
                    ],
                Start = record.Start.IsEmpty ? null : record.Start.ToArray(),
                Run = record.Run.IsEmpty ? null : record.Run.ToArray(),
            },
            Format
        );
    }

    /// <exception cref="FormatException">The line is malformed.</exception>
    public static (StateAddress Address, StateRecord Record) Read(string text)
    {
        try
        {
            StateLine line = JsonSerializer.Deserialize<StateLine>(text, Format)
                ?? throw new FormatException("it is null");
            if (line.Key == default)
                throw new FormatException("its key is empty");
            if (line.Reminders?.Contains(null!) == true)
                throw new FormatException("a reminder is null");
            StateRecord record = line.ToRecord();
            return record.IsEmpty ? throw new FormatException("it has neither a state nor reminders")
                : record.Reminders.Length > StateRecord.MaxReminders
                    ? throw new FormatException($"it has more than {StateRecord.MaxReminders} reminders")
                : !record.Reminders.IsEmpty && NamedProcessSpecCodec.Read(line.Start).Key != line.Key
                    ? throw new FormatException("'start' belongs to another key")
                : (new StateAddress(line.Key, line.Singleton), record);
        }
        catch (Exception e) when (e is JsonException or WireFormatException)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private StateRecord ToRecord() =>
        new()
        {
            Class = Class,
            Version = Version,
            Value =
                State is { } state ? StateJson.Write(state)
                : Bytes is { } bytes ? bytes
                : (ReadOnlyMemory<byte>?)null,
            Reminders =
            [
                .. (Reminders ?? []).Select(static r => new ReminderRecord(
                    r.Name,
                    Paxtor.Schedule.Decode(r.Schedule),
                    r.Due.ToUnixTimeMilliseconds()
                )),
            ],
            Start = Start,
            Run = Run,
        };
}

/// <summary>A reminder in a <see cref="StateLine"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Due">Its next time.</param>
/// <param name="Schedule">Its schedule, as <see cref="Schedule.Encode"/> writes it.</param>
internal sealed record ReminderLine(string Name, DateTimeOffset Due, byte[] Schedule);

/// <summary>Reads and writes states as the default serializer of applications does.</summary>
internal static class StateJson
{
    private static readonly JsonSerializerOptions Format = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Returns a stored state. Null when it is not JSON.</summary>
    public static JsonElement? Read(ReadOnlyMemory<byte> state)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(state);
            return json.RootElement.Clone();
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static byte[] Write(JsonElement state) => JsonSerializer.SerializeToUtf8Bytes(state, Format);
}
