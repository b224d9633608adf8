using System.Text;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Reads a text file as editors and shells save it: UTF-8, UTF-16 or UTF-32, with or without a byte order mark, and
/// with any line breaks. Returns UTF-8 with line feeds. The text must begin with an ASCII character or the mark.
/// </summary>
internal sealed class TextInput(Stream stream)
{
    private const int ChunkBytes = 1 << 15;

    private readonly byte[] chunk = new byte[ChunkBytes];
    private readonly char[] characters = new char[ChunkBytes + 8];
    private readonly byte[] converted = new byte[3 * (ChunkBytes + 8)];
    private Encoding? encoding;
    private Decoder? decoder;
    private bool isAfterReturn;
    private bool isOver;
    private long line = 1;

    /// <summary>Returns the next part, which is valid until the next call. Empty at the end.</summary>
    /// <exception cref="InputException">It is not text in one of these encodings.</exception>
    public ReadOnlyMemory<byte> Read()
    {
        while (!isOver)
        {
            int count = stream.ReadAtLeast(chunk, ChunkBytes, throwOnEndOfStream: false);
            isOver = count < ChunkBytes;
            ReadOnlySpan<byte> bytes = chunk.AsSpan(0, count);
            encoding ??= Detect(bytes);
            if (decoder is null)
            {
                // JSON never has this character, so it marks where the first invalid bytes were.
                decoder = encoding.GetDecoder();
                decoder.Fallback = new DecoderReplacementFallback("\u0001");
            }

            Span<char> text = characters.AsSpan(0, decoder.GetChars(bytes, characters, flush: isOver));
            text = text[..UnifyLineBreaks(text)];
            int invalid = text.IndexOfAny('\0', '\u0001');
            line += (invalid < 0 ? text : text[..invalid]).Count('\n');
            if (invalid >= 0)
                throw new InputException(Describe(bytes));
            if (!text.IsEmpty)
                return converted.AsMemory(0, Encoding.UTF8.GetBytes(text, converted));
        }

        return default;
    }

    private static Encoding Detect(ReadOnlySpan<byte> start) =>
        start switch
        {
            [0xFF, 0xFE, 0, 0, ..] or [not 0, 0, 0, 0, ..] => Encoding.UTF32,
            [0, 0, 0xFE, 0xFF, ..] or [0, 0, 0, not 0, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: false),
            [0xFF, 0xFE, ..] or [not 0, 0, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, not 0, ..] => Encoding.BigEndianUnicode,
            _ => Encoding.UTF8,
        };

    /// <summary>Replaces CR LF and CR by LF, and returns the new length.</summary>
    private int UnifyLineBreaks(Span<char> text)
    {
        if (!isAfterReturn && !text.Contains('\r'))
            return text.Length;
        int length = 0;
        foreach (char c in text)
        {
            if (c != '\n' || !isAfterReturn)
                text[length++] = c == '\r' ? '\n' : c;
            isAfterReturn = c == '\r';
        }

        return length;
    }

    private string Describe(ReadOnlySpan<byte> bytes) =>
        encoding is not UTF8Encoding
            ? $"line {line} is not valid {encoding!.WebName.ToUpperInvariant()}: the file is truncated, "
                + "or mixes encodings. Save it as UTF-8."
        : bytes.ContainsAny((byte)0, (byte)1)
            ? $"line {line} has binary data or UTF-16, not UTF-8 text. Decompress the file if necessary, "
                + "and save all parts as UTF-8. For a backup, use 'paxtor restore'."
        : $"line {line} is not valid UTF-8. The file is probably in Windows-1252 (ANSI) or another legacy "
            + "encoding. Save it as UTF-8, or convert it: iconv -f WINDOWS-1252 -t UTF-8";
}
