using System.Diagnostics;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.WakeUps;

/// <summary>
/// Counts how often the threads of an idle application wake up: without a node, with a sole voter, and with a node on
/// PostgreSQL. All have the default settings.
/// </summary>
internal sealed class WakeUpsSuite : ISuite
{
    private const int Connections = 100;

    public string Name => "wake-ups";

    public async Task RunAsync(BenchOptions options, Report report)
    {
        await using PostgresServer server = await PostgresServer.StartInstalledAsync();
        DirectoryInfo data = Directory.CreateTempSubdirectory("paxtor-bench-");
        try
        {
            WakeUpRow[][] rows = await Task.WhenAll(
                MeasureAsync(options, IdleApplication.WithoutNode, ""),
                MeasureAsync(options, IdleApplication.Single, data.FullName),
                MeasureAsync(options, IdleApplication.Postgres, server.ConnectionString(Connections))
            );
            report.Add(Name, "Wake-ups of an idle application", [.. rows.SelectMany(static r => r)], WakeUpRow.Columns);
        }
        finally
        {
            data.Delete(recursive: true);
        }
    }

    private static async Task<WakeUpRow[]> MeasureAsync(BenchOptions options, string node, string place)
    {
        await using ChildProcess application = ChildProcess.StartSelf(null, IdleApplication.Verb, node, place);
        await application.ReadAsync();
        await Task.Delay(options.Warm);
        Dictionary<string, long> before = ThreadSwitches
            .OfProcess(application.Id)
            .ToDictionary(static t => t.Id, static t => t.Sleeps, StringComparer.Ordinal);
        long begun = Stopwatch.GetTimestamp();
        await Task.Delay(options.Duration);
        List<ThreadSwitches> after = ThreadSwitches.OfProcess(application.Id);
        double seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        WakeUpRow[] threads =
        [
            .. after
                .GroupBy(static t => t.Name, t => t.Sleeps - before.GetValueOrDefault(t.Id), StringComparer.Ordinal)
                .Select(sleeps => new WakeUpRow(node, sleeps.Key, sleeps.Sum() / seconds))
                .Where(static r => r.PerSecond > 0)
                .OrderByDescending(static r => r.PerSecond),
        ];
        double all = threads.Sum(static r => r.PerSecond);
        double own = threads
            .Where(static r => r.Threads.StartsWith("Paxtor ", StringComparison.OrdinalIgnoreCase))
            .Sum(static r => r.PerSecond);
        return [new WakeUpRow(node, "all", all), new WakeUpRow(node, "the node's own", own), .. threads];
    }
}

/// <summary>The wake-ups of an application's threads with one name, or a sum of those.</summary>
internal sealed record WakeUpRow(string Node, string Threads, double PerSecond)
{
    public static Column<WakeUpRow>[] Columns { get; } =
    [
        new("node", static r => r.Node),
        new("threads", static r => r.Threads),
        new("wake-ups/s", static r => r.PerSecond, "N1"),
    ];
}
