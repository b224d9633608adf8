namespace Paxtor;

/// <summary>The result of starting workers.</summary>
/// <param name="Started">The names of the workers that were started and have joined.</param>
/// <param name="TakenIn">The names of the nodes that were already running and are now members.</param>
/// <param name="Failures">The workers that failed to start. The pool runs without them.</param>
public sealed record PoolStartReport(
    IReadOnlyList<string> Started,
    IReadOnlyList<string> TakenIn,
    IReadOnlyList<PoolStartFailure> Failures
);

/// <summary>A worker that could not be started.</summary>
/// <param name="Host">The host.</param>
/// <param name="Node">The name that the worker would have had.</param>
/// <param name="Reason">The reason, as a sentence.</param>
/// <param name="OutputFile">
/// The file on that host with the worker's output. Null if the worker did not get that far.
/// </param>
/// <param name="LastLines">The last lines of that file, or of the remote shell's output.</param>
public sealed record PoolStartFailure(
    string Host,
    string Node,
    string Reason,
    string? OutputFile,
    IReadOnlyList<string> LastLines
)
{
    /// <summary>
    /// For how long after the first failure another attempt is worthwhile. Zero if the cause persists.
    /// </summary>
    internal TimeSpan RetryFor { get; init; }
}
