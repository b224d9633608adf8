using Paxtor.Coordination;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Testing.Tests.Runs.Checks;

namespace Paxtor.Testing.Tests.Runs.Leases;

/// <summary>
/// One simulated run: no leader leads for as long as a lease lives. Clients renew their leases, often at the last
/// moment, and stop one after the other. No lease ends before its time to live, and those that are renewed no more all
/// end.
/// </summary>
internal sealed class LeaseRun
{
    /// <summary>Reigns after which every lease must have ended, whatever the seed.</summary>
    private const int ReignsMax = 60;

    private readonly Random random;
    private readonly SimulatedCluster cluster;
    private readonly LeaseLives lives;
    private readonly RunCounts counts = new();
    private readonly List<Holder> holders = [];

    private LeaseRun(int seed, Action<string>? listener)
    {
        random = new Random(seed);
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        cluster = new SimulatedCluster(
            simulation,
            new SimulatedClusterOptions
            {
                HasActors = false,
                Voters = random.Next(4) == 0 ? 1 : 3,
                SnapshotEntries = 30,
                SnapshotTailEntries = 5,
            }
        )
        {
            OnVoterMade = OnVoterMade,
        };
        int step = random.Next(1, 8);
        cluster.AdjustVoter = options => options with { LeaseKeysPerStep = step };
        lives = new LeaseLives(simulation, clocksKeepBound: true, driftMax: 0);
    }

    private SimulatedNode? Leader =>
        cluster
            .Nodes.Where(static n =>
                n is { IsRunning: true, Voter.Status: { Role: VoterRole.Leader, HasQuorum: true } }
            )
            .MaxBy(static n => n.Voter!.Status.Term);

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null)
    {
        LeaseRun? run = null;
        try
        {
            run = new LeaseRun(seed, listener);
            run.Execute();
            Simulation simulation = run.cluster.Simulation;
            run.counts.Add("leases expired", run.lives.Expired);
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, run.counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, run?.cluster.Simulation, nameof(LeaseSeedsTests));
        }
    }

    private void Execute()
    {
        cluster.Start();
        WaitForLeader();
        SimulatedNode client = cluster["c1@sim"];
        for (int i = 1; i <= 5; i++)
        {
            Holder holder = new(new LeaseId(i), TimeSpan.FromSeconds(random.Next(6, 13)), Renewals: random.Next(8));
            holders.Add(holder);
            Random own = new(random.Next());
            client.Run(() => HoldAsync(client, holder, own));
        }

        for (int reign = 0; reign < ReignsMax && holders.Exists(static h => !h.HasEnded); reign++)
            Reign();
        Check(holders.TrueForAll(static h => h.HasEnded), "leases live on, though no client has renewed them for long");
    }

    /// <summary>A leader leads for less than the shortest time to live, and then something happens to it.</summary>
    private void Reign()
    {
        SimulatedNode leader = WaitForLeader();
        TimeSpan begun = cluster.Simulation.Now;
        TimeSpan length = TimeSpan.FromSeconds(3 + (2.5 * random.NextDouble()));
        cluster.Simulation.RunFor(length);
        if (ReferenceEquals(Leader, leader))
            CheckBound(begun, length);
        counts.Add("leaders disturbed");
        switch (random.Next(4))
        {
            case 0 when cluster.Options.Voters > 1:
                cluster.Partition(
                    [leader.Name],
                    [.. cluster.Nodes.Select(static n => n.Name).Where(n => n != leader.Name)]
                );
                cluster.Simulation.After(TimeSpan.FromSeconds(2), cluster.Heal);
                cluster.Simulation.RunFor(TimeSpan.FromSeconds(1.5));
                break;
            case 1:
                TimeSpan pause = TimeSpan.FromSeconds(1 + random.NextDouble());
                leader.Pause(pause);
                cluster.Simulation.RunFor(pause);
                break;
            default:
                leader.Kill(random.Next(2) == 0 ? NodeEndKind.Process : NodeEndKind.Machine);
                cluster.Simulation.After(TimeSpan.FromSeconds(1 + random.NextDouble()), leader.Start);
                break;
        }
    }

    /// <summary>
    /// Most of the time that leaders led counts for a lease that is renewed no more. What passes between the last
    /// checkpoint and the end of a reign may be lost.
    /// </summary>
    private void CheckBound(TimeSpan begun, TimeSpan length)
    {
        foreach (Holder holder in holders)
        {
            if (holder.HasEnded || holder.StoppedAt > begun)
                continue;
            holder.Led += length - TimeSpan.FromSeconds(1.5);
            Check(
                holder.Led < holder.TimeToLive + TimeSpan.FromSeconds(1.5),
                $"Lease {holder.Lease} of {holder.TimeToLive} lives on: leaders have led for more than {holder.Led} since its last renewal"
            );
        }
    }

    private SimulatedNode WaitForLeader()
    {
        Check(cluster.Simulation.RunUntil(() => Leader is not null, TimeSpan.FromSeconds(30)), "there is no leader");
        return Leader!;
    }

    /// <summary>A client: renews its lease some times, up to the last moment, and then never again.</summary>
    private async Task HoldAsync(SimulatedNode node, Holder holder, Random own)
    {
        ICoordinationStore store = node.Store!;
        TimeSpan sent = cluster.Simulation.Now;
        lives.Renewed(holder.Lease, sent, await store.GrantLeaseAsync(holder.Lease, holder.TimeToLive));
        for (int i = 0; i < 6; i++)
            await store.CommitAsync(
                Transaction.Of(Operation.Put(StoreKey.FromText($"{holder.Lease}/{i}"), default, holder.Lease))
            );
        for (int i = 0; i < holder.Renewals; i++)
        {
            await node.Delay(holder.TimeToLive * own.NextDouble());
            sent = cluster.Simulation.Now;
            try
            {
                lives.Renewed(holder.Lease, sent, await store.KeepAliveAsync(holder.Lease));
                counts.Add("renewals answered");
            }
            catch (NoQuorumException)
            {
                counts.Add("renewals without a quorum");
            }
            catch (LeaseNotFoundException)
            {
                counts.Add("renewals too late");
                break;
            }
        }

        holder.StoppedAt = cluster.Simulation.Now;
    }

    /// <summary>Sees each lease come and go in the state of a voter.</summary>
    private void OnVoterMade(SimulatedNode node, QuorumVoter voter)
    {
        HashSet<LeaseId> seen = [];
        voter.Applied = (_, _) =>
        {
            foreach (Holder holder in holders)
            {
                if (voter.Machine.FindLease(holder.Lease) is not null)
                {
                    seen.Add(holder.Lease);
                }
                else if (seen.Remove(holder.Lease) && !holder.HasEnded)
                {
                    holder.HasEnded = true;
                    lives.Ended(holder.Lease);
                }
            }
        };
    }

    private static void Check(bool holds, string what)
    {
        if (!holds)
            throw new SimulationException(what + ".");
    }

    private sealed record Holder(LeaseId Lease, TimeSpan TimeToLive, int Renewals)
    {
        /// <summary>When its client asked for the last time.</summary>
        public TimeSpan StoppedAt { get; set; } = TimeSpan.MaxValue;

        /// <summary>For how long leaders have led since, as far as it must count.</summary>
        public TimeSpan Led { get; set; }

        public bool HasEnded { get; set; }
    }
}
