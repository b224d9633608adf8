namespace Paxtor.DistributedLock;

/// <summary>Time-outs as DistributedLock has them.</summary>
internal static class Timeouts
{
    /// <summary>Returns the time-out in whole milliseconds, or an infinite one.</summary>
    /// <param name="timeout">The time-out; null for an infinite one.</param>
    /// <exception cref="ArgumentOutOfRangeException">
    /// It is negative and not infinite, or longer than <see cref="int.MaxValue"/> ms.
    /// </exception>
    public static TimeSpan Check(TimeSpan? timeout)
    {
        if (timeout is not { } given)
            return Timeout.InfiniteTimeSpan;
        long milliseconds = (long)given.TotalMilliseconds;
        return milliseconds is >= -1 and <= int.MaxValue
            ? TimeSpan.FromMilliseconds(milliseconds)
            : throw new ArgumentOutOfRangeException(
                nameof(timeout),
                given,
                $"The timeout must be between zero and {TimeSpan.FromMilliseconds(int.MaxValue)}, or "
                    + "Timeout.InfiniteTimeSpan."
            );
    }

    /// <summary>
    /// Returns whether a request has failed because its time has passed, although there is a quorum. Then the methods
    /// that try do not throw.
    /// </summary>
    /// <exception cref="QuorumUnavailableException">The time has passed, and there is no quorum.</exception>
    public static bool HasTimedOut(Task ended)
    {
        if (ended.Exception?.InnerException is not TimeoutException late)
            return false;
        return late.InnerException is QuorumUnavailableException noQuorum ? throw noQuorum : true;
    }
}
