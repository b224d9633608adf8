namespace Paxtor;

/// <summary>
/// Thrown when a job was asked to exit before it had a result: through its pid, by a link, or because its member is
/// stopping.
/// </summary>
/// <param name="reason">The exit reason.</param>
/// <param name="pid">The job's pid.</param>
/// <param name="job">The name of the job's method.</param>
public sealed class JobEndedException(ExitReason reason, Pid pid, string job)
    : PoolException($"The job {job} stopped without a result, because it was asked to exit ({reason}).")
{
    /// <summary>The exit reason.</summary>
    public ExitReason Reason { get; } = reason;

    /// <summary>The job's pid.</summary>
    public Pid Pid { get; } = pid;
}
