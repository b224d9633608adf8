using System.CommandLine;
using System.Runtime.Versioning;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor pool map</c>: runs a command for each input, as GNU parallel does.</summary>
internal static class PoolMapCommand
{
    /// <summary>The command's name.</summary>
    public const string Name = "map";

    private const string Description = """
        Runs a command for each input, on this machine or on other hosts, with the options of GNU parallel.

        The inputs are the lines of standard input, the values after ':::', or the lines of the files after '::::'.
        Commands run in the shell that you call this from, and their output is printed in input order. Each value is
        quoted for the place where it stands, also inside quotes.

        {}   the input; appended by default                  {/}  a/b.txt -> b.txt     {#}  the input's number
        {.}  a/b.txt -> a/b                                  {//} a/b.txt -> a         {%}  the slot's number
        {1}  the first source or column; {-1} the last       {/.} a/b.txt -> b         {2.} and so on

        With --plus: {+/} {+.} {..} {/..} {##} {0#} {:-default} {:2:3} {#prefix} {%suffix} {/old/new} {^^a} {,,A}

        Exit codes: 0 all commands succeeded, or --halt found enough that did; 1 some failed, also if --resume has
        skipped them; 64 usage error; 74 all hosts were lost, or output cannot be written; 78 invalid configuration or
        input, or no usable host; 130 interrupted; 141 the output pipe was closed.

        Examples:
          ls *.png | paxtor pool map convert {} {.}.jpg
          paxtor pool map --joblog log --resume ./train.sh {1} {2} ::: 1 2 3 ::: slow fast
          paxtor pool map --pipe --block 10M grep error < big.log
          paxtor pool map -S a.example,4/b.example --trc {}.gz gzip {} ::: *.log
        """;

    public static Command Create()
    {
        Command command = new(Name, Description);
        MapFlags flags = new(command);
        return CommandErrors.SetAction(command, (parsed, cancellationToken) =>
            OperatingSystem.IsLinux()
                ? RunAsync(flags, parsed, cancellationToken)
                : throw new PaxtorConfigurationException(CommandPlatform.NeedsLinux)
        );
    }

    [UnsupportedOSPlatform("windows")]
    private static async Task<int> RunAsync(MapFlags flags, ParseResult parsed, CancellationToken cancellationToken)
    {
        // It may wait for a header, or count all inputs. Until this call has returned, a signal kills this process.
        using MapPlan plan = new MapPlanReader(flags, parsed).Read();
        using CommandMap map = new(plan, cancellationToken);
        try
        {
            return parsed.GetValue(flags.DryRun)
                ? map.PrintCommands(cancellationToken)
                : await map.RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OutOfMemoryException e)
        {
            // Quoting and repeated placeholders multiply an input that is within its limit.
            throw new PaxtorConfigurationException(
                "The commands do not fit in memory. Lower --jobs, or pass long inputs with --pipe.",
                e
            );
        }
    }
}
