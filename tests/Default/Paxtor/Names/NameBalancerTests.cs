using Paxtor.Testing;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>Names that move to nodes with fewer, in virtual time.</summary>
public sealed class NameBalancerTests
{
    [Fact]
    [Trait("Run", "Full")]
    public void NewNode_GetsItsShare_AfterAMinute_AndNothingMovesBack()
    {
        SimulatedCluster cluster = Start(1);
        SimulatedNode node = cluster["c1@sim"];
        SimulatedNode late = cluster["c2@sim"];
        const int Count = 3_000;
        Open(cluster, node, Count);
        late.Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(59));
        Assert.Equal(0, late.NameService!.Host.Count);
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(3));
        Assert.All(cluster.Nodes, static n => Assert.InRange(n.NameService!.Host.Count, 900, 1_100));
        Assert.Equal(Count, cluster.Nodes.Sum(static n => n.NameService!.Host.Count));
        long moves = Moves(cluster);
        Assert.InRange(moves, 900, 1_100);
        cluster.Simulation.RunFor(TimeSpan.FromHours(1));
        Assert.Equal(moves, Moves(cluster));
    }

    [Fact]
    [Trait("Run", "Full")]
    public void CallsAndMessages_AreHandledOnce_WhileTheirNamesMove()
    {
        SimulatedCluster cluster = Start(2);
        SimulatedNode[] callers = [cluster["v1@sim"], cluster["c1@sim"]];
        const int Count = 300;
        Open(cluster, callers[0], Count);
        cluster["c2@sim"].Start();
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(50));
        Task[] work =
        [
            .. Enumerable
                .Range(0, Count)
                .Select(i =>
                {
                    SimulatedNode node = callers[i / 2 % 2];
                    return node.Run(async () =>
                    {
                        IDrawer drawer = node.Names.Get<IDrawer>(i);
                        for (int n = 1; n <= 40; n += 2)
                        {
                            await node.Delay(TimeSpan.FromMilliseconds(1_000 + (i * 7 % 1_000)));
                            Assert.Equal(n, await drawer.PutAsync());
                            if (i % 2 == 0)
                                await drawer.PutAsync();
                            else
                                await drawer.SendAsync();
                        }
                    });
                }),
        ];
        Assert.True(cluster.Simulation.RunUntil(() => work.All(static w => w.IsCompleted), TimeSpan.FromMinutes(3)));
        Assert.All(work, static w => Assert.True(w.IsCompletedSuccessfully, w.Exception?.ToString()));
        Assert.InRange(Moves(cluster), 50, 150);
    }

    [Fact]
    public void ProcessWithATieToItsNode_OrWithWork_Stays()
    {
        SimulatedCluster cluster = Start(3);
        SimulatedNode node = cluster["c1@sim"];
        string[] ties = ["lock", "timer", "monitor", "link", "message"];
        Board board = new();
        Pid[] before = new Pid[ties.Length];
        SimulatedNameTests.Run(cluster, node, async () =>
        {
            for (int i = 0; i < ties.Length; i++)
            {
                IDrawer drawer = node.Names.Get<IDrawer>(ties[i]);
                before[i] = await drawer.SelfAsync();
                if (ties[i] == "message")
                    _ = drawer.PassAsync(board.Id);
                else
                    await drawer.TieAsync(ties[i]);
            }
        });
        cluster["c2@sim"].Start();
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(5));
        Assert.Equal(0, Moves(cluster));
        board.Open("gate");
        SimulatedNameTests.Run(cluster, node, async () =>
        {
            for (int i = 0; i < ties.Length; i++)
                Assert.Equal(before[i], await node.Names.Get<IDrawer>(ties[i]).SelfAsync());
            foreach (string tie in ties)
                await node.Names.Get<IDrawer>(tie).TieAsync("none");
        });
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(5));
        Assert.InRange(Moves(cluster), 1, 2);
    }

    /// <summary>
    /// A node that sends one-way messages does not learn whether they arrived. So their processes do not move.
    /// </summary>
    [Fact]
    public void ProcessThatGetsMessagesOfAnotherNode_Stays_UntilTheyEnd()
    {
        SimulatedCluster cluster = Start(6);
        SimulatedNode node = cluster["c1@sim"];
        SimulatedNode other = cluster["v1@sim"];
        const int Count = 40;
        const int Messages = 20;
        Open(cluster, node, Count);
        int before = other.NameService!.Host.Count;
        cluster["c2@sim"].Start();
        Task sending = node.Run(async () =>
        {
            for (int n = 0; n < Messages; n++)
            {
                for (int i = 0; i < Count; i++)
                    await node.Names.Get<IDrawer>(i).SendAsync();
                await node.Delay(TimeSpan.FromSeconds(20));
            }
        });
        Assert.True(cluster.Simulation.RunUntil(() => sending.IsCompleted, TimeSpan.FromMinutes(10)));
        Assert.Equal(0, other.NameService.Metrics.Moves);
        Assert.InRange(node.NameService!.Metrics.Moves, 1, Count - before);
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(15));
        Assert.InRange(other.NameService.Metrics.Moves, 1, before);
        SimulatedNameTests.Run(cluster, node, async () =>
        {
            for (int i = 0; i < Count; i++)
                Assert.Equal(Messages + 1, await node.Names.Get<IDrawer>(i).PutAsync());
        });
    }

    [Fact]
    public void ClassThatStays_OrHasAPlacementRule_DoesNotMove()
    {
        foreach (
            Action<NameOptions> configure in new Action<NameOptions>[]
            {
                static o => o.Stays = true,
                static o => o.Placement = static c => c[0],
            }
        )
        {
            SimulatedCluster cluster = Start(4, configure);
            Open(cluster, cluster["c1@sim"], 50);
            cluster["c2@sim"].Start();
            cluster.Simulation.RunFor(TimeSpan.FromMinutes(5));
            Assert.Equal(0, Moves(cluster));
        }
    }

    [Fact]
    public void NodeThatCannotStartThem_GetsFew()
    {
        SimulatedCluster cluster = Start(5);
        SimulatedNode node = cluster["c1@sim"];
        const int Count = 300;
        Board board = new();
        SimulatedNameTests.Run(cluster, node, async () =>
        {
            for (int i = 0; i < Count; i++)
                await node.Names.Get<IFussy>((board.Id, i)).CountAsync();
        });
        cluster["c2@sim"].Start();
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(30));
        Assert.InRange(board.Lines.Count, 1, 60);
        Assert.InRange(cluster.Nodes.Sum(static n => n.NameService!.Host.Count), Count - 60, Count);
    }

    /// <summary>The emptiest node does not get all new names, which are the busy ones.</summary>
    [Fact]
    public void NewNames_GoToTheEmptierOfTwoNodes()
    {
        for (int seed = 10; seed < 15; seed++)
        {
            SimulatedCluster cluster = Start(seed);
            SimulatedNode node = cluster["c1@sim"];
            Open(cluster, node, 600);
            Assert.InRange(node.NameService!.Host.Count, 270, 330);
            cluster["c2@sim"].Start();
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
            SimulatedNameTests.Run(cluster, node, async () =>
            {
                for (int i = 1_000; i < 1_150; i++)
                    await node.Names.Get<IDrawer>(i).SelfAsync();
            });
            Assert.InRange(cluster["c2@sim"].NameService!.Host.Count, 75, 125);
        }
    }

    private static long Moves(SimulatedCluster cluster) => cluster.Nodes.Sum(static n => n.NameService!.Metrics.Moves);

    /// <summary>Starts a process for each key.</summary>
    private static void Open(SimulatedCluster cluster, SimulatedNode node, int count) =>
        SimulatedNameTests.Run(cluster, node, async () =>
        {
            foreach (int[] some in Enumerable.Range(0, count).Chunk(100))
                await Task.WhenAll(some.Select(i => node.Names.Get<IDrawer>(i).SelfAsync().AsTask()));
        });

    /// <summary>Starts a cluster without its last node, c2@sim.</summary>
    private static SimulatedCluster Start(int seed, Action<NameOptions>? configure = null)
    {
        SimulatedCluster cluster = new(
            new Simulation(seed),
            new SimulatedClusterOptions
            {
                Voters = 1,
                Processes = new ProcessOptions().Add<Drawer>(configure).Add<Other>().Add<Fussy>(),
            }
        );
        cluster["v1@sim"].Start();
        cluster["c1@sim"].Start();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => cluster["c1@sim"].ProcessRuntime!.Remoting!.Members.Count == 2,
                TimeSpan.FromSeconds(30)
            )
        );
        return cluster;
    }
}
