using Paxtor.Bench.Locks;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Etcd;

/// <summary>The rounds of one measurement: medians, and the slowest and fastest round.</summary>
internal sealed record EtcdRow(
    string Client,
    string What,
    int Callers,
    double PerSecond,
    double Least,
    double Most,
    double P50Microseconds,
    double P99Microseconds,
    double ClientBytesEach
)
{
    public static Column<EtcdRow>[] Columns { get; } =
    [
        new("what", static r => r.What),
        new("client", static r => r.Client),
        new("callers", static r => r.Callers),
        new("a second", static r => r.PerSecond),
        new("least", static r => r.Least),
        new("most", static r => r.Most),
        new("p50 µs", static r => r.P50Microseconds),
        new("p99 µs", static r => r.P99Microseconds),
        new("client bytes each", static r => r.ClientBytesEach),
    ];

    public static EtcdRow Of(LockRow[] rounds) =>
        new(
            rounds[0].System,
            rounds[0].What,
            rounds[0].Callers,
            Median(rounds, static r => r.PerSecond),
            rounds.Min(static r => r.PerSecond),
            rounds.Max(static r => r.PerSecond),
            Median(rounds, static r => r.P50Microseconds),
            Median(rounds, static r => r.P99Microseconds),
            Median(rounds, static r => r.ClientBytesEach)
        );

    private static double Median(LockRow[] rounds, Func<LockRow, double> of) => Statistics.Median(rounds.Select(of));
}
