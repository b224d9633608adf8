using System.Text;

namespace Paxtor.Foundation.Text;

/// <summary>
/// Reads the text files that users write, with a <see cref="StreamReader"/>: in UTF-8, or in the encoding of their byte
/// order mark. What is no such text is an <see cref="InvalidDataException"/>, with the file, the cause and the remedy.
/// </summary>
internal static class TextFile
{
    /// <summary>More than a pipe holds: the reader returns after a short read, but waits after a full one.</summary>
    private const int BufferLength = 1 << 17;

    /// <summary>It has the mark, since the reader would otherwise switch to a lenient UTF-8 at a mark.</summary>
    private static readonly UTF8Encoding StrictUtf8 = new(
        encoderShouldEmitUTF8Identifier: true,
        throwOnInvalidBytes: true
    );

    /// <summary>Returns a whole text.</summary>
    /// <param name="stream">The file.</param>
    /// <param name="name">Its name, for messages.</param>
    /// <param name="maxLength">The most characters.</param>
    public static string ReadAll(Stream stream, string name, int maxLength)
    {
        using StreamReader reader = new(stream, StrictUtf8, detectEncodingFromByteOrderMarks: true, leaveOpen: true);
        StringBuilder text = new();
        char[] part = new char[4096];
        while (Read(reader, part, name) is > 0 and var count)
        {
            if (text.Length + count > maxLength)
                throw new InvalidDataException($"{name} is longer than {maxLength} characters. Check the path.");
            text.Append(part, 0, count);
        }

        return text.ToString();
    }

    /// <summary>Returns a text in UTF-8, as it arrives. Each piece is valid until the next.</summary>
    /// <param name="stream">The file.</param>
    /// <param name="name">Its name, for messages.</param>
    /// <param name="keepsBytes">Whether a file without a mark is passed on unchecked, as file names must be.</param>
    public static IEnumerable<ArraySegment<byte>> ReadUtf8(Stream stream, string name, bool keepsBytes = false)
    {
        // Latin-1 has a character for each byte.
        Encoding unmarked = keepsBytes ? Encoding.Latin1 : StrictUtf8;
        using StreamReader reader = new(
            stream,
            unmarked,
            detectEncodingFromByteOrderMarks: true,
            BufferLength,
            leaveOpen: true
        );
        char[] part = new char[BufferLength];
        byte[] bytes = new byte[Encoding.UTF8.GetMaxByteCount(BufferLength)];
        Encoder utf8 = Encoding.UTF8.GetEncoder();
        while (Read(reader, part, name) is > 0 and var count)
        {
            int length = reader.CurrentEncoding.Equals(Encoding.Latin1)
                ? Encoding.Latin1.GetBytes(part, 0, count, bytes, 0)
                : utf8.GetBytes(part, 0, count, bytes, 0, flush: false);
            yield return new ArraySegment<byte>(bytes, 0, length);
        }
    }

    private static int Read(StreamReader reader, char[] part, string name)
    {
        ReadOnlySpan<char> text;
        try
        {
            text = part.AsSpan(0, reader.Read(part));
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException(
                $"{name} is not UTF-8 text: it has the byte 0x{e.BytesUnknown![0]:X2}. It may be in Windows-1252 "
                    + "(ANSI), in UTF-16 without a byte order mark, or binary. Save it as UTF-8.",
                e
            );
        }

        Encoding encoding = reader.CurrentEncoding;
        if (encoding.Equals(Encoding.Latin1))
            return text.Length;
        if (text.Contains('\0'))
            throw new InvalidDataException(
                $"{name} has a null byte, so it is binary, or UTF-16 without a byte order mark. Save it as UTF-8 text."
            );
        // The encodings that the reader takes from a mark replace what is invalid.
        if (!encoding.Equals(StrictUtf8) && text.Contains('\uFFFD'))
            throw new InvalidDataException(
                $"{name} begins as {encoding.WebName.ToUpperInvariant()}, but is truncated or mixes encodings. Save it "
                    + "as UTF-8 without a byte order mark."
            );
        return text.Length;
    }
}
