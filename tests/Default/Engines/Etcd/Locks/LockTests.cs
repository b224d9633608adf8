using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;

namespace Paxtor.Etcd.Tests.Locks;

/// <summary>Tests locks of real nodes on three members of etcd.</summary>
[Collection(nameof(LockMembers))]
[Trait("Run", "Full")]
public sealed class LockTests(LockMembers cluster) : IDisposable
{
    /// <summary>A test that fails without a quorum must not leave the others waiting for one.</summary>
    public void Dispose() => cluster.StartAll();

    [Fact]
    public async Task Contention_OneOwnerAtATime_TokensGrow_NoIncrementIsLost()
    {
        await using EtcdNodes nodes = new(cluster, "contention/");
        PaxtorNode[] all = [await nodes.StartAsync("a"), await nodes.StartAsync("b"), await nodes.StartAsync("c")];
        int owners = 0,
            count = 0;
        long lastToken = 0;
        await Task.WhenAll(Enumerable.Range(0, 12).Select(i => Work(all[i % 3]))).WaitAsync(Wait.Limit);
        Assert.Equal(12 * 10, count);

        async Task Work(PaxtorNode node)
        {
            for (int i = 0; i < 10; i++)
            {
                await using LockHandle held = await node.Locks.AcquireAsync("counter");
                Assert.Equal(1, Interlocked.Increment(ref owners));
                Assert.True(held.Token > lastToken, $"{held.Token} after {lastToken}");
                lastToken = held.Token;
                int read = count;
                await Task.Yield();
                count = read + 1;
                Assert.Equal(0, Interlocked.Decrement(ref owners));
            }
        }
    }

    [Fact]
    public async Task Waiters_AreServedInTheOrderOfAsking_AndACancelledOneLeavesNothing()
    {
        await using EtcdNodes nodes = new(cluster, "order/");
        PaxtorNode first = await nodes.StartAsync("a");
        PaxtorNode second = await nodes.StartAsync("b");
        LockHandle held = await first.Locks.AcquireAsync("k");
        List<int> order = [];
        List<Task> waiting = [];
        using CancellationTokenSource cancelled = new();
        Task<LockHandle>? leaves = null;
        for (int i = 0; i < 6; i++)
        {
            PaxtorNode node = i % 2 == 0 ? first : second;
            if (i == 3)
                leaves = node.Locks.AcquireAsync("k", cancellationToken: cancelled.Token);
            else
                waiting.Add(OwnAsync(node, i));
            int queued = i + 2;
            await Wait.UntilAsync(async () => (await first.Locks.GetQueueAsync("k")).Count == queued);
        }

        await cancelled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaves!);
        await Wait.UntilAsync(async () => (await first.Locks.GetQueueAsync("k")).Count == 6);
        await held.DisposeAsync();
        await Task.WhenAll(waiting).WaitAsync(Wait.Limit);
        Assert.Equal([0, 1, 2, 4, 5], order);
        await Wait.UntilAsync(async () => (await first.Locks.GetQueueAsync("k")).Count == 0);

