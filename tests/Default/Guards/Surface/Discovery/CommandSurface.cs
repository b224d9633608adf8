using System.CommandLine;
using System.CommandLine.Completions;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Printing;

namespace Paxtor.Surface.Tests.Discovery;

/// <summary>Commands with their arguments and options, exit codes, and environment variables.</summary>
internal static class CommandSurface
{
    public static IEnumerable<string> Read() =>
        [
            .. All().SelectMany(c => Describe(c.Name, c.Command)),
            .. typeof(ExitCodes).GetFields().Select(f => $"exit-code {f.Name} {f.GetValue(null)}"),
            .. Code.Literals(Code.Types, "PAXTOR_[A-Z0-9_]+").Select(name => $"variable {name}"),
        ];

    /// <summary>Returns each command under each of its names, except those by which the demo starts itself.</summary>
    public static IEnumerable<(string Name, Command Command)> All() => Below("paxtor", CommandTree.Create());

    private static IEnumerable<(string, Command)> Below(string name, Command command) =>
        command
            .Subcommands.Where(c => !c.Name.StartsWith("demo-", StringComparison.Ordinal))
            .SelectMany(c => c.Aliases.Append(c.Name).SelectMany(alias => Below($"{name} {alias}", c)))
            .Prepend((name, command));

    // A line says what a user may write. So a more lenient command adds lines, and a stricter one loses lines.
    private static IEnumerable<string> Describe(string name, Command command)
    {
        yield return $"command {name}";
        foreach ((int index, Argument argument) in command.Arguments.Index())
        {
            string item = $"argument {name} #{index + 1}";
            yield return item;
            if (argument.Arity.MinimumNumberOfValues == 0)
                yield return $"{item} optional";
            if (argument.Arity.MaximumNumberOfValues > 1)
                yield return $"{item} repeated";
            foreach (CompletionItem choice in argument.GetCompletions(CompletionContext.Empty))
                yield return $"{item} = {choice.Label}";
        }

        foreach (Option option in command.Options)
        {
            bool isSwitch = option.Arity.MinimumNumberOfValues == 0;
            foreach (string alias in option.Aliases.Append(option.Name))
            {
                string item = $"option {name} {alias}";
                yield return isSwitch ? item : $"{item} VALUE";
                if (option.Arity.MaximumNumberOfValues > 1)
                    yield return $"{item} repeated";
                // The levels of --log are those of .NET.
                if (isSwitch || alias == "--log")
                    continue;
                foreach (CompletionItem choice in option.GetCompletions(CompletionContext.Empty))
                    yield return $"{item} = {choice.Label}";
            }
        }
    }
}
