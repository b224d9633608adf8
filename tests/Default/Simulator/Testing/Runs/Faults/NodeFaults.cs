namespace Paxtor.Testing.Tests.Runs.Faults;

/// <summary>Kills, power cuts, pauses and restarts of nodes.</summary>
internal sealed class NodeFaults(RunState run, NodeKeeper keeper, Random random)
{
    private SimulatedCluster Cluster => run.Cluster;

    public void Happen()
    {
        SimulatedNode node = Cluster.Nodes[random.Next(Cluster.Nodes.Count)];
        switch (random.Next(9))
        {
            case 0 or 1:
                run.Counts.Add("faults: pauses");
                // From a hiccup to well beyond the life of a session.
                node.Pause(Cluster.Options.SessionTimeToLive * (2 * Math.Pow(random.NextDouble(), 3)));
                break;
            case 2 or 3:
                run.Counts.Add("faults: kills");
                keeper.Kill(node, NodeEndKind.Process);
                break;
            case 4 or 5:
                run.Counts.Add("faults: machine crashes");
                keeper.Kill(node, NodeEndKind.Machine);
                break;
            case 6:
                run.Counts.Add("faults: leaves");
                keeper.Leave(node);
                break;
            case 7:
                run.Counts.Add("faults: power cuts");
                // A rack without power: all voters, or most of them, at one moment.
                foreach (SimulatedNode voter in Cluster.Nodes.Where(n => n.Votes && random.Next(8) != 0))
                    keeper.Kill(voter, NodeEndKind.Machine);
                break;
            default:
                run.Counts.Add("faults: leader kills");
                keeper.Kill(run.Leader ?? node, random.Next(2) == 0 ? NodeEndKind.Process : NodeEndKind.Machine);
                break;
        }
    }

    /// <summary>
    /// One of two nodes between which a snapshot is on its way ends or stands still, or their connection breaks.
    /// </summary>
    public void HappenAmidSnapshot(SimulatedNode from, SimulatedNode to)
    {
        run.Counts.Add("faults: amid snapshots");
        SimulatedNode node = random.Next(2) == 0 ? from : to;
        switch (random.Next(4))
        {
            case 0:
                keeper.Kill(node, random.Next(2) == 0 ? NodeEndKind.Process : NodeEndKind.Machine);
                break;
            case 1:
                node.Pause(Cluster.Options.ElectionTimeout * (3 * random.NextDouble()));
                break;
            default:
                Cluster.Fabric.Break(from.Name, to.Name);
                break;
        }
    }

    /// <summary>
    /// Restarts the leader every few seconds, or cuts it off, so that none leads for as long as a session lives.
    /// </summary>
    public void DisturbLeaders(Random own)
    {
        if (keeper.Ended)
            return;
        if (run.Leader is { } leader)
        {
            run.Counts.Add("faults: restless leaders");
            if (own.Next(2) == 0)
            {
                keeper.Kill(leader, NodeEndKind.Process);
            }
            else
            {
                Cluster.Partition([leader.Name], [.. Cluster.Nodes.Where(n => n != leader).Select(static n => n.Name)]);
                run.Simulation.After(TimeSpan.FromSeconds(2), Cluster.Heal);
            }
        }

        run.Simulation.After(Cluster.Options.SessionTimeToLive * (0.5 + (0.5 * own.NextDouble())), () =>
            DisturbLeaders(own)
        );
    }

    /// <summary>
    /// Kills one owner of a lock after the other, as a job would that crashes each process that runs it.
    /// </summary>
    public void KillOwners(Random own)
    {
        if (keeper.Ended)
            return;
        SimulatedNode[] owners = [.. run.Ledger.Holders.Distinct()];
        if (owners.Length > 0)
        {
            run.Counts.Add("faults: owners killed");
            keeper.Kill(owners[own.Next(owners.Length)], NodeEndKind.Process);
        }

        run.Simulation.After(TimeSpan.FromSeconds(Math.Pow(own.NextDouble(), 2) * 4), () => KillOwners(own));
    }

    public void End()
    {
        keeper.Ended = true;
        foreach (SimulatedNode node in Cluster.Nodes)
        {
            node.Resume();
            keeper.Start(node);
        }
    }
}
