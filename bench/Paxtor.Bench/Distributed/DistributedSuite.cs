using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Distributed;

/// <summary>
/// Measures Paxtor beside DistributedLock.Redis and DistributedLock.Postgres. Each measurement is short and follows
/// that of the other systems, for several rounds. So other work of the machine affects all. Paxtor on PostgreSQL uses
/// the same server as DistributedLock.Postgres.
/// </summary>
internal sealed class DistributedSuite : ISuite
{
    private const int WarmCallers = 64;
    private const int BlockingCallers = 100;

    /// <summary>With DistributedLock.Postgres, each caller that waits needs a connection. 100 is the default.</summary>
    public const int Connections = 300;

    /// <summary>The number of client processes that share the callers of the part <c>processes</c>.</summary>
    public const int ManyProcesses = 4;

    private static readonly string[] Kinds = ["paxtor", "paxtor-postgres", "redis", "postgres"];

    public string Name => "distributed";

    public IReadOnlyList<string> Parts => ["pairs", "one key", "processes", "readers", "semaphore", "blocking"];

    public IReadOnlyList<string> SystemNames => Kinds;

    public async Task RunAsync(BenchOptions options, Report report)
    {
        string[] kinds = options.Systems ?? (options.Peers ? Kinds : ["paxtor"]);
        await using NodeCluster? paxtor = kinds.Contains("paxtor") ? new NodeCluster(options) : null;
        await using RedisServer? redis = kinds.Contains("redis")
            ? new RedisServer(PeerPrograms.Redis ?? throw new PeerMissingException(PeerPrograms.NoRedis))
            : null;
        await using PostgresServer? postgres =
            kinds.Contains("paxtor-postgres") || kinds.Contains("postgres")
                ? await PostgresServer.StartInstalledAsync()
                : null;
        List<LockClients> systems =
        [
            .. kinds.Select<string, LockClients>(kind =>
                kind switch
                {
                    "paxtor" => new("Paxtor", kind, paxtor!.Target.Address, options.Secret),
                    "paxtor-postgres" => new(
                        "Paxtor on PostgreSQL",
                        kind,
                        postgres!.ConnectionString(Connections),
                        null
                    ),
                    "redis" => new("DistributedLock.Redis", kind, redis!.Target.Address, null),
                    _ => new("DistributedLock.Postgres", kind, postgres!.ConnectionString(Connections), null),
                }
            ),
        ];
        try
        {
            await RunAsync(options, report, systems);
        }
        finally
        {
            foreach (LockClients system in systems)
                await system.DisposeAsync();
        }
    }

    private static async Task RunAsync(BenchOptions options, Report report, List<LockClients> systems)
    {
        int[] callers = options.Callers ?? [1, 16, 64, 256];
        // DistributedLock.Postgres opens a connection for each caller, which must not count against it.
        int warmCallers = Math.Max(WarmCallers, callers.Max());
        List<DistributedRow> rows = [];
        foreach (LockClients system in systems)
        {
            await system.RunAsync(LockUse.Pairs, warmCallers, 1, options.Warm / 2);
            await system.RunAsync(LockUse.OneKey, warmCallers, 1, options.Warm / 2);
        }

        await AddAsync("pairs", LockUse.Pairs, 1, callers);
        await AddAsync("one key", LockUse.OneKey, 1, [.. callers.Where(static n => n > 1)]);
        await AddAsync("processes", LockUse.OneKey, ManyProcesses, [.. callers.Where(static n => n >= ManyProcesses)]);
        await AddAsync("readers", LockUse.Readers, 1, [WarmCallers]);
        await AddAsync("readers", LockUse.ReadersAndWriters, 1, [WarmCallers]);
        await AddAsync("semaphore", LockUse.Semaphore, 1, [WarmCallers]);
        report.Add("distributed", "Locks beside DistributedLock", rows, DistributedRow.Columns);
        if (options.IsChosen("blocking"))
            report.Add(
                "distributed-blocking",
                "Blocking calls, each with a separate lock",
                await BlockAsync(options, systems),
                BlockingRow.Columns
            );

        async Task AddAsync(string part, LockUse use, int processes, int[] each)
        {
            if (!options.IsChosen(part))
                return;
            List<LockClients> able = [.. systems.Where(s => use != LockUse.Semaphore || s.HasSemaphores)];
            // The further processes start here, and would be measured while the JIT compiles their code.
            foreach (LockClients system in processes > 1 ? able : [])
                await system.RunAsync(use, warmCallers, processes, options.Warm);
            foreach (int n in each)
            {
                foreach (DistributedRow row in await MeasureAsync(options, able, use, processes, n))
                {
                    rows.Add(row);
                    Console.Error.WriteLine(row);
                }
            }
        }
    }

    private static async Task<IEnumerable<DistributedRow>> MeasureAsync(
        BenchOptions options,
        List<LockClients> systems,
        LockUse use,
        int processes,
        int callers
    )
    {
        LoadAnswer[][][] answers = await Rounds.InTurnAsync(options.Rounds, systems, system =>
            system.RunAsync(use, callers, processes, options.Duration / options.Rounds)
        );
        double[][] rates =
        [
            .. answers.Select(static a => a.Select(static r => r.Sum(static p => p.PerSecond)).ToArray()),
        ];
        return systems.Select(
            (system, i) =>
            {
                Latencies times = new();
                foreach (LoadAnswer answer in answers[i].SelectMany(static a => a))
                    times.Add(answer.Times);
                double equal = rates[i].Sum() * (options.Duration / options.Rounds).TotalSeconds / callers;
                return new DistributedRow(
                    system.Name,
                    use.ToString(),
                    processes,
                    callers,
                    Statistics.Median(rates[i]),
                    Statistics.Ratios(rates[0], rates[i]),
                    times.At(0.5),
                    times.At(0.99),
                    use == LockUse.Pairs || processes > 1
                        ? null
                        : Statistics.Median(answers[i].Select(static a => a[0].ChangesPerSecond)),
                    answers[i].Max(static a => a.Max(static p => p.LongestMilliseconds)),
                    answers[i].Sum(static a => a.Min(static p => p.LeastServed)) / equal,
                    answers[i].Sum(static a => a.Sum(static p => p.Failures))
                );
            }
        );
    }

    private static async Task<List<BlockingRow>> BlockAsync(BenchOptions options, List<LockClients> systems)
    {
        List<BlockingRow> rows = [];
        foreach (LockClients system in systems)
        {
            List<BlockingAnswer> answers = [];
            // The others can take longer than a minute.
            for (int i = 0; i < (system.IsPaxtor ? options.Rounds : 1); i++)
                answers.Add(await system.BlockAsync(BlockingCallers));
            rows.Add(
                new BlockingRow(
                    system.Name,
                    BlockingCallers,
                    Statistics.Median(answers.Select(static a => a.Milliseconds)),
                    answers.Max(static a => a.Milliseconds),
                    answers.Sum(static a => a.Failures),
                    answers.Count(static a => a.IsOtherLockLost)
                )
            );
            Console.Error.WriteLine(rows[^1]);
        }

        return rows;
    }
}
