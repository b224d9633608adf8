namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// Kills nodes, pauses them, cuts them off and lets them leave, by chance. Those that have ended start again some time
/// later.
/// </summary>
/// <param name="cluster">The cluster: three voters, and the clients.</param>
/// <param name="random">Decides what happens.</param>
/// <param name="clients">The names of the nodes that do not vote.</param>
/// <param name="counts">Counts what happened.</param>
internal sealed class NameFaults(SimulatedCluster cluster, Random random, string[] clients, RunCounts counts)
{
    /// <summary>Called when a client has started again.</summary>
    public required Action<SimulatedNode> OnStarted { get; init; }

    /// <summary>Called when a node has ended, with its name and its incarnation.</summary>
    public required Action<string, long> OnEnded { get; init; }

    /// <summary>The number of nodes that ended by themselves, because a name was not released in time.</summary>
    public int EndedForNames { get; private set; }

    private SimulatedNode AnyClient => cluster[clients[random.Next(clients.Length)]];

    /// <summary>Causes one fault.</summary>
    /// <returns>False when chance has chosen none of them.</returns>
    public bool Act()
    {
        switch (random.Next(8))
        {
            case 0 or 1 when AnyClient is { IsRunning: true } client:
                Kill(client, random.Next(2) == 0 ? NodeEndKind.Process : NodeEndKind.Machine);
                break;
            case 2 when cluster.Nodes.Where(static n => n.Votes).All(static n => n.IsRunning):
                Kill(cluster.Nodes[random.Next(3)], NodeEndKind.Process);
                break;
            case 3 when AnyClient is { IsRunning: true } client:
                client.Pause(TimeSpan.FromMilliseconds(random.Next(100, 25_000)));
                break;
            case 4 when AnyClient is { IsRunning: true } client:
                Leave(client);
                break;
            case 5:
                string alone = clients[random.Next(clients.Length)];
                cluster.Partition([alone], [.. cluster.Nodes.Select(static n => n.Name).Where(n => n != alone)]);
                cluster.Simulation.After(TimeSpan.FromMilliseconds(random.Next(500, 20_000)), cluster.Heal);
                break;
            case 6:
                cluster.Partition([clients[0]], [clients[1]], [clients[2]]);
                cluster.Simulation.After(TimeSpan.FromMilliseconds(random.Next(500, 20_000)), cluster.Heal);
                break;
            default:
                return false;
        }

        return true;
    }

    /// <summary>Shuts a node down gracefully. It starts again later.</summary>
    public void Leave(SimulatedNode node)
    {
        long incarnation = node.Incarnation;
        Paxtor.Names.NameHost leaving = node.NameService!.Host;
        node.Leave();
        cluster.Simulation.After(TimeSpan.FromSeconds(6), () =>
        {
            counts.Add("names moved when their node left", leaving.Metrics.Moves);
            OnEnded(node.Name, incarnation);
        });
        StartLater(node);
    }

    /// <summary>Kills a node. It starts again later.</summary>
    public void Kill(SimulatedNode node, NodeEndKind kind)
    {
        node.Kill(kind);
        OnEnded(node.Name, node.Incarnation);
        StartLater(node);
    }

    /// <summary>Takes note of a node that has ended by itself, and starts it again later.</summary>
    /// <exception cref="SimulationException">It had no reason to end.</exception>
    public void OnNodeFailed(SimulatedNode node, Exception error)
    {
        if (!error.Message.Contains("not released in time", StringComparison.Ordinal))
            throw new SimulationException($"{node.Name} ended by itself: {error.Message}", error);
        counts.Add("nodes ended for a name");
        EndedForNames++;
        OnEnded(node.Name, node.Incarnation);
        StartLater(node);
    }

    /// <summary>Ends the faults. Nodes that do not run start again as planned.</summary>
    public void End()
    {
        cluster.Heal();
        cluster.Network = new NetworkConditions();
        cluster.Fabric.WatchLagProbability = 0;
        counts.Add("faults: watches held up", cluster.Fabric.WatchLags);
        counts.Add("faults: long turns", cluster.Simulation.Loops.Sum(static l => l.LongTurns));
        foreach (SimulatedNode node in cluster.Nodes)
            node.Resume();
    }

    private void StartLater(SimulatedNode node) =>
        cluster.Simulation.After(TimeSpan.FromMilliseconds(random.Next(6_500, 15_000)), () =>
        {
            if (node.IsRunning)
                return;
            node.Start();
            if (!node.Votes)
                OnStarted(node);
        });
}
