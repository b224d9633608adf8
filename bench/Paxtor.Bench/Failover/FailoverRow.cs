using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Failover;

/// <summary>The times of an event that was repeated.</summary>
/// <param name="System">The measured system.</param>
/// <param name="What">The event, and from when to when it was measured.</param>
/// <param name="Times">The number of repetitions.</param>
/// <param name="P50Milliseconds">The median.</param>
/// <param name="P95Milliseconds">The time that 95 % do not exceed.</param>
/// <param name="MaxMilliseconds">The longest.</param>
/// <param name="Below100Milliseconds">The share of shorter times.</param>
/// <param name="AllMilliseconds">All times.</param>
internal sealed record FailoverRow(
    string System,
    string What,
    int Times,
    double P50Milliseconds,
    double P95Milliseconds,
    double MaxMilliseconds,
    double Below100Milliseconds,
    double[] AllMilliseconds
)
{
    public static Column<FailoverRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("what", static r => r.What),
        new("times", static r => r.Times.ToString(CultureInfo.InvariantCulture)),
        new("p50 ms", static r => r.P50Milliseconds, "N1"),
        new("p95 ms", static r => r.P95Milliseconds, "N1"),
        new("max ms", static r => r.MaxMilliseconds, "N1"),
        new("< 100 ms", static r => r.Below100Milliseconds, "P0"),
    ];

    public static FailoverRow Of(string system, string what, IEnumerable<TimeSpan> times)
    {
        double[] all = [.. times.Select(static t => Math.Round(t.TotalMilliseconds, 1)).Order()];
        return new FailoverRow(
            system,
            what,
            all.Length,
            Statistics.Median(all),
            Statistics.Quantile(all, 0.95),
            all[^1],
            (double)all.Count(static t => t < 100) / all.Length,
            all
        );
    }
}
