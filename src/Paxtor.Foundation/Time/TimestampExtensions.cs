namespace Paxtor.Foundation.Time;

/// <summary>Converts between times and the timestamps of a clock.</summary>
internal static class TimestampExtensions
{
    /// <summary>Converts a time to a difference of timestamps, rounded down.</summary>
    /// <remarks>In whole numbers: as doubles, 43 ms would be 429,999 units of 100 ns.</remarks>
    public static long ToTimestamp(this TimeProvider time, TimeSpan span)
    {
        // Not as Int128, which ReadyToRun does not compile.
        (long seconds, long ticks) = Math.DivRem(span.Ticks, TimeSpan.TicksPerSecond);
        long frequency = time.TimestampFrequency;
        return (seconds * frequency) + (ticks * frequency / TimeSpan.TicksPerSecond);
    }

    /// <summary>Returns the time from now to a timestamp, or zero when that has passed.</summary>
    public static TimeSpan Until(this TimeProvider time, long timestamp)
    {
        long now = time.GetTimestamp();
        return timestamp <= now ? TimeSpan.Zero : time.GetElapsedTime(now, timestamp);
    }
}
