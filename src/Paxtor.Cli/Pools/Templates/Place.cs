namespace Paxtor.Cli.Pools;

/// <summary>What surrounds a placeholder in a shell command.</summary>
internal enum Surrounding
{
    /// <summary>No quotes.</summary>
    Word,
    SingleQuotes,
    DoubleQuotes,

    /// <summary><c>$'…'</c>.</summary>
    EscapeQuotes,
    Comment,

    /// <summary>The word of <c>${name:-word}</c> and the like.</summary>
    Expansion,

    /// <summary>A here-document with expansions.</summary>
    Document,

    /// <summary>A here-document with a quoted delimiter.</summary>
    LiteralDocument,

    /// <summary>Arithmetic, or another place where quotes protect nothing.</summary>
    Unprotected,
}

/// <summary>
/// The place of a placeholder in a command. It says how a value is written there, so that it stays text.
/// </summary>
internal sealed record Place(Surrounding Surrounding, Dialect Dialect)
{
    /// <summary>Besides plain characters, these mean nothing to a shell.</summary>
    private const string Harmless = ":,@%";

    /// <summary>
    /// Whether shells read the surroundings in different ways. A value then travels in a variable, so that a wrong
    /// guess cannot run it.
    /// </summary>
    public bool NeedsVariable { get; init; }

    /// <summary>Whether a backslash precedes it, which would escape the first character of the value.</summary>
    public bool IsAfterBackslash { get; init; }

    /// <summary>Whether <c>$name</c> precedes it, which a plain value would lengthen.</summary>
    public bool IsAfterName { get; init; }

    /// <summary>Whether a redirection follows, which would take a number for its descriptor.</summary>
    public bool IsBeforeRedirection { get; init; }

    /// <summary>Whether it is the whole first word of a script, where the user asks to run the value.</summary>
    public bool IsCommand { get; init; }

    /// <summary>The here-document's delimiter, if the value could complete a line that equals it.</summary>
    public string? Delimiter { get; init; }

    /// <summary>Its place in the script that this word is for another shell, as in <c>sh -c "echo {}"</c>.</summary>
    public Place? Inner { get; init; }

    /// <summary>Characters that quotes do not protect here, as when <c>echo</c> passes a script on.</summary>
    public string Forbidden { get; init; } = "";

    /// <summary>Returns the text for a value. Null if no text is safe.</summary>
    /// <param name="value">The value.</param>
    /// <param name="assign">Puts a value into a variable and returns its name. Null if that is impossible.</param>
    public string? Write(string value, Func<string, string>? assign)
    {
        if (Inner is not null)
        {
            if (Inner.Write(value, null) is not { } script)
                return null;
            value = script;
        }

        if (value.AsSpan().ContainsAny(Forbidden))
            return null;
        // The name of a program may contain anything, too.
        if (IsCommand && !(Has(value, '/') && File.Exists(ByteText.ToText(value))))
            return value;
        bool endsDocument = Delimiter?.Contains(value, StringComparison.Ordinal) == true;
        if (Surrounding == Surrounding.LiteralDocument && !NeedsVariable)
            return endsDocument || Has(value, '\n') || value.StartsWith('\t') ? null : value;
        if (Surrounding is Surrounding.Unprotected or Surrounding.LiteralDocument)
            return ShellWords.IsPlain(value, Harmless) && !endsDocument ? value : null;
        bool standsApart =
            IsAfterName
            || endsDocument
            || IsBeforeRedirection && value.All(static c => char.IsAsciiDigit(c) || c == ShellWords.Slot)
            || Surrounding == Surrounding.Expansion && Has(value, '/');
        if (!standsApart && ShellWords.IsPlain(value) && !(IsAfterBackslash && Surrounding != Surrounding.Word))
            return value;
        // Without quotes, a backslash and a line break vanish together. Elsewhere, the user means a backslash.
        string escape =
            !IsAfterBackslash ? ""
            : Surrounding == Surrounding.Word ? "\n"
            : "\\";
        if (!NeedsVariable && Surrounding is not (Surrounding.Expansion or Surrounding.Document))
            return escape + Quoted(value, standsApart);
        if (assign is not null && Dialect is Dialect.Posix or Dialect.Bash)
            return escape + Reference($"${{{assign(value)}}}");
        return ShellWords.IsPlain(value, Harmless) && !IsAfterName && !endsDocument ? escape + value : null;
    }

    private static bool Has(string text, char c) => text.Contains(c, StringComparison.Ordinal);

    // Quotes are closed and reopened, because in Shift JIS or GBK a backslash can be the second byte of a character.
    private string Quoted(string value, bool standsApart)
    {
        string word = standsApart && ShellWords.IsPlain(value) ? $"'{value}'" : ShellWords.Quote(value, Dialect);
        return Surrounding switch
        {
            Surrounding.SingleQuotes => ShellWords.InsideQuotes(value, Dialect),
            Surrounding.DoubleQuotes when !standsApart && !value.AsSpan().ContainsAny("$`\"\\!\n") => value,
            Surrounding.DoubleQuotes => $"\"{word}\"",
            Surrounding.EscapeQuotes => $"'{word}$'",
            Surrounding.Comment => word.Replace('\n', ' '),
            _ => word,
        };
    }

    private string Reference(string variable) =>
        Surrounding switch
        {
            Surrounding.SingleQuotes => $"'\"{variable}\"'",
            Surrounding.EscapeQuotes => $"'\"{variable}\"$'",
            Surrounding.DoubleQuotes or Surrounding.Document => variable,
            _ => $"\"{variable}\"",
        };
}
