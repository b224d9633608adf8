namespace Paxtor.PostgreSql;

/// <summary>Decides how long the next batch waits for more requests.</summary>
/// <remarks>
/// Busy callers send their next request right after an answer. Without a delay, the fastest would get a commit to
/// itself, and the others would wait for two. So a batch waits for the callers that the last one answered, but only
/// if those of the one before all returned in time: occasional callers must not pay for the delay.
/// </remarks>
internal sealed class BatchDelay(TimeProvider time)
{
    /// <summary>The longest delay. The loop's timers are only precise up to this length.</summary>
    private static readonly TimeSpan MaxWindow = TimeSpan.FromMilliseconds(4);

    private long batchEndedAt;

    /// <summary>The time after a batch in which its callers are expected: half of its round trip.</summary>
    private TimeSpan window;
    private int missingCallers;
    private bool callersReturned;
    private bool previousCallersReturned;

    /// <summary>Returns how long to wait yet; zero to send now.</summary>
    public TimeSpan Remaining()
    {
        if (missingCallers == 0 || !previousCallersReturned)
            return TimeSpan.Zero;
        TimeSpan left = window - time.GetElapsedTime(batchEndedAt);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <summary>Counts any request as a caller that returns, since callers have no identity here.</summary>
    public void OnRequest()
    {
        if (missingCallers == 0)
            return;
        missingCallers--;
        if (missingCallers == 0)
            callersReturned = time.GetElapsedTime(batchEndedAt) < window;
    }

    public void OnBatchAnswered(long sentAt, long endedAt, int unblockedCallers)
    {
        batchEndedAt = endedAt;
        TimeSpan roundTrip = time.GetElapsedTime(sentAt, endedAt);
        window = TimeSpan.FromTicks(Math.Min(roundTrip.Ticks / 2, MaxWindow.Ticks));
        missingCallers = unblockedCallers;

        // A batch that only queued waiters for locks says nothing about how soon callers return.
        if (unblockedCallers > 0)
        {
            previousCallersReturned = callersReturned;
            callersReturned = false;
        }
    }

    public void OnBatchFailed(long endedAt) => batchEndedAt = endedAt;
}
