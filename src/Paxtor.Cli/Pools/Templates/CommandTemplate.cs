using System.Text;
using System.Text.RegularExpressions;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Pools;

/// <summary>How the words of a command are read.</summary>
/// <param name="Syntax">The placeholders that exist.</param>
/// <param name="Dialect">The shell that runs it.</param>
internal sealed record CommandSyntax(PlaceholderSyntax Syntax, Dialect Dialect)
{
    /// <summary>Whether each word is one argument, and means nothing to the shell, as with <c>-q</c>.</summary>
    public bool QuotesWords { get; init; }

    /// <summary>Whether the word around <c>{}</c> is repeated for each value, as with <c>-X</c>.</summary>
    public bool RepeatsWords { get; init; }

    /// <summary>Whether a command without a placeholder gets the values at its end.</summary>
    public bool AppendsValues { get; init; } = true;
}

/// <summary>A command with placeholders. Each value is quoted for the place where it stands. Thread-safe.</summary>
internal sealed partial class CommandTemplate
{
    private const char Hole = ShellLexer.Hole;

    private readonly Dictionary<int, Layout> layouts = [];
    private readonly CommandSyntax syntax;

    /// <param name="words">The words, as <see cref="ByteText"/>. If there are none, each input is a command.</param>
    /// <param name="syntax">How they are read.</param>
    /// <exception cref="PaxtorConfigurationException">A placeholder is not supported.</exception>
    public CommandTemplate(IReadOnlyList<string> words, CommandSyntax syntax)
    {
        string text = string.Join(' ', words);
        this.syntax = syntax = syntax with { QuotesWords = syntax.QuotesWords && text.Length > 0 };
        string all = syntax.Syntax.Replacement ?? "{}";
        if (text.Length > 0 && syntax.AppendsValues && new Template(text, syntax.Syntax).Placeholders.Count == 0)
            words = [.. words, all];
        if (syntax.QuotesWords)
            words = [.. words.Select(static w => $"'{ShellWords.InsideQuotes(w, Dialect.Posix)}'")];
        Template = new Template(string.Join(' ', words), syntax.Syntax);
    }

    private CommandTemplate(Template template, CommandSyntax syntax) => (Template, this.syntax) = (template, syntax);

    public Template Template { get; }

    /// <summary>Whether the text of a command says what it works on. Otherwise only its number does.</summary>
    public bool ShowsInput =>
        Template.Text.Length == 0
        || Template.Placeholders.Any(static p => p.TakesValue)
            && !Template.Text.Contains("PARALLEL_SEQ", StringComparison.Ordinal);

    /// <summary>Returns the same command with its values quoted for sh.</summary>
    public CommandTemplate ForSh() => new(Template, syntax with { Dialect = Dialect.Posix });

    /// <summary>Returns the command for an input. It may contain <see cref="ShellWords.Slot"/>.</summary>
    /// <exception cref="CommandRefusedException">A value cannot be quoted where it stands.</exception>
    public string Fill(Filling filling)
    {
        if (Template.Text.Length == 0)
            return string.Join(' ', filling.Values);
        Layout layout = LayoutFor(filling.Values.Length);
        List<string> assignments = [];
        string Assign(string value)
        {
            string name = $"paxtor_{assignments.Count + 1}";
            assignments.Add($"{name}={ShellWords.Quote(value)}; ");
            return name;
        }

        string command = layout.Fill(filling, (value, placeholder, place) =>
            (MayBeEvaluated(value) ? null : place.Write(value, Assign))
            ?? throw new CommandRefusedException(
                $"the input {Output.Shorten(ByteText.ToText(ShellWords.Quote(value)))} cannot be quoted where "
                    + $"{ByteText.ToText(placeholder.Text)} stands, so the shell could run a part of it. Arithmetic "
                    + "takes only plain values; elsewhere, move the placeholder to an argument or a variable."
            )
        );
        return syntax.QuotesWords && ShellWords.Split(command) is { } words
            ? string.Join(' ', words.Select(w => ShellWords.Quote(w, syntax.Dialect)))
            : string.Concat(assignments) + command;
    }

    /// <summary>Returns the command as GNU parallel writes it: with the same quotes in every place.</summary>
    public string FillAsGnuParallel(Filling filling)
    {
        int first = Template.Text.AsSpan().IndexOfAny(' ', '=', Hole);
        bool isCode = first >= 0 && Template.Text[first] == Hole;
        return LayoutFor(filling.Values.Length)
            .Fill(filling, (value, _, _) => isCode ? value : ShellWords.Quote(value));
    }

