using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Distributed;

/// <summary>One line of the table. Rates are medians of the rounds.</summary>
/// <param name="System">The system.</param>
/// <param name="What">How the callers use locks.</param>
/// <param name="Processes">The number of client processes.</param>
/// <param name="Callers">The number of callers in all of them.</param>
/// <param name="PerSecond">How many locks they got in a second.</param>
/// <param name="Ratio">The rate of the first system, as a multiple of this one, in the rounds.</param>
/// <param name="P50Microseconds">
/// The median time to acquire and release a free lock. With one key for all: to acquire it.
/// </param>
/// <param name="P99Microseconds">The time that one in a hundred exceeds.</param>
/// <param name="ChangesPerSecond">How often in a second the key went to another caller. Null if not known.</param>
/// <param name="LongestMilliseconds">The longest wait of all.</param>
/// <param name="LeastServed">
/// The share that the caller got that got the fewest locks, of what it would get if all got the same.
/// </param>
/// <param name="Failures">How many calls failed, such as by a time-out of the system.</param>
internal sealed record DistributedRow(
    string System,
    string What,
    int Processes,
    int Callers,
    double PerSecond,
    Ratios Ratio,
    double P50Microseconds,
    double P99Microseconds,
    double? ChangesPerSecond,
    double LongestMilliseconds,
    double LeastServed,
    int Failures
)
{
    public static Column<DistributedRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("what", static r => r.What),
        new("processes", static r => r.Processes),
        new("callers", static r => r.Callers),
        new("a second", static r => r.PerSecond),
        new("the first is", static r => $"{Ratios.Text(r.Ratio.Median)}x"),
        new("range", static r => r.Ratio.RangeText()),
        new("p50 µs", static r => r.P50Microseconds),
        new("p99 µs", static r => r.P99Microseconds),
        new("to another", static r => r.ChangesPerSecond),
        new("longest ms", static r => r.LongestMilliseconds),
        new("least served", static r => r.LeastServed, "P0"),
        new("failed", static r => r.Failures),
    ];
}

/// <summary>A line of the table of blocking calls.</summary>
/// <param name="System">The system.</param>
/// <param name="Callers">The number of calls that begin at the same time.</param>
/// <param name="MedianMilliseconds">The time until all have acquired and released their locks.</param>
/// <param name="LongestMilliseconds">The longest such time of all rounds.</param>
/// <param name="Failures">How many calls failed.</param>
/// <param name="LostLocks">In how many rounds the process lost a lock that it held before.</param>
internal sealed record BlockingRow(
    string System,
    int Callers,
    double MedianMilliseconds,
    double LongestMilliseconds,
    int Failures,
    int LostLocks
)
{
    public static Column<BlockingRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("blocking calls", static r => r.Callers),
        new("all end after ms", static r => r.MedianMilliseconds),
        new("longest ms", static r => r.LongestMilliseconds),
        new("failed", static r => r.Failures),
        new("lost locks", static r => r.LostLocks),
    ];
}
