using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Paxtor.Foundation.Unix;

/// <summary>
/// Converts the operating system's strings, which are any bytes, without loss. They are read as UTF-8, and each invalid
/// byte b becomes the lone surrogate U+DC00 + b, which valid UTF-8 never yields.
/// </summary>
internal static class OsText
{
    private const char FirstEscape = '\uDC80';
    private const char LastEscape = '\uDCFF';
    private const int EscapeBase = 0xDC00;

    /// <summary>Returns the text from which <see cref="Encode(string)"/> restores the bytes.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
            return Encoding.UTF8.GetString(bytes);
        char[] text = new char[bytes.Length];
        int length = 0;
        while (true)
        {
            _ = Utf8.ToUtf16(bytes, text.AsSpan(length), out int read, out int written, replaceInvalidSequences: false);
            length += written;
            if (read == bytes.Length)
                return new string(text, 0, length);
            text[length++] = (char)(EscapeBase + bytes[read]);
            bytes = bytes[(read + 1)..];
        }
    }

    /// <summary>Returns the bytes of a text. A lone surrogate that stands for no byte becomes U+FFFD.</summary>
    public static byte[] Encode(string text)
    {
        byte[] bytes = new byte[Encoding.UTF8.GetByteCount(text)];
        return Encode(text, bytes) is var length && length == bytes.Length ? bytes : bytes[..length];
    }

    /// <summary>Writes the bytes of a text, at most three for each character, and returns their number.</summary>
    public static int Encode(string text, Span<byte> bytes)
    {
        _ = Ascii.FromUtf16(text, bytes, out int length);
        for (ReadOnlySpan<char> rest = text.AsSpan(length); !rest.IsEmpty; )
        {
            OperationStatus status = Rune.DecodeFromUtf16(rest, out Rune rune, out int read);
            if (status != OperationStatus.Done && rest[0] is >= FirstEscape and <= LastEscape)
                bytes[length++] = (byte)(rest[0] - EscapeBase);
            else
                length += rune.EncodeToUtf8(bytes[length..]);
            rest = rest[read..];
        }

        return length;
    }
}
