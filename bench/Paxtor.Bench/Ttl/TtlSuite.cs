using System.Diagnostics;
using System.Text.Json;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Ttl;

/// <summary>
/// Runs <see cref="TtlNode"/>s under load for <c>--seconds</c>, on all engines at once. Meanwhile the leader is killed
/// and hangs by turns, <c>--pauses</c> times in all, or PostgreSQL restarts. Then <c>--owners</c> owners of a lock
/// freeze, as on a dead machine. The exit code is 1 if a session was lost.
/// </summary>
internal sealed class TtlSuite : ISuite
{
    private const int Nodes = 3;
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(3);

    public string Name => "ttl";

    public IReadOnlyList<string> SystemNames => ["paxtor", "paxtor-postgres", "etcd"];

    public async Task RunAsync(BenchOptions options, Report report)
    {
        IReadOnlyList<string> systems = options.Systems ?? SystemNames;
        if (systems.Contains("etcd") && PeerPrograms.Etcd is null)
            throw new PeerMissingException(PeerPrograms.NoEtcd);
        if (systems.Contains("paxtor-postgres") && PeerPrograms.PostgresFolder is null)
            throw new PeerMissingException(PeerPrograms.NoPostgres);
        Environment.SetEnvironmentVariable(NodeProcess.ShortElections, "1");
        Row[] rows = await Task.WhenAll(systems.Select(s => MeasureAsync(options, s)));
        Environment.SetEnvironmentVariable(NodeProcess.ShortElections, null);
        report.Add(
            Name,
            "A TTL of 2 s",
            rows,
            new("system", static r => r.System),
            new("lost sessions", static r => r.Nodes.Sum(static n => n.LostSessions)),
            new("locks", static r => r.Nodes.Sum(static n => n.Locks)),
            new("longest collection s", static r => r.Nodes.Max(static n => n.Collection), "N2"),
            new("longest unrenewed s", static r => r.Nodes.Max(static n => n.Renewal), "N2"),
            new("takeover p50 s", static r => Statistics.Median(r.Takeovers), "N2"),
            new("max s", static r => r.Takeovers.Max(), "N2")
        );
        if (rows.Any(static r => r.Nodes.Any(static n => n.LostSessions > 0)))
            Environment.ExitCode = 1;
    }

    private static async Task<Row> MeasureAsync(BenchOptions options, string system)
    {
        if (system == "paxtor-postgres")
        {
            await using PostgresServer server = await PostgresServer.StartInstalledAsync();
            return await MeasureAsync(options, Target.Postgres(server.ConnectionString(10)), _ =>
                server.RestartAsync()
            );
        }
        // With its defaults, an election of etcd takes up to the whole TTL.
        await using ICluster cluster =
            system == "etcd"
                ? new EtcdCluster(PeerPrograms.Etcd!, "--heartbeat-interval=30", "--election-timeout=300", "--pre-vote")
                : new NodeCluster(options);
        await cluster.HealthyAsync();
        return await MeasureAsync(options, cluster.Target, async round =>
        {
            int leader = await cluster.HealthyAsync();
            if (round % 2 == 1)
            {
                cluster.Pause(leader);
                await Task.Delay(Outage);
            }
            cluster.Kill(leader);
            await Task.Delay(Outage);
            await cluster.RestartAsync(leader);
        });
    }

    private static async Task<Row> MeasureAsync(BenchOptions options, Target target, Func<int, Task> fail)
    {
        List<ChildProcess> nodes = [];
        try
        {
            while (nodes.Count < Nodes)
            {
                nodes.Add(Start(target));
                await nodes[^1].AskAsync("load");
            }
            await Task.Delay(options.Warm);
            for (int round = 0; round < options.Pauses; round++)
                await Task.WhenAll(fail(round), Task.Delay(options.Duration / options.Pauses));
            await using PaxtorNode waiter = await TtlNode.StartAsync(target);
            double[] takeovers = new double[options.Owners];
            for (int i = 0; i < takeovers.Length; i++)
                takeovers[i] = await TakeOverAsync(target, waiter);
            string[] answers = await Task.WhenAll(nodes.Select(static n => n.AskAsync("report")));
            return new Row(
                target.System,
                [.. answers.Select(static a => JsonSerializer.Deserialize<TtlAnswer>(a)!)],
                takeovers
            );
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));
        }
    }

    private static async Task<double> TakeOverAsync(Target target, PaxtorNode waiter)
    {
        await using ChildProcess owner = Start(target);
        await owner.AskAsync("hold");
        Task<LockHandle> waiting = waiter.Locks.AcquireAsync("shared");
        await Task.Delay(TimeSpan.FromSeconds(1 + Random.Shared.NextDouble()));
        if (waiting.IsCompleted)
            throw new InvalidOperationException($"An owner has lost its lock while it ran ({target.System}).");
        owner.Pause();
        long begun = Stopwatch.GetTimestamp();
        await using LockHandle next = await waiting;
        double seconds = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        owner.Kill();
        return seconds;
    }

    private static ChildProcess Start(Target target) =>
        ChildProcess.StartSelf(null, TtlNode.Verb, target.Kind, target.Address);

    private sealed record Row(string System, TtlAnswer[] Nodes, double[] Takeovers);
}
