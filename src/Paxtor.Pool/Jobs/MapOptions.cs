namespace Paxtor;

/// <summary>Options for <c>MapAsync</c>. The inherited <see cref="JobOptions"/> apply to each job.</summary>
public sealed record MapOptions : JobOptions
{
    /// <summary>Creates the default options, in which <see cref="JobOptions.RunAgainWhenLost"/> is true.</summary>
    public MapOptions() => RunAgainWhenLost = true;

    /// <summary>
    /// The maximum number of jobs in flight, at least 1. The default is null, which allows as many as fit into the
    /// members' slots, and up to 64 more for each member if jobs are short. A value also turns batches off.
    /// </summary>
    public int? MaxConcurrency { get; init; }

    /// <summary>
    /// Receives a report for each completed job, in order, while the results are read. The default is null.
    /// </summary>
    public IProgress<MapProgress>? Progress { get; init; }

    /// <summary>
    /// Whether the jobs can go to another member, and run again if their batch is lost. That uses up an attempt, which
    /// a job that is retried for its own errors would miss.
    /// </summary>
    internal bool AllowsBatches =>
        Node is null && MaxConcurrency is null && RunAgainWhenLost && !RunAgainWhenFailed && MaxAttempts > 1;
}
