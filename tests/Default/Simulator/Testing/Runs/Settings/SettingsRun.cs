using Paxtor.Quorum.Membership;
using Paxtor.Testing.Disks;

namespace Paxtor.Testing.Tests.Runs.Settings;

/// <summary>
/// One simulated run: an operator's mistake has left several clusters behind one list of voters. Nodes with that list
/// compete for a lock, while they restart and are partitioned, so that any voter may be the first or only one to
/// answer. The lock never has two owners, and its tokens grow. After the documented remedy, every node gets it.
/// </summary>
internal sealed class SettingsRun
{
    private static readonly string[] Three = ["v1@sim", "v2@sim", "v3@sim"];
    private static readonly string[] Others = ["s1@sim", "s2@sim", "s3@sim"];

    private readonly Random random;
    private readonly SimulatedCluster cluster;
    private readonly RunCounts counts = new();

    /// <summary>The nodes that compete for the lock whenever they run.</summary>
    private readonly List<SimulatedNode> competitors = [];
    private readonly HashSet<string> served = new(StringComparer.Ordinal);
    private (SimulatedNode Node, long Incarnation, LockHandle Handle)? owner;

    private SettingsRun(int seed, Action<string>? listener)
    {
        random = new Random(seed);
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        cluster = new SimulatedCluster(
            simulation,
            new SimulatedClusterOptions
            {
                HasActors = false,
                Clients = 3,
                Spares = 3,
                SessionTimeToLive = TimeSpan.FromSeconds(4),
            }
        );
    }

