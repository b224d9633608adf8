namespace Paxtor.Testing.Tests.Runs.Queues;

/// <summary>
/// One simulated run of a healthy cluster, in rounds with a lock each. The seed decides the latencies, and so the
/// order in which the requests of a round reach the queue and leave it.
/// </summary>
internal abstract class QueueRun
{
    private const int Rounds = 20;

    private readonly int seed;

    protected QueueRun(int seed)
    {
        this.seed = seed;
        Random = new Random(seed);
        Cluster = new SimulatedCluster(
            new Simulation(seed),
            new SimulatedClusterOptions
            {
                HasActors = false,
                Network = new NetworkConditions { LatencyMax = TimeSpan.FromMilliseconds(Random.Next(1, 4)) },
            }
        );
    }

    protected Random Random { get; }

    protected SimulatedCluster Cluster { get; }

    protected RunCounts Counts { get; } = new();

    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public RunResult Execute(Action<string>? listener)
    {
        Simulation simulation = Cluster.Simulation;
        simulation.Trace.Listener = listener;
        try
        {
            Cluster.Start();
            Finish([.. Cluster.Nodes.Select(static n => n.Run(() => WaitForSessionAsync(n)))]);
            for (int round = 0; round < Rounds; round++)
                Round(round);
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, Counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, simulation, nameof(QueueSeedsTests));
        }
    }

    protected abstract void Round(LockKey key);

    protected SimulatedNode AnyNode() => Cluster.Nodes[Random.Next(Cluster.Nodes.Count)];

    protected TimeSpan UpTo(int milliseconds) => TimeSpan.FromMilliseconds(Random.Next(1, milliseconds + 1));

    /// <summary>Runs the cluster until the tasks have completed, and throws what they threw.</summary>
    protected void Finish(params Task[] tasks)
    {
        if (!Cluster.Simulation.RunUntil(() => tasks.All(static t => t.IsCompleted), TimeSpan.FromSeconds(30)))
            throw new SimulationException("A request was not answered within 30 s.");
        if (tasks.Select(static t => t.Exception).FirstOrDefault(static e => e is not null) is { } failed)
            throw failed.InnerException!;
    }

    private static async Task WaitForSessionAsync(SimulatedNode node) =>
        await (await node.Locks.AcquireAsync(node.Name)).DisposeAsync();
}
