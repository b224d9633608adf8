using System.Globalization;

namespace Paxtor.Foundation.Text;

/// <summary>
/// Undoes what word processors, web pages and input methods do to a value with an ASCII syntax, such as a schedule, a
/// number or an address. Not for keys, paths or passwords, in which every character counts.
/// </summary>
internal static class TypedText
{
    /// <summary>A longer text is left to its parser, unchanged.</summary>
    private const int MaxLength = 4096;

    /// <summary>Returns the value without padding, and with ASCII dashes and quotes and single spaces.</summary>
    public static string Clean(string text)
    {
        if (text.Length > MaxLength)
            return text;
        string plain = Unpad(string.Concat(text.Select(Plain))) ?? "";
        return string.Join(' ', plain.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>Removes only the padding and enclosing quotes. Null if nothing else is left.</summary>
    public static string? Unpad(string? text)
    {
        ReadOnlySpan<char> value = Trim(text);
        if (value is [var open, .. var inner, var close] && AreQuotes(open, close) && !inner.Contains(close))
            value = Trim(inner);
        return value.IsEmpty ? null : value.ToString();
    }

    private static char? Plain(char c) =>
        (c, char.GetUnicodeCategory(c)) switch
        {
            (_, UnicodeCategory.Format) => null,
            (_, UnicodeCategory.DashPunctuation) or ('−', _) => '-',
            ('“' or '”' or '„' or '«' or '»', _) => '"',
            ('‘' or '’' or '‚' or '`', _) => '\'',
            ('∗', _) => '*',
            (>= '！' and <= '～', _) => (char)(c - '！' + '!'), // full-width forms
            _ => c,
        };

    private static ReadOnlySpan<char> Trim(ReadOnlySpan<char> text)
    {
        while (!text.IsEmpty && IsPadding(text[0]))
            text = text[1..];
        while (!text.IsEmpty && IsPadding(text[^1]))
            text = text[..^1];
        return text;
    }

    private static bool IsPadding(char c) =>
        char.IsWhiteSpace(c) || char.IsControl(c) || char.GetUnicodeCategory(c) == UnicodeCategory.Format;

    private static bool AreQuotes(char open, char close) =>
        (open, close) is ('"', '"') or ('\'', '\'') or ('“', '”') or ('‘', '’');
}
