namespace Paxtor;

/// <summary>A job did not end within its <see cref="JobOptions.Timeout"/>.</summary>
/// <param name="timeout">The time-out.</param>
/// <param name="pid">The job's process.</param>
/// <param name="job">The method.</param>
/// <param name="done">What was done to end the job, as a sentence.</param>
public sealed class JobTimeoutException(TimeSpan timeout, Pid pid, string job, string done)
    : PoolException(
        $"The job {job} did not complete within {timeout.TotalSeconds} s "
            + $"({nameof(JobOptions)}.{nameof(JobOptions.Timeout)}). {done}"
    )
{
    /// <summary>The time-out.</summary>
    public TimeSpan Timeout { get; } = timeout;

    /// <summary>The job's process.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>The job's number on the node that asked for it, if the job may still run. Otherwise 0.</summary>
    internal long Running { get; init; }
}
