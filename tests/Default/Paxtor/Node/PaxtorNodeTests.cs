using Paxtor.Transport;

namespace Paxtor.Tests.Node;

public sealed class PaxtorNodeTests
{
    [Fact]
    public async Task Nodes_LockContendKillTheLeaderRestartAll_TokensOnlyGrow()
    {
        await using LoopbackCluster cluster = new() { HasProductionFiles = true };
        PaxtorNode client = await cluster.ClientAsync();
        Task<LockHandle> early = client.Locks.AcquireAsync("story", Wait.Limit);

        // If the first node is killed as the leader, its last release may be lost. Then its session must expire.
        for (int i = 2; i >= 0; i--)
            await cluster.StartAsync(i, i == 0 ? Deadlines.Expiring : null);
        LockHandle first = await early;
        Assert.True(first.IsHeld);
        Assert.Equal(client.Name, first.Pid.Node);

        // Another node wants it, and gets it when it is released.
        Assert.Equal(
            LockResult.HeldBy(first.Pid),
            await cluster.Nodes[0]!.Locks.LockAsync("story", new LockOptions { Block = false })
        );
        Task<LockHandle> second = cluster.Nodes[0]!.Locks.AcquireAsync("story", Wait.Limit);
        await Wait.UntilAsync(async () => (await client.Locks.GetQueueAsync("story")).Count == 2);
        Assert.False(second.IsCompleted);
        await first.DisposeAsync();
        LockHandle held = await second;
        long token = held.Token;
        Assert.True(token > first.Token);
        await held.DisposeAsync();

        // The leader dies.
        await Wait.UntilAsync(() => client.Status.Leader is not null);
        int leader = cluster.LeaderIndex(client.Status.Leader!);
        await cluster.KillAsync(leader);
        LockHandle third = await client.Locks.AcquireAsync("story", Wait.Limit);
        Assert.True(third.Token > token);
        token = third.Token;
        await third.DisposeAsync();

        // All die, and start again with what they had on disk.
        for (int i = 0; i < 3; i++)
        {
            if (i != leader)
                await cluster.KillAsync(i);
        }

        await cluster.StartAsync();
        LockHandle fourth = await client.Locks.AcquireAsync("story", Wait.Limit);
        Assert.True(fourth.Token > token);
        await fourth.DisposeAsync();
    }

    [Fact]
    public async Task Dispose_OwnerAndLeader_OthersGoOnAtOnce()
    {
        await using LoopbackCluster cluster = new() { SessionTimeToLive = TimeSpan.FromMinutes(2) };
        for (int i = 0; i < 3; i++)
            await cluster.StartAsync(i, static o => o.StopTimeout = TestOptions.RequestTimeout);
        await Wait.UntilAsync(() => Array.Exists(cluster.Nodes, static n => n!.Status.Role == "leader"));
        int leader = Array.FindIndex(cluster.Nodes, static n => n!.Status.Role == "leader");
        int other = (leader + 1) % 3;
        LockHandle held = await cluster.Nodes[leader]!.Locks.AcquireAsync("a", Wait.Limit);
        Task<LockHandle> waiting = cluster.Nodes[other]!.Locks.AcquireAsync("a", Wait.Limit);
        await Wait.UntilAsync(async () => (await cluster.Nodes[other]!.Locks.GetQueueAsync("a")).Count == 2);
        long begun = TimeProvider.System.GetTimestamp();
        ILocks gone = cluster.Nodes[leader]!.Locks;
        await cluster.StopAsync(leader);
        await using LockHandle got = await waiting;
        TimeSpan took = TimeProvider.System.GetElapsedTime(begun);

        // Well below the time to live: the lease was revoked, not left to run out.
        Assert.True(took < TimeSpan.FromSeconds(50), $"It took {took}.");
        Assert.True(got.Token > held.Token);
        Assert.False(held.IsHeld);
        Assert.True(held.Lost.IsCancellationRequested);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => gone.AcquireAsync("b"));
        await held.DisposeAsync();
    }

    [Fact]
    public async Task Dispose_OwnerWithoutQuorum_IsBounded()
    {
        await using LoopbackCluster cluster = new() { SessionTimeToLive = Wait.Limit * 2 };
        await cluster.StartAsync();
        PaxtorOptions options = cluster.Options(null);
        options.StopTimeout = TimeSpan.FromSeconds(1);
        PaxtorNode client = await PaxtorNode.StartAsync(options, cluster.Log);
        LockHandle held = await client.Locks.AcquireAsync("a", Wait.Limit);
        for (int i = 0; i < 3; i++)
            await cluster.KillAsync(i);
        Task<LockHandle> waiting = client.Locks.AcquireAsync("b", Wait.Limit);
        long begun = TimeProvider.System.GetTimestamp();
        await client.DisposeAsync();
        Assert.True(TimeProvider.System.GetElapsedTime(begun) < Wait.Limit, "It waited for the end of its session.");
        Assert.False(held.IsHeld);
        Assert.True(held.Lost.IsCancellationRequested);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        Assert.Contains(cluster.Log.Lines, static l => l.Contains("Shutdown timed out", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(DurabilityMode.Disk)]
    [InlineData(DurabilityMode.Memory)]
    public async Task Single_LocksAndReleases(DurabilityMode durability)
    {
        using TempFolder folder = new();
        TestLog log = new();
        PaxtorOptions options = new()
        {
            Name = "one@here",
            Durability = durability,
            DataDirectory = durability == DurabilityMode.Disk ? folder.Path : null,
        };
        options.Quorum.Add("single");
        await using (PaxtorNode node = await PaxtorNode.StartAsync(options.Patient(), log))
        {
            long last = 0;
            for (int i = 0; i < 20; i++)
            {
                await using LockHandle handle = await node.Locks.AcquireAsync("a", Wait.Limit);
                Assert.True(handle.Token > last);
                last = handle.Token;
            }

            Assert.Equal("leader", node.Status.Role);
            Assert.Equal("one@here", node.Status.Leader);
            Assert.True(node.Status.HasQuorum);
            Assert.True(node.Status.SessionValid);
            Assert.NotNull(node.Status.SessionId);
            await Wait.UntilAsync(() => node.Status.Revision > 20);
            Assert.Null(node.Status.Problem);
        }

        Assert.Equal(
            durability == DurabilityMode.Memory,
            log.Lines.Any(static l => l.Contains("Durability is Memory", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Secret_SameOnAllNodes_Works_AndAStrangerGetsNothing()
    {
        await using LoopbackCluster cluster = new();
        string secret = ClusterSecret.New().Reveal();
        PaxtorNode[] nodes = new PaxtorNode[3];
        for (int i = 0; i < 3; i++)
        {
            PaxtorOptions options = cluster.Options(i);
            options.Secret = secret;
            nodes[i] = cluster.Nodes[i] = await PaxtorNode.StartAsync(options);
        }

        await using LockHandle held = await nodes[1].Locks.AcquireAsync("a", Wait.Limit);
        PaxtorOptions stranger = cluster.Options(null);
        Deadlines.Hasty(stranger);
        stranger.Secret = ClusterSecret.New().Reveal();
        await using PaxtorNode outside = await PaxtorNode.StartAsync(stranger);
        Assert.Equal(
            LockStatus.NoQuorum,
            (await outside.Locks.LockAsync("b", new LockOptions { NoQuorum = NoQuorum.Return })).Status
        );
        Assert.True(held.IsHeld);
    }
}
