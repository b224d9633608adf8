namespace Paxtor;

/// <summary>Options for <c>MapAsync</c>. The inherited <see cref="JobOptions"/> apply to each job.</summary>
public sealed record MapOptions : JobOptions
{
    /// <summary>Creates the default options, in which <see cref="JobOptions.RunAgainWhenLost"/> is true.</summary>
    public MapOptions() => RunAgainWhenLost = true;

    /// <summary>
    /// The maximum number of jobs in flight, at least 1. The default is null, which allows as many as fit into the
    /// members' slots, and up to 64 more for each worker if jobs are short and lost jobs are rerun. A value also turns
    /// batches off.
    /// </summary>
    public int? MaxConcurrency { get; init; }

    /// <summary>
    /// Receives a report for each completed job, in order, while the results are read. The default is null.
    /// </summary>
    public IProgress<MapProgress>? Progress { get; init; }

    /// <summary>Whether a job may run again if it is lost with its worker.</summary>
    internal bool RerunsLostJobs => RunAgainWhenLost && MaxAttempts > 1;

    /// <summary>Whether workers may get batches, whose jobs go to another member if they wait long.</summary>
    internal bool AllowsBatches => Node is null && MaxConcurrency is null && RerunsLostJobs && !RunAgainWhenFailed;
}
