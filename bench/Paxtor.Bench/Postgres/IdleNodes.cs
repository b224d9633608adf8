using System.Diagnostics;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Postgres;

/// <summary>Measures the processor time of the server without nodes, and with many that do nothing.</summary>
internal static class IdleNodes
{
    /// <summary>The most that the server has connections for, at three each.</summary>
    public const int MaxNodes = (PostgresServer.Connections - 30) / 3;

    public static async IAsyncEnumerable<IdleRow> MeasureAsync(Database database, BenchOptions options)
    {
        List<PaxtorNode> nodes = [];
        try
        {
            yield return await WatchAsync(database, nodes, options.Duration);
            while (nodes.Count < options.Idle)
                nodes.Add(await database.StartNodeAsync(nodes.Count));
            await Task.Delay(options.Warm);
            yield return await WatchAsync(database, nodes, options.Duration);
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));
        }
    }

    private static async Task<IdleRow> WatchAsync(Database database, List<PaxtorNode> nodes, TimeSpan time)
    {
        TimeSpan server = database.ProcessorTime;
        TimeSpan clients = Environment.CpuUsage.TotalTime;
        long begun = Stopwatch.GetTimestamp();
        await Task.Delay(time);
        clients = Environment.CpuUsage.TotalTime - clients;
        server = database.ProcessorTime - server;
        TimeSpan elapsed = Stopwatch.GetElapsedTime(begun);
        return new IdleRow(
            nodes.Count,
            nodes.Count(static n => n.Status.SessionValid),
            await database.CountConnectionsAsync(),
            server / elapsed * 100,
            clients / elapsed * 100
        );
    }
}

/// <summary>The cost of idle nodes.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="Sessions">How many of them have a session at the end.</param>
/// <param name="Connections">The number of their connections.</param>
/// <param name="ServerPercent">The share of a core that all processes of the server use.</param>
/// <param name="ClientPercent">The share of a core that the process with the nodes uses.</param>
internal sealed record IdleRow(int Nodes, int Sessions, long Connections, double ServerPercent, double ClientPercent)
{
    public static Column<IdleRow>[] Columns { get; } =
    [
        new("nodes", static r => r.Nodes),
        new("sessions", static r => r.Sessions),
        new("connections", static r => r.Connections),
        new("server cpu %", static r => r.ServerPercent, "N2"),
        new("client cpu %", static r => r.ClientPercent, "N2"),
    ];
}
