using System.Globalization;

namespace Paxtor.Foundation.Text;

/// <summary>Handles the values that people type: settings, options and schedules.</summary>
internal static class TypedText
{
    /// <summary>Removes the padding and quotes that environment files leave. Null if nothing else is left.</summary>
    public static string? Unpad(string? text)
    {
        ReadOnlySpan<char> value = Trim(text);
        if (value is [var open, .. var inner, var close] && AreQuotes(open, close) && !inner.Contains(close))
            value = Trim(inner);
        return value.IsEmpty ? null : value.ToString();
    }

    /// <summary>
    /// Returns a sentence, after a space, for the error about a value with an ASCII syntax: a typographic dash or a
    /// no-break space looks right when the value is quoted. Empty if the value is ASCII.
    /// </summary>
    public static string Hint(string text)
    {
        int at = text.AsSpan().IndexOfAnyExceptInRange('\0', '\x7F');
        return at < 0
            ? ""
            : $" Its character {at + 1} is U+{(int)text[at]:X4}, which is not ASCII: type it instead of pasting it.";
    }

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
