namespace Paxtor.Foundation.Time;

/// <summary>Why an attempt did not complete.</summary>
internal enum AttemptOutcome
{
    /// <summary>The work threw or timed out.</summary>
    Failed,

    /// <summary>Its node crashed, or lost the right to run it.</summary>
    Lost,

    /// <summary>Its node shut down gracefully. The caller must not count this attempt in later decisions.</summary>
    ShutDown,
}

/// <summary>The attempts so far at one piece of work, such as one due time of a job.</summary>
/// <param name="Count">The attempts that count against the limit, including the latest.</param>
/// <param name="EarlierFailures">For recurring work, the failures at other due times since its last success.</param>
internal readonly record struct AttemptHistory(long Count, int EarlierFailures = 0)
{
    /// <summary>Whether the attempt before the latest was lost; null if the caller does not store that.</summary>
    public bool? WasPreviousLost { get; init; }
}

/// <summary>Decides when the application's work, such as a job or a reminder, is retried or given up.</summary>
/// <remarks>It has no state and no clock. Callers store the attempts, so any node can make the next decision.</remarks>
/// <param name="Backoff">The first and the longest delay.</param>
/// <param name="MaxRetries">The attempts that may follow the first; null for no limit.</param>
internal readonly record struct RetryPolicy(Backoff Backoff, int? MaxRetries = null)
{
    /// <summary>The largest share of a delay that jitter removes.</summary>
    private const double JitterShare = 0.25;

    /// <summary>Whether the limit allows no further attempt after so many.</summary>
    public bool IsExhaustedBy(long attempts) => MaxRetries is not null && attempts > MaxRetries;

    /// <summary>Returns the earliest time of the next attempt, or null to give up.</summary>
    /// <remarks>Without <paramref name="jitter"/>, the delay is exact.</remarks>
    public DateTimeOffset? NextAttempt(
        AttemptHistory attempts,
        AttemptOutcome outcome,
        DateTimeOffset now,
        Random? jitter
    )
    {
        // Retry even at the limit; otherwise a deployment would abandon the work that it interrupts.
        if (outcome == AttemptOutcome.ShutDown)
            return now;
        if (IsExhaustedBy(attempts.Count))
            return null;

        if (outcome == AttemptOutcome.Lost && IsFailover(attempts))
            return now;

        // Without its earlier failures, a job that is due every few seconds would never get beyond the first delays.
        long failures = MaxRetries is null ? attempts.Count + attempts.EarlierFailures : attempts.Count;
        return now + Delay(failures, jitter);
    }

    /// <summary>Returns the delay after a number of consecutive failures, regardless of the limit.</summary>
    public TimeSpan Delay(long failures, Random? jitter)
    {
        TimeSpan delay = Backoff.Delay(int.CreateSaturating(failures - 1));
        return jitter is null ? delay : Backoff.Jitter(delay, jitter, JitterShare);
    }

    /// <summary>
    /// Returns the delay for work that backs off without a count: it waits as long as it is already overdue, which
    /// also doubles the delay with each failure.
    /// </summary>
    public TimeSpan DelayWhenOverdueBy(TimeSpan overdue) =>
        TimeSpan.FromTicks(Math.Clamp(overdue.Ticks, Backoff.First.Ticks, Backoff.Longest.Ticks));

    /// <summary>
    /// One lost node says nothing about the work. From the second in a row on, the work may be what crashes them.
    /// </summary>
    private bool IsFailover(AttemptHistory attempts)
    {
        if (attempts.WasPreviousLost is not null)
            return !attempts.WasPreviousLost.Value;

        // With only a count to go by, limited retries always back off, so that a few quick crashes do not use them up.
        return attempts.Count == 1 && MaxRetries is null;
    }
}
