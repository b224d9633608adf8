using System.CommandLine;
using System.Text.RegularExpressions;
using Paxtor.Cli.Parsing;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Reads the options of <c>paxtor pool map</c> and <c>run</c> as getopt does, up to the command, whose options are its
/// own: <c>paxtor pool map -kj4 gzip -9 {}</c>. So <c>--</c> is not needed, as with GNU parallel.
/// </summary>
internal static partial class CommandWords
{
    /// <summary>
    /// Returns the command line with each option as <c>--name=value</c>, and <c>--</c> after the last.
    /// </summary>
    /// <param name="root">All commands.</param>
    /// <param name="args">The command line.</param>
    /// <exception cref="FormatException">The variable PARALLEL has a word that is no supported option.</exception>
    public static string[] Separate(RootCommand root, string[] args)
    {
        if (args is not ["pool", PoolMapCommand.Name or PoolRunCommand.Name, ..])
            return args;
        Command command = root
            .Subcommands.Single(static c => c.Name == "pool")
            .Subcommands.Single(c => c.Name == args[1]);
        List<(Option Option, string? Value)> given = [];
        Queue<string> defaults = new(command.Name == PoolMapCommand.Name ? DefaultOptions() : []);
        if ((Read(command, defaults, given) ?? defaults.FirstOrDefault()) is { } wrong)
            throw new FormatException(
                "In the variable PARALLEL: "
                    + (wrong is ['-', ..] ? GnuOptions.Refuse(wrong, command) : $"'{wrong}' is not an option.")
            );
        Queue<string> words = new(args[2..]);
        string? unknown = Read(command, words, given);
        if (unknown is not null)
            return unknown is "-h" or "-?" or "--help" ? [.. args[..2], unknown] : [.. args[..2], "--", unknown];
        // The last value of an option counts, unless it takes several.
        IEnumerable<string> options = given
            .Where((g, i) => g.Option.ValueType.IsArray || given.FindLastIndex(later => later.Option == g.Option) == i)
            .SelectMany(static g =>
                (string[])(
                    g.Value is null ? [g.Option.Name]
                    : g.Value.Length == 0 ? [g.Option.Name, ""]
                    : [$"{g.Option.Name}={g.Value}"]
                )
            );
        return words.Count == 0 ? [.. args[..2], .. options] : [.. args[..2], .. options, "--", .. words];
    }

    /// <summary>GNU parallel's variable. Scripts also use its name for a number, which is no option.</summary>
    public static IEnumerable<string> DefaultOptions() =>
        Environment.GetEnvironmentVariable("PARALLEL")?.Trim() is ['-', ..] text
            ? Word()
                .Matches(text)
                .Select(static w => string.Concat(w.Groups["part"].Captures.Select(static c => c.Value)))
            : [];

    /// <summary>Takes the options from the start of some words.</summary>
    /// <returns>The first one that does not exist. Null if all do.</returns>
    private static string? Read(Command command, Queue<string> words, List<(Option, string?)> given)
    {
        while (words.TryPeek(out string? word) && word is ['-', _, ..] && words.Dequeue() != "--")
        {
            if (word[1] == '-')
            {
                string[] parts = word.Split('=', 2);
                string name = GnuOptions.OwnName(Spelling.WithoutDashes(parts[0]));
                if (Find(command, n => n.Length > 2 && Spelling.WithoutDashes(n) == name) is not { } option)
                    return parts[0];
                Add(option, parts.Length > 1 ? parts[1] : null);
                continue;
            }

            for (int at = 1; at < word.Length; at++)
            {
                string name = $"-{word[at]}";
                if (Find(command, n => n == name) is not { } option)
                    return name;
                bool takesRest = option.ValueType != typeof(bool) && at + 1 < word.Length;
                Add(
                    option,
                    !takesRest ? null
                        : word[(at + 1)..] is ['=', _, ..] value ? value[1..]
                        : word[(at + 1)..]
                );
                at = takesRest ? word.Length : at;
            }
        }

        return null;

        void Add(Option option, string? value) =>
            given.Add(
                (option, value ?? (option.ValueType != typeof(bool) && words.Count > 0 ? words.Dequeue() : null))
            );
    }

    private static Option? Find(Command command, Func<string, bool> isName) =>
        command.Options.FirstOrDefault(o => isName(o.Name) || o.Aliases.Any(isName));

    [GeneratedRegex("""('(?<part>[^']*)'|"(?<part>[^"]*)"|\\(?<part>.)|(?<part>\S))+""")]
    private static partial Regex Word();
}
