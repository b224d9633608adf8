namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// One simulated run: clients add numbers to named ledgers, which save them and delete themselves now and then, while
/// nodes fail and saves arrive late. <see cref="LedgerAudit"/> checks all records. At the end every ledger is used,
/// deleted and ended once more, and no record may be left.
/// </summary>
internal sealed class LedgerRun
{
    private const int Callers = 2;
    private static readonly TimeSpan Safety = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Liveness = TimeSpan.FromSeconds(60);
    private static readonly string[] Clients = ["c1@sim", "c2@sim", "c3@sim"];
    private static readonly LockKey[] Temporary = ["t1", "t2"];
    private static readonly LockKey[] Permanent = ["p1", "p2"];

    private readonly Random random;
    private readonly SimulatedCluster cluster;
    private readonly LedgerAudit audit;
    private readonly LateSaves saves;
    private readonly FaultyStates? states;
    private readonly NameFaults faults;

    /// <summary>Whether temporary ledgers have an idle time-out, and are used so rarely that it often passes.</summary>
    private bool isIdle;
    private readonly bool isHindered;
    private long lastId;
    private bool isCalm;
    private string problem = "nothing was asked";

    private LedgerRun(int seed, bool hasStateStore, string variant, Action<string>? listener)
    {
        random = new Random(seed);
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        // Variants belong to another test class, which may be at the same seed at the same time.
        audit = new LedgerAudit($"{variant}ledgers {seed}", simulation);
        isHindered = variant.Length > 0;
        states = hasStateStore ? new FaultyStates(simulation, audit) : null;
        cluster = new SimulatedCluster(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 3,
                Clients = Clients.Length,
                Processes = new ProcessOptions().Add<Ledger>(o => o.StateStore = states),
                CrashNotices = RunPlan.NoticesOf(seed),
                Network = new NetworkConditions
                {
                    SlowProbability = 0.01,
                    BreakProbability = 0.0005,
                    LateProbability = 0.5,
                    ConsensusDropProbability = 0.01,
                },
            }
        );
        saves = new LateSaves(cluster, audit.Counts);
        faults = new NameFaults(cluster, random, Clients, audit.Counts)
        {
            OnStarted = Begin,
            OnEnded = static (_, _) => { },
        };
        saves.Kill = node => faults.Kill(node, NodeEndKind.Process);
        audit.OnWorstMoment = states is null ? saves.Release : states.Release;
        cluster.OnNodeFailed = faults.OnNodeFailed;
        cluster.DecorateStore = saves.Decorate;
        if (states is null)
            cluster.OnVoterMade = (_, voter) => voter.Applied = (index, _) => audit.Look(index, voter.Machine);
    }

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null) => Execute(seed, false, listener);

    /// <summary>Runs one seed with the states in an <see cref="IStateStore"/>.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult ExecuteWithStateStore(int seed, Action<string>? listener = null) =>
        Execute(seed, true, listener);

    /// <summary>Runs one seed in which idle ledgers are deactivated.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult ExecuteWithIdleTimeout(int seed, Action<string>? listener = null) =>
        Execute(seed, seed % 4 == 0, listener, isIdle: true);

    /// <summary>Runs one seed in which the store also denies requests.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult ExecuteWithDenials(int seed, Action<string>? listener = null) =>
        Execute(seed, seed % 3 == 0, listener, isIdle: seed % 2 == 0, denies: true);

    /// <summary>Runs one seed in which thread pools are also blocked.</summary>
    public static RunResult ExecuteWithStuckNodes(int seed, Action<string>? listener) =>
        Execute(seed, seed % 3 == 0, listener, isIdle: seed % 2 == 0, sticks: true);

    private static RunResult Execute(
        int seed,
        bool hasStateStore,
        Action<string>? listener,
        bool isIdle = false,
        bool denies = false,
        bool sticks = false
    )
    {
        LedgerRun? run = null;
        try
        {
            run = new LedgerRun(
                seed,
                hasStateStore,
                denies ? "denied "
                    : sticks ? "stuck "
                    : "",
                listener
            )
            {
                isIdle = isIdle,
            };
            if (denies)
                Faults.DenyingStore.AddTo(run.cluster, Safety, run.audit.Counts);
            if (sticks)
                Faults.StuckNodes.AddTo(run.cluster, Safety, run.audit.Counts);
            run.Execute();
            Simulation simulation = run.cluster.Simulation;
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, run.audit.Counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, run?.cluster.Simulation, nameof(LedgerSeedsTests));
        }
        finally
        {
            run?.audit.Dispose();
        }
    }

    private void Execute()
    {
        cluster.Start();
        foreach (string client in Clients)
            Begin(cluster[client]);
        if (random.Next(3) == 0)
            cluster.Simulation.After(Safety * random.NextDouble(), KillAll);
        TimeSpan end = cluster.Simulation.Now + Safety;
        while (cluster.Simulation.Now < end)
        {
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(random.Next(500, 4_000)));
            faults.Act();
        }

        isCalm = true;
        saves.IsOver = true;
        states?.IsOver = true;
        faults.End();
        Await(() => cluster.Nodes.All(static n => n is { IsRunning: true, IsLeaving: false }), "the nodes to run");
        // The last uses have time-outs of up to 6 s.
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(10));
        Task last = Task.CompletedTask;
        int seen = -1;
        Await(
            () =>
            {
                // A node that was paused past its session may end as soon as it goes on. Then another one asks.
                if (seen != faults.EndedForNames)
                    last = AnyRunning().Run(EndAllAsync);
                seen = faults.EndedForNames;
                return last.IsCompleted;
            },
            "every ledger to answer"
        );
        if (last.Exception is { } error)
            throw error;
        Await(() => audit.Records == 0, "the records of deleted ledgers to be removed");
        if (isIdle)
            audit.Counts.Add("deactivations", cluster.Nodes.Sum(static n => n.NameService?.Metrics.Deactivations ?? 0));
        if (audit.Counts["saves acknowledged"] < (isIdle || isHindered ? 4 : 20))
            throw new SimulationException($"Too little happened: {audit.Counts}.");
    }

    /// <summary>Kills all nodes. They start again later, when some reminders were missed.</summary>
    private void KillAll()
    {
        audit.Counts.Add("faults: all nodes down");
        foreach (SimulatedNode node in cluster.Nodes.Where(static n => n.IsRunning))
            faults.Kill(node, NodeEndKind.Machine);
    }

    private void Await(Func<bool> condition, string what)
    {
        if (!cluster.Simulation.RunUntil(condition, Liveness))
            throw new SimulationException($"All faults were over {Liveness} ago; still waiting for {what}: {problem}");
    }

    private SimulatedNode AnyRunning() => cluster.Nodes.First(static n => n.IsRunning && !n.Votes);

    private void Begin(SimulatedNode node)
    {
        for (int i = 0; i < Callers; i++)
            node.Run(() => UseAsync(node, new Random(random.Next())));
    }

    /// <summary>An application on a node: uses ledgers by chance.</summary>
    private async Task UseAsync(SimulatedNode node, Random own)
    {
        while (!isCalm)
        {
            bool permanent = own.Next(2) == 0;
            LockKey key = permanent ? Permanent[own.Next(Permanent.Length)] : Temporary[own.Next(Temporary.Length)];
            try
            {
                ILedger ledger = Get(node, key, TimeSpan.FromMilliseconds(own.Next(200, 6_000)));
                await (
                    own.Next(24) switch
                    {
                        0 => ledger.DeleteAsync(),
                        1 or 2 => ledger.ExitAsync(),
                        3 when permanent => RemoveAsync(node, key),
                        4 when states is null => ledger.RemindAsync(
                            "once",
                            TimeSpan.FromMilliseconds(own.Next(1_000, 10_000))
                        ),
                        5 when states is null => ledger.RemindAsync("again", TimeSpan.FromSeconds(own.Next(1, 8))),
                        _ => ledger.AddAsync(++lastId),
                    }
                );
                audit.Counts.Add("uses answered");
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
            {
                audit.Counts.Add("uses that ended in " + e.GetType().Name);
            }

            await node.Delay(TimeSpan.FromMilliseconds(own.Next(1, isIdle ? 2_500 : 400)));
        }
    }

    private static async ValueTask RemoveAsync(SimulatedNode node, LockKey key) => await node.Names.RemoveAsync(key);

    /// <summary>Uses each ledger once more, waits until a reminder wakes it, and ends it without a state.</summary>
    private async Task EndAllAsync()
    {
        SimulatedNode node = AnyRunning();
        foreach (LockKey key in Temporary.Concat(Permanent))
        {
            await UntilDoneAsync(node, key, "to add", l => l.AddAsync(++lastId));
            if (states is null)
                await WakeAsync(node, key);
            await UntilDoneAsync(node, key, "to delete", static l => l.DeleteAsync());
            await UntilDoneAsync(node, key, "to end", l =>
                Permanent.Contains(key) ? RemoveAsync(node, key) : l.ExitAsync()
            );
        }
    }

    /// <summary>
    /// Ends a ledger, and waits until a reminder has woken it. With a state store, reminders have no exact effect.
    /// </summary>
    private async Task WakeAsync(SimulatedNode node, LockKey key)
    {
        await UntilDoneAsync(node, key, "to remind", static l => l.RemindAsync("last", TimeSpan.FromSeconds(2)));
        await UntilDoneAsync(node, key, "to rest", static l => l.ExitAsync());
        problem = $"{key}, which waits for its reminder";
        for (int seen = audit.CountReminded(key); audit.CountReminded(key) == seen; )
            await node.Delay(TimeSpan.FromMilliseconds(100));
    }

    private async Task UntilDoneAsync(SimulatedNode node, LockKey key, string what, Func<ILedger, ValueTask> use)
    {
        for (string last = "for the first time"; ; )
        {
            problem = $"{key}, asked {what} from {node.Name} {last}";
            try
            {
                await use(Get(node, key, TimeSpan.FromSeconds(5)));
                return;
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException)
            {
                last = $"again at {cluster.Simulation.Now}, after {e.GetType().Name}: {e.Message}";
                await node.Delay(TimeSpan.FromMilliseconds(100));
            }
        }
    }

    private ILedger Get(SimulatedNode node, LockKey key, TimeSpan timeout) =>
        node.Processes.Get<ILedger>(
            node.Names.Name(
                key,
                ProcessSpec.For<Ledger>(audit.Id),
                Permanent.Contains(key)
                    ? new NameOptions { Restart = NameRestart.Permanent }
                    : new NameOptions { IdleTimeout = isIdle ? TimeSpan.FromSeconds(1) : null }
            ),
            new CallOptions { Timeout = timeout }
        );
}
