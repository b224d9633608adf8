using System.CommandLine;

namespace Paxtor.Cli.Parsing;

/// <summary>Options and arguments that several commands have.</summary>
internal static class CommonOptions
{
    public static Argument<string> FileToWrite() =>
        new("file") { Description = "The file to write. It must not exist.", HelpName = "FILE" };

    public static Option<bool> UntilInputCloses() =>
        new("--until-input-closes") { Description = "Also exit when standard input is closed.", Hidden = true };

    /// <summary>Adds <c>--above</c> to a command that creates a new cluster.</summary>
    public static Option<long> AddAbove(Command command)
    {
        Option<long> above = new("--above")
        {
            Description = "A fencing token that all new tokens must exceed: the highest that any resource has seen.",
            HelpName = "token",
        };
        command.Add(above);
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(above) < 0)
                parsed.AddError("--above must not be negative.");
        });
        return above;
    }

    /// <summary>Refuses a value with the message <c>--name is 'x'; expected …</c>.</summary>
    public static void Expect(this Option option, string expected, Func<string, bool> isValid) =>
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && !isValid(text))
                result.AddError($"{option.Name} is '{text}'; expected {expected}.");
        });

    /// <summary>Returns the items of a list that may be repeated or comma-separated.</summary>
    public static string[] Items(string[] lists) =>
        string.Join(',', lists).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
