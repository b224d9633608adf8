using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Postgres;

/// <summary>One step of a long load.</summary>
/// <param name="Step">Its name.</param>
/// <param name="Pairs">How many locks were acquired and released in it.</param>
/// <param name="PerSecond">How many in a second.</param>
/// <param name="P50Microseconds">The median time to acquire and release a lock.</param>
/// <param name="P99Microseconds">The time that one in a hundred exceeds.</param>
/// <param name="Failures">How many calls failed.</param>
/// <param name="ServerPercent">The share of a core that all processes of the server used.</param>
/// <param name="LargestKiB">The largest size of all tables and indexes, which is read each second.</param>
/// <param name="KiB">Their size at the end of the step.</param>
/// <param name="Tables">That of each table with its indexes.</param>
internal sealed record LoadRow(
    string Step,
    long Pairs,
    double PerSecond,
    double P50Microseconds,
    double P99Microseconds,
    int Failures,
    double ServerPercent,
    long LargestKiB,
    long KiB,
    string Tables
)
{
    public static Column<LoadRow>[] Columns { get; } =
    [
        new("step", static r => r.Step),
        new("pairs", static r => r.Pairs),
        new("a second", static r => r.PerSecond),
        new("p50 µs", static r => r.P50Microseconds),
        new("p99 µs", static r => r.P99Microseconds),
        new("failed", static r => r.Failures),
        new("server cpu %", static r => r.ServerPercent, "N1"),
        new("largest KiB", static r => r.LargestKiB),
        new("end KiB", static r => r.KiB),
        new("tables, KiB", static r => r.Tables),
    ];
}
