using Paxtor.Quorum.Wire;
using Paxtor.Sessions;
using Paxtor.Testing;

namespace Paxtor.Tests.Processes.Members;

/// <summary>A lock and an idle node cost the same with any number of nodes, and a join one frame for each.</summary>
[Trait("Run", "Full")]
public sealed class ManyNodesTests(ITestOutputHelper output)
{
    private const int LateNodes = 10;
    private const int Pairs = 200;

    /// <summary>A multiple of the intervals of statuses and renewals, so that each window has equally many.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    [Fact]
    public void Costs_With150Clients_AreWithinTheFixedBounds() => Check(150);

    [Fact]
    [Trait("Run", "Long")]
    public void Costs_With1000Clients_AreWithinTheFixedBounds() => Check(1_000);

    private void Check(int count)
    {
        Crowd crowd = new(count + LateNodes);
        SimulatedNode[] clients = crowd.Clients[..count];
        Costs start = crowd.Measure(() => Array.ForEach(clients, static c => c.Start()));
        Assert.All(clients, static c => Assert.True(Crowd.HasSession(c)));
        Costs idle = crowd.Measure(static () => { });
        Costs joins = crowd.Measure(() => crowd.Spread(LateNodes, i => crowd.Clients[count + i].Start()));
        Assert.All(crowd.Clients, static c => Assert.True(Crowd.HasSession(c)));
        Costs calm = crowd.Measure(static () => { });
        List<Task> done = [];
        Costs pairs = crowd.Measure(() => crowd.Spread(Pairs, i => done.Add(Pair(clients[i * 37 % count], i))));
        Assert.Equal(Pairs, done.Count(static d => d.IsCompletedSuccessfully));
        Session?[] sessions = Array.ConvertAll(crowd.Clients, Crowd.SessionOf);
        Costs failover = crowd.Measure(crowd.KillLeader);
        Assert.Equal(sessions, crowd.Clients.Select(Crowd.SessionOf));

        // A new node reads all members, once to check their protocols and once for its list, and
        // each of them is told of it. The check takes a request and a reply for each further page of members.
        int pageFrames = count / 100;
        AssertAtMost("start with all others", start / count, frames: 70 + count, bytes: 300 * count);
        AssertAtMost("later join", (joins - idle) / LateNodes, frames: 40 + count + pageFrames, bytes: 400 * count);
        AssertAtMost("lock and release", (pairs - calm) / Pairs, frames: 5.1, bytes: 460);
        AssertAtMost("10 s of a node with a failover", failover / count, frames: 16, bytes: 500);
        Costs second = idle / count / Window.TotalSeconds;
        AssertAtMost("second of an idle node", second, frames: 0.62, bytes: 16);
        Assert.InRange(second.Statuses, 5.9, 6.1);
        Assert.InRange(second.Events, 1, 23);
    }

    private void AssertAtMost(string what, Costs costs, double frames, double bytes)
    {
        output.WriteLine($"{what}: {costs.Frames:F2} frames, {costs.Bytes:F0} bytes");
        Assert.True(costs.Frames > 0 && costs.Frames <= frames && costs.Bytes <= bytes, $"{what}: {costs}");
    }

    private static Task Pair(SimulatedNode node, int key) =>
        node.Run(async () => await (await node.Locks.AcquireAsync(key)).DisposeAsync());

    /// <param name="Statuses">The status frames of voters.</param>
    /// <param name="Frames">The other frames, except those of Raft.</param>
    /// <param name="Bytes">The size of those.</param>
    /// <param name="Events">The events of the simulation: turns of loops, timers and arrivals.</param>
    private sealed record Costs(double Statuses, double Frames, double Bytes, double Events)
    {
        public static Costs operator -(Costs a, Costs b) =>
            new(a.Statuses - b.Statuses, a.Frames - b.Frames, a.Bytes - b.Bytes, a.Events - b.Events);

        public static Costs operator /(Costs a, double by) =>
            new(a.Statuses / by, a.Frames / by, a.Bytes / by, a.Events / by);
    }

    /// <summary>Three running voters, and clients that declare no actors and have not started.</summary>
    private sealed class Crowd
    {
        private readonly SimulatedCluster cluster;
        private long statuses;
        private long frames;
        private long bytes;

        public Crowd(int clients)
        {
            cluster = new SimulatedCluster(
                new Simulation(1),
                new SimulatedClusterOptions { Clients = clients, Processes = new ProcessOptions() }
            );
            cluster.Fabric.OnDelivered = Count;
            Clients = [.. cluster.Nodes.Where(static n => !n.Votes)];
            SimulatedNode[] voters = [.. cluster.Nodes.Where(static n => n.Votes)];
            Array.ForEach(voters, static v => v.Start());
            Assert.True(cluster.Simulation.RunUntil(() => voters.All(HasSession), Window));
        }

        public SimulatedNode[] Clients { get; }

        private Costs Total => new(statuses, frames, bytes, cluster.Simulation.EventCount);

        public static Session? SessionOf(SimulatedNode node) => node.LockService!.Sessions.Valid;

        public static bool HasSession(SimulatedNode node) => SessionOf(node) is not null;

        public void KillLeader() => cluster[Clients[0].QuorumStore!.LeaderName].Kill();

        /// <summary>Returns the costs of the window that begins with an action.</summary>
        public Costs Measure(Action begin)
        {
            Costs before = Total;
            begin();
            cluster.Simulation.RunFor(Window);
            return Total - before;
        }

        /// <summary>Spreads actions over half a window, so that they share no frame.</summary>
        public void Spread(int count, Action<int> action)
        {
            foreach (int i in Enumerable.Range(0, count))
                cluster.Simulation.After(Window / 2 * i / count, () => action(i));
        }

        private void Count(byte[] frame)
        {
            if ((FrameKind)frame[0] == FrameKind.VoterStatus)
                statuses++;
            else if ((FrameKind)frame[0] != FrameKind.Raft)
                (frames, bytes) = (frames + 1, bytes + frame.Length);
        }
    }
}
