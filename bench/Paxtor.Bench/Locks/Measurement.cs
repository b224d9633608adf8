using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Locks;

/// <summary>Runs callers for a while.</summary>
internal static partial class Measurement
{
    private static readonly TimeProvider Clock = TimeProvider.System;

    /// <summary>Runs callers concurrently.</summary>
    /// <param name="callers">The number of callers.</param>
    /// <param name="time">The duration.</param>
    /// <param name="caller">
    /// Runs one caller. Gets its number, the timestamp at which it must end, and the object for all times.
    /// </param>
    /// <returns>The times, and the real duration.</returns>
    public static async Task<(Latencies Times, double Seconds)> RunAsync(
        int callers,
        TimeSpan time,
        Func<int, long, Latencies, Task> caller
    )
    {
        // One for all: 256 of them would be 4 MB that the collector copies during the measurement.
        Latencies times = new();
        long begun = Clock.GetTimestamp();
        long end = begun + (long)(time.TotalSeconds * Clock.TimestampFrequency);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(i => Task.Run(() => caller(i, end, times))));
        return (times, Clock.GetElapsedTime(begun).TotalSeconds);
    }

    /// <summary>Returns how many of the callers one of several processes runs.</summary>
    public static int ShareOf(int callers, int process, int processes) =>
        (callers / processes) + (process < callers % processes ? 1 : 0);
}
