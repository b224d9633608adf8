using System.Text;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Pools;

/// <summary>Reads a list of inputs, as <see cref="ByteText"/>. Each is returned as soon as it is complete.</summary>
internal static class InputLines
{
    /// <summary>A longer input suggests a wrong file or wrong line ends.</summary>
    private const int UsualBytes = 16 << 20;

    /// <summary>The maximum length of an input. It must fit into a string, and its command takes many copies.</summary>
    public static int MaxBytes { get; } =
        (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32, UsualBytes, 1000 << 20);

    /// <summary>Reads the lines of a text as editors save it: with a byte order mark, CRLF, or in UTF-16.</summary>
    /// <param name="stream">The text.</param>
    /// <param name="name">The source, for messages.</param>
    /// <exception cref="InvalidDataException">It is no such text.</exception>
    public static IEnumerable<string> OfText(Stream stream, string name)
    {
        using Stream source = stream;
        bool hasLineFeed = false;
        foreach ((string line, bool isComplete) in Checked(Decode(Chunks(stream), name), "\n", name))
        {
            hasLineFeed |= isComplete;
            string text = line.EndsWith('\r') ? line[..^1] : line;
            foreach (string one in hasLineFeed ? [text] : text.Split('\r'))
                yield return one;
        }
    }

    /// <summary>Reads inputs that end with a delimiter. All their bytes count.</summary>
    /// <inheritdoc cref="OfText"/>
    public static IEnumerable<string> Delimited(Stream stream, string delimiter, string name)
    {
        using Stream source = stream;
        foreach ((string input, _) in Checked(Chunks(stream), delimiter, name))
            yield return input;
    }

    /// <summary>Returns the bytes of a stream as they arrive. Each piece is valid until the next.</summary>
    public static IEnumerable<ArraySegment<byte>> Chunks(Stream stream)
    {
        byte[] buffer = new byte[1 << 16];
        while (stream.Read(buffer) is > 0 and var count)
            yield return new ArraySegment<byte>(buffer, 0, count);
    }

    /// <summary>Splits bytes at a delimiter. Only the last part can be incomplete.</summary>
    /// <exception cref="InvalidDataException">A part is longer than the limit.</exception>
    public static IEnumerable<(string Text, bool IsComplete)> Split(
        IEnumerable<ArraySegment<byte>> chunks,
        string delimiter,
        string name,
        int maxBytes
    )
    {
        byte[] end = ByteText.ToBytes(delimiter);
        byte[] buffer = [];
        int length = 0;
        foreach (ArraySegment<byte> chunk in chunks)
        {
            if (length + chunk.Count > buffer.Length)
                Array.Resize(ref buffer, Math.Max(2 * buffer.Length, length + chunk.Count));
            chunk.CopyTo(buffer, length);
            int begin = 0;
            int searched = Math.Max(0, length - end.Length + 1);
            length += chunk.Count;
            while (
                buffer.AsSpan(searched, length - searched).IndexOf(end) is >= 0 and var at
                && searched + at - begin <= maxBytes
            )
            {
                yield return (ByteText.Of(buffer.AsSpan(begin, searched + at - begin)), true);
                begin = searched += at + end.Length;
            }

            if (begin > 0)
                buffer.AsSpan(begin, length - begin).CopyTo(buffer);
            length -= begin;
            if (length > maxBytes)
                throw new InvalidDataException(
                    $"{name} has a line of more than {maxBytes >> 20} MiB. "
                        + "Check that it is the right file, and its line ends."
                );
        }

        if (length > 0)
            yield return (ByteText.Of(buffer.AsSpan(0, length)), false);
    }

    /// <summary>Removes a byte order mark, and converts the text to UTF-8 if the mark asks for that.</summary>
    private static IEnumerable<ArraySegment<byte>> Decode(IEnumerable<ArraySegment<byte>> chunks, string name)
    {
        Decoder? decoder = null;
        byte[]? start = [];
        foreach (ArraySegment<byte> chunk in chunks.Append(ArraySegment<byte>.Empty))
        {
            ArraySegment<byte> bytes = chunk;
            if (start is not null)
            {
                bytes = start = [.. start, .. chunk];
                if (
                    chunk.Count > 0
                    && start is [0xEF] or [0xEF, 0xBB] or [0xFE] or [0xFF] or [0xFF, 0xFE] or [0xFF, 0xFE, 0]
                )
                    continue;
                (Encoding? encoding, int mark) = start switch
                {
                    [0xEF, 0xBB, 0xBF, ..] => (null, 3),
                    [0xFF, 0xFE, 0, 0, ..] => (new UTF32Encoding(false, false, true), 4),
                    [0, 0, 0xFE, 0xFF, ..] => (new UTF32Encoding(true, false, true), 4),
                    [0xFF, 0xFE, ..] => (new UnicodeEncoding(false, false, true), 2),
                    [0xFE, 0xFF, ..] => (new UnicodeEncoding(true, false, true), 2),
                    _ => ((Encoding?)null, 0),
                };
                (decoder, bytes, start) = (encoding?.GetDecoder(), bytes[mark..], null);
            }

            yield return decoder is null ? bytes : Convert(decoder, bytes, isLast: chunk.Count == 0, name);
        }
    }

    private static byte[] Convert(Decoder decoder, ReadOnlySpan<byte> bytes, bool isLast, string name)
    {
        try
        {
            char[] text = new char[bytes.Length + 4];
            return Encoding.UTF8.GetBytes(text, 0, decoder.GetChars(bytes, text, isLast));
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException(
                $"{name} begins as UTF-16 or UTF-32, but is not valid. Save it as UTF-8.",
                e
            );
        }
    }

    private static IEnumerable<(string Text, bool IsComplete)> Checked(
        IEnumerable<ArraySegment<byte>> chunks,
        string delimiter,
        string name
    )
    {
        // Each piece is checked before any of its lines runs.
        if (!delimiter.Contains('\0', StringComparison.Ordinal))
            chunks = chunks.Select(chunk => chunk.AsSpan().Contains((byte)0) ? throw HasNull() : chunk);
        bool isWarned = false;
        foreach ((string Text, bool IsComplete) line in Split(chunks, delimiter, name, MaxBytes))
        {
            if (line.Text.Length > UsualBytes && !isWarned)
            {
                isWarned = true;
                Output.Warn($"{name} has a line of more than 16 MiB. To pass data to commands, use --pipe.");
            }

            yield return line.Text.Contains('\0', StringComparison.Ordinal) ? throw HasNull() : line;
        }

        InvalidDataException HasNull() =>
            new(
                $"{name} contains a null byte. If it comes from find -print0, add -0. If it is UTF-16, save it as "
                    + "UTF-8. To pass data on standard input, use --pipe."
            );
    }
}
