using System.CommandLine;
using Paxtor.Cli.Parsing;

namespace Paxtor.Cli.Connecting;

/// <summary>The names by which the command takes a setting. <see cref="CommandSettings"/> lists them.</summary>
/// <param name="Property">
/// The property of the options, which is also the key in an application's section. Null if there is no such property.
/// </param>
/// <param name="Flag">The command-line option. Null for a secret, which other users could see there.</param>
/// <param name="Variable">The environment variable, or null.</param>
internal sealed record CommandSetting(string? Property, string? Flag, string? Variable)
{
    public SettingSyntax Syntax { get; init; } = SettingSyntax.Text;

    public string[] Aliases { get; init; } = [];

    public string? Description { get; init; }

    public string? HelpName { get; init; }

    /// <summary>The only values that the flag accepts. Empty for any.</summary>
    public string[] Choices { get; init; } = [];

    /// <summary>Whether one flag takes all the words that follow it.</summary>
    public bool TakesSeveralWords { get; init; }

    /// <summary>Whether the variable is set, and not blank.</summary>
    public bool IsInEnvironment => Variable is not null && Variables.Read(Variable) is not null;

    /// <summary>Creates the option of <see cref="Flag"/>, for one command.</summary>
    public Option CreateOption()
    {
        string flag = Flag ?? throw new InvalidOperationException($"{Variable} has no flag.");
        Option option = Syntax switch
        {
            SettingSyntax.List => new Option<string[]>(flag, Aliases),
            SettingSyntax.Seconds => new Option<double?>(flag, Aliases) { CustomParser = Seconds.Parse },
            SettingSyntax.Boolean => new Option<bool?>(flag, Aliases),
            SettingSyntax.OptIn => new Option<bool>(flag, Aliases),
            _ when Choices.Length > 0 => new Option<string?>(flag, Aliases).AcceptOnlyFromAmong(Choices),
            _ => new Option<string?>(flag, Aliases),
        };
        option.Description = Description;
        option.HelpName = HelpName;
        option.AllowMultipleArgumentsPerToken = TakesSeveralWords;
        return option;
    }
}

/// <summary>How a user writes the value of a <see cref="CommandSetting"/>.</summary>
internal enum SettingSyntax
{
    /// <summary>A blank variable counts as unset. Padding is left to the rules, since a path may have it.</summary>
    Text,

    /// <summary>The variable loses its padding at once, because the command itself uses the value.</summary>
    TrimmedText,

    /// <summary>Every character counts, as in a password.</summary>
    ExactText,

    /// <summary>Items between commas, or from a repeated flag.</summary>
    List,

    /// <summary>A number of seconds, where configuration would take a number for days. Only for a flag.</summary>
    Seconds,

    /// <summary>True or false. The variable also takes 1, yes and on, and their opposites.</summary>
    Boolean,

    /// <summary>Off, unless the flag or the variable turns it on.</summary>
    OptIn,
}
