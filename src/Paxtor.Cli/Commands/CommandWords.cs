using System.CommandLine;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Separates the options of <c>paxtor pool map</c> and <c>run</c> from the command, whose options are its own:
/// <c>paxtor pool map -j4 gzip -9 {}</c>. So <c>--</c> is not needed, as with GNU parallel.
/// </summary>
internal static class CommandWords
{
    /// <summary>The name of every argument that takes a program and its arguments.</summary>
    public const string Name = "command";

    /// <summary>Inserts <c>--</c> before the first word that is no option of the command line.</summary>
    /// <param name="root">All commands.</param>
    /// <param name="args">The command line.</param>
    public static string[] Separate(RootCommand root, string[] args)
    {
        if (args is not ["pool", PoolMapCommand.Name or PoolRunCommand.Name, ..])
            return args;
        Command command = root
            .Subcommands.Single(static c => c.Name == "pool")
            .Subcommands.Single(c => c.Name == args[1]);
        int at = 2;
        while (at < args.Length && ValuesOf(command, args[at]) is { } values)
            at += 1 + values;
        return at >= args.Length || args[at] is "--" or "-h" or "-?" or "--help"
            ? args
            : [.. args[..at], "--", .. args[at..]];
    }

    /// <summary>The argument that takes the words.</summary>
    public static Argument<string[]> Argument(ArgumentArity arity) =>
        new(Name)
        {
            Description = "The command and its arguments.",
            Arity = arity,
            HelpName = "COMMAND",
        };

    /// <summary>Refuses a command that begins like an option: there is no such option.</summary>
    public static void Check(Command command, Argument<string[]> words) =>
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(words) is [['-', ..] unknown, ..])
                parsed.AddError($"Unknown option '{unknown}'. See paxtor pool {command.Name} --help.");
        });

    /// <summary>Returns how many words follow an option as its value. Null if it is no option.</summary>
    private static int? ValuesOf(Command command, string word)
    {
        string name = word.Split('=')[0];
        foreach (Option option in command.Options)
        {
            bool takesValue = option.ValueType != typeof(bool);
            foreach (string alias in option.Aliases.Append(option.Name))
            {
                if (name == alias)
                    return takesValue && name == word ? 1 : 0;
                // -j4
                if (
                    takesValue
                    && alias.Length == 2
                    && !word.StartsWith("--", StringComparison.Ordinal)
                    && word.StartsWith(alias, StringComparison.Ordinal)
                )
                    return 0;
            }
        }

        return null;
    }
}
