using System.Text;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Finds the <see cref="Place"/> of each placeholder in a shell command. It accepts any text, and checks no syntax.
/// </summary>
internal sealed class ShellLexer
{
    /// <summary>Stands for a placeholder. It is no byte, so no command contains it.</summary>
    public const char Hole = '\uFFFC';

    private const int MaxDepth = 32;
    private const char End = '\uFFFF';

    /// <summary>Stands in a word's text for the result of an expansion.</summary>
    private const char Unknown = '?';

    private readonly string text;
    private readonly Dialect dialect;
    private readonly List<Place> places = [];
    private readonly List<HereDocument> documents = [];
    private int at;
    private int depth;

    /// <summary>Set from the first construct that shells read in different ways.</summary>
    private bool isUnsure;

    private ShellLexer(string text, Dialect dialect, int depth) =>
        (this.text, this.dialect, this.depth) = (text, dialect, depth);

    private bool IsPosix => dialect is Dialect.Posix or Dialect.Bash;

    /// <summary>Returns one place for each <see cref="Hole"/> of a command.</summary>
    public static List<Place> PlacesIn(string command, Dialect dialect) => new ShellLexer(command, dialect, 0).Script();

    private static bool IsBreak(char c) =>
        c is ' ' or '\t' or '\n' or ';' or '&' or '|' or '<' or '>' or '(' or ')' or End;

