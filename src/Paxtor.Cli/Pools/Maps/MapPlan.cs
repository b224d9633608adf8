using System.Runtime.Versioning;

namespace Paxtor.Cli.Pools;

/// <summary>What <c>paxtor pool map</c> runs, and how. Disposing it closes the job log.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class MapPlan : IDisposable
{
    public required CommandTemplate Command { get; init; }

    /// <summary>The command for hosts that lack the shell. Null if sh must not stand in for it.</summary>
    public required CommandTemplate? CommandForSh { get; init; }

    public required CommandInputs Inputs { get; init; }

    /// <summary>The number of inputs, if a placeholder needs it.</summary>
    public required int Total { get; init; }

    public required ShellSettings Settings { get; init; }

    /// <summary>The pool. Null for this machine, without one.</summary>
    public required PoolOptions? Pool { get; init; }

    /// <summary>How many commands run at the same time, on all hosts together as far as that is known.</summary>
    public required int Jobs { get; init; }

    /// <summary>The least time between the starts of two commands.</summary>
    public required TimeSpan Delay { get; init; }

    public required JobLog? Log { get; init; }

    /// <summary>The commands that need not run again.</summary>
    public required CompletedCommands? Completed { get; init; }

    /// <summary>Whether <c>{#}</c> names the files of a command, so that an equal one cannot stand in for it.</summary>
    public required bool NamesByNumber { get; init; }

    public required HaltRule? Halt { get; init; }

    public required bool IsOrdered { get; init; }

    public required Grouping Grouping { get; init; }

    /// <summary>Whether each command is shown on standard error before it runs.</summary>
    public required bool Traces { get; init; }

    public required Template? Tag { get; init; }

    public required ResultFiles? Results { get; init; }

    /// <summary>The files for other hosts. Null without a pool.</summary>
    public required TransferredFiles? Files { get; init; }

    public void Dispose() => Log?.Dispose();
}