    private IEnumerable<SimulatedNode> Clients => cluster.Nodes.Where(static n => !n.Votes);

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null)
    {
        SettingsRun? run = null;
        try
        {
            run = new SettingsRun(seed, listener);
            Action[] mistakes = [run.KeepSingles, run.FoundAgain, run.MixClusters];
            mistakes[(uint)seed % mistakes.Length]();
            run.AwaitService();
            Simulation simulation = run.cluster.Simulation;
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, run.counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, run?.cluster.Simulation, nameof(SettingsSeedsTests));
        }
    }

    /// <summary>Some of three nodes ran with <c>single</c>, and keep their directories with the right list.</summary>
    private void KeepSingles()
    {
        SimulatedNode[] kept = [.. Shuffled(Three).Take(1 + random.Next(3)).Select(name => cluster[name])];
        counts.Add("directories of single nodes", kept.Length);
        foreach (SimulatedNode node in kept)
        {
            Configure(node, node.Name);
            node.Start();
            Await(() => node.QuorumStore!.HasQuorum, $"{node.Name} to found a cluster");
            node.Kill();
            Configure(node, Three);
        }

        competitors.AddRange(Three.Select(name => cluster[name]).Concat(Clients));
        Disturb(competitors);
        foreach (SimulatedNode node in kept[1..])
        {
            Empty(node);
            Start(node);
        }

        SetVoters(kept[0], Three);
    }

    /// <summary>A node has grown to three voters, is given <c>single</c> again, and loses its disk.</summary>
    private void FoundAgain()
    {
        SimulatedNode first = cluster[Three[random.Next(3)]];
        Configure(first, first.Name);
        first.Start();
        Await(() => first.QuorumStore!.HasQuorum, $"{first.Name} to found a cluster");
        first.Kill();
        Configure(first, Three);
        first.Start();
        competitors.AddRange(Three.Select(name => cluster[name]).Where(n => n != first).Concat(Clients));
        competitors.ForEach(Start);
        SetVoters(first, Three);
        AwaitService();

        counts.Add("clusters founded again");
        Configure(first, first.Name);
        Empty(first);
        Disturb([first, .. competitors]);
        Configure(first, Three);
        Empty(first);
        first.Start();
    }

    /// <summary>Two clusters of three voters work, and the clients name voters of both.</summary>
    private void MixClusters()
    {
        foreach (string name in Others)
            Configure(cluster[name], Others);
        SimulatedNode[] voters = [.. Three.Concat(Others).Select(name => cluster[name])];
        foreach (SimulatedNode voter in voters)
            voter.Start();
        Await(() => voters.All(static v => v.QuorumStore!.HasQuorum), "both clusters to be formed");

        int ours = 2 + random.Next(2);
        string[] mixed = [.. Shuffled(Three).Take(ours), .. Shuffled(Others).Take(1 + random.Next(ours))];
        counts.Add("mixed lists");
        competitors.AddRange(Clients);
        foreach (SimulatedNode client in competitors)
            Configure(client, Shuffled(mixed));
        Disturb([.. voters, .. competitors]);
        foreach (SimulatedNode client in competitors)
        {
            client.Kill();
            Configure(client, Three);
            Start(client);
        }
    }

    /// <summary>Starts, kills and partitions nodes for a while. Afterwards all of them run and are connected.</summary>
    private void Disturb(IReadOnlyList<SimulatedNode> nodes)
    {
        for (int step = 0; step < 12; step++)
        {
            if (random.Next(3) == 0)
            {
                cluster.Heal();
                ILookup<int, string> sides = nodes.ToLookup(_ => random.Next(2), static n => n.Name);
                cluster.Partition([.. sides[0]], [.. sides[1]]);
            }

            foreach (SimulatedNode node in nodes)
            {
                if (random.Next(6) == 0)
                    node.Kill(random.Next(2) == 0 ? NodeEndKind.Process : NodeEndKind.Machine);
                if (random.Next(2) == 0)
                    Start(node);
            }

            cluster.Simulation.RunFor(TimeSpan.FromSeconds(3 * random.NextDouble()));
        }

        cluster.Heal();
        foreach (SimulatedNode node in nodes)
            Start(node);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
    }

    private void Start(SimulatedNode node)
    {
        if (node.IsRunning)
            return;
        node.Start();
        if (!competitors.Contains(node))
            return;
        node.Run(() => CompeteAsync(node));
    }

    private async Task CompeteAsync(SimulatedNode node)
    {
        while (true)
        {
            await using LockHandle handle = await node.Locks.AcquireAsync("lock");
            if (handle.IsHeld)
                OnGranted(node, handle);
            await node.Delay(TimeSpan.FromMilliseconds(400));
        }
    }

    private void OnGranted(SimulatedNode node, LockHandle handle)
    {
        if (owner is var (last, incarnation, before))
        {
            if (last.IsRunning && last.Incarnation == incarnation && before.IsHeld)
                Fail($"Two owners: {node.Name} got the lock while {last.Name} holds it.");
            else if (handle.Token <= before.Token)
                Fail($"Tokens do not grow: {node.Name} got {handle.Token} after {before.Token} of {last.Name}.");
        }

        owner = (node, node.Incarnation, handle);
        served.Add(node.Name);
        counts.Add("grants");
    }

    private void SetVoters(SimulatedNode voter, string[] names)
    {
        Await(() => voter.QuorumStore!.HasQuorum, $"{voter.Name} to serve");
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5)); // for the others to connect
        Task set = voter.Run(async () =>
        {
            MembershipView view = await voter.QuorumStore!.ExchangeMembersAsync(null);
            MembershipCommand command = new() { Voters = names, SeenIndex = view.Index };
            view = await voter.QuorumStore.ExchangeMembersAsync(voter.Voter!.Signer!.Sign(command));
            while (!view.IsReached)
            {
                await voter.Delay(TimeSpan.FromMilliseconds(200));
                view = await voter.QuorumStore.ExchangeMembersAsync(null);
            }
        });
        Await(() => set.IsCompleted, "the voters to change");
        set.GetAwaiter().GetResult();
    }

    private void AwaitService()
    {
        served.Clear();
        Await(() => served.Count == competitors.Count, "every node to own the lock once more");
    }

    private void Empty(SimulatedNode node)
    {
        node.Kill(NodeEndKind.Machine);
        node.ReplaceDisk(new SimulatedDisk($"/{node.Name}", cluster.Simulation.CreateRandom()));
    }

    private void Configure(SimulatedNode node, params string[] voters) => node.Quorum = cluster.AddressesOf(voters);

    private string[] Shuffled(string[] names) => [.. names.OrderBy(_ => random.Next())];

    private void Fail(string what) => cluster.Simulation.Fail(new SimulationException(what));

    private void Await(Func<bool> condition, string what)
    {
        if (!cluster.Simulation.RunUntil(condition, TimeSpan.FromMinutes(1)))
            throw new SimulationException($"In vain waited for {what}.");
    }
}
