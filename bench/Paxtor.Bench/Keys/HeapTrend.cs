using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Keys;

/// <summary>A node's largest heap in the first and in the second half of a run, in MiB.</summary>
internal sealed record HeapTrend(string What, double Begin, double End)
{
    public static readonly Column<HeapTrend>[] Columns =
    [
        new("what", static t => t.What),
        new("flat", static t => t.IsFlat ? "yes" : "NO"),
        new("begin", static t => t.Begin, "N1"),
        new("end", static t => t.End, "N1"),
    ];

    public bool IsFlat => End <= (Begin * 1.15) + 8;
}
