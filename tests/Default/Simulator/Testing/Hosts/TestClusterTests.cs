using Paxtor.Foundation.Time;

namespace Paxtor.Testing.Tests.Hosts;

/// <summary>A cluster for the tests of applications, by its nodes.</summary>
public sealed class TestClusterTests : IAsyncDisposable
{
    private readonly TestCluster cluster = new();

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Fact]
    public async Task ALock_HasOneOwner_AmongAllNodes()
    {
        PaxtorNode a = await cluster.StartNodeAsync("a");
        PaxtorNode b = await cluster.StartNodeAsync("b");
        LockHandle held = await a.Locks.AcquireAsync("report");
        Assert.Null(await b.Locks.TryAcquireAsync("report"));
        await held.DisposeAsync();
        await using LockHandle next = await b.Locks.AcquireAsync("report", Wait.Limit);
        Assert.True(next.Token > held.Token);
    }

    [Theory]
    [InlineData("Kill")]
    [InlineData("CutOff")]
    public async Task WhenItsNodeEnds_TheOwnerIsToldFirst_AndTheNextOneFollows(string how)
    {
        PaxtorNode a = await cluster.StartNodeAsync("a");
        PaxtorNode b = await cluster.StartNodeAsync("b");
        LockHandle held = await a.Locks.AcquireAsync("report");
        Task<LockHandle> next = b.Locks.AcquireAsync("report");
        if (how == "Kill")
            cluster.Kill("a");
        else
            cluster.CutOff("a");
        Assert.False(held.IsHeld);
        await using LockHandle taken = await next.WaitAsync(Wait.Limit);
        Assert.True(held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task APausedNode_BelievesInItsLock_UntilItIsHealed()
    {
        PaxtorNode a = await cluster.StartNodeAsync("a");
        PaxtorNode b = await cluster.StartNodeAsync("b");
        LockHandle held = await a.Locks.AcquireAsync("report");
        cluster.Pause("a");
        await using (LockHandle taken = await b.Locks.AcquireAsync("report", Wait.Limit))
            Assert.True(taken.Token > held.Token);
        Assert.True(held.IsHeld);
        TaskCompletionSource lost = new();
        await using CancellationTokenRegistration registration = held.Lost.Register(lost.SetResult);
        cluster.Heal();
        await lost.Task.WaitAsync(Wait.Limit);
        await using LockHandle again = await a.Locks.AcquireAsync("report", Wait.Limit);
    }

    [Fact]
    public async Task AnOwnerThatIgnoresItsLoss_EndsOnlyItsNode()
    {
        PaxtorNode a = await cluster.StartNodeAsync("a");
        PaxtorNode b = await cluster.StartNodeAsync("b");
        LockResult held = await a.Locks.LockAsync("report", new LockOptions { OnLost = OnLost.FailFast });
        cluster.CutOff("a");
        await using LockHandle next = await b.Locks.AcquireAsync("report", Wait.Limit);
        Assert.False(held.Handle!.IsHeld);
    }

    [Fact]
    public async Task AName_MovesToTheOtherNode_WithItsState()
    {
        PaxtorNode a = await StartTallyNodeAsync("a");
        PaxtorNode b = await StartTallyNodeAsync("b");
        Score first = await a.Names.Get<ITally>("apples").AddAsync(2);
        Assert.Equal(new Score(5, first.Node), await b.Names.Get<ITally>("apples").AddAsync(3));
        bool isOnA = first.Node == a.Name;
        cluster.Kill(first.Node);
        Score next = await (isOnA ? b : a).Names.Get<ITally>("apples").AddAsync(1);
        Assert.Equal(new Score(6, isOnA ? b.Name : a.Name), next);
    }

    [Fact]
    public async Task ANode_ReachesTheOthersAgain_AfterHeal()
    {
        PaxtorNode a = await StartTallyNodeAsync("a", Deadlines.Hasty);
        PaxtorNode b = await StartTallyNodeAsync("b", Deadlines.Hasty);
        PaxtorNode owner = (await a.Names.Get<ITally>("apples").AddAsync(1)).Node == a.Name ? a : b;
        PaxtorNode other = owner == a ? b : a;
        cluster.CutOff(other.Name);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => other.Locks.TryAcquireAsync("any"));
        cluster.Heal();
        await using (await other.Locks.AcquireAsync("any", Wait.Limit))
            Assert.Equal(new Score(2, owner.Name), await other.Names.Get<ITally>("apples").AddAsync(1));
    }

    [Fact]
    public async Task TimeThatIsSkipped_EndsTimeouts_ButNoSession()
    {
        PaxtorNode a = await cluster.StartNodeAsync("a");
        PaxtorNode b = await cluster.StartNodeAsync("b");
        DateTimeOffset before = cluster.Time.GetUtcNow();
        await using LockHandle held = await a.Locks.AcquireAsync("report");
        Task<LockHandle> late = b.Locks.AcquireAsync("report", TimeSpan.FromDays(1));
        TimeSpan night = TimeSpan.FromHours(20);
        Task alarm = Task.Delay(night, cluster.Time);
        await cluster.AdvanceAsync(TimeSpan.FromHours(23));
        Assert.True(alarm.IsCompleted);
        Assert.False(late.IsCompleted);
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        await Assert.ThrowsAsync<TimeoutException>(() => late.WaitAsync(Wait.Limit));
        await cluster.AdvanceAsync(TimeSpan.FromDays(9_000));
        Assert.True(held.IsHeld);
        Assert.InRange(cluster.Time.GetUtcNow() - before, TimeSpan.FromDays(9_001), TimeSpan.FromDays(9_002));
    }

    [Fact]
    public async Task AName_IsFreeAgain_WhenItsNodeHasEnded()
    {
        PaxtorNode a = await cluster.StartNodeAsync("a");
        PaxtorConfigurationException twice = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            cluster.StartNodeAsync("a")
        );
        Assert.Contains("already has a node a@test", twice.Message, StringComparison.Ordinal);
        await a.DisposeAsync();
        await cluster.StartNodeAsync("a");
        cluster.Kill("a");
        await cluster.StartNodeAsync("a");
        Assert.Throws<ArgumentException>(() => cluster.Kill("b"));
    }

    [Fact]
    public async Task ANode_CanBeKilled_AtAnyMomentOfItsStart()
    {
        for (int i = 0; i < 60; i++)
        {
            await using TestCluster own = new();
            await own.StartNodeAsync("a");
            for (int j = 0; j < i % 10; j++)
                await Task.Yield();
            own.Kill("a");
            await own.DisposeAsync().AsTask().WaitAsync(Wait.Limit);
        }
    }

    [Fact]
    public async Task NodesOfTwoClusters_AreNotOne()
    {
        await cluster.StartNodeAsync(configure: static o => o.Cluster = "orders");
        PaxtorConfigurationException second = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            cluster.StartNodeAsync(configure: static o => o.Cluster = "stock")
        );
        Assert.Contains("Create a separate TestCluster for each", second.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FiftyClusters_InParallel_DoNotDisturbEachOther() =>
        await Task.WhenAll(
            Enumerable
                .Range(0, 50)
                .Select(static async _ =>
                {
                    await using TestCluster own = new();
                    PaxtorNode a = await own.StartNodeAsync("a");
                    PaxtorNode b = await own.StartNodeAsync("b");
                    LockHandle held = await a.Locks.AcquireAsync("report");
                    Task<LockHandle> next = b.Locks.AcquireAsync("report", Wait.Limit);
                    await Task.WhenAll(
                        Enumerable.Range(0, 10).Select(async i => await (await b.Locks.AcquireAsync(i)).DisposeAsync())
                    );
                    Assert.True(held.IsHeld);
                    own.CutOff("a");
                    Assert.True((await next).IsHeld);
                })
        );

    [Fact]
    [Trait("Run", "Alone")]
    public async Task ACluster_StartsInLessThan100Milliseconds()
    {
        List<TimeSpan> times = [];
        for (int i = 0; i < 20; i++)
        {
            long begun = BootTimeProvider.Instance.GetTimestamp();
            await using TestCluster own = new();
            PaxtorNode node = await own.StartNodeAsync();
            await using (await node.Locks.AcquireAsync("report"))
                times.Add(BootTimeProvider.Instance.GetElapsedTime(begun));
        }

        Console.WriteLine(
            $"figure: test cluster, until the first lock: {times.Order().ElementAt(10).TotalMilliseconds:0.0} ms"
        );
        Assert.True(times.Min() < TimeSpan.FromMilliseconds(100), $"The fastest start took {times.Min()}.");
    }

    private Task<PaxtorNode> StartTallyNodeAsync(string name, Action<PaxtorOptions>? change = null) =>
        cluster.StartNodeAsync(name, o =>
        {
            change?.Invoke(o);
            o.Processes.CallTimeout = TestOptions.RequestTimeout;
            o.Processes.Add<Tally>();
        });
}

[ProcessContract("tally.v1")]
public interface ITally
{
    ValueTask<Score> AddAsync(int count);
}

/// <summary>A sum, and the node that has it.</summary>
public sealed record Score(int Sum, string Node);

[Process("tally.v1")]
internal sealed class Tally(DurableState<int> sum, ProcessContext context) : ITally
{
    public async ValueTask<Score> AddAsync(int count)
    {
        await sum.SaveAsync(sum.Value + count);
        return new(sum.Value, context.Self.Node);
    }
}
