using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Testing.Tests.Runs.Faults;

/// <summary>Starves the thread pools of nodes: their loops run, while actors and the application's code wait.</summary>
internal static class StuckNodes
{
    /// <summary>Blocks the pool of each node at times, until the given time of the simulation.</summary>
    public static void AddTo(SimulatedCluster cluster, TimeSpan until, RunCounts counts)
    {
        Simulation simulation = cluster.Simulation;
        Random random = simulation.CreateRandom();
        Func<SimulatedNode, ICoordinationStore, ICoordinationStore> decorate = cluster.DecorateStore;
        cluster.DecorateStore = (node, store) =>
        {
            node.Loop!.Post(static n => n.Starvation!.Start(), node);
            BlockLater(node, node.Loop);
            return decorate(node, store);
        };

        void BlockLater(SimulatedNode node, SimulatedLoop loop) =>
            simulation.After(TimeSpan.FromSeconds(40 * random.NextDouble()), () =>
            {
                // From a hiccup to well beyond the life of a session.
                TimeSpan span = TimeSpan.FromSeconds(25 * Math.Pow(random.NextDouble(), 2));
                if (!loop.IsAlive || simulation.Now + span > until)
                    return;
                counts.Add("faults: stuck nodes");
                Action unblock = Block(node);
                simulation.After(span, () =>
                {
                    unblock();
                    BlockLater(node, loop);
                });
            });
    }

    /// <summary>Blocks the pool of a node, until the returned action is called.</summary>
    public static Action Block(SimulatedNode node)
    {
        (SimulatedLoop loop, SimulatedUserContext context) = (node.Loop!, node.Context!);
        List<LoopItem> queue = [];
        context.Divert = queue.Add;
        return () =>
        {
            context.Divert = null;
            queue.ForEach(loop.Post);
        };
    }

    /// <summary>Makes each work item of a node's pool wait.</summary>
    public static void Slow(SimulatedNode node, TimeSpan delay)
    {
        SimulatedLoop loop = node.Loop!;
        node.Context!.Divert = item => loop.Simulation.After(delay, () => loop.Post(item));
    }
}
