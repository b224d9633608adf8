using Paxtor.Coordination;

namespace Paxtor.Testing.Tests.Runs.Processes;

/// <summary>Runs a single story with <see cref="Actor"/>s, on one simulated voter and two clients.</summary>
internal static class ProcessStory
{
    /// <param name="id">The id of its world, unique among the tests that run at the same time.</param>
    /// <param name="limit">The virtual time in which it must end.</param>
    /// <param name="code">Makes the story, which runs on the first client.</param>
    /// <param name="decorate">Puts a decorator around the store of each node.</param>
    public static void Run(
        string id,
        TimeSpan limit,
        Func<SimulatedCluster, ProcessWorld, SimulatedNode, Func<Task>> code,
        Func<SimulatedNode, ICoordinationStore, ICoordinationStore>? decorate = null
    )
    {
        SimulatedCluster cluster = new(
            new Simulation(1),
            new SimulatedClusterOptions { Voters = 1, Processes = new ProcessOptions().Add<Actor>() }
        );
        cluster.DecorateStore = decorate ?? cluster.DecorateStore;
        using ProcessWorld world = new(cluster, id);
        cluster.Start();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => cluster.Nodes.All(static n => n.ProcessRuntime!.Remoting!.Members.Count == 3),
                TimeSpan.FromSeconds(30)
            )
        );
        SimulatedNode node = cluster["c1@sim"];
        Task done = node.Run(code(cluster, world, node));
        Assert.True(cluster.Simulation.RunUntil(() => done.IsCompleted, limit), "It did not end.");
        Assert.True(done.IsCompletedSuccessfully, done.Exception?.ToString());
    }
}
