using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>
/// Converts a pid to and from a JSON string. The default value, which is not a valid pid, is an empty string.
/// </summary>
/// <remarks>Public only so that the application's <see cref="JsonSerializerContext"/> can use it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PidJsonConverter : JsonConverter<Pid>
{
    /// <inheritdoc/>
    public override Pid Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString());

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Pid value, JsonSerializerOptions options) =>
        writer.WriteStringValue(Text(value));

    /// <inheritdoc/>
    public override Pid ReadAsPropertyName(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) => Parse(reader.GetString());

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, Pid value, JsonSerializerOptions options) =>
        writer.WritePropertyName(Text(value));

    private static string Text(Pid value) => value.Node.Length == 0 ? "" : value.ToString();

    private static Pid Parse(string? text)
    {
        if (text is null or "")
            return default;
        return Pid.TryParse(text, out Pid pid) ? pid : throw new JsonException($"'{text}' is not a pid.");
    }
}
