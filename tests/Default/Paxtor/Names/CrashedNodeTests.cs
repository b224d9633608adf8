using Paxtor.Coordination;
using Paxtor.Testing;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>
/// Names of a node that has crashed, and whose session is ended right after that. In virtual time, so the limits do not
/// depend on the machine.
/// </summary>
public sealed class CrashedNodeTests
{
    /// <summary>The longest time from the end of the session to the answer.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(100);

    private readonly Board board = new();

    [Fact]
    public void CallsDuringTheCrash_GoToTheNextProcess_WhenTheSessionHasEnded()
    {
        SimulatedCluster cluster = SimulatedNameTests.Start(1, 3, CrashNoticeDelivery.Never);
        SimulatedNode node = cluster["c1@sim"];
        ICounter known = Cart(node, "cart");
        Pid first = default;
        SimulatedNameTests.Run(cluster, node, async () => first = await known.SelfAsync());
        Assert.Equal("c2@sim", first.Node);
        LeaseId lease = Crash(cluster, NodeEndKind.Process);
        Task<Pid> call = Begin(cluster, node, known.SelfAsync);
        Task<Pid> other = Begin(cluster, cluster["v1@sim"], Cart(cluster["v1@sim"], "cart").SelfAsync);
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(40));
        TimeSpan ended = End(cluster, node, lease);
        Assert.True(cluster.Simulation.RunUntil(() => call.IsCompleted && other.IsCompleted, Limit));
        Assert.InRange(cluster.Simulation.Now - ended, TimeSpan.Zero, Limit);
        Assert.NotEqual(first, call.Result);
        Assert.Equal(call.Result, other.Result);
    }

    [Fact]
    public void CallAfterTheSession_WaitsForNoConnectionThatStillSeemsOpen()
    {
        SimulatedCluster cluster = SimulatedNameTests.Start(2, 3, CrashNoticeDelivery.Never);
        SimulatedNode node = cluster["c1@sim"];
        ICounter cart = Cart(node, "cart");
        Pid first = default;
        SimulatedNameTests.Run(cluster, node, async () => first = await cart.SelfAsync());
        LeaseId lease = Crash(cluster, NodeEndKind.Machine);
        // Asked to start a new name, the dead node does not reply.
        Task<Pid> start = Begin(cluster, node, Cart(node, "new").SelfAsync);
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(40));
        Assert.False(start.IsCompleted);
        End(cluster, node, lease);
        Assert.True(
            cluster.Simulation.RunUntil(() => node.Processes.Members.All(static m => m.Name != "c2@sim"), Limit)
        );
        Task<Pid> call = Begin(cluster, node, cart.SelfAsync);
        Task<Pid> again = Begin(cluster, node, Cart(node, "cart").SelfAsync);
        Assert.True(
            cluster.Simulation.RunUntil(() => start.IsCompleted && call.IsCompleted && again.IsCompleted, Limit)
        );
        Assert.NotEqual(first, call.Result);
        Assert.Equal(call.Result, again.Result);
        Assert.NotEqual("c2@sim", start.Result.Node);
    }

    [Fact]
    public void CallThatMayHaveBeenHandled_EndsWithAnError_AndIsNotSentAgain()
    {
        SimulatedCluster cluster = SimulatedNameTests.Start(3, 3, CrashNoticeDelivery.Never);
        SimulatedNode node = cluster["c1@sim"];
        ICounter cart = Cart(node, "cart");
        Task<Pid> call = Begin<Pid>(cluster, node, async () =>
        {
            await cart.PassAsync("never");
            return default;
        });
        Assert.True(cluster.Simulation.RunUntil(() => board.Lines.Contains("at never"), TimeSpan.FromSeconds(5)));
        End(cluster, node, Crash(cluster, NodeEndKind.Process));
        Assert.True(cluster.Simulation.RunUntil(() => call.IsCompleted, Limit));
        Assert.IsType<CallInterruptedException>(call.Exception!.InnerException);
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(20));
        Assert.Single(board.Lines, static l => l == "at never");
    }

    [Fact]
    public void MessagesDuringTheCrash_ReachTheNextProcess()
    {
        SimulatedCluster cluster = SimulatedNameTests.Start(4, 3, CrashNoticeDelivery.Never);
        SimulatedNode node = cluster["c1@sim"];
        ICounter cart = Cart(node, "cart");
        cart.Note("before");
        Assert.True(cluster.Simulation.RunUntil(() => board.Lines.Contains("before"), TimeSpan.FromSeconds(5)));
        LeaseId lease = Crash(cluster, NodeEndKind.Process);
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(20));
        string[] lines = [.. Enumerable.Range(0, 20).Select(static i => $"message {i}")];
        foreach (string line in lines)
            SimulatedNameTests.Run(cluster, node, () =>
            {
                cart.Note(line);
                return Task.CompletedTask;
            });
        End(cluster, node, lease);
        Assert.True(cluster.Simulation.RunUntil(() => board.Lines.Contains(lines[^1]), Limit));
        Assert.Equal(lines, board.Lines.Where(static l => l.StartsWith("message", StringComparison.Ordinal)));
    }

    /// <summary>The claims of its last incarnation are still there when it has started.</summary>
    [Fact]
    public void NodeThatStartsAgainAtOnce_HostsItsNamesAnew()
    {
        SimulatedCluster cluster = SimulatedNameTests.Start(5, 3, CrashNoticeDelivery.Never);
        SimulatedNode node = cluster["c1@sim"];
        ICounter cart = Cart(node, "cart");
        Pid first = default;
        SimulatedNameTests.Run(cluster, node, async () => first = await cart.SelfAsync());
        LeaseId lease = Crash(cluster, NodeEndKind.Process);
        cluster["c2@sim"].Start();
        Task<Pid> call = Begin(cluster, node, cart.SelfAsync);
        Task<Pid> own = Begin(cluster, cluster["c2@sim"], Cart(cluster["c2@sim"], "cart").SelfAsync);
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(400));
        End(cluster, node, lease);
        Assert.True(
            cluster.Simulation.RunUntil(() => call.IsCompleted && own.IsCompleted, TimeSpan.FromMilliseconds(600))
        );
        Assert.NotEqual(first, call.Result);
        Assert.Equal(call.Result, own.Result);
    }

    /// <summary>Processes that have just started, and processes that have run for long.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(60)]
    public void PermanentNames_RunAgainAtOnce(int seconds)
    {
        SimulatedCluster cluster = SimulatedNameTests.Start(6, 3, CrashNoticeDelivery.Never);
        SimulatedNode node = cluster["c1@sim"];
        LockKey[] keys = [.. Enumerable.Range(0, 300).Select(static i => (LockKey)i)];
        NameOptions there = new() { Placement = SimulatedNameTests.Prefer("c2@sim") };
        SimulatedNameTests.Run(cluster, node, async () =>
        {
            foreach (LockKey key in keys)
                await node.Names.Permanent.WhereIsAsync(key, ProcessSpec.For<Counter>(board.Id, ""), there);
        });
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(seconds));
        End(cluster, node, Crash(cluster, NodeEndKind.Process));
        Assert.True(
            cluster.Simulation.RunUntil(
                () => board.Lines.Count(static l => l.StartsWith("started", StringComparison.Ordinal)) == 600,
                TimeSpan.FromMilliseconds(200)
            ),
            $"{board.Lines.Count(static l => l.StartsWith("started", StringComparison.Ordinal))} starts"
        );
    }

    /// <summary>A name that the first call starts on node c2.</summary>
    private ICounter Cart(SimulatedNode node, string key) =>
        node.Processes.Get<ICounter>(
            node.Names.Name(
                key,
                ProcessSpec.For<Counter>(board.Id, ""),
                options: new NameOptions { Placement = SimulatedNameTests.Prefer("c2@sim") }
            )
        );

    /// <summary>Ends node c2 at once.</summary>
    /// <returns>The lease of its session.</returns>
    private static LeaseId Crash(SimulatedCluster cluster, NodeEndKind kind)
    {
        LeaseId lease = cluster["c2@sim"].LockService!.Sessions.Valid!.Lease;
        cluster["c2@sim"].Kill(kind);
        // A call that is sent before the others see the end of the connection may have been handled, for all they know.
        cluster.Simulation.RunFor(TimeSpan.FromMilliseconds(5));
        return lease;
    }

    /// <summary>Ends the session of the dead node, as a notice of its witness does.</summary>
    /// <returns>The time at which it has ended.</returns>
    private static TimeSpan End(SimulatedCluster cluster, SimulatedNode by, LeaseId lease)
    {
        SimulatedNameTests.Run(cluster, by, async () => await by.Store!.RevokeLeaseAsync(lease));
        return cluster.Simulation.Now;
    }

    private static Task<T> Begin<T>(SimulatedCluster cluster, SimulatedNode node, Func<ValueTask<T>> call)
    {
        TaskCompletionSource<T> done = new();
        _ = node.Run(async () =>
        {
            try
            {
                done.SetResult(await call());
            }
            catch (PaxtorException e)
            {
                done.SetException(e);
            }
        });
        // The code runs in the next turn of the node.
        cluster.Simulation.RunFor(TimeSpan.FromMicroseconds(1));
        return done.Task;
    }
}
