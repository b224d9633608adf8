using Paxtor.Sessions;
using Paxtor.Testing;

namespace Paxtor.Tests.Processes.Remoting;

/// <summary>Processes of nodes in the simulator: the same code, in virtual time.</summary>
public sealed class SimulatedProcessesTests
{
    private readonly Board board = new();

    [Fact]
    public void Calls_BetweenSimulatedNodes_AreAnswered()
    {
        SimulatedCluster cluster = Start(1);
        SimulatedNode node = cluster["c1@sim"];
        int sum = 0;
        Run(cluster, node, async () =>
        {
            Pid pid = await node.Processes.StartAsync(
                ProcessSpec.For<Watcher>(board.Id, true),
                new StartOptions { Node = "c2@sim" }
            );
            Assert.Equal(pid, await node.Processes.Get<IWatcher>(pid).SelfAsync());
            sum++;
        });
        Assert.Equal(1, sum);
    }

    [Theory]
    [InlineData(NodeEndKind.Process)]
    [InlineData(NodeEndKind.Machine)]
    public void Node_IsKilled_MonitorFiresOnceAndCallEnds(NodeEndKind kind)
    {
        SimulatedCluster cluster = Start(2);
        SimulatedNode node = cluster["c1@sim"];
        Pid far = default;
        Exception? error = null;
        Run(cluster, node, async () =>
        {
            far = await node.Processes.StartAsync(
                ProcessSpec.For<Watcher>(board.Id, true),
                new StartOptions { Node = "c2@sim" }
            );
            Pid own = await node.Processes.StartAsync(ProcessSpec.For<Watcher>(board.Id, true));
            await node.Processes.Get<IWatcher>(own).MonitorAsync(far);
            await node.Processes.Get<IWatcher>(own).LinkAsync(far);
        });
        Task call = node.Run(async () =>
        {
            try
            {
                await node
                    .Processes.Get<IWatcher>(far, new CallOptions { Timeout = TimeSpan.FromSeconds(30) })
                    .PassAsync("never");
            }
            catch (PaxtorException e)
            {
                error = e;
            }
        });
        Assert.True(cluster.Simulation.RunUntil(() => board.Lines.Contains("at never"), TimeSpan.FromSeconds(5)));
        cluster["c2@sim"].Kill(kind);
        Assert.True(cluster.Simulation.RunUntil(() => call.IsCompleted, TimeSpan.FromSeconds(20)));
        Assert.IsType<CallInterruptedException>(error);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(1, board.Lines.Count(l => l == $"down of {far}: no connection"));
        Assert.Equal(1, board.Lines.Count(l => l == $"exit of {far.Number}: no connection"));
    }

    /// <summary>
    /// The node of the process opened the connection, and sees nothing on it while the call is handled.
    /// </summary>
    [Fact]
    public void CallThatTakesLongerThanAConnectionMayBeIdle_IsAnswered()
    {
        SimulatedCluster cluster = Start(4);
        SimulatedNode node = cluster["c1@sim"];
        SimulatedNode other = cluster["c2@sim"];
        Pid near = default;
        Run(cluster, node, async () =>
        {
            Pid far = await node.Processes.StartAsync(
                ProcessSpec.For<Watcher>(board.Id, true),
                new StartOptions { Node = "c2@sim" }
            );
            near = await node.Processes.StartAsync(ProcessSpec.For<Watcher>(board.Id, true));
            node.Processes.Exit(far, ExitReason.Killed);
        });
        Task call = other.Run(async () =>
            await other
                .Processes.Get<IWatcher>(near, new CallOptions { Timeout = Timeout.InfiniteTimeSpan })
                .PassAsync("late")
        );
        cluster.Simulation.RunFor(TimeSpan.FromMinutes(20));
        Assert.False(call.IsCompleted);
        board.Open("late");
        Assert.True(cluster.Simulation.RunUntil(() => call.IsCompleted, TimeSpan.FromSeconds(5)));
        Assert.True(call.IsCompletedSuccessfully, call.Exception?.ToString());
    }

    /// <summary>As when a process ends: whoever has waited for that finds links and monitors notified.</summary>
    [Fact]
    public void Node_IsKilled_WaitForItsProcess_EndsAfterTheMonitorsOfOthers()
    {
        SimulatedCluster cluster = Start(6);
        SimulatedNode node = cluster["c1@sim"];
        Pid far = default;
        bool? notified = null;
        Run(cluster, node, async () =>
        {
            far = await node.Processes.StartAsync(
                ProcessSpec.For<Watcher>(board.Id, true),
                new StartOptions { Node = "c2@sim" }
            );
            Pid own = await node.Processes.StartAsync(ProcessSpec.For<Watcher>(board.Id, true));
            await node.Processes.Get<IWatcher>(own).MonitorAsync(far);
            // The first moment at which the end is told, without the steps of a task.
            node.ProcessRuntime!.Signals.WaitForExitAsync(far, CancellationToken.None)
                .ConfigureAwait(false)
                .GetAwaiter()
                .UnsafeOnCompleted(() => notified = board.Lines.Contains($"down of {far}: no connection"));
        });
        cluster["c2@sim"].Kill();
        Assert.True(cluster.Simulation.RunUntil(() => notified is not null, TimeSpan.FromSeconds(20)));
        Assert.True(notified);
    }

