using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Locks;

/// <summary>One line of a table about locks.</summary>
/// <param name="System">What was measured: Paxtor, Paxtor's locks on etcd, or Redis.</param>
/// <param name="What">
/// <c>pairs</c>: acquire and release keys of which each has one caller. <c>hand-over</c>: one key that all want, from
/// the release to the next owner.
/// </param>
/// <param name="Callers">The number of concurrent callers.</param>
/// <param name="PerSecond">The number of pairs or hand-overs in a second.</param>
/// <param name="P50Microseconds">The median time of one.</param>
/// <param name="P99Microseconds">The time that one in a hundred exceeds.</param>
/// <param name="ClientBytesEach">Bytes that the client process allocated for each.</param>
/// <param name="ProcessorMicroseconds">Processor time that servers and clients together spent on each.</param>
internal sealed record LockRow(
    string System,
    string What,
    int Callers,
    double PerSecond,
    double P50Microseconds,
    double P99Microseconds,
    double ClientBytesEach,
    double ProcessorMicroseconds = double.NaN
)
{
    public static Column<LockRow>[] Columns { get; } =
    [
        new("system", static r => r.System),
        new("what", static r => r.What),
        new("callers", static r => r.Callers),
        new("a second", static r => r.PerSecond),
        new("p50 µs", static r => r.P50Microseconds),
        new("p99 µs", static r => r.P99Microseconds),
        new("cpu µs each", static r => r.ProcessorMicroseconds),
        new("client bytes each", static r => r.ClientBytesEach),
    ];
}
