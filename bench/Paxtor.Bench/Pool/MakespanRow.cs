using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Pool;

/// <summary>The time until all of many jobs have ended.</summary>
/// <param name="System">The system that placed them.</param>
/// <param name="Sizes">The distribution of their durations.</param>
/// <param name="Jobs">The number of jobs.</param>
/// <param name="Seconds">The time from the first start to the last end.</param>
/// <param name="Bound">The lower bound for every placement: all work on all processors, or the longest job.</param>
internal sealed record MakespanRow(string System, string Sizes, int Jobs, double Seconds, double Bound)
{
    /// <summary>A makespan below the bound shows that the bound or the jobs are wrong, so it fails the run.</summary>
    public double Seconds { get; } =
        Seconds >= Bound
            ? Seconds
            : throw new InvalidOperationException(
                $"{System} ran {Jobs} jobs in {Seconds:N3} s, although no system can take less than {Bound:N3} s. "
                    + "Check that the jobs take their time, and can use no more processors than .NET counts."
            );

    public static Column<MakespanRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("sizes", static r => r.Sizes),
        new("jobs", static r => r.Jobs),
        new("makespan s", static r => r.Seconds, "N3"),
        new("bound s", static r => r.Bound, "N3"),
        new("of the bound", static r => r.Seconds / r.Bound, "N3"),
    ];

    /// <summary>Returns the bound in seconds. A member runs many jobs at once, so their number plays no part.</summary>
    /// <param name="microseconds">The sizes of the jobs.</param>
    /// <param name="processors">The processors that all members share.</param>
    public static double BoundOf(int[] microseconds, int processors) =>
        Math.Max(microseconds.Sum(static j => (double)j) / processors, microseconds.Max()) / 1e6;

    public override string ToString() => string.Join("  ", Columns.Select(c => c.Text(this)));
}