    /// <summary>
    /// Calls under way are answered. Whoever waits for no more than the end of his token does not hold up the node for
    /// longer.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Node_Leaves_TokensOfHandlersAreCancelledAfterAQuarterOfItsTime_OrWhenKilled(bool isKilled)
    {
        SimulatedCluster cluster = Start(7);
        SimulatedNode node = cluster["c1@sim"];
        Pid far = default;
        Run(cluster, node, async () =>
            far = await node.Processes.StartAsync(
                ProcessSpec.For<Probe>(board.Id, "p"),
                new StartOptions { Node = "c2@sim" }
            )
        );
        _ = node.Run(async () => await node.Processes.Get<IProbe>(far).WaitForCancelAsync(CancellationToken.None));
        Assert.True(cluster.Simulation.RunUntil(() => board.Lines.Contains("waiting"), TimeSpan.FromSeconds(5)));
        cluster["c2@sim"].Leave();
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(500));
        Assert.DoesNotContain("cancelled", board.Lines);
        if (isKilled)
        {
            Run(cluster, node, () =>
            {
                node.Processes.Exit(far, ExitReason.Killed);
                return Task.CompletedTask;
            });
        }

        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(isKilled ? 500 : 1_000));
        Assert.Contains("p disposed", board.Lines);
        Assert.False(cluster["c2@sim"].IsRunning);
    }

    /// <summary>
    /// The actors' stop completes under their synchronization context. If the rest of the shutdown captured that
    /// context, each await would add a turn to the run, or continue on the thread pool.
    /// </summary>
    [Fact]
    public void Node_Leaves_ClosesItsSessionWithoutTheActorsContext()
    {
        SimulatedCluster cluster = Start(8);
        SimulatedNode node = cluster["c1@sim"];
        Run(cluster, node, async () => await node.Processes.StartAsync(ProcessSpec.For<Probe>(board.Id, "p")));
        Session session = node.LockService!.Sessions.Valid!;
        int latePosts = 0;
        node.Context!.Divert = item =>
        {
            if (session.IsLost)
                latePosts++;
            node.Loop!.Post(item);
        };

        node.Leave();

        Assert.True(cluster.Simulation.RunUntil(() => !node.IsRunning, TimeSpan.FromSeconds(1)));
        Assert.True(session.IsLost);
        Assert.Equal(0, latePosts);
    }

    [Fact]
    public void SameSeed_GivesTheSameRun()
    {
        Assert.Equal(Hash(3), Hash(3));

        ulong Hash(int seed)
        {
            SimulatedCluster cluster = Start(seed);
            SimulatedNode node = cluster["c1@sim"];
            Run(cluster, node, async () =>
            {
                Pid far = await node.Processes.StartAsync(
                    ProcessSpec.For<Watcher>(board.Id, true),
                    new StartOptions { Node = "c2@sim" }
                );
                for (int i = 0; i < 20; i++)
                    await node.Processes.Get<IWatcher>(far).SelfAsync();
            });
            cluster["c2@sim"].Pause(TimeSpan.FromSeconds(3));
            cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
            return cluster.Simulation.TraceHash;
        }
    }

    [Fact]
    public void Partition_ThatHeals_ProcessesTalkAgain()
    {
        SimulatedCluster cluster = Start(4);
        SimulatedNode node = cluster["c1@sim"];
        Pid far = default;
        Run(cluster, node, async () =>
            far = await node.Processes.StartAsync(
                ProcessSpec.For<Watcher>(board.Id, true),
                new StartOptions { Node = "c2@sim" }
            )
        );
        cluster.Partition(["c1@sim"], ["c2@sim"]);
        Run(cluster, node, async () =>
            await Assert.ThrowsAnyAsync<Exception>(async () => await node.Processes.Get<IWatcher>(far).SelfAsync())
        );
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        cluster.Heal();
        Run(cluster, node, async () => Assert.Equal(far, await node.Processes.Get<IWatcher>(far).SelfAsync()));
    }

    /// <summary>
    /// A node that has just started does not know the others before it has read who they are; calls wait for that.
    /// </summary>
    [Fact]
    public void Call_BeforeTheMembersAreRead_WaitsForThem()
    {
        SimulatedCluster cluster = Start(5);
        SimulatedNode node = cluster["c1@sim"];
        node.Kill();
        string quorum = cluster.Nodes.Single(static n => n.Votes).Name;
        cluster.Partition(["c1@sim", "c2@sim"], [quorum]);
        node.Start();
        Task call = node.Run(async () =>
            await node.Processes.StartAsync(
                ProcessSpec.For<Watcher>(board.Id, true),
                new StartOptions { Node = "c2@sim" }
            )
        );
        // The call waits for 3 s at most, and nodes dial each other again at intervals of up to about 1 s.
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(call.IsCompleted, call.Exception?.ToString());
        cluster.Heal();
        Assert.True(cluster.Simulation.RunUntil(() => call.IsCompleted, TimeSpan.FromSeconds(20)));
        Assert.True(call.IsCompletedSuccessfully, call.Exception?.ToString());
    }

    private static SimulatedCluster Start(int seed)
    {
        SimulatedCluster cluster = new(
            new Simulation(seed),
            new SimulatedClusterOptions { Voters = 1, Processes = new ProcessOptions().Add<Watcher>().Add<Probe>() }
        );
        cluster.Start();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => cluster.Nodes.All(static n => n.ProcessRuntime!.Remoting!.Members.Count == 3),
                TimeSpan.FromSeconds(30)
            )
        );
        return cluster;
    }

    private static void Run(SimulatedCluster cluster, SimulatedNode node, Func<Task> code)
    {
        Task done = node.Run(code);
        Assert.True(
            cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(1)),
            "It did not end within a minute."
        );
        Assert.True(done.IsCompletedSuccessfully, done.Exception?.ToString());
    }
}
