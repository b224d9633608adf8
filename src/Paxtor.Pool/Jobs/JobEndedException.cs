namespace Paxtor;

/// <summary>
/// The exit of a job was requested before it had a result: by its pid, by a link, or because its member stops.
/// </summary>
/// <param name="reason">The reason of the exit.</param>
/// <param name="pid">The job's process.</param>
/// <param name="job">The method.</param>
public sealed class JobEndedException(ExitReason reason, Pid pid, string job)
    : PoolException($"The job {job} stopped without a result, because it was asked to exit ({reason}).")
{
    /// <summary>The reason of the exit.</summary>
    public ExitReason Reason { get; } = reason;

    /// <summary>The job's process.</summary>
    public Pid Pid { get; } = pid;
}
