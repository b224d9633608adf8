namespace Paxtor;

/// <summary>One attempt in the history of a scheduled job.</summary>
public sealed record ScheduledJobRun
{
    /// <summary>The run's <see cref="SingletonTenure.Due"/>, which all its attempts share.</summary>
    public required DateTimeOffset Due { get; init; }

    /// <summary>When the attempt started, in UTC, by the clock of its node.</summary>
    public required DateTimeOffset Started { get; init; }

    /// <summary>
    /// How long the attempt took. Null while it is running, or if its node could not record the outcome.
    /// </summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>The outcome of the attempt.</summary>
    public required ScheduledJobOutcome Outcome { get; init; }

    /// <summary>What triggered the run.</summary>
    public ScheduledJobTrigger Trigger { get; init; }

    /// <summary>The attempt number for this due time, starting at 1.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>The node that ran the attempt, <c>name@host</c>.</summary>
    public required string Node { get; init; }

    /// <summary>
    /// The exception of a failed attempt with its causes, truncated to 300 characters; otherwise null.
    /// </summary>
    public string? Error { get; init; }

    /// <summary>Whether it was the last attempt that <see cref="ClusterSingletonOptions.MaxRetries"/> allows.</summary>
    public bool RetriesExhausted { get; init; }
}

/// <summary>Specifies the outcome of a scheduled job's attempt.</summary>
public enum ScheduledJobOutcome
{
    /// <summary>The attempt is in progress.</summary>
    Running = 0,

    /// <summary>The job completed.</summary>
    Succeeded = 1,

    /// <summary>The job threw an exception, timed out, or was interrupted with no retry left.</summary>
    Failed = 2,

    /// <summary>The attempt's node shut down, crashed or lost leadership.</summary>
    Interrupted = 3,

    /// <summary>The run was cancelled from code, the command line or the dashboard, and is not retried.</summary>
    Cancelled = 4,
}

/// <summary>
/// Specifies what triggered a run of a scheduled job. A retry keeps the trigger of the first attempt.
/// </summary>
public enum ScheduledJobTrigger
{
    /// <summary>The job became due according to its schedule.</summary>
    Schedule = 0,

    /// <summary>
    /// The run was requested through <see cref="IScheduledJobs.RunNowAsync"/>, the command line or the dashboard.
    /// </summary>
    Manual = 1,

    /// <summary>The application started, and <see cref="ClusterSingletonOptions.RunAtStart"/> is set.</summary>
    Startup = 2,
}
