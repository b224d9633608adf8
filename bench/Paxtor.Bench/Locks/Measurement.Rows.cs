using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Locks;

internal static partial class Measurement
{
    /// <summary>Runs callers concurrently, and returns a line of a table.</summary>
    public static async Task<LockRow> RowAsync(
        string system,
        string what,
        int callers,
        TimeSpan time,
        Func<int, long, Latencies, Task> caller
    )
    {
        TimeSpan processor = ProcessorTime.Total();
        long bytes = GC.GetTotalAllocatedBytes(precise: true);
        (Latencies times, double seconds) = await RunAsync(callers, time, caller);
        bytes = GC.GetTotalAllocatedBytes(precise: true) - bytes;
        processor = ProcessorTime.Total() - processor;
        return new LockRow(
            system,
            what,
            callers,
            times.Count / seconds,
            times.At(0.5),
            times.At(0.99),
            (double)bytes / Math.Max(1, times.Count),
            processor.TotalMicroseconds / Math.Max(1, times.Count)
        );
    }
}
