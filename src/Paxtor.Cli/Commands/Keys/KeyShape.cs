using System.Globalization;

namespace Paxtor.Cli.Commands;

/// <summary>Converts between the words of a command line, which have no types, and keys, which do.</summary>
internal static class KeyShape
{
    /// <summary>Returns the text with which a tuple begins: the class of a name. Null for other keys.</summary>
    public static string? ClassOf(LockKey key) =>
        KeyText.Parts(key.Encoded) is [var first, _, ..] ? TextOf(first) : null;

    /// <summary>Returns the canonical bytes with which all keys of a class and a number of parts begin.</summary>
    public static byte[] StartOf(string className, int parts) =>
        [(byte)KeyKind.Tuple, (byte)parts, .. LockKey.From(className).Encoded];

    /// <summary>Returns a text that is equal for keys of one type.</summary>
    public static string TypeOf(LockKey key) =>
        PartsOf(key) is { } parts
            ? $"{Convert.ToHexString(HeadOf(key, parts))}({string.Join(',', parts.Select(TypeOf))})"
        : KindOf(key) == KeyKind.True ? nameof(KeyKind.False)
        : KindOf(key).ToString();

    /// <summary>
    /// Whether a text in a key has quotation marks, by which the user may have meant to say its type.
    /// </summary>
    public static bool HasQuotes(LockKey key) => PartsOf(key)?.Any(HasQuotes) ?? TextOf(key)?.Contains('"') == true;

    /// <summary>Returns the values in a key as a user would type them: <c>cart</c> and <c>42</c>.</summary>
    public static IEnumerable<string> WordsOf(LockKey key)
    {
        if (PartsOf(key) is { } parts)
            return parts.SelectMany(WordsOf);
        if (TextOf(key) is { } text)
            return [text];
        string shown = key.ToString();
        return KindOf(key) switch
        {
            KeyKind.Decimal or KeyKind.Float => [shown[..^1]],
            KeyKind.Char => [shown[1..^1]],
            >= KeyKind.Guid => [shown[(shown.IndexOf('(') + 1)..^1]],
            _ => [shown],
        };
    }

    /// <summary>
    /// Reads each text in a key as the value that it looks like: "42" as 42, a GUID, true, a key as it is shown.
    /// </summary>
    public static LockKey Typed(LockKey key)
    {
        if (KeyText.Parts(key.Encoded) is { } parts)
            return Join(key, parts, [.. parts.Select(Typed)]) ?? key;
        return TextOf(key) is { } word
            ? Read(word, KeyKind.Guid) ?? Read(word, KeyKind.True) ?? Parse(word.Trim()) ?? key
            : key;
    }

    /// <summary>
    /// Returns the words that a user meant by a key, without the syntax of keys that they may have copied.
    /// </summary>
    public static string[] MeantWordsOf(LockKey key) =>
        [
            .. WordsOf(key)
                .SelectMany(static word =>
                    word.Trim() is ['"' or '(' or '[' or '@', ..] or [.., ')'] && Parse(word.Trim()) is { } shown
                        ? WordsOf(shown)
                        : [word]
                ),
        ];

    /// <summary>Reads the escapes in a word that was copied from a listing, such as <c>\u202e</c>.</summary>
    public static string Unescape(string word) =>
        word.Contains('\\') && Parse($"\"{word}\"") is { } shown ? TextOf(shown) ?? word : word;

    /// <summary>Makes a key with the type of another one from words. Null if they do not fit that type.</summary>
    public static LockKey? Fit(string[] words, LockKey example)
    {
        Queue<string> rest = new(words);
        LockKey? key = Fit(rest, example);
        return rest.Count == 0 ? key : null;
    }

    private static LockKey? Fit(Queue<string> words, LockKey example)
    {
        if (PartsOf(example) is not { } parts)
            return words.TryDequeue(out string? word) ? Read(word, KindOf(example)) : null;
        LockKey[] fitted = [.. parts.Select(part => Fit(words, part)).OfType<LockKey>()];
        return fitted.Length == parts.Length ? Join(example, parts, fitted) : null;
    }

    private static LockKey? Read(string word, KeyKind kind)
    {
        string bare = word.Trim();
        object? value = kind switch
        {
            KeyKind.String => word,
            KeyKind.Char => word.Length == 1 ? word[0] : null,
            KeyKind.False or KeyKind.True => bool.TryParse(bare, out bool flag) ? flag : null,
            KeyKind.Guid => Guid.TryParse(bare, out Guid id) ? id : null,
            KeyKind.Integer => OfKind(bare),
            KeyKind.Decimal => OfKind(bare) ?? OfKind($"{bare}m"),
            KeyKind.Float => OfKind(bare) ?? OfKind($"{bare}d"),
            KeyKind.Bytes => OfKind(bare) ?? OfKind($"0x{bare}"),
            KeyKind.Instant => OfKind(
                $"instant({Time(DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal)})"
            ),
            KeyKind.WallClock => OfKind($"wall({Time(DateTimeStyles.RoundtripKind)})"),
            KeyKind.Date => OfKind($"date({bare})"),
            KeyKind.TimeOfDay => TimeOnly.TryParse(bare, CultureInfo.InvariantCulture, out TimeOnly time) ? time : null,
            _ => bare.Contains(':') ? OfKind($"span({bare})") : null,
        };
        return value is null ? (LockKey?)null : LockKey.From(value);

        object? OfKind(string text) => Parse(text) is { } key && KindOf(key) == kind ? (object)key : null;

        // Only with the year first: 01/02/2024 is ambiguous.
        string Time(DateTimeStyles styles) =>
            bare is [_, _, _, _, '-', ..]
            && DateTime.TryParse(bare, CultureInfo.InvariantCulture, styles, out DateTime time)
            // A time with an offset would become this machine's local time.
            && time.Kind != DateTimeKind.Local
                ? time.ToString("O", CultureInfo.InvariantCulture)
                : "";
    }

    private static LockKey? Parse(string text)
    {
        try
        {
            return LockKey.Parse(text);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Replaces the parts of a key. Null if the result is too deep or too long.</summary>
    private static LockKey? Join(LockKey key, LockKey[] parts, LockKey[] next) =>
        LockKey.Read([.. HeadOf(key, parts), .. next.SelectMany(static p => p.Encoded.ToArray())]);

    private static ReadOnlySpan<byte> HeadOf(LockKey key, LockKey[] parts) =>
        key.Encoded[..^parts.Sum(static p => p.Encoded.Length)];

    private static LockKey[]? PartsOf(LockKey key) =>
        KindOf(key) >= KeyKind.Tuple ? KeyText.Parts(key.Encoded, KindOf(key)) : null;

    private static string? TextOf(LockKey key) =>
        KindOf(key) == KeyKind.String ? KeyText.LeadingText(key.Encoded) : null;

    private static KeyKind KindOf(LockKey key) => (KeyKind)key.Encoded[0];
}
