using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Paxtor.Cli.Parsing;

/// <summary>
/// Prints help with the program's usual name instead of its file's name, and with one line for each command of a list.
/// </summary>
internal sealed class ProgramHelp(HelpAction help) : SynchronousCommandLineAction
{
    private const string Name = "paxtor";

    /// <summary>Replaces the usual help of all commands.</summary>
    public static void Use(RootCommand root)
    {
        HelpOption option = root.Options.OfType<HelpOption>().Single();
        option.Action = new ProgramHelp((HelpAction)option.Action!);
    }

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        // A list of commands has no room for whole descriptions. The first line of each is its summary.
        foreach (Command command in parseResult.CommandResult.Command.Subcommands)
            command.Description = command.Description?.Split('\n')[0];
        TextWriter output = parseResult.InvocationConfiguration.Output;
        using StringWriter text = new();
        parseResult.InvocationConfiguration.Output = text;
        int code = help.Invoke(parseResult);
        parseResult.InvocationConfiguration.Output = output;
        output.Write(
            text.ToString()
                .Replace($"\n  {parseResult.RootCommandResult.Command.Name} ", $"\n  {Name} ", StringComparison.Ordinal)
        );
        return code;
    }
}
