using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Failover;

/// <summary>
/// Measures how long locks are interrupted when a leader or an owner dies, with all settings at their defaults. Parts
/// are <c>leader</c>, and those of <see cref="OwnerEnd"/>. An owner's row has the time to the next owner's grant.
/// </summary>
internal sealed class FailoverSuite : ISuite
{
    public string Name => "failover";

    public IReadOnlyList<string> Parts =>
        ["leader", OwnerEnd.Terminated.Part, .. OwnerEnd.Crashes.Select(static e => e.Part)];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        List<FailoverRow> rows = [];
        await Systems.ForEachClusterAsync(options, async cluster =>
        {
            await cluster.HealthyAsync();
            rows.AddRange(await OwnerDeaths.MeasureAsync(cluster.Target, options));
            if (options.IsChosen("leader"))
                rows.AddRange(await LeaderDeaths.MeasureAsync(cluster, options));
        });
        report.Add(Name, "Failover", rows, FailoverRow.Columns);
    }
}
