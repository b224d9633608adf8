using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Pools;

/// <summary>Reads a list of inputs, as <see cref="ByteText"/>. Each is returned as soon as it is complete.</summary>
internal static class InputLines
{
    /// <summary>A longer input suggests a wrong file or wrong line ends.</summary>
    private const int UsualBytes = 16 << 20;

    /// <summary>The maximum length of an input. It must fit into a string, and its command takes many copies.</summary>
    public static int MaxBytes { get; } =
        (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32, UsualBytes, 1000 << 20);

    /// <summary>Reads lines with any line ends. Their bytes are kept, unless they follow a byte order mark.</summary>
    /// <param name="stream">The text.</param>
    /// <param name="name">The source, for messages.</param>
    /// <exception cref="InvalidDataException">It is no such text.</exception>
    public static IEnumerable<string> OfText(Stream stream, string name)
    {
        using Stream source = stream;
        bool hasLineFeed = false;
        IEnumerable<ArraySegment<byte>> chunks = TextFile.ReadUtf8(stream, name, keepsBytes: true);
        foreach ((string line, bool isComplete) in Checked(chunks, "\n", name))
        {
            if (line is ['\xEF', '\xBB', '\xBF', ..])
                throw new InvalidDataException(
                    $"{name} has a byte order mark (U+FEFF) in a line, as when files are concatenated. Save the parts "
                        + "as UTF-8 without it."
                );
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
