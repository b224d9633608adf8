using System.Runtime.CompilerServices;
using Paxtor.Processes;
using Paxtor.Testing;
using Paxtor.Tests.Names;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>What nodes, processes and references leave behind once they are gone: nothing.</summary>
[Trait("Run", "Full")]
public sealed class LeftoverTests
{
    private readonly Board board = new();

    [Fact]
    public void MessagesThroughManyReferences_LeaveOneMonitor()
    {
        SimulatedCluster cluster = Start();
        SimulatedNode node = cluster["c1@sim"];
        ProcessRef name = node.Names.Name(
            "cart",
            ProcessSpec.For<Counter>(board.Id, ""),
            options: new NameOptions { Placement = SimulatedNameTests.Prefer("c2@sim") }
        );
        Pid pid = default;
        Run(cluster, node, async () =>
        {
            pid = await node.Processes.Get<ICounter>(name).SelfAsync();
            for (int i = 0; i < 200; i++)
                node.Processes.Get<ICounter>(name).Note("noted");
        });
        Assert.True(
            cluster.Simulation.RunUntil(
                () => board.Lines.Count(static l => l == "noted") == 200,
                TimeSpan.FromSeconds(10)
            )
        );
        ProcessRuntime there = cluster["c2@sim"].ProcessRuntime!;
        Assert.Equal(1, there.Find(pid)!.Monitors.Counts.Others);
        Assert.Equal("1 waits for exits", node.ProcessRuntime!.Leftovers);

        Run(cluster, node, async () => await node.Processes.Get<ICounter>(name).ExitAsync(null));
        Assert.True(
            cluster.Simulation.RunUntil(
                () => node.ProcessRuntime!.Leftovers.Length + there.Leftovers.Length == 0,
                TimeSpan.FromSeconds(10)
            )
        );
    }

    /// <summary>
    /// The next message finds the process again after a connection was lost, though its monitor has reported that.
    /// </summary>
    [Fact]
    public void Message_AfterALostConnection_ReachesTheProcessThatLivesOn()
    {
        SimulatedCluster cluster = Start();
        SimulatedNode node = cluster["c1@sim"];
        ProcessRef name = node.Names.Name(
            "cart",
            ProcessSpec.For<Counter>(board.Id, ""),
            options: new NameOptions { Placement = SimulatedNameTests.Prefer("c2@sim") }
        );
        ICounter first = node.Processes.Get<ICounter>(name);
        ICounter second = node.Processes.Get<ICounter>(name);
        Run(cluster, node, async () =>
        {
            await first.AddAsync(1);
            await second.AddAsync(1);
            first.Note("one");
            second.Note("two");
        });
        Assert.True(
            cluster.Simulation.RunUntil(
                () => board.Lines.Contains("one") && board.Lines.Contains("two"),
                TimeSpan.FromSeconds(10)
            )
        );
        cluster.Partition(["c1@sim"], ["c2@sim"]);
        Assert.True(
            cluster.Simulation.RunUntil(() => node.ProcessRuntime!.Leftovers.Length == 0, TimeSpan.FromSeconds(30))
        );
        cluster.Heal();
        Run(cluster, node, () =>
        {
            first.Note("three");
            second.Note("four");
            return Task.CompletedTask;
        });
        Assert.True(
            cluster.Simulation.RunUntil(
                () => board.Lines.Contains("three") && board.Lines.Contains("four"),
                TimeSpan.FromSeconds(10)
            )
        );
        Assert.Equal(1, board.Lines.Count(static l => l.StartsWith("started", StringComparison.Ordinal)));
    }

