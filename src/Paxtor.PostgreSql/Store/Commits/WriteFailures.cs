namespace Paxtor.PostgreSql;

/// <summary>Decides whether this node is unable to write, and so should let others take over its locks.</summary>
internal sealed class WriteFailures(TimeProvider time)
{
    /// <summary>The node retries a failed release well within this time.</summary>
    private static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(2);

    private long? firstFailedAt;
    private long lastFailedAt;

    /// <summary>Records the result of a batch that writes; null for success.</summary>
    public void Record(FailureKind? failure)
    {
        // A full disk or a locked table rejects the writes of all nodes, so none could take over from this one.
        if (failure is null or FailureKind.Rejected)
        {
            firstFailedAt = null;
            return;
        }

        lastFailedAt = time.GetTimestamp();
        firstFailedAt ??= lastFailedAt;
    }

    /// <summary>Whether all writes have failed for a time, and are still being retried.</summary>
    public bool HaveLasted(TimeSpan duration, bool isWriteInFlight)
    {
        if (firstFailedAt is null)
            return false;
        // A node with nothing left to write has no success to clear its failures, and would count as stuck forever.
        bool isRetrying = isWriteInFlight || time.GetElapsedTime(lastFailedAt) < RetryTime;
        return isRetrying && time.GetElapsedTime(firstFailedAt.Value, lastFailedAt) >= duration;
    }
}
