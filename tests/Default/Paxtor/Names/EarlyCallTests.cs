using Paxtor.Testing;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>
/// First calls from c1 that travel while c2 claims the name. In virtual time, and each way takes the same time, so a
/// duration counts the ways.
/// </summary>
public sealed class EarlyCallTests
{
    private static readonly TimeSpan Way = TimeSpan.FromMilliseconds(10);

    private readonly Board board = new();
    private readonly SimulatedCluster cluster = SimulatedNameTests.Start(1, 1, CrashNoticeDelivery.Never);

    public EarlyCallTests()
    {
        cluster.Network = new NetworkConditions { LatencyMin = Way, LatencyMax = Way };
        // The nodes connect.
        Run(async () => await Cart("first").AddAsync(1));
    }

    private SimulatedNode Caller => cluster["c1@sim"];

    private SimulatedNode Host => cluster["c2@sim"];

    [Fact]
    public void FirstCall_TakesTheWaysToTheHostAndTheStore_AndNoMore() =>
        Assert.Equal(4, Ways(async () => Assert.Equal(5, await Cart("cart").AddAsync(5))));

    [Fact]
    public void SecondCall_NeedsNoLookup() =>
        Assert.Equal(
            4 + 2,
            Ways(async () =>
            {
                await Cart("cart").AddAsync(1);
                Assert.Equal(2, await Cart("cart").AddAsync(1));
            })
        );

    [Fact]
    public void NameThatIsActiveElsewhere_TakesOneClaim_AndGetsTheCallOnce()
    {
        SimulatedNode voter = cluster["v1@sim"];
        SimulatedNameTests.Run(cluster, voter, async () =>
            await voter.Processes.Get<ICounter>(Name("cart", "", voter.Name)).AddAsync(1)
        );
        Assert.Equal(4 + 2, Ways(async () => Assert.Equal(2, await Cart("cart").AddAsync(1))));
    }

    [Fact]
    public void CallWithAShortTimeout_WaitsForTheStart() =>
        Assert.Equal(4 + 2, Ways(async () => await Cart("cart", seconds: 0.5).AddAsync(1)));

    /// <summary>Older nodes do not ask for an invitation either.</summary>
    [Fact]
    public void LookupWithoutACall_GetsOnlyAProcessThatHasStarted() =>
        Run(async () =>
        {
            await Caller.Processes.WhereIsAsync(Name("cart", "starts slowly", Host.Name));
            Assert.Contains(board.Lines, static l =>
                l.StartsWith("started", StringComparison.Ordinal) && l.Contains("cart", StringComparison.Ordinal)
            );
        });

    [Fact]
    public void CallWithoutATimeout_IsEarlyToo() =>
        Assert.Equal(4, Ways(async () => await Cart("cart", seconds: -0.001).AddAsync(1)));

    [Fact]
    public void ConcurrentFirstCalls_AreEachHandledOnce() =>
        Run(async () =>
        {
            int[] sums = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => Cart("cart").AddAsync(1).AsTask()));
            Assert.Equal([1, 2, 3, 4, 5], sums.Order());
        });

    [Fact]
    public void FailingStart_RunsOnce_AndTheCallerGetsItsError()
    {
        board.Break("fragile", 1);
        Run(() => Assert.ThrowsAsync<ProcessStartException>(async () => await Cart("cart", "fragile").AddAsync(1)));
        Assert.Single(board.Lines, static l => l.Contains("cart", StringComparison.Ordinal));
    }

    [Fact]
    public void SlowStart_GetsTheCallOnce()
    {
        Run(async () => Assert.Equal(1, await Cart("cart", "starts slowly").AddAsync(1)));
        Run(async () => Assert.Equal(2, await Cart("cart", "starts slowly").AddAsync(1)));
    }

    [Fact]
    public void StartThatOutlastsTheCall_NeverGetsIt_AndTheCallerKnowsThat()
    {
        Run(() =>
            Assert.ThrowsAsync<ProcessNotFoundException>(async () =>
                await Cart("cart", "starts slowly", seconds: 1.5).AddAsync(1)
            )
        );
        Run(async () => Assert.Equal(0, await Cart("cart", "starts slowly").AddAsync(0)));
    }

    [Fact]
    public void CallThatArrivesLateAtASlowStart_IsRefusedToo()
    {
        cluster.Simulation.After(Way * 1.5, () => Caller.Pause(TimeSpan.FromMilliseconds(300)));
        StartThatOutlastsTheCall_NeverGetsIt_AndTheCallerKnowsThat();
    }

    [Fact]
    public void ClaimWithoutAnAnswer_NeverGetsTheCall_AndTheCallerKnowsThat()
    {
        cluster.Partition(["v1@sim"], [Caller.Name, Host.Name]);
        Run(() => Assert.ThrowsAsync<ProcessNotFoundException>(async () => await Cart("cart").AddAsync(1)));
        cluster.Heal();
        Run(async () => Assert.Equal(0, await Cart("cart", seconds: 60).AddAsync(0)));
    }

    /// <summary>
    /// The host invites the call after one way, and the call leaves after two, unless the caller knows the host to be
    /// gone. From then on the caller cannot know whether it ran, until a slow start refuses it.
    /// </summary>
    [Theory]
    [InlineData(NodeEndKind.Machine, 0.5, "", true)]
    [InlineData(NodeEndKind.Process, 0.5, "", true)]
    [InlineData(NodeEndKind.Process, 2.5, "", false)]
    [InlineData(NodeEndKind.Machine, 30, "starts slowly", true)]
    [InlineData(NodeEndKind.Process, 30, "starts slowly", true)]
    public void HostThatDies_LeavesTheCallToAnother_UnlessItMayHaveIt(
        NodeEndKind kind,
        double ways,
        string tag,
        bool isRepeated
    )
    {
        cluster.Simulation.After(Way * ways, () => Host.Kill(kind));
        Run(async () =>
        {
            Task<int> call = Cart("cart", tag, seconds: 60).AddAsync(1).AsTask();
            if (isRepeated)
                Assert.Equal(1, await call);
            else
                await Assert.ThrowsAsync<CallInterruptedException>(() => call);
        });
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(1.5)]
    [InlineData(2.5)]
    [InlineData(3.01)]
    [InlineData(3.5)]
    public void HostThatLeaves_InterruptsNoCall(double ways)
    {
        cluster.Simulation.After(Way * ways, Host.Leave);
        Run(async () => Assert.Equal(1, await Cart("cart").AddAsync(1)));
    }

    private ProcessRef Name(string key, string tag, string node) =>
        Caller.Names.Name(
            key,
            ProcessSpec.For<Counter>(board.Id, tag),
            options: new NameOptions { Placement = SimulatedNameTests.Prefer(node) }
        );

    private ICounter Cart(string key, string tag = "", double seconds = 5) =>
        Caller.Processes.Get<ICounter>(
            Name(key, tag, Host.Name),
            new CallOptions { Timeout = TimeSpan.FromSeconds(seconds) }
        );

    private void Run(Func<Task> code) => SimulatedNameTests.Run(cluster, Caller, code);

    /// <summary>Returns how many ways some code takes. The voter's disk takes less than one.</summary>
    private int Ways(Func<Task> code)
    {
        TimeSpan begun = cluster.Simulation.Now;
        Run(code);
        return (int)((cluster.Simulation.Now - begun) / Way);
    }
}
