using System.Globalization;

namespace Paxtor.Bench.Cloud;

/// <summary>One line of the cloud's table. Times are in milliseconds.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="System">The system.</param>
/// <param name="RoundTrips">The round trips that it cannot avoid.</param>
/// <param name="Syncs">The syncs that it cannot avoid.</param>
/// <param name="Floor">Their time.</param>
/// <param name="InTurn">The median latency while the clients take turns.</param>
/// <param name="AtOnce">The median latency while all of them work without a pause.</param>
/// <param name="AtOnceP99">The 99th percentile of that latency. Null for handovers, which are too few.</param>
/// <param name="PerSecond">Their rate then. Null for handovers, which are paced.</param>
internal sealed record CloudRow(
    string Operation,
    string System,
    int RoundTrips,
    int Syncs,
    double Floor,
    double InTurn,
    double AtOnce,
    double? AtOnceP99,
    double? PerSecond
)
{
    public const string Head = """
        | operation | system | round trips | syncs | floor, ms | in turn, ms | × floor | at once, ms | × floor | p99, ms | ops/s |
        |---|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|
        """;

    public string Line() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"| {Operation} | {System} | {RoundTrips} | {Syncs} | {Floor:N1} | {InTurn:N1} | {InTurn / Floor:N2} "
                + $"| {AtOnce:N1} | {AtOnce / Floor:N2} | {AtOnceP99:N1} | {PerSecond:N0} |"
        );
}
