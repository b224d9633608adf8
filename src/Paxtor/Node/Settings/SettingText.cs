using System.Globalization;
using System.Text;
using Paxtor.Foundation.Text;

namespace Paxtor.Node;

/// <summary>
/// Removes what editors and environment files leave around the value of a setting: the carriage return of a Windows
/// line ending, blanks, a byte order mark, and the quotes that <c>docker --env-file</c> keeps.
/// </summary>
internal static class SettingText
{
    /// <summary>Returns the value without its padding, or null if nothing else is left.</summary>
    public static string? Clean(string? text)
    {
        ReadOnlySpan<char> value = Trim(text);
        if (value is [var open, .. var inner, var close] && AreQuotes(open, close) && !inner.Contains(close))
            value = Trim(inner);
        return value.IsEmpty ? null : value.ToString();
    }

    /// <summary>Returns the addresses of a list, whose entries may hold several between commas or lines.</summary>
    public static string[] Split(IEnumerable<string?> entries) =>
        [
            .. entries
                .SelectMany(static e => Clean(e)?.Split(',', '\n') ?? [])
                .Select(TypedText.Clean)
                .Where(static item => item.Length > 0),
        ];

    /// <summary>Returns a path without its padding, unless a file or directory really has the padded name.</summary>
    public static string? CleanPath(string? text) => Path.Exists(text) ? text : Clean(text);

    /// <summary>Returns a value for a message, with its invisible characters written as escapes.</summary>
    public static string Show(string text) =>
        VisibleText.Line(
            new StringBuilder(text).Replace("\r", @"\r").Replace("\n", @"\n").Replace("\t", @"\t").ToString()
        );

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
