using System.Globalization;

namespace Paxtor.Node;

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
        string plain = SettingText.Clean(string.Concat(text.Select(Plain))) ?? "";
        return string.Join(' ', plain.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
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
}
