using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Testing;
using Paxtor.Tests.Processes;
using Paxtor.Transport;

namespace Paxtor.Tests.Names;

/// <summary>Nodes whose names an operator moves away for their maintenance, in virtual time.</summary>
public sealed class NameEvacuationTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    [Trait("Run", "Full")]
    public void CallsAndMessages_AreHandledOnce_WhileTheirNamesMove_AndNoneComesBack()
    {
        SimulatedCluster cluster = Start(1);
        SimulatedNode node = cluster["c1@sim"];
        SimulatedNode[] callers = [cluster["v1@sim"], node, cluster["c2@sim"]];
        const int Count = 300;
        Open(cluster, node, Count);
        int had = node.NameService!.Host.Count;
        Assert.InRange(had, 50, 150);
        Task[] work =
        [
            .. Enumerable
                .Range(0, Count)
                .Select(i =>
                {
                    SimulatedNode caller = callers[i % 3];
                    return caller.Run(async () =>
                    {
                        IDrawer drawer = caller.Names.Get<IDrawer>(i);
                        for (int n = 1; n <= 40; n++)
                        {
                            await caller.Delay(TimeSpan.FromMilliseconds(i * 7 % 100));
                            Assert.Equal(n, await drawer.PutAsync());
                        }
                    });
                }),
        ];
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(0.5));
        Task<int> moved = Move(callers[0], "c1");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.Equal(had, moved.Result);
        Assert.Equal(0, node.NameService.Host.Count);
        Assert.True(cluster.Simulation.RunUntil(() => work.All(static w => w.IsCompleted), Minute));
        Assert.All(work, static w => Assert.True(w.IsCompletedSuccessfully, w.Exception?.ToString()));
        Assert.True(callers[0].NameService!.Members.Find("c1@sim")!.KeepsOutNames);

        // Neither new names nor the balancer bring any.
        Open(cluster, node, Count * 2);
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(10));
        Assert.Equal(0, node.NameService.Host.Count);

        Task takes = Take(callers[0], "c1@sim");
        Assert.True(cluster.Simulation.RunUntil(() => takes.IsCompleted, Minute));
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(5));
        Assert.False(callers[0].NameService!.Members.Find("c1@sim")!.KeepsOutNames);
        Assert.InRange(node.NameService.Host.Count, 100, 300);
    }

    [Fact]
    public void ProcessWithATie_Moves_AndARunningHandlerReplies()
    {
        SimulatedCluster cluster = Start(2);
        SimulatedNode node = cluster["c1@sim"];
        SimulatedNode other = cluster["v1@sim"];
        string[] ties = ["lock", "timer", "monitor", "link"];
        Board board = new();
        Open(cluster, node, 60);
        int[] here = [];
        SimulatedNameTests.Run(cluster, other, async () =>
        {
            List<int> found = [];
            for (int i = 0; i < 60; i++)
            {
                if ((await other.Names.Get<IDrawer>(i).SelfAsync()).Node == node.Name)
                    found.Add(i);
            }

            here = [.. found];
            for (int i = 0; i < ties.Length; i++)
                await other.Names.Get<IDrawer>(here[i]).TieAsync(ties[i]);
        });
        Task passing = other.Run(async () =>
            await other
                .Processes.Get<IDrawer>(
                    other.Names.Name<IDrawer>(here[^1]),
                    new CallOptions { Timeout = TimeSpan.FromSeconds(20) }
                )
                .PassAsync(board.Id)
        );
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(0.5));
        Task<int> moved = Move(other, "c1");
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(8));
        Assert.False(moved.IsCompleted || passing.IsCompleted);
        Assert.Equal(1, node.NameService!.Host.Count);
        board.Open("gate");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted && passing.IsCompleted, Minute));
        Assert.True(passing.IsCompletedSuccessfully, passing.Exception?.ToString());
        Assert.Equal(here.Length, moved.Result);
    }

    [Fact]
    public void NodeThatDiesMeanwhile_IsNamed_AndItsNamesStartElsewhere()
    {
        SimulatedCluster cluster = Start(3);
        SimulatedNode other = cluster["v1@sim"];
        Open(cluster, other, 600);
        Board board = new();
        _ = other.Run(async () =>
        {
            for (int i = 0; i < 600; i++)
                _ = other.Names.Get<IDrawer>(i).PassAsync(board.Id).AsTask();
            await Task.CompletedTask;
        });
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(0.2));
        Task<int> moved = Move(other, "c1");
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(moved.IsCompleted);
        cluster["c1@sim"].Kill();
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.Contains("c1@sim", Assert.IsType<NodeUnreachableException>(moved.Exception!.InnerException).Message);
        board.Open("gate");
        cluster["c1@sim"].Start();
        cluster.Simulation.RunFor(Minute);
        Open(cluster, other, 600);
        Assert.Equal(600, cluster.Nodes.Sum(static n => n.NameService!.Host.Count));
        Assert.False(other.NameService!.Members.Find("c1@sim")!.KeepsOutNames);
    }

    [Fact]
    public void NamesThatNoOtherNodeCanHave_StayAndWork_UntilOneCan()
    {
        SimulatedCluster cluster = Start(4, "v1@sim");
        SimulatedNode node = cluster["v1@sim"];
        Open(cluster, node, 20);
        Task<int> moved = Move(node, "v1");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.Contains(
            "20 actors remain on v1@sim, because no other node accepts them: drawer.v1.",
            Assert.IsType<ContractException>(moved.Exception!.InnerException).Message
        );
        Open(cluster, node, 30);
        Assert.Equal(30, node.NameService!.Host.Count);

        cluster["c1@sim"].Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        Open(cluster, node, 60);
        Assert.Equal(30, node.NameService.Host.Count);
        moved = Move(cluster["c1@sim"], "v1");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.Equal(30, moved.Result);

        // The only other node dies, so this one takes names again.
        cluster["c1@sim"].Kill(NodeEndKind.Machine);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(15));
        Open(cluster, node, 60);
        Assert.Equal(60, node.NameService.Host.Count);
    }

    /// <summary>The credential of the only other node is for other keys.</summary>
    [Fact]
    public void NamesThatOtherNodesMayNotHave_ComeBackAndWork()
    {
        SimulatedCluster cluster = Start(7, "v1@sim", "c1@sim");
        SimulatedNode node = cluster["v1@sim"];
        cluster["c1@sim"].NameService!.Host.Access = new PeerAccess(AccessRole.Member, ["others/"]);
        SimulatedNameTests.Run(cluster, node, async () =>
            await node.Names.Permanent.EnsureStartedAsync("permanent", ProcessSpec.For<Other>())
        );
        Open(cluster, node, 20);
        Assert.Equal(21, node.NameService!.Host.Count);

        Task<int> moved = Move(node, "v1");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.True(cluster.Simulation.RunUntil(() => node.NameService.Host.Count == 1, Minute));
        Open(cluster, node, 20);
        Assert.Equal(21, node.NameService.Host.Count);

        // Now it may have them.
        cluster["c1@sim"].NameService!.Host.Access = PeerAccess.Full;
        moved = Move(node, "v1");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.Equal((21, 0), (moved.Result, node.NameService.Host.Count));
    }

    [Fact]
    public void MoreNamesThanCanMoveAtOnce_AllMove()
    {
        SimulatedCluster cluster = Start(6, "v1@sim");
        SimulatedNode node = cluster["v1@sim"];
        Open(cluster, node, 600);
        cluster["c1@sim"].Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        Task<int> moved = Move(node, "v1");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.Equal(600, moved.Result);
    }

    [Fact]
    public void UnknownNode_IsNamed()
    {
        SimulatedCluster cluster = Start(5);
        Task<int> moved = Move(cluster["c1@sim"], "c9");
        Assert.True(cluster.Simulation.RunUntil(() => moved.IsCompleted, Minute));
        Assert.Contains("No node named c9 has a session", moved.Exception!.InnerException!.Message);
    }

    private static Task<int> Move(SimulatedNode by, string node) =>
        by.Loop!.RunOnLoopAsync(() => by.Commands!.MoveNamesAsync(node));

    private static Task Take(SimulatedNode by, string node) =>
        by.Loop!.RunOnLoopAsync(() => by.Commands!.TakeNamesAsync(node));

    /// <summary>Starts a process for each key.</summary>
    private static void Open(SimulatedCluster cluster, SimulatedNode node, int count) =>
        SimulatedNameTests.Run(cluster, node, async () =>
        {
            foreach (int[] some in Enumerable.Range(0, count).Chunk(100))
                await Task.WhenAll(some.Select(i => node.Names.Get<IDrawer>(i).SelfAsync().AsTask()));
        });

    private static SimulatedCluster Start(int seed, params string[] nodes)
    {
        SimulatedCluster cluster = new(
            new Simulation(seed),
            new SimulatedClusterOptions { Voters = 1, Processes = new ProcessOptions().Add<Drawer>().Add<Other>() }
        );
        string[] started = nodes.Length > 0 ? nodes : ["v1@sim", "c1@sim", "c2@sim"];
        foreach (string node in started)
            cluster[node].Start();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => started.All(n => cluster[n].ProcessRuntime!.Remoting!.Members.Count == started.Length),
                TimeSpan.FromSeconds(30)
            )
        );
        return cluster;
    }
}