    [Fact]
    public void NodeThatMonitoredAProcess_IsForgottenWithItsConnection()
    {
        SimulatedCluster cluster = Start();
        SimulatedNode node = cluster["c1@sim"];
        Pid pid = default;
        Run(cluster, node, async () => pid = await node.Processes.StartAsync(ProcessSpec.For<Watcher>(board.Id, true)));
        Task waits = cluster["c2@sim"].Run(async () => await cluster["c2@sim"].Processes.WaitForExitAsync(pid));
        Assert.True(
            cluster.Simulation.RunUntil(
                () => node.ProcessRuntime!.Signals.RemoteLinks.Count == 1,
                TimeSpan.FromSeconds(10)
            )
        );
        cluster["c2@sim"].Kill();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => node.ProcessRuntime!.Signals.RemoteLinks.Count == 0,
                TimeSpan.FromSeconds(20)
            )
        );
        Assert.False(waits.IsCompleted);
        Assert.NotNull(node.ProcessRuntime!.Find(pid));
    }

    [Fact]
    public void ProcessThatCouldNotBeMonitoredOrLinked_IsForgottenWithItsNode()
    {
        SimulatedCluster cluster = Start();
        SimulatedNode node = cluster["c1@sim"];
        Run(cluster, node, async () =>
        {
            Pid pid = await node.Processes.StartAsync(ProcessSpec.For<Watcher>(board.Id, true));
            IWatcher watcher = node.Processes.Get<IWatcher>(pid);
            await watcher.MonitorAsync(new Pid("gone1@sim", 1, 1));
            await watcher.LinkAsync(new Pid("gone2@sim", 1, 1));
        });
        Assert.Equal(2, node.ProcessRuntime!.Signals.RemoteLinks.Count);
        Assert.True(
            cluster.Simulation.RunUntil(
                () => node.ProcessRuntime!.Signals.RemoteLinks.Count == 0,
                TimeSpan.FromSeconds(30)
            )
        );
    }

    [Fact]
    public async Task LinksToNodesThatNothingUses_AreRemoved()
    {
        await using TestNode node = await TestNode.StartAsync();
        Paxtor.Processes.Remoting remoting = Assert.IsType<Paxtor.Processes.Remoting>(
            node.Node.ProcessRuntime.Remoting
        );
        for (int round = 0; round < 20; round++)
        {
            UseMany(remoting, round * 1_000, 1_000);
            GC.Collect();
        }

        Assert.InRange(remoting.LinkCount, 1, 5_000);
    }

    /// <summary>A caller may drop the task of a call, or look at it only after its token was cancelled.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CallsWhoseAnswerIsNotTaken_LeaveNoRequest(bool isCancelled)
    {
        await using Nodes nodes = await Nodes.StartAsync(static o => o.Processes.Add<Counter>());
        Pid pid = await nodes.A.StartAsync(
            ProcessSpec.For<Counter>(board.Id, ""),
            new StartOptions { Node = Nodes.NameOf("b") }
        );
        Paxtor.Processes.Remoting remoting = Assert.IsType<Paxtor.Processes.Remoting>(
            nodes["a"].ProcessRuntime.Remoting
        );
        IHasty counter = nodes.A.Get<IHasty>(pid);
        for (int i = 0; i < 2_000; i++)
        {
            if (isCancelled)
                await CancelWhenAnsweredAsync(counter);
            else
                Drop(counter.AddAsync(1, CancellationToken.None));
        }

        // This one comes after them.
        Assert.Equal(2_001, await counter.AddAsync(1, CancellationToken.None));
        await Wait.UntilAsync(() => remoting.Requests.Count < 1_000);
    }

    private static void Drop(in ValueTask<int> call) => Assert.False(call.IsCanceled);

    /// <summary>Cancels the token of a call between its answer and the moment at which the caller takes that.</summary>
    private static Task<int> CancelWhenAnsweredAsync(IHasty counter)
    {
        TaskCompletionSource<int> taken = new(TaskCreationOptions.RunContinuationsAsynchronously);
        CancellationTokenSource source = new();
        ValueTaskAwaiter<int> answer = counter.AddAsync(1, source.Token).GetAwaiter();
        answer.UnsafeOnCompleted(() =>
        {
            source.Cancel();
            taken.SetResult(answer.GetResult());
            source.Dispose();
        });
        return taken.Task;
    }

    // Apart, so that no local variable keeps a link alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void UseMany(Paxtor.Processes.Remoting remoting, int first, int count)
    {
        for (int i = first; i < first + count; i++)
            Assert.Equal(0, remoting.LinkTo($"short{i}@localhost").Epoch);
    }

    private static SimulatedCluster Start()
    {
        SimulatedCluster cluster = new(
            new Simulation(1),
            new SimulatedClusterOptions { Voters = 1, Processes = new ProcessOptions().Add<Counter>().Add<Watcher>() }
        );
        cluster.Start();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => cluster.Nodes.All(n => n.ProcessRuntime!.Remoting!.Members.Count == cluster.Nodes.Count),
                TimeSpan.FromSeconds(30)
            )
        );
        return cluster;
    }

    private static void Run(SimulatedCluster cluster, SimulatedNode node, Func<Task> code)
    {
        Task done = node.Run(code);
        Assert.True(cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(1)));
        done.GetAwaiter().GetResult();
    }
}
