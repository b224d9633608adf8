namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// One simulated run without any fault: nodes leave in good order and come back, while the others call named processes
/// all the time. Every call is answered, and handled exactly once.
/// </summary>
internal sealed class RestartRun
{
    private const int Callers = 4;
    private static readonly TimeSpan Acting = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan Finishing = TimeSpan.FromSeconds(30);
    private static readonly LockKey[] Keys = ["k1", "k2", "k3", "k4", "k5", "k6", "k7", "k8"];

    private readonly Random random;
    private readonly SimulatedCluster cluster;
    private readonly string id;
    private readonly RunCounts counts = new();
    private readonly Dictionary<long, int> handled = [];
    private readonly HashSet<string> leaving = [];
    private readonly HashSet<(string Node, long Number)> open = [];
    private long lastNumber;
    private bool isOver;

    private RestartRun(int seed, Action<string>? listener)
    {
        random = new Random(seed);
        id = $"restarts {seed}";
        Clerk.Handled[id] = handled;
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        cluster = new SimulatedCluster(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 3,
                Clients = 3,
                Processes = new ProcessOptions().Add<Clerk>(),
                Network = new NetworkConditions { LatencyMax = TimeSpan.FromMilliseconds(random.Next(1, 20)) },
            }
        );
    }

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null)
    {
        RestartRun? run = null;
        try
        {
            run = new RestartRun(seed, listener);
            run.Execute();
            Simulation simulation = run.cluster.Simulation;
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, run.counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, run?.cluster.Simulation, nameof(NameSeedsTests));
        }
        finally
        {
            Clerk.Handled.TryRemove($"restarts {seed}", out _);
        }
    }

    private void Execute()
    {
        cluster.Start();
        Await(
            () => cluster.Nodes.All(static n => n.ProcessRuntime!.Remoting!.Members.Count == 6),
            "the nodes to know each other"
        );
        foreach (SimulatedNode node in cluster.Nodes)
            Begin(node);
        TimeSpan end = cluster.Simulation.Now + Acting;
        while (cluster.Simulation.Now < end)
        {
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(random.Next(200, 3_000)));
            // At most one voter at a time, so that there is a quorum.
            SimulatedNode[] others = [.. cluster.Nodes.Where(n => !n.Votes && random.Next(4) == 0)];
            Restart([.. others.Union([cluster.Nodes[random.Next(cluster.Nodes.Count)]])]);
        }

        isOver = true;
        Await(() => open.Count == 0, "the last calls to be answered");
        if (counts["calls answered"] < 1_000 || counts["nodes that left"] < 5)
            throw new SimulationException($"Too little happened: {counts}.");
    }

    /// <summary>
    /// Lets nodes leave at nearly the same time, and starts them again a moment after they have ended.
    /// </summary>
    private void Restart(SimulatedNode[] nodes)
    {
        foreach (SimulatedNode node in nodes)
        {
            leaving.Add(node.Name);
            node.Leave();
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(random.Next(0, 20)));
        }

        Await(() => nodes.All(static n => !n.IsRunning), "the nodes to end");
        foreach (SimulatedNode node in nodes)
        {
            counts.Add("nodes that left");
            // What was asked there ended with the node.
            open.RemoveWhere(c => c.Node == node.Name);
            cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(random.Next(0, 2_000)));
            leaving.Remove(node.Name);
            node.Start();
            Begin(node);
        }
    }

    private void Begin(SimulatedNode node)
    {
        for (int i = 0; i < Callers; i++)
            node.Run(() => CallAsync(node, node.Starts, new Random(random.Next())));
    }

    /// <summary>An application on a node. What it asks while its own node leaves may fail.</summary>
    private async Task CallAsync(SimulatedNode node, int start, Random own)
    {
        while (!isOver && Stays())
        {
            LockKey key = Keys[own.Next(Keys.Length)];
            NameRestart restart = own.Next(2) == 0 ? NameRestart.Permanent : NameRestart.Temporary;
            LockKey name = $"{key}-{restart}";
            IClerk clerk = node.Processes.Get<IClerk>(
                node.Names.Name(name, ProcessSpec.For<Clerk>(id), new NameOptions { Restart = restart })
            );
            // Those who call others are called by none of them: no two wait for each other.
            ProcessRef? next = own.Next(4) == 0 ? node.Names.Name($"next of {key}", ProcessSpec.For<Clerk>(id)) : null;
            int expected = next is null ? 1 : 2;
            long number = ++lastNumber;
            open.Add((node.Name, number));
            try
            {
                await clerk.WorkAsync(number, own.Next(4) == 0 ? own.Next(20) : 0, next, CancellationToken.None);
                counts.Add("calls answered");
                if (handled.GetValueOrDefault(number) != expected)
                    cluster.Simulation.Fail(
                        new SimulationException(
                            $"A call to {name} was answered and handled {handled.GetValueOrDefault(number)} times instead of {expected}."
                        )
                    );
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
            {
                if (Stays())
                    cluster.Simulation.Fail(
                        new SimulationException(
                            $"A call from {node.Name} to {name} failed though nodes only left in good order: {e.GetType().Name}: {e.Message}",
                            e
                        )
                    );
                counts.Add("calls that failed on a node that left");
            }

            open.Remove((node.Name, number));
            await node.Delay(TimeSpan.FromMilliseconds(own.Next(1, 30)));
        }

        bool Stays() => !leaving.Contains(node.Name) && node.Starts == start;
    }

    private void Await(Func<bool> condition, string what)
    {
        if (!cluster.Simulation.RunUntil(condition, Finishing))
            throw new SimulationException($"Within {Finishing} this did not come: {what}.");
    }
}
