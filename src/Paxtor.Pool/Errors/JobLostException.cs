namespace Paxtor;

/// <summary>Thrown when the member that ran a job exited or became unreachable before the result arrived.</summary>
/// <remarks>
/// The job's progress is unknown, and it may still be running. To retry idempotent jobs, set
/// <see cref="JobOptions.RunAgainWhenLost"/>.
/// </remarks>
/// <param name="node">The member.</param>
/// <param name="pid">The job's pid, or null if it is unknown.</param>
/// <param name="job">The name of the job's method.</param>
/// <param name="why">Why the member was lost, as far as it is known.</param>
public sealed class JobLostException(string node, Pid? pid, string job, string why)
    : PoolException(
        $"{node} was lost while it may have been running the job {job} ({why}), so the job's progress is unknown. Set "
            + "JobOptions.RunAgainWhenLost to retry such jobs."
    )
{
    /// <summary>The job's number on the node that asked for it.</summary>
    internal long Number { get; init; }

    /// <summary>
    /// The member's last lines of output, including those of its jobs' child processes. Empty if unknown.
    /// </summary>
    public IReadOnlyList<string> LastLines { get; internal init; } = [];

    /// <summary>Whether no other job ran on the member. Then this one has probably ended it.</summary>
    internal bool WasAlone { get; init; }

    /// <summary>Whether the job was still waiting for its turn, so that the loss costs it no attempt.</summary>
    internal bool WasWaiting { get; init; }

    /// <inheritdoc/>
    public override string Message
    {
        get
        {
            string text = WasAlone
                ? $"The job {job} appears to have crashed its worker {Node}, where no other job was running: {why}."
                : base.Message;
            return LastLines.Count == 0
                ? text
                : $"{text} The worker's last output:{Environment.NewLine}{string.Join(Environment.NewLine, LastLines)}";
        }
    }

    /// <summary>The member that was lost.</summary>
    public string Node { get; } = node;

    /// <summary>The job's pid, or null if it is unknown.</summary>
    public Pid? Pid { get; } = pid;
}
