using System.Text;
using System.Text.Json;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Splits a text into JSON values, and holds only one in memory. They may take one line or several, with comments and
/// trailing commas.
/// </summary>
/// <param name="stream">Standard input, as a <see cref="TextFile"/>.</param>
/// <param name="isList">Whether the values may be separated by commas, or be the items of an array.</param>
internal sealed class JsonInput(Stream stream, bool isList)
{
    /// <summary>
    /// The most text of one value and the space before it, in UTF-8. The largest state fits even if each of its
    /// characters is escaped.
    /// </summary>
    public const int MaxValueBytes = 8 << 20;

    private readonly IEnumerator<ArraySegment<byte>> text = TextFile.ReadUtf8(stream, "standard input").GetEnumerator();
    private ReadOnlyMemory<byte> unused;
    private byte[] buffer = new byte[1 << 16];
    private int start;
    private int end;
    private bool isOver;
    private bool isInArray;
    private long nextLine = 1;

    /// <summary>The number of bytes that were passed since the end of the last value.</summary>
    private int passed;

    /// <summary>The line on which the last value begins.</summary>
    public long Line { get; private set; }

    private ReadOnlySpan<byte> Rest => buffer.AsSpan(start, end - start);

    /// <summary>Returns the next value, which is valid until the next call. Empty at the end.</summary>
    /// <exception cref="InputException">The text is not JSON, or a value is too long.</exception>
    public ReadOnlySpan<byte> Read()
    {
        passed = 0;
        while (PassSpace() is > 0 and var space)
            Pass(space);
        Line = nextLine;
        if (Rest.IsEmpty)
            return isInArray
                ? throw Malformed(Line, "the array has no closing ']', so the file may be truncated")
                : default;
        int length;
        while ((length = Measure()) == 0)
            Fill();
        ReadOnlySpan<byte> value = Rest[..length];
        Pass(length);
        return value;
    }

    private static InputException Malformed(long line, string reason) =>
        new($"line {line} is not valid JSON: {reason}.", isSyntax: true);

    /// <summary>Returns the length of the next thing that may come between values; 0 if there is none.</summary>
    private int PassSpace()
    {
        if (Rest.Length < 2 && !isOver)
            Fill();
        switch (Rest)
        {
            case [(byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n', ..]:
                return Rest.Length - Rest.TrimStart(" \t\r\n"u8).Length;
            case [(byte)',', ..] when isList:
                return 1;
            case [(byte)'[', ..] when isList && !isInArray:
            case [(byte)']', ..] when isInArray:
                isInArray = !isInArray;
                return 1;
            case [(byte)'/', (byte)'/', ..]:
                return LengthOfLine();
            case [(byte)'/', (byte)'*', ..]:
                return LengthOfComment() ?? throw Malformed(nextLine, "a comment has no closing '*/'");
            default:
                return 0;
        }
    }

    private int LengthOfLine()
    {
        int at;
        while ((at = Rest.IndexOfAny("\r\n"u8)) < 0 && !isOver)
            Fill();
        return at < 0 ? Rest.Length : at;
    }

    private int? LengthOfComment()
    {
        int at;
        while ((at = Rest[2..].IndexOf("*/"u8)) < 0 && !isOver)
            Fill();
        return at < 0 ? null : at + 4;
    }

    /// <summary>Returns the length of the next value; 0 if the buffer lacks its end.</summary>
    private int Measure()
    {
        Utf8JsonReader reader = new(Rest, isOver, new JsonReaderState(StateJson.Lenient));
        try
        {
            return reader.Read() && reader.TrySkip() ? (int)reader.BytesConsumed
                : isOver ? throw Malformed(Line, "the value is incomplete")
                : 0;
        }
        catch (JsonException e)
        {
            long below = e.LineNumber ?? 0;
            string reason = e.Message.Split(" LineNumber:")[0].TrimEnd('.');
            string begins = below > 0 ? $". The value begins on line {Line}" : "";
            string near = Near(below, e.BytePositionInLine ?? 0);
            throw Malformed(Line + below, $"{reason}, near '{near}'{begins}. Correct the text there");
        }
    }

    /// <summary>Returns the text around a position in the next value.</summary>
    private string Near(long lines, long column)
    {
        const int Around = 30;
        ReadOnlySpan<byte> line = Rest;
        for (long i = 0; i < lines; i++)
            line = line[(line.IndexOf((byte)'\n') + 1)..];
        if (line.IndexOf((byte)'\n') is >= 0 and var length)
            line = line[..length];
        line = line[(int)Math.Clamp(column - Around, 0, line.Length)..];
        return Encoding.UTF8.GetString(line[..Math.Min(line.Length, 2 * Around)]).Trim('\uFFFD', ' ', '\r');
    }

    private void Pass(int length)
    {
        passed += length;
        if (passed > MaxValueBytes)
            throw TooLong();
        nextLine += Rest[..length].Count((byte)'\n');
        start += length;
    }

    /// <summary>Fills the buffer. It doubles when it is full, so a long value is measured only a few times.</summary>
    private void Fill()
    {
        if (Rest.Length > MaxValueBytes)
            throw TooLong();
        byte[] next = Rest.Length < buffer.Length ? buffer : new byte[Math.Min(2 * buffer.Length, MaxValueBytes + 1)];
        Rest.CopyTo(next);
        (buffer, end, start) = (next, end - start, 0);
        while (end < buffer.Length && !isOver)
        {
            if (unused.IsEmpty)
                unused = ReadPiece();
            int count = Math.Min(unused.Length, buffer.Length - end);
            unused.Span[..count].CopyTo(buffer.AsSpan(end));
            unused = unused[count..];
            end += count;
        }
    }

    private ArraySegment<byte> ReadPiece()
    {
        try
        {
            isOver = !text.MoveNext();
            return isOver ? ArraySegment<byte>.Empty : text.Current;
        }
        catch (InvalidDataException e)
        {
            throw new InputException(e.Message);
        }
    }

    private InputException TooLong() =>
        new(
            $"line {nextLine} is too long: the limit is {MaxValueBytes >> 20} MiB of text for one state, "
                + "and the cluster stores at most 1 MiB of it. "
                + "Check that it is the right file. Larger states need a state store, such as PostgreSQL."
        );
}