        async Task OwnAsync(PaxtorNode node, int number)
        {
            await using LockHandle mine = await node.Locks.AcquireAsync("k");
            order.Add(number);
        }
    }

    [Fact]
    public async Task TokenBase_WrittenBeforeTheFirstNode_StandsUnderEveryToken()
    {
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(cluster.Options("base/"));
        byte[] tokenBase = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(tokenBase, 3 * WellKnownKeys.TokenBaseStep);
        await host.OnLoop(async () =>
            await store.CommitAsync(Transaction.Of(Operation.Put(WellKnownKeys.TokenBase, tokenBase)))
        );
        await using EtcdNodes nodes = new(cluster, "base/");
        PaxtorNode node = await nodes.StartAsync("a");
        await using LockHandle held = await node.Locks.AcquireAsync("k");
        Assert.InRange(held.Token, (3 * WellKnownKeys.TokenBaseStep) + 1, (4 * WellKnownKeys.TokenBaseStep) - 1);
    }

    [Fact]
    public async Task DeadOwner_IsReplaced_AfterItsTimeToLive_AndNotBefore()
    {
        await using EtcdNodes nodes = new(cluster, "dead/");
        PaxtorNode dies = await nodes.StartAsync("a", Deadlines.Expiring);
        PaxtorNode waits = await nodes.StartAsync("b");
        LockHandle held = await dies.Locks.AcquireAsync("k");
        Task<LockHandle> next = waits.Locks.AcquireAsync("k");
        // While the node owns the lock, its session lasts at least for the margin.
        long killed = TimeProvider.System.GetTimestamp();
        Assert.True(held.IsHeld, "The owner lost its session before it was killed.");
        await dies.KillAsync();
        await using LockHandle got = await next.WaitAsync(Wait.Limit);
        Assert.True(got.Token > held.Token);
        Assert.True(
            TimeProvider.System.GetElapsedTime(killed) > Deadlines.ExpiringMargin * 0.9,
            $"replaced after {TimeProvider.System.GetElapsedTime(killed)}"
        );
    }

    [Fact]
    public async Task MemberKilledWhileLocksAreTaken_TwoNeverOwn_AndAllGoesOn()
    {
        await using EtcdNodes nodes = new(cluster, "killed/");
        PaxtorNode[] all = [await nodes.StartAsync("a", Deadlines.Hasty), await nodes.StartAsync("b", Deadlines.Hasty)];
        int owners = 0,
            grants = 0;
        long lastToken = 0;
        using CancellationTokenSource stop = new();
        Task[] workers = [.. Enumerable.Range(0, 6).Select(i => Work(all[i % 2]))];
        foreach (EtcdMember member in cluster.Members)
        {
            await GrantsAsync(15);
            await Task.Run(member.Kill);
            await GrantsAsync(15);
            await Task.Run(cluster.StartAll);
        }

        await GrantsAsync(15);
        await stop.CancelAsync();
        await Task.WhenAll(workers).WaitAsync(Wait.Limit);

        Task GrantsAsync(int more)
        {
            int wanted = Volatile.Read(ref grants) + more;
            return Wait.UntilAsync(() => Volatile.Read(ref grants) >= wanted || workers.Any(static w => w.IsFaulted));
        }

        async Task Work(PaxtorNode node)
        {
            while (!stop.IsCancellationRequested)
            {
                await using LockHandle held = await node.Locks.AcquireAsync("k");
                int now = Interlocked.Increment(ref owners);
                bool mine = held.IsHeld;
                long before = Interlocked.Exchange(ref lastToken, held.Token);
                await Task.Yield();
                Interlocked.Decrement(ref owners);
                Assert.True(now == 1 || !mine, "Two owned the lock.");
                Assert.True(held.Token > before, $"{held.Token} after {before}");
                Interlocked.Increment(ref grants);
            }
        }
    }

    [Fact]
    public async Task NoQuorum_IsAnswered_TheLostSignalComesInTime_AndAllHeals()
    {
        await using EtcdNodes nodes = new(cluster, "lost/");
        PaxtorNode node = await nodes.StartAsync("a", static o =>
        {
            Deadlines.Expiring(o);
            Deadlines.Hasty(o);
        });
        PaxtorNode other = await nodes.StartAsync("b", Deadlines.Hasty);
        PaxtorNode reader = await nodes.StartAsync("c");
        await Wait.UntilAsync(() => other.Status is { HasQuorum: true, SessionValid: true });
        LockHandle held = await node.Locks.AcquireAsync("k");
        Task<LockResult> waits = other.Locks.LockAsync("k", new LockOptions { NoQuorum = NoQuorum.Return });
        await Wait.UntilAsync(async () => (await reader.Locks.GetQueueAsync("k")).Count == 2);
        long lost = TimeProvider.System.GetTimestamp();
        await Task.Run(() => cluster.SetQuorum(false));
        Assert.Equal(LockStatus.NoQuorum, (await waits.WaitAsync(Wait.Limit)).Status);
        TimeSpan took = TimeProvider.System.GetElapsedTime(lost);
        long asked = TimeProvider.System.GetTimestamp();
        await Assert.ThrowsAsync<QuorumUnavailableException>(() =>
            node.Locks.LockAsync("other", new LockOptions { NoQuorum = NoQuorum.Fail })
        );
        TimeSpan refused = TimeProvider.System.GetElapsedTime(asked);
        TaskCompletionSource signalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (held.Lost.Register(signalled.SetResult))
            await signalled.Task.WaitAsync(Wait.Limit);
        TimeSpan told = TimeProvider.System.GetElapsedTime(lost);
        await Task.Run(() => cluster.SetQuorum(true));
        await using LockHandle again = await other.Locks.AcquireAsync("k").WaitAsync(Wait.Limit);
        Assert.True(again.Token > held.Token);

        // An idle machine needs up to 2 s, and up to 6 s for the signal. A busy one may need more.
        Console.WriteLine(
            $"figure: a waiter over etcd was told of no quorum after {took.TotalSeconds:0.00} s, a request refused in {refused.TotalSeconds:0.00} s, the loss of the lock told after {told.TotalSeconds:0.00} s"
        );
        Assert.All([took, refused, told], static t => Assert.True(t < TimeSpan.FromSeconds(20), $"Only after {t}."));
    }
}
