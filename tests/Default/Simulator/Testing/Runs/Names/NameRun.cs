using Paxtor.Coordination;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Testing.Tests.Runs.Faults;
using Paxtor.Transport;

namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// One simulated run: clients use names by chance while nodes are killed, paused, leave and are cut off. At any moment
/// who acts in a name is the one who was given it last, its tokens grow, and no call is handled twice or after its
/// refusal; when all is well again, every permanent name runs, and every name answers, even if no process starts on one
/// node.
/// </summary>
internal sealed class NameRun
{
    private static readonly TimeSpan Safety = TimeSpan.FromSeconds(60);
    private static readonly string[] Clients = ["c1@sim", "c2@sim", "c3@sim"];
    private static readonly LockKey[] Temporary = ["t1", "t2", "t3"];
    private static readonly LockKey[] Permanent = ["p1", "p2", "p3"];

    private readonly Random random;
    private readonly SimulatedCluster cluster;
    private readonly Tenancy tenancy;
    private readonly NameFaults faults;
    private readonly OperatorFaults? commands;

    /// <summary>Decides when an operator moves the names of which node. Null in runs without that.</summary>
    private readonly Random? maintenance;

    /// <summary>The node whose credential is for some of the names only. Null in most runs.</summary>
    private readonly string? restricted;
    private bool isCalm;
    private int answered;
    private string problem = "nothing was asked";

    private NameRun(int seed, bool hasOperator, bool sticks, Action<string>? listener)
    {
        random = new Random(seed);
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        cluster = new SimulatedCluster(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 3,
                Clients = Clients.Length,
                Processes = new ProcessOptions().Add<Tenant>(),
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
        Random settings = new(unchecked(seed * 31) + 1);
        if (settings.Next(3) == 0)
        {
            // Watches of members, sessions and names lag behind a history that is too short for them. Two watches of a
            // range get their changes as very many would.
            int changes = 1 << settings.Next(5);
            cluster.AdjustVoter = o =>
                o with
                {
                    Machine = o.Machine with { HistoryChangesMax = changes, CrowdWatches = 2 },
                };
            cluster.Fabric.WatchLagProbability = 0.05;
        }

        if (settings.Next(4) == 0)
            cluster.TimePerKey = TimeSpan.FromMilliseconds(settings.Next(1, 30));
        if (settings.Next(3) == 0)
        {
            maintenance = settings;
            restricted = settings.Next(2) == 0 ? Clients[^1] : null;
        }

        tenancy = new Tenancy($"names {seed} {hasOperator}{(sticks ? " stuck" : "")}", cluster)
        {
            Slowness = hasOperator ? simulation.CreateRandom() : null,
        };
        faults = new NameFaults(cluster, random, Clients, tenancy.Counts)
        {
            OnStarted = Begin,
            OnEnded = tenancy.Forget,
        };
        commands = hasOperator ? new OperatorFaults(cluster, tenancy.Counts) { Leave = faults.Leave } : null;
        cluster.OnNodeFailed = faults.OnNodeFailed;
    }

    /// <summary>
    /// An operator ends processes so often that a permanent name may reach its longest pause of 30 s. After that pause
    /// it may fail once more on the broken node, and pause again.
    /// </summary>
    private TimeSpan Liveness => TimeSpan.FromSeconds(commands is null ? 60 : 120);

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null) => Execute(seed, false, listener);

    /// <summary>Runs one seed in which an operator gives commands, and handlers are slow.</summary>
    /// <inheritdoc cref="Execute(int, Action{string}?)"/>
    public static RunResult ExecuteWithOperator(int seed, Action<string>? listener) => Execute(seed, true, listener);

    /// <summary>Runs one seed in which thread pools are also blocked.</summary>
    public static RunResult ExecuteWithStuckNodes(int seed, Action<string>? listener) =>
        Execute(seed, seed % 4 == 0, listener, sticks: true);

