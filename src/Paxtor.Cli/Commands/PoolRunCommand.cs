using System.CommandLine;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor pool run</c>: runs one command on the host with the least load.</summary>
internal static class PoolRunCommand
{
    /// <summary>The command's name.</summary>
    public const string Name = "run";

    private const string Description = """
        Runs one command on the least loaded host in a hosts file, or locally if there is no such file.

        A single argument that contains spaces is run by the shell: paxtor pool run 'make && make test'.

        Exit codes: the command's own (128 + n if it was killed by signal n); 64 usage error; 78 invalid configuration,
        or no usable host; 126 the command cannot be executed; 127 the command was not found.

        Examples:
          paxtor pool run --hosts machines make -j8
          paxtor pool run --host a.example --host b.example 'du -sh /data | sort -h'
        """;

    public static Command Create()
    {
        Argument<string[]> words = CommandWords.Argument(ArgumentArity.OneOrMore);
        HostOptions hosts = new();
        Option<bool> input = new("--input")
        {
            Description = "Read all of standard input and send it to the command. A local command always receives it.",
        };
        Command command = new(Name, Description) { words, input };
        hosts.AddTo(command);
        CommandWords.Check(command, words);
        command.SetAction(
            (parsed, cancellationToken) =>
                CommandErrors.RunAsync(async () =>
                {
                    string[] given = parsed.GetRequiredValue(words);
                    string[] program =
                        given is [var line] && line.Contains(' ', StringComparison.Ordinal)
                            ? ["sh", "-c", line]
                            : given;
                    Dictionary<string, string> variables = new(StringComparer.Ordinal);
                    if (!hosts.AreNamed(parsed))
                        return await LocalCommand.RunAsync(program, variables, cancellationToken).ConfigureAwait(false);
                    PoolOptions options = new() { Name = Name };
                    hosts.Apply(parsed, options);
                    byte[]? bytes = null;
                    if (parsed.GetValue(input))
                    {
                        using MemoryStream all = new();
                        await Console.OpenStandardInput().CopyToAsync(all, cancellationToken).ConfigureAwait(false);
                        bytes = all.ToArray();
                    }

                    return await RemoteCommand
                        .RunAsync(options, program, variables, bytes, cancellationToken)
                        .ConfigureAwait(false);
                })
        );
        return command;
    }
}
