using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Paxtor.Serialization;
using Paxtor.State;

namespace Paxtor;

/// <summary>
/// Converts a schedule to and from JSON: <c>{"cron":"0 7 * * *","timeZone":"UTC"}</c>, <c>{"every":"00:05:00"}</c>,
/// <c>{"in":"00:05:00"}</c> or <c>{"at":"2030-01-01T07:00:00+00:00"}</c>.
/// </summary>
/// <remarks>Public only so that the application's <see cref="JsonSerializerContext"/> can use it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScheduleJsonConverter : JsonConverter<Schedule>
{
    /// <inheritdoc/>
    public override Schedule Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        JsonElement json = JsonElement.ParseValue(ref reader);
        try
        {
            return Text("cron") is { } cron ? Schedule.Cron(cron, Text("timeZone") ?? "UTC")
                : Text("every") is { } every ? Schedule.Every(Span(every))
                : Text("in") is { } delay ? Schedule.In(Span(delay))
                : json.TryGetProperty("at", out JsonElement at) ? Schedule.At(at.GetDateTimeOffset())
                : throw new JsonException("A schedule needs the property 'cron', 'every', 'in' or 'at'.");
        }
        catch (Exception e)
            when (e is ArgumentException or FormatException or OverflowException or InvalidOperationException)
        {
            throw new JsonException($"The schedule is invalid: {e.Message}", e);
        }

        string? Text(string name) => json.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

        static TimeSpan Span(string text) => TimeSpan.ParseExact(text, "c", CultureInfo.InvariantCulture);
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Schedule value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        (CronSchedule? cron, TimeSpan? period, TimeSpan? delay) = value.Parts;
        writer.WriteStartObject();
        if (cron is not null)
        {
            writer.WriteString("cron", cron.Expression);
            writer.WriteString("timeZone", cron.TimeZone);
        }
        else if (value.Once is { } time)
        {
            writer.WriteString("at", time);
        }
        else
        {
            writer.WriteString(period is null ? "in" : "every", (period ?? delay)!.Value.ToString("c"));
        }

        writer.WriteEndObject();
    }

    /// <summary>Lets an application without reflection send schedules that none of its contexts lists.</summary>
    internal static void Register() =>
        JsonMetadata.AddPlain(typeof(Schedule), static o =>
            JsonMetadataServices.CreateValueInfo<Schedule>(o, new ScheduleJsonConverter())
        );
}
