using System.CommandLine;
using System.CommandLine.Parsing;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Reads a line that <see cref="LockWords"/> refuses by the grammar of the first releases: options stand anywhere
/// before <c>--</c>, flock's do not exist, and the first other word is the key.
/// </summary>
internal static class LooseLockWords
{
    /// <summary>Returns the line as <c>lock OPTIONS -- KEY COMMAND</c>, and warns. Null if it cannot work.</summary>
    /// <param name="words">The command line, with its response files expanded.</param>
    /// <param name="raw">The same with its original bytes.</param>
    /// <param name="isOption">Whether a word in the key's place, alone before <c>--</c> or not, is no key.</param>
    public static string[]? Rewrite(string[] words, string[] raw, Func<string, bool, bool> isOption)
    {
        Argument<string[]> rest = new("words");
        Command command = new(LockCommand.Name)
        {
            rest,
            new Option<bool>(LockCommand.NoWait),
            new Option<string>(LockCommand.Timeout, "-t"),
            new Option<string>("--no-quorum"),
            new Option<string>("--log"),
        };
        command.AddSettings([.. CommandSettings.OfMember, CommandSettings.Engine, .. CommandSettings.OfEtcd]);
        RootCommand root = [command];
        ParserConfiguration parser = new() { ResponseFileTokenReplacer = null };
        ParseResult parsed = root.Parse(words, parser);
        // An error, or a request for help, is an action.
        if (parsed.Action is not null || parsed.GetValue(rest) is not [var key, var program, .. var arguments])
            return null;
        Token[] early = [.. parsed.Tokens.TakeWhile(static t => t.Type != TokenType.DoubleDash)];
        int before = early.Intersect(parsed.GetResult(rest)!.Tokens, ReferenceEqualityComparer.Instance).Count();
        if (!NamedProgram.Exists(program) || (before > 0 && isOption(key, before == 1)))
            return null;
        // In `--ttl=30 backup ./backup` the key is backup, and in `$unset -- nice ./backup` there is none.
        // To flock, the word after -n is the key.
        bool hasOtherReading =
            (before == 0 || before > 1 && words.Contains("-n")) && key != program && TakesPrograms(key)
            || before > 1 && key is ['-', ..] && arguments is [var next, ..] && NamedProgram.Exists(next);
        if (hasOtherReading)
            return null;
        OptionResult[] options =
        [
            .. parsed.CommandResult.Children.OfType<OptionResult>().Where(static o => !o.Implicit),
        ];
        string taken = string.Concat(options.Select(static o => $"{o.Option.Name}{(o.Tokens.Count > 0 ? " …" : "")} "));
        Output.Warn(
            $"taking '{Secrets.Cut(key)}' as the key, and '{program}' as the "
                + $"command. To leave no doubt, write: paxtor lock {taken}"
                + (key is ['-', ..] ? "--key=KEY -- COMMAND" : "KEY -- COMMAND")
                + (key is "" ? ", with a key that is not empty" : "")
        );
        return
        [
            LockCommand.Name,
            .. options.SelectMany(static o =>
                o.Tokens.Select(static t => t.Value)
                    .DefaultIfEmpty("true")
                    .SelectMany(v => LockWords.WordsOf(o.Option.Name, v))
            ),
            "--",
            key,
            .. root.Parse(raw, parser).GetRequiredValue(rest)[1..],
        ];
    }

    /// <summary>Not every program in PATH counts: <c>sync</c> and <c>test</c> are likely keys.</summary>
    private static bool TakesPrograms(string word) =>
        word is "sudo" or "env" or "nice" or "nohup" or "time" or "echo" or "sh" or "bash" or "zsh"
        || word is "cat" or "cp" or "mv" or "rm" or "make" or "dotnet" or "python3" or "perl"
        || word.Contains('/') && NamedProgram.IsExecutable(word);
}
