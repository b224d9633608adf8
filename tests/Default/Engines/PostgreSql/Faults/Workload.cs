using Paxtor.PostgreSql.Tests.Nodes;

namespace Paxtor.PostgreSql.Tests.Faults;

[ProcessContract("tally")]
public interface ITally
{
    /// <summary>Saves a count that is one more, and returns it.</summary>
    ValueTask<int> AddAsync();
}

public sealed record TallyState(int Count);

/// <summary>Exits after every other save, so that its state is read from the store again.</summary>
[Process("tally")]
public sealed class Tally(DurableState<TallyState> state, ProcessContext context) : ITally
{
    public async ValueTask<int> AddAsync()
    {
        int count = (state.Value?.Count ?? 0) + 1;
        await state.SaveAsync(new TallyState(count));
        if (count % 2 == 0)
            context.Exit();
        return count;
    }
}

/// <summary>
/// Nodes that contend for locks, save states and write to the store, under oracles. Each node also keeps one lock for
/// as long as it can, while the others wait for it.
/// </summary>
internal sealed class Workload : IAsyncDisposable
{
    /// <summary>The pause of each worker between rounds. Without it, a test would use all processors while it waits.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(TestOptions.Scale(40, 5));

    private readonly EngineNodes started = EngineNodes.WithDefaultTimeouts();
    private readonly List<PaxtorNode> nodes = [];
    private readonly List<LockHandle> kept = [];
    private readonly List<Worker> workers = [];
    private readonly LockOracle locks = new();
    private readonly WriteOracle writes = new();
    private readonly CancellationTokenSource end = new();

    public IReadOnlyList<PaxtorNode> Nodes => nodes;

    /// <summary>The lock that each node has had from the start.</summary>
    public IReadOnlyList<LockHandle> Kept => kept;

    /// <summary>Whether the server may lose acknowledged commits. Then only locks are checked.</summary>
    public bool LosesCommits { get; init; }

    /// <summary>Starts a node for each connection string, and returns when all work.</summary>
    public async Task StartAsync(string[] connectionStrings, Action<PaxtorOptions>? change = null)
    {
        string cluster = EngineServer.NewName("load");
        foreach (string connectionString in connectionStrings)
        {
            PaxtorNode node = await started.StartAsync($"n{nodes.Count}", connectionString, options =>
            {
                options.Cluster = cluster;
                options.Listen = "127.0.0.1:0";
                options.Processes.Add<Tally>();
                change?.Invoke(options);
            });
            kept.Add(await node.Locks.AcquireAsync(("kept", nodes.Count), Wait.Limit));
            locks.Granted(kept[^1]);
            nodes.Add(node);
            if (!LosesCommits)
                await writes.WatchAsync(node);
        }

        foreach ((int number, PaxtorNode node) in nodes.Index())
        {
            Run(node, "own lock", () => PairAsync(node, ("own", number)));
            Run(node, "common lock", () => PairAsync(node, "common"));
            Run(node, "writes", () => writes.WriteAsync(node));
            Run(node, "saves", Saves(node.Names.Get<ITally>(number)));
            foreach (LockHandle held in kept)
                Run(null, "kept lock", () => KeepAsync(node, held));
        }

        await ProgressAsync();
    }

    /// <summary>Waits until each worker of these nodes, or of all, has succeeded a few more times.</summary>
    public async Task ProgressAsync(params IReadOnlyList<PaxtorNode> some)
    {
        (Worker Worker, int Goal)[] goals =
        [
            .. workers
                .Where(w => w.Node is not null && (some.Count == 0 || some.Contains(w.Node)))
                .Select(static w => (w, w.Rounds + 3)),
        ];
        await UntilAsync(
            () => Array.TrueForAll(goals, static g => g.Worker.Rounds >= g.Goal),
            () =>
                $"progress of {string.Join(", ", goals.Where(static g => g.Worker.Rounds < g.Goal).Select(static g => g.Worker))}"
        );
    }

    /// <summary>Waits until no node reaches the server.</summary>
    public Task UntilOutageAsync() =>
        UntilAsync(() => nodes.TrueForAll(static n => !n.Status.HasQuorum), static () => "an outage");

    /// <summary>Waits until these locks are lost.</summary>
    public Task UntilLostAsync(params IReadOnlyList<LockHandle> handles) =>
        UntilAsync(() => handles.All(static h => h.Lost.IsCancellationRequested), static () => "the loss of locks");

    /// <summary>Lets all nodes work some more, ends the load, and checks the store.</summary>
    public async Task CheckAsync()
    {
        await ProgressAsync();
        end.Cancel();
        await Task.WhenAll(workers.Select(static w => w.Task)).WaitAsync(Wait.Limit);
        if (!LosesCommits)
            await writes.CheckAsync(nodes[0]);
    }

    public async ValueTask DisposeAsync()
    {
        end.Cancel();
        await started.DisposeAsync();
        end.Dispose();
    }

    /// <summary>Waits for a condition, and fails as soon as an oracle does.</summary>
    private async Task UntilAsync(Func<bool> holds, Func<string> describe)
    {
        await Wait.UntilAsync(() => holds() || workers.Exists(static w => w.Task.IsFaulted), describe);
        await Task.WhenAll(workers.Select(static w => w.Task).Where(static t => t.IsFaulted));
    }

    private void Run(PaxtorNode? node, string name, Func<Task<bool>> round)
    {
        Worker worker = new(node, name);
        CancellationToken ended = end.Token;
        worker.Task = Task.Run(async () =>
        {
            using PeriodicTimer pace = new(Pace);
            try
            {
                while (await pace.WaitForNextTickAsync(ended))
                    worker.Rounds += await round() ? 1 : 0;
            }
            catch (OperationCanceledException) when (ended.IsCancellationRequested)
            {
                // The load is over.
            }
        });
        workers.Add(worker);
    }

    private async Task<bool> PairAsync(PaxtorNode node, LockKey key)
    {
        await using LockHandle held = await node.Locks.AcquireAsync(key, cancellationToken: end.Token);
        locks.Granted(held);
        await Task.Yield();
        return true;
    }

    /// <summary>Waits for a kept lock, unless the node has it from the start, and holds it until it is lost.</summary>
    private async Task<bool> KeepAsync(PaxtorNode node, LockHandle first)
    {
        bool isMine = first.IsHeld && first.Pid.Node == node.Name;
        LockHandle held = isMine ? first : await node.Locks.AcquireAsync(first.Key, cancellationToken: end.Token);
        if (!isMine)
            locks.Granted(held);
        TaskCompletionSource lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (held.Lost.Register(lost.SetResult))
            await lost.Task.WaitAsync(end.Token);
        await held.DisposeAsync();
        return true;
    }

    private Func<Task<bool>> Saves(ITally tally)
    {
        int acknowledged = 0,
            calls = 0;
        return async () =>
        {
            try
            {
                calls++;
                int count = await tally.AddAsync();
                Assert.True(LosesCommits || count > acknowledged, $"A save is lost: {count} follows {acknowledged}.");
                Assert.True(count <= calls, $"A save counts twice: {count} after {calls} calls.");
                acknowledged = count;
                return true;
            }
            catch (Exception e) when (e is ProcessException or QuorumUnavailableException or TimeoutException)
            {
                return false;
            }
        };
    }

    /// <param name="Node">Its node, or null if it need not make progress.</param>
    /// <param name="Name">What it does.</param>
    private sealed record Worker(PaxtorNode? Node, string Name)
    {
        public int Rounds { get; set; }

        public Task Task { get; set; } = Task.CompletedTask;

        public override string ToString() => $"{Name} on {Node?.Status}";
    }
}
