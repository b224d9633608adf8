using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor.Processes;

/// <summary>
/// Converters that write long texts and bytes in segments, with the same result as those of System.Text.Json. For a
/// whole text, that rents 12 bytes for each character from the shared pool before its target can refuse it.
/// </summary>
internal static class SegmentedValues
{
    /// <summary>A multiple of 3, so that each segment is whole in base64.</summary>
    private const int Segment = 3 * 1024;

    public static JsonConverter[] Converters { get; } = [new Text(), new ByteArray(), new ByteMemory()];

    private static void WriteBytes(Utf8JsonWriter writer, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length <= Segment)
        {
            writer.WriteBase64StringValue(bytes);
            return;
        }

        for (; bytes.Length > Segment; bytes = bytes[Segment..])
            writer.WriteBase64StringSegment(bytes[..Segment], isFinalSegment: false);
        writer.WriteBase64StringSegment(bytes, isFinalSegment: true);
    }

    private sealed class Text : JsonConverter<string>
    {
        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            ReadOnlySpan<char> text = value;
            if (text.Length <= Segment)
            {
                writer.WriteStringValue(text);
                return;
            }

            for (; text.Length > Segment; text = text[Segment..])
                writer.WriteStringValueSegment(text[..Segment], isFinalSegment: false);
            writer.WriteStringValueSegment(text, isFinalSegment: true);
        }

        // A name cannot be written in segments.
        public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            if (value.Length > MessageLimits.FrameBytes)
                throw new LimitReachedException(
                    $"A dictionary key has {value.Length} characters, but the limit is {MessageLimits.FrameBytes}. "
                        + "Use a hash or an id instead."
                );
            writer.WritePropertyName(options.DictionaryKeyPolicy?.ConvertName(value) ?? value);
        }

        // The base class does neither of these two with a source-generated context.
        public override string ReadAsPropertyName(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => reader.GetString()!;
    }

    private sealed class ByteArray : JsonConverter<byte[]>
    {
        public override byte[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetBytesFromBase64();

        public override void Write(Utf8JsonWriter writer, byte[] value, JsonSerializerOptions options) =>
            WriteBytes(writer, value);
    }

    private sealed class ByteMemory : JsonConverter<ReadOnlyMemory<byte>>
    {
        public override ReadOnlyMemory<byte> Read(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => reader.TokenType == JsonTokenType.Null ? default : reader.GetBytesFromBase64();

        public override void Write(Utf8JsonWriter writer, ReadOnlyMemory<byte> value, JsonSerializerOptions options) =>
            WriteBytes(writer, value.Span);
    }
}
