using Paxtor.Bench.Reporting;

namespace Paxtor.Bench;

/// <summary>
/// A group of measurements. It starts the servers that it needs, and ends them. Add a new one to the list in
/// Program.cs.
/// </summary>
internal interface ISuite
{
    /// <summary>The word for it on the command line.</summary>
    string Name { get; }

    /// <summary>What <c>--parts</c> can select.</summary>
    IReadOnlyList<string> Parts => [];

    /// <summary>What <c>--systems</c> can select.</summary>
    IReadOnlyList<string> SystemNames => [];

    /// <summary>Checks what only this suite requires of the options, before any suite starts.</summary>
    /// <exception cref="UsageException">It cannot run with them.</exception>
    void Check(BenchOptions options) { }

    /// <summary>Does what needs the real network, such as a build, before <c>--cloud</c> leaves it.</summary>
    Task PrepareAsync(BenchOptions options) => Task.CompletedTask;

    Task RunAsync(BenchOptions options, Report report);
}
