using Paxtor.Testing.Tests.Runs.Names;

namespace Paxtor.Testing.Tests.Runs.Chains;

/// <summary>
/// One simulated run: clients send chains of calls along random routes through reentrant and other actors, and read
/// them in between, first while nodes fail and then without faults. <see cref="ChainWorld"/> and <see cref="Hop"/>
/// check that only real cycles are broken, that none times out, and that only calls back and reads interleave.
/// </summary>
internal static class ChainRun
{
    private static readonly string[] Clients = ["c1@sim", "c2@sim", "c3@sim"];

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null)
    {
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        using ChainWorld world = new(seed);
        try
        {
            Execute(simulation, world);
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, world.Counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, simulation, nameof(ChainSeedsTests));
        }
    }

    private static void Execute(Simulation simulation, ChainWorld world)
    {
        SimulatedCluster cluster = new(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 3,
                Clients = Clients.Length,
                Processes = new ProcessOptions { CallTimeout = TimeSpan.FromSeconds(15) }
                    .Add<OpenHop>()
                    .Add<ClosedHop>(),
                Network = new NetworkConditions { SlowProbability = 0.05, BreakProbability = 0.0005 },
            }
        );
        bool works = true;
        NameFaults faults = new(cluster, world.Random, Clients, world.Counts)
        {
            OnStarted = Begin,
            OnEnded = static (_, _) => { },
        };
        cluster.OnNodeFailed = faults.OnNodeFailed;
        simulation.AfterEachEvent = () =>
        {
            if (world.Violation is { } violation)
                throw new SimulationException(violation);
        };
        cluster.Start();
        Array.ForEach(Clients, c => Begin(cluster[c]));
        while (simulation.Now < TimeSpan.FromSeconds(30))
        {
            simulation.RunFor(TimeSpan.FromMilliseconds(world.Random.Next(1_000, 8_000)));
            faults.Act();
        }

        works = false;
        faults.End();
        // A node that ends now, for its pause, starts again 15 s later. Each call of a chain may take as long.
        simulation.RunFor(TimeSpan.FromSeconds(90));
        world.ForgetCalls();
        works = world.IsCalm = true;
        long before = world.Counts["calls handled"];
        Array.ForEach(Clients, c => Begin(cluster[c]));
        simulation.RunFor(TimeSpan.FromSeconds(20));
        works = false;
        simulation.RunFor(TimeSpan.FromSeconds(16));
        if (world.Counts["calls handled"] < before + 50 || world.Counts["cycles broken"] == 0)
            throw new SimulationException($"Too little happened: {world.Counts}.");

        void Begin(SimulatedNode node) =>
            node.Run(async () =>
            {
                while (works)
                {
                    await Task.WhenAll(world.BeginAsync(node), world.PeekAsync(node));
                    await node.Delay(TimeSpan.FromMilliseconds(world.Random.Next(1, 200)));
                }
            });
    }
}
