using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Commands;

/// <summary>
/// A state that is JSON, without white space. Its names, strings and numbers are copied and never decoded, so they keep
/// their bytes. Any depth takes linear time and no stack.
/// </summary>
[JsonConverter(typeof(Converter))]
internal sealed class StateJson
{
    /// <summary>What people's editors allow: comments and trailing commas.</summary>
    public static readonly JsonReaderOptions Lenient = new()
    {
        MaxDepth = int.MaxValue,
        CommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
    };

    /// <summary>The depth that JSON readers allow by default, less one for the line of an export.</summary>
    private const int UsualDepth = 63;

    /// <summary>The depth that JSON writers allow by default.</summary>
    private const int GreatestDepth = 1000;

    private static readonly JsonReaderOptions Strict = new() { MaxDepth = int.MaxValue };

    private StateJson(ReadOnlyMemory<byte> bytes) => Bytes = bytes;

    public ReadOnlyMemory<byte> Bytes { get; }

    public bool IsNull => Bytes.Span.SequenceEqual("null"u8);

    /// <summary>Whether any program can read it as a property of a line.</summary>
    public bool IsPortable => ProblemOf(Bytes.Span, UsualDepth) is null && !IsNull && Utf8.IsValid(Bytes.Span);

    /// <summary>
    /// Checks JSON that a user has written. What only a serializer with other options can read never replaces a state
    /// that the default one reads.
    /// </summary>
    /// <returns>A message, or null if all is well; and whether the state must not be stored.</returns>
    public static (string? Problem, bool IsRefused) Check(ReadOnlySpan<byte> next, ReadOnlyMemory<byte>? present)
    {
        if (ProblemOf(next, UsualDepth + 1) is not { } problem)
            return (null, false);
        bool isRefused = present is { } old
            ? ProblemOf(old.Span, UsualDepth + 1) is null
            : ProblemOf(next, GreatestDepth) is not null;
        string remedy = isRefused ? " Correct it. For another serializer, import it as base64 in 'bytes'." : "";
        return ($"the state {problem}, so an actor with the default serializer cannot read it.{remedy}", isRefused);
    }

    /// <summary>Reads a stored state. Null when it is not JSON. Its strings may be invalid UTF-8.</summary>
    public static StateJson? Read(ReadOnlySpan<byte> state)
    {
        try
        {
            return Parse(state, Strict);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <exception cref="JsonException">It is not one JSON value.</exception>
    public static StateJson Parse(ReadOnlySpan<byte> text, JsonReaderOptions options)
    {
        Utf8JsonReader reader = new(text, options);
        if (!reader.Read())
            throw new JsonException("It has no value.");
        StateJson state = new(Copy(ref reader, indents: false, text.Length));
        return reader.Read() ? throw new JsonException("It has more than one value.") : state;
    }

    /// <summary>Returns the same value with its invisible characters escaped. It must be valid UTF-8.</summary>
    public StateJson Visible() => new(Escape(Bytes));

    /// <summary>Escapes the invisible characters in a line of JSON. Copies it only if it has any.</summary>
    public static ReadOnlyMemory<byte> Escape(ReadOnlyMemory<byte> json)
    {
        if (!json.Span.ContainsAnyExceptInRange((byte)' ', (byte)'~'))
            return json;
        string text = Encoding.UTF8.GetString(json.Span);
        string shown = VisibleText.Line(text);
        return shown.Length == text.Length ? json : Encoding.UTF8.GetBytes(shown);
    }

    /// <summary>Returns the same value on several lines. What is nested deeper than usual stays on one.</summary>
    public ReadOnlyMemory<byte> Indented()
    {
        Utf8JsonReader reader = new(Bytes.Span, Strict);
        reader.Read();
        return Copy(ref reader, indents: true);
    }

    private static string? ProblemOf(ReadOnlySpan<byte> json, int depth)
    {
        Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = depth });
        try
        {
            while (reader.Read())
            {
                if (reader.ValueIsEscaped)
                    reader.GetString();
            }

            return null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return e is JsonException ? $"is nested deeper than {depth} levels" : "has half of a surrogate pair";
        }
    }

    /// <summary>Copies the value at which the reader stands, and leaves the reader at its last token.</summary>
    private static ReadOnlyMemory<byte> Copy(ref Utf8JsonReader reader, bool indents, int capacity = 256)
    {
        ArrayBufferWriter<byte> copy = new(capacity);
        int top = reader.CurrentDepth;
        for (JsonTokenType before = JsonTokenType.None; ; reader.Read())
        {
            JsonTokenType token = reader.TokenType;
            int depth = reader.CurrentDepth - top;
            bool closes = token is JsonTokenType.EndObject or JsonTokenType.EndArray;
            bool isFirst = before is JsonTokenType.StartObject or JsonTokenType.StartArray;
            bool isItem = before is not (JsonTokenType.None or JsonTokenType.PropertyName);
            if (isItem && !isFirst && !closes)
                copy.Write(","u8);
            if (indents && isItem && !(isFirst && closes) && depth + (closes ? 1 : 0) <= UsualDepth)
            {
                copy.Write("\n"u8);
                copy.GetSpan(2 * depth)[..(2 * depth)].Fill((byte)' ');
                copy.Advance(2 * depth);
            }

            bool isQuoted = token is JsonTokenType.String or JsonTokenType.PropertyName;
            copy.Write(isQuoted ? "\""u8 : []);
            copy.Write(reader.ValueSpan);
            copy.Write(isQuoted ? "\""u8 : []);
            if (token == JsonTokenType.PropertyName)
                copy.Write(indents ? ": "u8 : ":"u8);
            else if (depth == 0 && token is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
                return copy.WrittenMemory;
            before = token;
        }
    }

    private sealed class Converter : JsonConverter<StateJson>
    {
        public override StateJson Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(Copy(ref reader, indents: false));

        public override void Write(Utf8JsonWriter writer, StateJson value, JsonSerializerOptions options) =>
            writer.WriteRawValue(value.Bytes.Span, skipInputValidation: true);
    }
}
