using System.CommandLine;

namespace Paxtor.Cli.Parsing;

/// <summary>The argument that takes a user's program and its arguments: <c>paxtor lock k ls --all</c>.</summary>
internal static class ProgramArgument
{
    public const string Name = "command";

    public static Argument<string[]> Create(ArgumentArity arity) =>
        new(Name)
        {
            Description = "The command and its arguments.",
            Arity = arity,
            HelpName = "COMMAND",
        };
}
