namespace Paxtor;

/// <summary>
/// Thrown when a job did not complete within its <see cref="JobOptions.Timeout"/>. It may still be running.
/// </summary>
/// <param name="timeout">The timeout that was exceeded.</param>
/// <param name="pid">The job's pid.</param>
/// <param name="job">The name of the job's method.</param>
/// <param name="done">What was done to stop the job, as a sentence.</param>
public sealed class JobTimeoutException(TimeSpan timeout, Pid pid, string job, string done)
    : PoolException($"The job {job} did not complete within {timeout.TotalSeconds} s (JobOptions.Timeout). {done}")
{
    /// <summary>The timeout that was exceeded.</summary>
    public TimeSpan Timeout { get; } = timeout;

    /// <summary>The job's pid.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>The job's number on the node that asked for it, if the job may still run. Otherwise 0.</summary>
    internal long Running { get; init; }
}