    /// <summary>Returns the command as it stands in a job log of release 47027ecd.</summary>
    public string FillAsOldLogs(Filling filling) => Template.Fill(filling, static v => v is [ShellWords.Slot]
                ? "$" + ShellWords.SlotVariable
            : ShellWords.IsPlain(v, ":,@%") ? v
            : $"'{v.Replace("'", @"'\''", StringComparison.Ordinal)}'");

    /// <summary>
    /// Arithmetic in bash runs the subscript of <c>a[$(command)]</c>, even if that came quoted, or from a variable.
    /// </summary>
    private bool MayBeEvaluated(string value) =>
        value.IndexOf('[', StringComparison.Ordinal) is >= 0 and var bracket
        && (value.IndexOf('`', bracket) >= 0 || value.IndexOf("$(", bracket, StringComparison.Ordinal) >= 0)
        && Arithmetic().IsMatch(Template.Text);

    private Layout LayoutFor(int count)
    {
        lock (layouts)
        {
            if (layouts.TryGetValue(count, out Layout? known))
                return known;
            // With -X, each command may have another count.
            if (layouts.Count > 8)
                layouts.Clear();
            return layouts[count] = MakeLayout(count);
        }
    }

    private Layout MakeLayout(int count)
    {
        string text = Template.Text;
        string between = syntax.QuotesWords ? "' '" : " ";
        StringBuilder result = new();
        List<(Placeholder, int)> holes = [];
        int next = 0;
        int done = 0;
        while (text.IndexOf(Hole, done) is >= 0 and var hole)
        {
            (int start, int end) = syntax.RepeatsWords ? WordAround(hole, done) : (hole, hole + 1);
            result.Append(text, done, start - done);
            Placeholder[] inside =
            [
                .. Template.Placeholders.Skip(next).Take(text.AsSpan(start, end - start).Count(Hole)),
            ];
            int copies = inside.Any(static p => p.Index == 0) ? Math.Max(count, 1) : 1;
            for (int copy = 0; copy < copies; copy++)
            {
                result.Append(copy > 0 ? between : "");
                int index = 0;
                foreach (char c in text.AsSpan(start, end - start))
                {
                    Placeholder? one = c == Hole ? inside[index++] : null;
                    int? position = one?.Positions(count).Skip(one.Index == 0 ? copy : 0).Cast<int?>().FirstOrDefault();
                    if (position is not null)
                        holes.Add((one!, position.Value));
                    if (one is null || position is not null)
                        result.Append(c);
                }
            }

            (next, done) = (next + inside.Length, end);
        }

        string expanded = result.Append(text, done, text.Length - done).ToString();
        return new Layout(
            expanded.Split(Hole),
            holes,
            ShellLexer.PlacesIn(expanded, syntax.QuotesWords ? Dialect.Posix : syntax.Dialect)
        );
    }

    /// <summary>Finds the word to repeat. It takes no operator along, and no half of a pair of quotes.</summary>
    private (int Start, int End) WordAround(int hole, int done)
    {
        string text = Template.Text;
        string breaks = syntax.QuotesWords ? " \t\n'" : " \t\n;&|<>()`";
        (int start, int end) = Between(breaks);
        ReadOnlySpan<char> word = text.AsSpan(start, end - start);
        return word.Count('\'') % 2 + word.Count('"') % 2 == 0 ? (start, end) : Between(breaks + "'\"");

        (int, int) Between(string any) =>
            (
                done + text.AsSpan(done, hole - done).LastIndexOfAny(any) + 1,
                text.AsSpan(hole).IndexOfAny(any) is >= 0 and var after ? hole + after : text.Length
            );
    }

    [GeneratedRegex(
        @"\(\(|\$\[|\]\+?=|\$\{?\w+\[(?![0-9@*]+\])|\$\{\w+:[^-=+?]|\s-(eq|ne|lt|le|gt|ge)\s|\b(let|integer|(declare|typeset|local) -\w*[in]|printf -v)\s"
    )]
    private static partial Regex Arithmetic();

    /// <summary>
    /// The command for a certain number of values: one hole for each value, and the texts around them.
    /// </summary>
    private sealed record Layout(
        string[] Texts,
        List<(Placeholder Placeholder, int Position)> Holes,
        List<Place> Places
    )
    {
        public string Fill(Filling filling, Func<string, Placeholder, Place, string> write)
        {
            StringBuilder result = new(Texts[0]);
            for (int i = 0; i < Holes.Count; i++)
            {
                (Placeholder placeholder, int position) = Holes[i];
                result
                    .Append(write(placeholder.TextAt(position, filling), placeholder, Places[i]))
                    .Append(Texts[i + 1]);
            }

            return result.ToString();
        }
    }
}

/// <summary>The command of one input cannot be run. It counts as failed, and the others go on.</summary>
internal sealed class CommandRefusedException(string message) : Exception(message);
