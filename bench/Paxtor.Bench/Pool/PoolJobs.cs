using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Pool;

/// <summary>The jobs that the pool's members run.</summary>
public static class PoolJobs
{
    /// <summary>After a longer time between two readings of the clock, the processor was not the job's.</summary>
    private const int GapMicroseconds = 2;

    /// <summary>Does nothing.</summary>
    [PoolJob]
    public static void Nothing()
    {
        // Only its start is measured.
    }

    /// <summary>Returns a number, to measure a job with a result.</summary>
    [PoolJob]
    public static int Echo(int number) => number;

    /// <summary>Reads an array that is sent with every job.</summary>
    public static int ByteAt(int index, byte[] bytes) => bytes[index] + index;

    /// <summary>Reads a table that is sent with every job. Each job has its own copy.</summary>
    public static int Find(int index, Dictionary<string, int> table) => table[$"entry {index:D6}"];

    /// <summary>Reads a table that is sent with every job. The jobs of a worker share one copy.</summary>
    public static int FindReadOnly(int index, IReadOnlyDictionary<string, int> table) => table[$"entry {index:D6}"];

    /// <summary>Returns its argument.</summary>
    public static byte[] Return(byte[] bytes) => bytes;

    /// <summary>Returns the processor time that this process has used, in microseconds.</summary>
    public static double ProcessorMicroseconds() => Environment.CpuUsage.TotalTime.TotalMicroseconds;

    /// <summary>Returns the process in which it runs.</summary>
    public static int ProcessId() => Environment.ProcessId;

    /// <summary>Returns a large result.</summary>
    public static byte[] Bytes(int length) => new byte[length];

    /// <summary>
    /// A job of a given size. Reads the clock until it has had a processor for that long. A fixed number of
    /// instructions would not do, because the speed of a virtual machine drifts by more than a pool's overhead.
    /// </summary>
    public static int Work(int microseconds)
    {
        TimeProvider time = TimeProvider.System;
        long microsecond = time.TimestampFrequency / 1_000_000;
        long left = microseconds * microsecond;
        long last = time.GetTimestamp();
        while (left > 0)
        {
            long now = time.GetTimestamp();
            if (now - last < GapMicroseconds * microsecond)
                left -= now - last;
            last = now;
        }

        return microseconds;
    }

    /// <summary>Measures from this member.</summary>
    /// <param name="what">A name from <see cref="PoolMeasures"/>.</param>
    /// <param name="callers">The number of concurrent callers.</param>
    /// <param name="warmSeconds">The seconds before the measurement.</param>
    /// <param name="seconds">The seconds of the measurement.</param>
    public static async Task<MemberFigures> MeasureAsync(string what, int callers, double warmSeconds, double seconds)
    {
        IPool pool = JobContext.Current!.Pool;
        Processes.Load load = new(TimeSpan.FromSeconds(warmSeconds), TimeSpan.FromSeconds(seconds));
        ProcessRow row = await load.RunAsync(what, callers, PoolCallers.Of(what, pool)).ConfigureAwait(false);
        return new MemberFigures(
            row.Value,
            row.P50Microseconds ?? double.NaN,
            row.P99Microseconds ?? double.NaN,
            row.BytesEach ?? 0,
            row.SlowestShare
        );
    }
}

/// <summary>The figures that a member measured.</summary>
public sealed record MemberFigures(double PerSecond, double P50, double P99, double BytesEach, double? SlowestShare);
