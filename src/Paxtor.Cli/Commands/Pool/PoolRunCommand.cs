using System.CommandLine;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor pool run</c>: runs one command on the host with the least load.</summary>
internal static class PoolRunCommand
{
    /// <summary>The command's name.</summary>
    public const string Name = "run";

    /// <summary>Leaves room for the command in the 2 GiB of a job's arguments.</summary>
    private const int MaxInputBytes = 2040 << 20;

    private const string Description = """
        Runs one command on the least loaded host in a hosts file, or locally if there is no such file.

        A single argument that contains spaces is run by your shell, or that of PARALLEL_SHELL:
        paxtor pool run 'make && make test'.

        Exit codes: the command's own (128 + n if it was killed by signal n); 64 usage error; 78 invalid configuration,
        or no usable host; 126 the command cannot be executed; 127 the command was not found.

        Examples:
          paxtor pool run --hosts machines make -j8
          paxtor pool run --host a.example --host b.example 'du -sh /data | sort -h'
        """;

    public static Command Create()
    {
        Argument<string[]> words = ProgramArgument.Create(ArgumentArity.OneOrMore);
        HostOptions hosts = new();
        Option<bool> input = new("--input")
        {
            Description = "Read all of standard input and send it to the command. A local command always receives it.",
        };
        Command command = new(Name, Description) { words, input };
        hosts.AddTo(command);
        GnuOptions.AddValidator(command, words);
        return CommandErrors.SetAction(command, async (parsed, cancellationToken) =>
        {
            bool isRemote = hosts.AreNamed(parsed) && !hosts.IsOnlyHere(parsed);
            if (parsed.GetValue(input))
                hosts.RefuseStandardInput(parsed);
            Dictionary<string, string> variables =
                isRemote && OperatingSystem.IsLinux() ? CallerShell.Variables(CallerShell.IsFunction) : [];
            (string[] program, ShellUse shell) = ProgramOf(parsed.GetRequiredValue(words), isRemote);
            if (!isRemote && program is ["sh", "-c", ..] && ProgramPath.Find("sh") is null)
                return Output.Fail(ExitCodes.NotFound, CommandPlatform.NoShell("A command line", "sh"));
            if (!isRemote)
            {
                if (shell != ShellUse.None && OperatingSystem.IsLinux())
                    program = ShellStart.Apply(program, new ShellProbe(variables), cancellationToken);
                // The parser would add its signal handlers after the relay's, and they would run first and block.
                parsed.InvocationConfiguration.ProcessTerminationTimeout = null;
                return await LocalCommand.RunAsync(program, variables).ConfigureAwait(false);
            }

            PoolOptions options = new() { Name = Name };
            hosts.Apply(parsed, options);
            byte[]? bytes = parsed.GetValue(input) ? ReadInput() : null;
            return await RemoteCommand
                .RunAsync(options, program, shell, variables, bytes, cancellationToken)
                .ConfigureAwait(false);
        });
    }

    /// <summary>
    /// Puts the caller's shell before a command line, and bash before a function that it has exported.
    /// </summary>
    private static (string[] Words, ShellUse Shell) ProgramOf(string[] given, bool isRemote)
    {
        if (given is not [var line] || !line.Contains(' ', StringComparison.Ordinal))
            return IsFunction(given[0])
                ? (["bash", "-c", "\"$@\"", "bash", .. given], ShellUse.Required)
                : (given, ShellUse.None);
        string shell = OperatingSystem.IsLinux() ? CallerShell.Find() : "sh";
        ShellUse use = CallerShell.Chosen is null ? ShellUse.Preferred : ShellUse.Required;
        if (use == ShellUse.Preferred && CallerShell.YieldsToSh(shell, line))
            shell = "sh";
        if (!isRemote)
            return ([shell, "-c", line], use);
        // Another host may have the shell in another directory, and does not need it for a program with arguments.
        bool isProgram = ShellWords.Split(line) is [var name, ..] && !ShellWords.IsBuiltIn(name) && !IsFunction(name);
        return ([isProgram ? "sh" : Path.GetFileName(shell), "-c", line], use);

        static bool IsFunction(string name) =>
            Environment.GetEnvironmentVariable(CallerShell.VariableOf(name)) is not null;
    }

    private static byte[] ReadInput()
    {
        using MemoryStream all = new();
        foreach (ArraySegment<byte> chunk in InputLines.Chunks(Console.OpenStandardInput()))
        {
            if (all.Length + chunk.Count > MaxInputBytes)
                throw new PaxtorConfigurationException(
                    $"--input is longer than {MaxInputBytes >> 20} MiB. Split it with paxtor pool map --pipe."
                );
            all.Write(chunk);
        }

        if (all.Length > 1 << 30)
            Output.Warn("--input is over 1 GiB, and takes several times that in memory. See paxtor pool map --pipe.");
        return all.ToArray();
    }
}
