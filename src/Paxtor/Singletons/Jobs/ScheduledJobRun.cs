namespace Paxtor;

/// <summary>One attempt of a scheduled job, as its history shows it.</summary>
public sealed record ScheduledJobRun
{
    /// <summary>Its <see cref="SingletonTenure.Due"/>, which all attempts of one run share.</summary>
    public required DateTimeOffset Due { get; init; }

    /// <summary>When it started, in UTC, by the clock of its node.</summary>
    public required DateTimeOffset Started { get; init; }

    /// <summary>How long it took. Null while it runs, and if its node could not record the end.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>How it ended.</summary>
    public required ScheduledJobOutcome Outcome { get; init; }

    /// <summary>Why it ran.</summary>
    public ScheduledJobTrigger Trigger { get; init; }

    /// <summary>The number of the attempt for this due time, from 1.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>The node that ran it, <c>name@host</c>.</summary>
    public required string Node { get; init; }

    /// <summary>Why it failed: the exception and its causes, cut to 300 characters. Otherwise null.</summary>
    public string? Error { get; init; }

    /// <summary>Whether it was the last attempt that <see cref="ClusterSingletonOptions.MaxRetries"/> allows.</summary>
    public bool RetriesExhausted { get; init; }
}

/// <summary>How an attempt of a scheduled job ended.</summary>
public enum ScheduledJobOutcome
{
    /// <summary>It has not ended.</summary>
    Running = 0,

    /// <summary>The job completed.</summary>
    Succeeded = 1,

    /// <summary>The job threw an exception, timed out, or was interrupted with no retry left.</summary>
    Failed = 2,

    /// <summary>Its node shut down, crashed or lost the leadership.</summary>
    Interrupted = 3,

    /// <summary>It was cancelled from code, the command or the dashboard, and is not retried.</summary>
    Cancelled = 4,
}

/// <summary>Why a scheduled job runs. A retry has the trigger of its first attempt.</summary>
public enum ScheduledJobTrigger
{
    /// <summary>A due time of its schedule has come.</summary>
    Schedule = 0,

    /// <summary><see cref="IScheduledJobs.RunNowAsync"/>, the command or the dashboard requested it.</summary>
    Manual = 1,

    /// <summary>The application started, and <see cref="ClusterSingletonOptions.RunAtStart"/> is set.</summary>
    Startup = 2,
}
