using System.Diagnostics.CodeAnalysis;

namespace Paxtor.JobQueues;

/// <summary>Thrown by a job's handler or filter to run the job again after a delay, as after HTTP 429.</summary>
/// <remarks>
/// The attempt is no failure, and does not count against <see cref="JobQueueOptions.MaxRetries"/>, so the handler must
/// decide when to give up: <see cref="JobAttempt.Due"/> tells how long it has been trying. With a
/// <see cref="JobQueueOptions.LimitPerKey"/> of 1, later jobs of the key wait for this one.
/// </remarks>
[SuppressMessage("Design", "CA1032", Justification = "It has no meaning without a delay.")]
public sealed class PostponeJobException : Exception
{
    private static readonly TimeSpan WithoutDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(3653);

    /// <summary>Creates the exception.</summary>
    /// <param name="delay">
    /// The time until the next attempt, cut to 10 years. Zero or less, as from a date that has passed, means 1 s.
    /// </param>
    /// <param name="message">The reason, for the log.</param>
    public PostponeJobException(TimeSpan delay, string? message = null)
        : base(message ?? "The job asked to run later.")
    {
        if (delay <= TimeSpan.Zero)
            Delay = WithoutDelay;
        else
            Delay = delay < Longest ? delay : Longest;
    }

    /// <summary>The time until the next attempt.</summary>
    public TimeSpan Delay { get; }
}
