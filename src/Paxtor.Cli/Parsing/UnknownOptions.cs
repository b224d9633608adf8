using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Parsing;

/// <summary>
/// Finds mistyped options. The parser gives every word that it does not know to the next positional argument, so
/// <c>paxtor secret new --jsno</c> would write a file of that name.
/// </summary>
internal static class UnknownOptions
{
    /// <summary>The commands whose released versions take any word as a key, a file or a name.</summary>
    private static readonly string[] TakeAnyWord =
    [
        "locks",
        "names",
        "whereis",
        "state",
        "pool",
        "backup",
        "restore",
        "secret",
    ];

    /// <summary>
    /// Returns an error if a positional argument before <c>--</c> looks like an option. Only warns if it may be data.
    /// </summary>
    public static string? Check(ParseResult parsed)
    {
        // Help and completion accept any command line.
        if (parsed.Action is not ParseErrorAction && parsed.Action != parsed.CommandResult.Command.Action)
            return null;
        if (parsed.Errors.Count == 0)
            WarnOfEmptyValues(parsed.CommandResult);
        List<CommandResult> path = [];
        for (SymbolResult? result = parsed.CommandResult; result is CommandResult command; result = result.Parent)
            path.Insert(0, command);
        HashSet<Token> positional = new(
            path.SelectMany(static c => c.Children.OfType<ArgumentResult>()).SelectMany(OwnWords),
            ReferenceEqualityComparer.Instance
        );
        Token[] words =
        [
            .. parsed.Tokens.TakeWhile(static t => t.Type != TokenType.DoubleDash).Where(positional.Contains),
        ];
        Command last = parsed.CommandResult.Command;
        Token[] odd = Array.FindAll(words, t => LooksLikeOption(t.Value, last));
        if (odd.Length == 0)
            return null;
        string name = string.Join(' ', path.Skip(1).Select(static c => c.Command.Name));
        string remedy = $"See paxtor {name} --help. If it is an argument, put it after '--'.";
        // A parent's argument is ignored, so `paxtor locks --dry-run release KEY` would release.
        bool mayBeData =
            parsed.Errors.Count == 0
            && TakeAnyWord.Contains(path[1].Command.Name)
            && !path.SkipLast(1).Any(static c => c.Children.Any(static r => r is ArgumentResult { Tokens.Count: > 0 }));
        // `backup --dry-run` would write a file of that name, and `state set KEY --force JSON` another key.
        bool creates = last.Name == "set" || path[1].Command.Name is "backup" or "secret";
        if (
            Array.Find(odd, t => !mayBeData || creates && t.Value is ['-', '-', ..] || IsMistyped(t.Value, last)) is
            { } unknown
        )
            return $"unknown option '{unknown.Value}'. {remedy}";
        Output.Warn($"'{Secrets.Cut(odd[0].Value)}' is not an option, and is taken as an argument. {remedy}");
        return null;
    }

    /// <summary>An empty value overrides the environment: <c>--revocation-file "$UNSET"</c> revokes nothing.</summary>
    private static void WarnOfEmptyValues(CommandResult command)
    {
        foreach (OptionResult given in command.Children.OfType<OptionResult>())
        {
            if (
                given.Option
                    is { HelpName: "file" or "directory" }
                        or { Name: "--etcd-prefix" or "--etcd-user" or "--by" }
                && given.Tokens.Any(static t => string.IsNullOrWhiteSpace(t.Value))
            )
                Output.Warn($"{given.Option.Name} is empty. If it comes from a shell variable, set that first.");
        }
    }

    /// <summary>Whether a word is a long option of the command, but for its dashes, its case or a slip.</summary>
    public static bool IsMistyped(string word, Command command) =>
        word is ['-', ..]
        && Spelling.WithoutDashes(word.Split('=')[0]) is var given
        && command
            .Options.SelectMany(static o => o.Aliases.Append(o.Name))
            .Append("--help")
            .Any(name => name.Length > 2 && Spelling.IsTypo(given, Spelling.WithoutDashes(name)));

    /// <summary>The words after the name of a program are that program's: <c>paxtor lock k ls --all</c>.</summary>
    private static IEnumerable<Token> OwnWords(ArgumentResult result) =>
        result.Argument.Name == ProgramArgument.Name ? result.Tokens.Take(1) : result.Tokens;

    /// <summary>
    /// Matches <c>--name</c>, <c>-x</c>, <c>-x4</c>, and a long option that lacks a dash. Other words are data: a
    /// negative number, or a random key in Base64url.
    /// </summary>
    public static bool LooksLikeOption(string word, Command command) =>
        word switch
        {
            ['-', '-', ..] => word.Split('=')[0].Replace("-", "") is { Length: > 0 } name
                && name.All(char.IsAsciiLetterLower),
            ['-', var letter, .. var rest] when char.IsLetter(letter) => rest.All(char.IsAsciiDigit)
                || command.Options.Any(o => o.Aliases.Append(o.Name).Contains("-" + word.Split('=')[0])),
            _ => false,
        };
}
