using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Globalization;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Parsing;

/// <summary>
/// Finds mistyped, misplaced and empty options. The parser gives every word that it does not know to the next
/// positional argument, so <c>paxtor secret new --jsno</c> would write a file of that name.
/// </summary>
internal static class UnknownOptions
{
    /// <summary>Returns the error of a command line that the parser would misread, or null.</summary>
    public static string? Check(ParseResult parsed)
    {
        // Help and completion accept any command line.
        if (parsed.Action is not ParseErrorAction && parsed.Action != parsed.CommandResult.Command.Action)
            return null;
        List<CommandResult> path = [];
        for (SymbolResult? result = parsed.CommandResult; result is CommandResult command; result = result.Parent)
            path.Insert(0, command);
        return FindUnknown(parsed, path)
            ?? (parsed.Errors.Count > 0 ? null : FindMisplaced(path) ?? FindEmpty(parsed.CommandResult));
    }

    /// <summary>
    /// Matches <c>--name</c>, <c>-x</c>, <c>-x4</c>, a long option that lacks a dash, and one with a typographic dash.
    /// Other words are data: a negative number, or a random key in Base64url.
    /// </summary>
    public static bool LooksLikeOption(string word, Command command) =>
        word switch
        {
            ['-', '-', ..] => word.Split('=')[0].Replace("-", "") is { Length: > 0 } name
                && name.All(char.IsAsciiLetterLower),
            ['-', var letter, .. var rest] when char.IsLetter(letter) => rest.All(char.IsAsciiDigit)
                || command.Options.Any(o => o.Aliases.Append(o.Name).Contains("-" + word.Split('=')[0])),
            [not '-' and var dash, '-' or (>= 'a' and <= 'z'), ..] => char.GetUnicodeCategory(dash)
                == UnicodeCategory.DashPunctuation,
            _ => false,
        };

    /// <summary>Returns what to write for a name that the pool's commands do not have, or null.</summary>
    public static string? InsteadOf(string word) =>
        word.Split('=')[0] switch
        {
            "--hosts-file" => "Use --hosts FILE.",
            "--remote-shell" => "Use --ssh COMMAND.",
            "--no-master-jobs" => "Omit it: the command's master never takes jobs.",
            _ => null,
        };

    /// <summary>Finds a positional argument before <c>--</c> that looks like an option.</summary>
    private static string? FindUnknown(ParseResult parsed, List<CommandResult> path)
    {
        HashSet<Token> positional = new(
            path.SelectMany(static c => c.Children.OfType<ArgumentResult>()).SelectMany(OwnWords),
            ReferenceEqualityComparer.Instance
        );
        string[] words =
        [
            .. parsed
                .Tokens.TakeWhile(static t => t.Type != TokenType.DoubleDash)
                .Where(positional.Contains)
                .Select(static t => t.Value),
        ];
        if (words.Concat(parsed.UnmatchedTokens).FirstOrDefault(static w => InsteadOf(w) is not null) is { } known)
            return $"unknown option '{known}'. {InsteadOf(known)}";
        string name = string.Join(' ', path.Skip(1).Select(static c => c.Command.Name));
        return Array.Find(words, w => LooksLikeOption(w, parsed.CommandResult.Command)) is { } unknown
            ? $"unknown option '{unknown}'.{TypedText.Hint(unknown)} See paxtor {name} --help. If it is an argument, "
                + "put it after '--'."
            : null;
    }

    /// <summary>A subcommand sees only what follows it: <c>paxtor locks --cluster staging release KEY</c>.</summary>
    private static string? FindMisplaced(List<CommandResult> path)
    {
        string? early = path.SkipLast(1)
            .SelectMany(static c => c.Children)
            .Select(static child =>
                child switch
                {
                    OptionResult { Implicit: false } option => option.Option.Name,
                    ArgumentResult { Tokens: [var word, ..] } => $"'{word.Value}'",
                    _ => null,
                }
            )
            .FirstOrDefault(static word => word is not null);
        return early is null
            ? null
            : $"{early} has no effect before '{path[^1].Command.Name}'. Put it after that word.";
    }

    /// <summary>An empty value overrides the environment: <c>--revocation-file "$UNSET"</c> revokes nothing.</summary>
    private static string? FindEmpty(CommandResult command)
    {
        foreach (OptionResult given in command.Children.OfType<OptionResult>())
        {
            if (!given.Tokens.Any(static t => string.IsNullOrWhiteSpace(t.Value)))
                continue;
            string problem = $"{given.Option.Name} is empty. If it comes from a shell variable, set that first.";
            if (given.Option is { HelpName: "file" or "directory" } or { Name: "--etcd-user" or "--by" })
                return problem;
            // A cluster may store its keys under the empty prefix.
            if (given.Option.Name == "--etcd-prefix")
                Output.Warn(problem);
        }

        return null;
    }

    /// <summary>The words after the name of a program are that program's: <c>paxtor lock k ls --all</c>.</summary>
    private static IEnumerable<Token> OwnWords(ArgumentResult result) =>
        result.Argument.Name == ProgramArgument.Name ? result.Tokens.Take(1) : result.Tokens;
}
