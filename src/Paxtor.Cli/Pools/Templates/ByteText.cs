using System.Text;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Text for the shell. Each character is one byte, because the name of a file may be any bytes, not only UTF-8.
/// </summary>
internal static class ByteText
{
    /// <summary>Returns the bytes of an argument or a variable of this program.</summary>
    public static string From(string text) => Ascii.IsValid(text) ? text : Of(OsText.Encode(text));

    public static string Of(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    public static byte[] ToBytes(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>Returns the same bytes as <see cref="OsText"/>, for a program's argument or a path.</summary>
    public static string ToOs(string text) => Ascii.IsValid(text) ? text : OsText.Decode(ToBytes(text));

    /// <summary>Returns the text for people, and for .NET's methods. Bytes that are not UTF-8 are lost.</summary>
    public static string ToText(string text) => Encoding.UTF8.GetString(ToBytes(text));

    /// <summary>Replaces the escapes that options may contain: \t, \n, \r and octal numbers such as \0.</summary>
    public static string Unescape(string text)
    {
        StringBuilder result = new();
        for (int at = 0; at < text.Length; at++)
        {
            char next = text[at] == '\\' && at + 1 < text.Length ? text[at + 1] : ' ';
            if (next is 't' or 'n' or 'r')
            {
                result.Append("\t\n\r"["tnr".IndexOf(text[++at], StringComparison.Ordinal)]);
            }
            else if (next is >= '0' and <= '7')
            {
                int code = 0;
                for (int end = Math.Min(at + 4, text.Length); at + 1 < end && text[at + 1] is >= '0' and <= '7'; )
                    code = (code * 8) + (text[++at] - '0');
                result.Append((char)(byte)code);
            }
            else
            {
                result.Append(text[at]);
            }
        }

        return result.ToString();
    }
}