    private static RunResult Execute(int seed, bool hasOperator, Action<string>? listener, bool sticks = false)
    {
        NameRun? run = null;
        try
        {
            run = new NameRun(seed, hasOperator, sticks, listener);
            if (sticks)
                StuckNodes.AddTo(run.cluster, Safety, run.tenancy.Counts);
            run.Execute();
            Simulation simulation = run.cluster.Simulation;
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, run.tenancy.Counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, run?.cluster.Simulation, nameof(NameSeedsTests));
        }
        finally
        {
            run?.tenancy.Dispose();
        }
    }

    private void Execute()
    {
        cluster.Start();
        foreach (string client in Clients)
            Begin(cluster[client]);
        if (maintenance is not null)
            Maintain(maintenance);
        commands?.Begin();
        TimeSpan end = cluster.Simulation.Now + Safety;
        while (cluster.Simulation.Now < end)
        {
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(random.Next(500, 4_000)));
            if (!faults.Act())
                tenancy.Broken = tenancy.Broken is null ? Clients[random.Next(Clients.Length)] : null;
        }

        isCalm = true;
        faults.End();
        commands?.End();
        if (tenancy.Broken is { } broken)
        {
            // It stays so, and the names of another node look for a new place.
            SimulatedNode other = cluster[Clients.First(c => c != broken)];
            if (other.IsRunning)
                faults.Kill(other, NodeEndKind.Process);
        }

        WaitForAll();
        if (restricted is not null)
        {
            // Only the others may have most names, and must take them although they keep out names.
            foreach (SimulatedNode node in cluster.Nodes.Where(n => n.Name != restricted))
                Command(node, node.Name, moves: true);
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
            WaitForAll();
        }

        int before = answered;
        AskAll();
        Check(
            answered > before && tenancy.Counts["names started"] >= Temporary.Length + Permanent.Length,
            "nothing happened"
        );
    }

    /// <summary>
    /// An operator moves the names away from a node, or lets it take names again. Some nodes still keep them out when
    /// all is well again.
    /// </summary>
    private void Maintain(Random chance)
    {
        if (isCalm)
            return;
        SimulatedNode by = cluster.Nodes[chance.Next(cluster.Nodes.Count)];
        string node = cluster.Nodes[chance.Next(cluster.Nodes.Count)].Name;
        Command(by, node, moves: chance.Next(3) > 0);
        cluster.Simulation.After(TimeSpan.FromMilliseconds(chance.Next(1_000, 15_000)), () => Maintain(chance));
    }

    private void Command(SimulatedNode by, string node, bool moves)
    {
        if (by is { IsRunning: true, IsLeaving: false, Loop: { } loop, Commands: { } commands })
            loop.Post(
                static s => LoopTasks.Run(s.Loop, s.Run.CommandAsync(s.Commands, s.Node, s.Moves)),
                (Run: this, Loop: loop, Commands: commands, Node: node, Moves: moves)
            );
    }

    private async ValueTask CommandAsync(NodeCommands commands, string node, bool moves)
    {
        try
        {
            if (moves)
                tenancy.Counts.Add(
                    "names moved by an operator",
                    await commands.MoveNamesAsync(node).ConfigureAwait(false)
                );
            else
                await commands.TakeNamesAsync(node).ConfigureAwait(false);
        }
        // ClusterAdmin, which the simulator lacks, turns the store's exception into the public one.
        catch (Exception e)
            when (e is PaxtorException or NoQuorumException or TimeoutException or ObjectDisposedException)
        {
            tenancy.Counts.Add("commands of an operator that ended in " + e.GetType().Name);
        }
    }

    private void WaitForAll() =>
        Check(
            cluster.Simulation.RunUntil(
                () =>
                    cluster.Nodes.All(static n => n is { IsRunning: true, IsLeaving: false })
                    && !Permanent.Any(tenancy.IsMissing),
                Liveness
            ),
            $"not every permanent name runs: {string.Join(", ", Permanent.Where(tenancy.IsMissing))}"
        );

    /// <summary>
    /// Asks every name, from one node. A node that was paused past its session may end as soon as it goes on, because a
    /// name was not released in time. What asks there ends with it. Then another node asks.
    /// </summary>
    private void AskAll()
    {
        while (true)
        {
            int seen = faults.EndedForNames;
            Task all = AnyRunning().Run(AskAllAsync);
            Check(
                cluster.Simulation.RunUntil(() => all.IsCompleted || faults.EndedForNames != seen, Liveness),
                $"a name does not answer though all is well: {problem}"
            );
            if (!all.IsCompleted)
            {
                // It is buried right after this moment.
                cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(1));
                WaitForAll();
                continue;
            }

            Check(all.IsCompletedSuccessfully, all.Exception?.ToString());
            return;
        }
    }

    private SimulatedNode AnyRunning() => cluster.Nodes.First(n => n.IsRunning && !n.Votes && n.Name != restricted);

    private static void Check(bool holds, string? what)
    {
        if (!holds)
            throw new SimulationException(what ?? "It failed.");
    }

    private void Begin(SimulatedNode node)
    {
        if (node.Name == restricted)
            node.NameService!.Host.Access = new PeerAccess(AccessRole.Member, ["t1", "p1"]);
        node.Run(() => UseAsync(node, new Random(random.Next())));
    }

    /// <summary>An application on a node: uses names by chance, and takes every answer.</summary>
    private async Task UseAsync(SimulatedNode node, Random own)
    {
        while (!isCalm)
        {
            bool permanent = own.Next(2) == 0;
            LockKey key = permanent ? Permanent[own.Next(Permanent.Length)] : Temporary[own.Next(Temporary.Length)];
            ITenant tenant = node.Processes.Get<ITenant>(
                NameOf(node, key, permanent),
                new CallOptions { Timeout = TimeSpan.FromMilliseconds(own.Next(200, 6_000)) }
            );
            try
            {
                if (own.Next(10) == 0 && await node.Names.LookupAsync(key) is { } pid)
                    _ = WatchAsync(node, pid);
                if (own.Next(10) == 0)
                    await tenant.ExitAsync();
                else
                    await tenancy.UseAsync(tenant);
                answered++;
                tenancy.Counts.Add("uses answered");
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
            {
                tenancy.Counts.Add("uses that ended in " + e.GetType().Name);
            }

            await node.Delay(TimeSpan.FromMilliseconds(own.Next(1, 400)));
        }
    }

    private async Task WatchAsync(SimulatedNode node, Pid pid) =>
        tenancy.CheckReleased(pid, await node.Processes.WaitForExitAsync(pid));

    private async Task AskAllAsync()
    {
        SimulatedNode node = AnyRunning();
        foreach (LockKey key in Temporary.Concat(Permanent))
        {
            bool done = false;
            string last = "for the first time";
            while (!done)
            {
                try
                {
                    problem = $"{key} from {node.Name}, asked {last}";
                    await tenancy.UseAsync(node.Processes.Get<ITenant>(NameOf(node, key, Permanent.Contains(key))));
                    answered++;
                    done = true;
                }
                catch (Exception e) when (e is PaxtorException or TimeoutException)
                {
                    last = $"again at {cluster.Simulation.Now}, after {e.GetType().Name}: {e.Message}";
                    problem = $"{key} from {node.Name}, to be asked {last}";
                    await node.Delay(TimeSpan.FromMilliseconds(100));
                }
            }
        }
    }

    private ProcessRef NameOf(SimulatedNode node, LockKey key, bool permanent) =>
        node.Names.Name(
            key,
            ProcessSpec.For<Tenant>(tenancy.Id),
            new NameOptions { Restart = permanent ? NameRestart.Permanent : NameRestart.Temporary }
        );
}