    private static bool IsName(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';

    private char Peek(int ahead = 0) => at + ahead < text.Length ? text[at + ahead] : End;

    private bool Skip(string start)
    {
        bool isThere = text.AsSpan(at).StartsWith(start, StringComparison.Ordinal);
        at += isThere ? start.Length : 0;
        return isThere;
    }

    private List<Place> Script()
    {
        Commands(isNested: false);
        return places;
    }

    /// <summary>Goes one level deeper. Beyond the limit, gives up on the rest of the text.</summary>
    private void Descend(Action read)
    {
        if (++depth <= MaxDepth)
            read();
        else
            Scan(text.Length, Surrounding.Unprotected, new Word());
        depth--;
    }

    /// <summary>Reads commands to the end of the text, or to the parenthesis that closes them.</summary>
    private void Commands(bool isNested) =>
        Descend(() =>
        {
            SimpleCommand command = new(null);
            int cases = 0;
            while (true)
            {
                char c = Peek();
                if (Skip(" ") || Skip("\t") || Skip("\\\n") || Redirection(command))
                {
                    continue;
                }
                else if (c == '#')
                {
                    // Some shells miss a comment while they look for the closing parenthesis.
                    isUnsure |= isNested;
                    Scan(LineEnd(), Surrounding.Comment, new Word());
                }
                else if (IsPosix && Skip("(("))
                {
                    Arithmetic('(', ')', open: 2);
                }
                else if (Skip("(") || Skip("<(") || Skip(">("))
                {
                    Commands(isNested: true);
                }
                else if (!IsBreak(c))
                {
                    cases += AddWord(command.Words);
                    isUnsure |= isNested && cases > 0;
                }
                else
                {
                    NestScripts(command);
                    command = new SimpleCommand(c == '|' ? command : null);
                    at += c == End ? 0 : 1;
                    if (c == '\n')
                        ReadDocuments();
                    // The patterns of a case end with a parenthesis too.
                    if (c == End || c == ')' && isNested && cases <= 0)
                        return;
                }
            }
        });

    /// <summary>Reads a word of a command. Returns 1 if it begins a case, and -1 if it ends one.</summary>
    private int AddWord(List<Word> words)
    {
        bool isCommand = Peek() == Hole && IsBreak(Peek(1)) && text.AsSpan(0, at).IsWhiteSpace();
        Word word = ReadWord();
        string name = word.ToString();
        if (isCommand)
            places[^1] = places[^1] with { IsCommand = true };
        int change =
            name is "case" or "esac" && NestedScripts.IsCommandNext(words)
                ? name == "case"
                    ? 1
                    : -1
                : 0;
        // The 2 of 2>&1 is no argument.
        if (!(Peek() is '<' or '>' && name.All(char.IsAsciiDigit)))
            words.Add(word);
        return change;
    }

    /// <summary>Reads a redirection with its target, if one is next.</summary>
    private bool Redirection(SimpleCommand command)
    {
        int first = places.Count;
        if (IsPosix && Skip("<<<"))
        {
            command.Input = ReadWord();
        }
        else if (dialect != Dialect.Fish && Skip("<<"))
        {
            documents.Add(command.Document = ReadDelimiter());
        }
        else if (Skip(">&") || Skip("<&"))
        {
            // Bash expands this word twice.
            _ = ReadWord();
            for (int i = first; i < places.Count; i++)
                places[i] = places[i] with { Forbidden = "$`'\"\\*?[~{(" };
        }
        else if (Peek(1) != '(' && (Skip("&>") || Skip(">|") || Skip(">") || Skip("<")))
        {
            _ = ReadWord();
        }
        else
        {
            return false;
        }

        return true;
    }

    private Word ReadWord()
    {
        while (Peek() is ' ' or '\t')
            at++;
        Word word = new();
        while (!IsBreak(Peek()))
        {
            if (Skip("'"))
                SingleQuotes(word, Surrounding.SingleQuotes, hasEscapes: dialect == Dialect.Fish);
            else if (Skip("\""))
                DoubleQuotes(word);
            else
                Piece(word, Surrounding.Word);
        }

        return word;
    }

    /// <summary>Reads a character, an escape, a placeholder or an expansion.</summary>
    private void Piece(Word word, Surrounding around)
    {
        bool isQuoted = around is Surrounding.DoubleQuotes or Surrounding.Document;
        if (Peek() == Hole)
        {
            Add(around, word);
        }
        else if (Peek() == '\\' && !(isQuoted && dialect == Dialect.Csh))
        {
            at++;
            if (Peek() == Hole)
            {
                // In csh, a backslash and a line break separate words.
                Add(IsPosix || isQuoted ? around : Surrounding.Unprotected, word, static p =>
                    p with
                    {
                        IsAfterBackslash = true,
                    }
                );
                return;
            }

            if (
                isQuoted
                && Peek() is not ('$' or '`' or '\\' or '\n')
                && (Peek() != '"' || around == Surrounding.Document)
            )
                word.Append('\\');
            else if (!Skip("\n") && Peek() != End)
                word.Append(text[at++]);
        }
        else if (Skip("$"))
        {
            Dollar(word, around);
        }
        else if (dialect != Dialect.Fish && Skip("`"))
        {
            Backticks(isQuoted: around == Surrounding.DoubleQuotes);
            word.Append(Unknown);
        }
        else
        {
            word.Append(text[at++]);
        }
    }

    private void SingleQuotes(Word word, Surrounding around, bool hasEscapes)
    {
        while (Peek() != End && !Skip("'"))
        {
            bool isEscaped = hasEscapes && (dialect != Dialect.Fish || Peek(1) is '\'' or '\\' or Hole) && Skip("\\");
            // A shell without $'…' ends the quotes there.
            isUnsure |= isEscaped && Peek() == '\'' && around == Surrounding.Unprotected;
            if (Peek() == Hole)
                Add(around, word, p => p with { IsAfterBackslash = isEscaped });
            else if (isEscaped && Skip("n"))
                word.Append('\n');
            else if (Peek() != End)
                word.Append(text[at++]);
        }
    }

    private void DoubleQuotes(Word word)
    {
        while (Peek() != End && !Skip("\""))
            Piece(word, Surrounding.DoubleQuotes);
    }

    private void Dollar(Word word, Surrounding around)
    {
        bool isQuoted = around is Surrounding.DoubleQuotes or Surrounding.Document;
        if (!isQuoted && dialect != Dialect.Fish && Skip("'"))
        {
            SingleQuotes(word, dialect == Dialect.Bash ? Surrounding.EscapeQuotes : Surrounding.Unprotected, true);
            return;
        }

        int start = at;
        if (IsPosix && Skip("(("))
            Arithmetic('(', ')', open: 2);
        else if (IsPosix && Skip("["))
            Arithmetic('[', ']', open: 1);
        else if (dialect != Dialect.Csh && Skip("("))
            Commands(isNested: true);
        else if (Skip("{"))
            Descend(() => Expansion(isQuoted));
        else if (Peek() == Hole)
            Add(Surrounding.Unprotected, word.Append('$'));
        else if (Peek() is '$' or '#' or '?')
            at++;
        else
        {
            while (IsName(Peek()))
                at++;
            word.Append(text.AsSpan(start, at - start) is "SHELL" or "BASH" ? "sh" : $"{Unknown}");
            // In zsh, $host:home begins with a modifier.
            if (Peek() == ':' && Peek(1) == Hole)
                word.Append(text[at++]);
            if (Peek() == Hole)
                Add(around, word, static p => p with { IsAfterName = true });
            return;
        }

        if (at > start && text[start] != Hole)
            word.Append(text.AsSpan(start).StartsWith("{SHELL") ? "sh" : $"{Unknown}");
    }

    /// <summary>Reads the rest of <c>${…}</c>.</summary>
    private void Expansion(bool isQuoted)
    {
        while (IsName(Peek()))
            at++;
        // Names, subscripts and the offsets of ${name:1:2} are evaluated.
        bool isWord =
            Peek(Peek() == ':' ? 1 : 0) is '-' or '=' or '+' or '?'
            || Peek() is '#' or '%' or '/' && text[at - 1] != '{';
        Surrounding around = isWord ? Surrounding.Expansion : Surrounding.Unprotected;
        bool wasUnsure = isUnsure;
        isUnsure = true;
        Word ignored = new();
        while (Peek() != End && !Skip("}"))
        {
            if (Skip("'"))
            {
                // Inside double quotes, these are quotes in some shells and text in others.
                wasUnsure |= isQuoted;
                SingleQuotes(ignored, isQuoted || !isWord ? Surrounding.Unprotected : Surrounding.SingleQuotes, false);
            }
            else if (isWord && Skip("\""))
            {
                DoubleQuotes(ignored);
            }
            else
            {
                wasUnsure |= Peek() is '{' or '(' or '`' or '"';
                Piece(ignored, around);
            }
        }

        isUnsure = wasUnsure;
    }

    private void Arithmetic(char opening, char closing, int open) =>
        Descend(() =>
        {
            Word ignored = new();
            while (open > 0 && Peek() != End)
            {
                // With quotes, it may be a subshell instead: $((echo ")") | cat).
                isUnsure |= Peek() is '\'' or '"' or '#';
                open += Peek() == opening ? 1 : 0;
                open -= Peek() == closing ? 1 : 0;
                Piece(ignored, Surrounding.Unprotected);
            }
        });

    private void Backticks(bool isQuoted)
    {
        StringBuilder script = new();
        while (Peek() != End && !Skip("`"))
        {
            if (Peek() == '\\' && (Peek(1) is '$' or '`' or '\\' || isQuoted && Peek(1) == '"'))
                at++;
            script.Append(text[at++]);
        }

        foreach (Place place in new ShellLexer(script.ToString(), dialect, depth).Script())
            places.Add(place with { NeedsVariable = true, IsCommand = false });
    }

    private HereDocument ReadDelimiter()
    {
        bool stripsTabs = Skip("-");
        int start = at;
        int first = places.Count;
        string delimiter = ReadWord().ToString();
        for (int i = first; i < places.Count; i++)
            places[i] = new Place(Surrounding.Unprotected, dialect);
        ReadOnlySpan<char> written = text.AsSpan(start, at - start);
        isUnsure |= !IsPosix || places.Count > first || written.ContainsAny('$', '`');
        return new HereDocument(delimiter, written.ContainsAny('\'', '"', '\\'), stripsTabs);
    }

    /// <summary>Reads the here-documents that begin after a line.</summary>
    private void ReadDocuments()
    {
        HereDocument[] due = [.. documents];
        documents.Clear();
        foreach (HereDocument document in due)
        {
            Word body = new();
            while (Peek() != End)
            {
                int end = LineEnd();
                string line = text[at..end];
                if ((document.StripsTabs ? line.TrimStart('\t') : line) == document.Delimiter)
                {
                    Scan(end, Surrounding.Unprotected, new Word());
                    _ = Skip("\n");
                    break;
                }

                int first = places.Count;
                if (document.IsLiteral)
                    Scan(end, Surrounding.LiteralDocument, body);
                while (!document.IsLiteral && Peek() is not ('\n' or End))
                    Piece(body, Surrounding.Document);
                // An expansion or a backslash has carried the line on, perhaps past the delimiter.
                isUnsure |= at > end;
                bool mayEnd = line.All(c =>
                    c is Hole or '\t' || document.Delimiter.Contains(c, StringComparison.Ordinal)
                );
                for (int i = first; i < places.Count; i++)
                    places[i] = places[i] with
                    {
                        Delimiter = mayEnd ? document.Delimiter : null,
                        NeedsVariable = isUnsure || !document.IsLiteral,
                    };
                _ = Skip("\n");
                body.Append('\n');
            }

            if (document.Reader is { } reader)
                Nest([body], reader);
        }
    }

    /// <summary>Finds the parts of a command that another shell runs, as arguments or from its input.</summary>
    private void NestScripts(SimpleCommand command)
    {
        if (NestedScripts.Find(command.Words, dialect) is not var (script, reader))
            return;
        string? writer = command.Piped?.Words.FirstOrDefault()?.ToString();
        SimpleCommand source = writer == "cat" ? command.Piped! : command;
        if (script.Count > 0)
            Nest(script, reader);
        else if (source.Document is { } document)
            document.Reader = reader;
        else if (source.Input is { } input)
            Nest([input], reader);
        else if (writer == "echo")
            Nest(command.Piped!.Words[1..], reader, forbidden: "\\");
        else if (
            writer == "printf"
            && command.Piped!.Words is [_, var format, var line]
            && format.ToString() is "%s" or @"%s\n"
        )
            Nest([line], reader);
    }

    private void Nest(List<Word> words, Dialect reader, string forbidden = "")
    {
        List<int> holes = [.. words.SelectMany(static w => w.Holes)];
        if (holes.Count == 0)
            return;
        List<Place> inner = new ShellLexer(string.Join(' ', words), reader, depth).Script();
        for (int i = 0; i < holes.Count; i++)
            places[holes[i]] = places[holes[i]] with
            {
                Inner = inner[i],
                Forbidden = inner[i].IsCommand ? "" : forbidden,
            };
    }

    private int LineEnd() => text.IndexOf('\n', at) is >= 0 and var end ? end : text.Length;

    /// <summary>Reads text in which nothing has a meaning.</summary>
    private void Scan(int end, Surrounding around, Word word)
    {
        while (at < end)
        {
            if (Peek() == Hole)
                Add(around, word);
            else
                word.Append(text[at++]);
        }
    }

    private void Add(Surrounding around, Word word, Func<Place, Place>? change = null)
    {
        at++;
        Place place = new(around, dialect)
        {
            NeedsVariable = isUnsure,
            IsBeforeRedirection = around == Surrounding.Word && Peek() is '<' or '>',
        };
        word.Holes.Add(places.Count);
        word.Append(Hole);
        places.Add(change?.Invoke(place) ?? place);
    }

    /// <summary>A program with its arguments.</summary>
    private sealed class SimpleCommand(SimpleCommand? piped)
    {
        /// <summary>The one before it in a pipeline.</summary>
        public SimpleCommand? Piped => piped;

        public List<Word> Words { get; } = [];

        /// <summary>Its here-string.</summary>
        public Word? Input { get; set; }

        /// <summary>Its here-document, which is read after the line.</summary>
        public HereDocument? Document { get; set; }
    }

    private sealed record HereDocument(string Delimiter, bool IsLiteral, bool StripsTabs)
    {
        /// <summary>The shell that runs it, if one does.</summary>
        public Dialect? Reader { get; set; }
    }
}
