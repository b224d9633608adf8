using Paxtor.Bench.Clients;
using Paxtor.Bench.Distributed;
using Paxtor.Bench.Locks;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Headline;

/// <summary>The headline rows about locks. They share one warm cluster. Each client is a process of its own.</summary>
internal sealed class LockRows(HeadlineRun run, Target cluster, ClientGroup client)
{
    public const string OneKey = "one-key";
    public const string ManyClients = "clients";
    private const string NewCluster = "new-cluster";
    private const int WarmCallers = 64;

    /// <summary>The number of callers whose latency and allocations get rows.</summary>
    private const int DetailedCallers = 16;

    private static readonly int[] CallerCounts = [1, 16, 64, 256];

    public static string[] PairsParts { get; } = [.. CallerCounts.Select(PairsPart)];

    public static string[] Parts { get; } = [.. PairsParts, ManyClients, OneKey, NewCluster];

    private BenchOptions Options => run.Options;

    public static async Task MeasureAsync(HeadlineRun run)
    {
        BenchOptions options = run.Options;
        if (!Parts.Any(options.IsChosen))
            return;
        await using NodeCluster cluster = new(options);
        await using ClientGroup client = await ClientGroup.StartAsync(cluster.Target, "bench", 1, options.Secret);
        await client.RunAsync(1, LocksSuite.Forming);
        // Two parts have other clients, which warm the voters.
        if (Parts.Any(p => p is not (OneKey or ManyClients) && options.IsChosen(p)))
            await WarmUp.RunAsync(options.Warm, time => client.RunAsync(WarmCallers, time));
        LockRows rows = new(run, cluster.Target, client);
        if (PairsParts.Any(options.IsChosen))
            await rows.PairsAsync();
        if (options.IsChosen(ManyClients))
            await rows.ManyClientsAsync();
        if (options.IsChosen(OneKey))
            await rows.OneKeyAsync();
        if (options.IsChosen(NewCluster))
            await rows.NewClusterAsync();
    }

    private static string PairsPart(int callers) => $"pairs-{callers}";

    private static async Task<LockRow> ShownAsync(Task<LockRow> measured)
    {
        LockRow row = await measured;
        Console.Error.WriteLine($"  {string.Join("  ", LockRow.Columns.Select(c => $"{c.Heading}: {c.Text(row)}"))}");
        return row;
    }

    private async Task PairsAsync()
    {
        await using RedisServer? server = run.Has(Peer.Redis) ? new RedisServer(PeerPrograms.Redis!) : null;
        await using ClientGroup? redis = server is null
            ? null
            : await ClientGroup.StartAsync(server.Target, "bench", 1, null);
        // Only its client has code to compile, and little.
        if (redis is not null)
            await WarmUp.RunAsync(Options.Warm / 4, time => redis.RunAsync(WarmCallers, time));
        ClientGroup[] sides = redis is null ? [client] : [client, redis];
        foreach (int callers in CallerCounts.Where(n => Options.IsChosen(PairsPart(n))))
        {
            // Redis's callers connect, and the thread pools adapt.
            foreach (ClientGroup side in sides)
                await side.RunAsync(callers, run.Slice / 8);
            LockRow[][] rounds = await Rounds.InTurnAsync(Options.Rounds, sides, s =>
                ShownAsync(s.RunAsync(callers, run.Slice))
            );
            string who = HeadlineRun.Callers(callers);
            run.Add($"acquire and release, {who}, ops/s", Peer.Redis.Name, rounds, static r => r.PerSecond);
            if (callers != DetailedCallers)
                continue;
            run.Add($"p99 latency, {who}, ms", Peer.Redis.Name, rounds, static r => r.P99Microseconds / 1e3);
            run.Add($"client allocations, {who}, bytes/op", Peer.Redis.Name, rounds, static r => r.ClientBytesEach);
        }
    }

    private async Task ManyClientsAsync()
    {
        const int callers = 64;
        await using ClientGroup many = await ClientGroup.StartAsync(
            cluster with
            {
                System = "many clients",
            },
            "client",
            Options.Processes,
            Options.Secret
        );
        await WarmUp.RunAsync(Options.Warm, time => many.RunAsync(callers: 256, time));
        await using RedisServer? server = run.Has(Peer.Redis) ? new RedisServer(PeerPrograms.Redis!) : null;
        await using ClientGroup? redis = server is null
            ? null
            : await ClientGroup.StartAsync(server.Target, "client", Options.Processes, null);
        if (redis is not null)
            await WarmUp.RunAsync(Options.Warm / 2, time => redis.RunAsync(callers, time));
        ClientGroup[] sides = redis is null ? [many] : [many, redis];
        run.Add(
            $"{callers} callers in {Options.Processes} client processes, ops/s",
            Peer.Redis.Name,
            await Rounds.InTurnAsync(Options.Rounds, sides, s => ShownAsync(s.RunAsync(callers, run.Slice))),
            static r => r.PerSecond
        );
    }

    private async Task OneKeyAsync()
    {
        const int callers = 16,
            processes = DistributedSuite.ManyProcesses;
        await using PostgresServer? server = run.Has(Peer.Postgres) ? await PostgresServer.StartInstalledAsync() : null;
        await using LockClients ours = new("Paxtor", "paxtor", cluster.Address, Options.Secret);
        await using LockClients? postgres = server is null
            ? null
            : new(Peer.Postgres.Name, "postgres", server.ConnectionString(DistributedSuite.Connections), null);
        LockClients[] sides = postgres is null ? [ours] : [ours, postgres];
        foreach (LockClients side in sides)
            await WarmUp.RunAsync(Options.Warm / 2, time => side.RunAsync(LockUse.OneKey, callers, processes, time));
        run.Add(
            $"one key, {callers} callers in {processes} processes, ops/s",
            Peer.Postgres.Name,
            await Rounds.InTurnAsync(Options.Rounds, sides, s =>
                s.RunAsync(LockUse.OneKey, callers, processes, run.Slice)
            ),
            static answers => answers.Sum(static a => a.PerSecond)
        );
    }

    private async Task NewClusterAsync()
    {
        const int callers = LocksSuite.FirstCallers;
        TimeSpan time = LocksSuite.FirstSeconds;
        Func<Task<LockRow>>[] sides = [ColdAsync, () => client.RunAsync(callers, time)];
        run.Add(
            $"first {time.TotalSeconds} s of a new cluster, {callers} callers, ops/s",
            "a warm cluster",
            await Rounds.InTurnAsync(Options.Rounds, sides, static s => ShownAsync(s())),
            static r => r.PerSecond
        );

        async Task<LockRow> ColdAsync()
        {
            await using NodeCluster voters = new(Options);
            await using ClientGroup cold = await ClientGroup.StartAsync(
                voters.Target with
                {
                    System = "new cluster",
                },
                "bench",
                1,
                Options.Secret
            );
            await cold.RunAsync(1, LocksSuite.Forming);
            return await cold.RunAsync(callers, time);
        }
    }
}
