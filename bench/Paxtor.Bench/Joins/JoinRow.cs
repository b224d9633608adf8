using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Joins;

/// <summary>The figures of a cluster with many client nodes in one process.</summary>
/// <param name="Nodes">The number of client nodes.</param>
/// <param name="JoinSeconds">The time from the first start until every node has a session.</param>
/// <param name="ClientMilliseconds">Processor time of the client process for each join.</param>
/// <param name="VoterMilliseconds">Processor time of all voters for each join.</param>
/// <param name="IdleVoterPercent">The share of a core that the busiest voter uses while all nodes are idle.</param>
/// <param name="IdleClientPercent">The share of a core that the client process uses meanwhile.</param>
/// <param name="Callers">The number of concurrent callers. Each uses all nodes in turn.</param>
/// <param name="PairsPerSecond">The number of locks that they acquired and released in a second.</param>
/// <param name="PairMicroseconds">Processor time that voters and clients together spent on each pair.</param>
/// <param name="NetPairMicroseconds">The same without the time that they also spend while all nodes are idle.</param>
/// <param name="FewNetPairMicroseconds">The same if the callers use only <see cref="JoinsSuite.FewNodes"/>.</param>
internal sealed record JoinRow(
    int Nodes,
    double JoinSeconds,
    double ClientMilliseconds,
    double VoterMilliseconds,
    double IdleVoterPercent,
    double IdleClientPercent,
    int Callers,
    double PairsPerSecond,
    double PairMicroseconds,
    double NetPairMicroseconds,
    double FewNetPairMicroseconds
)
{
    public static Column<JoinRow>[] Columns { get; } =
    [
        new("nodes", static r => r.Nodes),
        new("join s", static r => r.JoinSeconds, "N1"),
        new("client cpu ms each", static r => r.ClientMilliseconds, "N2"),
        new("voter cpu ms each", static r => r.VoterMilliseconds, "N2"),
        new("idle voter %", static r => r.IdleVoterPercent, "N1"),
        new("idle client %", static r => r.IdleClientPercent, "N1"),
        new("callers", static r => r.Callers),
        new("pairs a second", static r => r.PairsPerSecond),
        new("cpu µs each", static r => r.PairMicroseconds),
        new("above idle", static r => r.NetPairMicroseconds),
        new($"through {JoinsSuite.FewNodes} nodes", static r => r.FewNetPairMicroseconds),
    ];
}
