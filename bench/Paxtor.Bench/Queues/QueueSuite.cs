using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Queues;

/// <summary>
/// Measures job queues with empty handlers, one system after the other, since idle ones poll. The parts
/// <c>transaction</c>, <c>transaction-keys</c> and <c>backlog</c>, and the system <c>paxtor-etcd</c>, run only if they
/// are named.
/// </summary>
internal sealed class QueueSuite : ISuite
{
    private const int MaxEtcdBacklog = 150_000;

    private static readonly PeerProject PeerProgram = new("bench/Queues", "QueuePeers", "The other queues");
    private static readonly string[] UsualParts = ["drain", "flow", "latency", "keys", "locks"];
    private static readonly Part[] AllParts =
    [
        new("drain", static _ => true, static m => m.DrainAsync()),
        new("flow", static _ => true, static m => m.FlowAsync()),
        new("latency", static _ => true, static m => m.LatencyAsync()),
        new("keys", static s => !s.IsPeer, static m => m.KeysAsync()),
        new("locks", static s => !s.IsPeer, static m => m.LocksAsync()),
        new("transaction", static s => s == QueueSystem.Postgres, static m => m.TransactionAsync(withKeys: false)),
        new("transaction-keys", static s => s == QueueSystem.Postgres, static m => m.TransactionAsync(withKeys: true)),
        new("backlog", static s => s == QueueSystem.Postgres || s == QueueSystem.Etcd, static m => m.BacklogAsync()),
    ];

    public string Name => "queue";

    public IReadOnlyList<string> Parts => [.. AllParts.Select(static p => p.Name)];

    public IReadOnlyList<string> SystemNames => [.. QueueSystem.All.Select(static s => s.Word)];

    public void Check(BenchOptions options)
    {
        options.AllowOnly(
            Name,
            [
                "--backlog",
                "--cloud",
                "--hold",
                "--json",
                "--parts",
                "--peers",
                "--rounds",
                "--seconds",
                "--systems",
                "--warm",
            ]
        );
        if (options.Backlog <= QueueMeasures.SmallBacklog)
            throw new UsageException($"--backlog must exceed {QueueMeasures.SmallBacklog}, which it is compared with.");
        if (IsChosen("backlog", options) && IsChosen(QueueSystem.Etcd, options) && options.Backlog > MaxEtcdBacklog)
            throw new UsageException($"A queue on etcd holds fewer jobs: add --backlog {MaxEtcdBacklog}.");
        RequirePart("--backlog", "backlog");
        RequirePart("--hold", "transaction", "transaction-keys");

        void RequirePart(string option, params string[] parts)
        {
            if (options.Given.Contains(option) && !parts.Any(part => IsChosen(part, options)))
                throw new UsageException($"{option} needs --parts {string.Join(" or ", parts)}.");
        }
    }

    public async Task PrepareAsync(BenchOptions options)
    {
        if (SystemsOf(options).Any(static s => s.IsPeer))
            await PeerProgram.BuildAsync();
    }

    public async Task RunAsync(BenchOptions options, Report report)
    {
        options = options with
        {
            Duration = options.Given.Contains("--seconds") ? options.Duration : TimeSpan.FromSeconds(1),
            Warm = options.Given.Contains("--warm") ? options.Warm : TimeSpan.FromSeconds(8),
            Hold = options.Given.Contains("--hold") ? options.Hold : TimeSpan.FromSeconds(30),
        };
        List<QueueRow> rows = [];
        foreach (QueueSystem system in SystemsOf(options))
            rows.AddRange(await MeasureAsync(system, options));
        report.Add(
            Name,
            $"Job queues with {QueueProcesses.Workers} workers in {QueueProcesses.WorkerProcesses} processes",
            [.. rows.GroupBy(static r => r.What).SelectMany(static same => same)],
            QueueRow.Columns
        );
        report.Add("queue-targets", "Targets", new QueueTargets(rows).Compare(options.Backlog), QueueTargets.Columns);
    }

    private static async Task<IReadOnlyList<QueueRow>> MeasureAsync(QueueSystem system, BenchOptions options)
    {
        Console.Error.WriteLine($"Starting {system.Name}.");
        await using QueueStore store = await QueueStore.StartAsync(system, options);
        await using QueueProcesses processes = new(workers => Start(system, store.Target, workers));
        await processes.StartWorkersAsync();
        QueueMeasures measures = new(system, store, processes, options);
        Part[] parts = PartsOf(system, options);
        await measures.WarmUpAsync(withLocks: parts.Any(static p => p.Name is "locks" or "transaction"));
        foreach (Part part in parts)
            await part.MeasureAsync(measures);
        return measures.Rows;
    }

    private static ChildProcess Start(QueueSystem system, Target store, int workers) =>
        system.IsPeer
            ? ChildProcess.Start(PeerProgram.FindProgram(), system.Word, store.Address, $"{workers}")
            : ChildProcess.StartSelf(null, PaxtorQueue.Verb, store.Kind, store.Address, $"{workers}");

    private static IEnumerable<QueueSystem> SystemsOf(BenchOptions options) =>
        QueueSystem.All.Where(s => IsChosen(s, options) && PartsOf(s, options).Length > 0);

    private static Part[] PartsOf(QueueSystem system, BenchOptions options) =>
        [.. AllParts.Where(p => IsChosen(p.Name, options) && p.AppliesTo(system))];

    private static bool IsChosen(string part, BenchOptions options) => (options.Parts ?? UsualParts).Contains(part);

    private static bool IsChosen(QueueSystem system, BenchOptions options)
    {
        if (options.Systems is not null)
            return options.Systems.Contains(system.Word);
        return system.IsPeer ? options.Peers : system != QueueSystem.Etcd;
    }

    private sealed record Part(string Name, Func<QueueSystem, bool> AppliesTo, Func<QueueMeasures, Task> MeasureAsync);
}
