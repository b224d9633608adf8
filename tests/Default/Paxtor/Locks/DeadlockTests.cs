using Paxtor.Locks;
using Paxtor.Tests.Node;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Locks;

/// <summary>Real deadlocks, and what the queues and the log say about them.</summary>
public sealed class DeadlockTests
{
    [Fact]
    public async Task TwoCallers_AreNamedWithTheirCalls_AndLogged()
    {
        await using TestNode node = await StartAsync();
        using CancellationTokenSource stop = new();
        Task calls = DeadlockAsync(node.Node.Locks, node.Node.Locks, LockMode.Exclusive, stop.Token);
        LockDeadlock deadlock = await FindAsync(node.Node);
        Assert.Equal(
            ["\"orders\" \"stock\"", "\"stock\" \"orders\""],
            deadlock.Members.Select(static m => $"{m.Has.Key} {m.Waits.Key}").Order(StringComparer.Ordinal)
        );
        Assert.All(deadlock.Members, static m =>
        {
            Assert.True(m.Has.Entry.IsHolder);
            Assert.Equal([m.Has.Entry.Pid], m.Waits.Entry.CallerPids);
            Assert.Equal($"{typeof(DeadlockTests).FullName}.{nameof(TakeBothAsync)}", m.Waits.Entry.Call);
        });
        await Wait.UntilAsync(() => node.Log.Lines.Any(static l => l.Contains("Deadlock:", StringComparison.Ordinal)));
        Assert.Contains(node.Log.Lines, static l =>
            l.Contains("Deadlock:", StringComparison.Ordinal)
            && l.Contains(nameof(TakeBothAsync), StringComparison.Ordinal)
        );
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task CallersOnTwoNodes_AreNamedByTheThird()
    {
        await using LoopbackCluster cluster = new();
        await cluster.StartAsync();
        using CancellationTokenSource stop = new();
        ILocks[] locks = [.. cluster.Nodes.Select(static n => n!.Locks)];
        await (await locks[2].AcquireAsync("formed", Wait.Limit)).DisposeAsync();
        Task calls = DeadlockAsync(locks[0], locks[1], LockMode.Shared, stop.Token);
        LockDeadlock deadlock = await FindAsync(cluster.Nodes[2]!);
        Assert.Equal(2, deadlock.Members.Select(static m => m.Waits.Entry.Pid.Node).Distinct().Count());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task CallerThatAsksAgain_WaitsForItself()
    {
        await using TestNode node = await StartAsync();
        ILocks locks = node.Node.Locks;
        using CancellationTokenSource stop = new();
        await using LockOwner owner = locks.CreateOwner();
        await using LockHandle outer = await owner.AcquireAsync("stock");
        await (await locks.AcquireAsync("released")).DisposeAsync();
        Task<LockHandle> inner = locks.AcquireAsync("stock", cancellationToken: stop.Token);
        LockDeadlock.Member own = Assert.Single((await FindAsync(node.Node)).Members);
        Assert.Equal(outer.Pid, own.Has.Entry.Pid);
        Assert.Equal([outer.Pid], own.Waits.Entry.CallerPids);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => inner);
    }

    [Fact]
    public async Task Upgrade_ThatWaitsForItsOwnCaller_IsNamed()
    {
        await using TestNode node = await StartAsync();
        ILocks locks = node.Node.Locks;
        await using LockHandle reads = await locks.AcquireAsync("catalog", LockMode.Shared);
        await using LockHandle changes = await locks.AcquireAsync("catalog", LockMode.Upgradeable);
        using CancellationTokenSource stop = new();
        Task upgrade = changes.UpgradeAsync(cancellationToken: stop.Token);
        LockDeadlock.Member own = Assert.Single((await FindAsync(node.Node)).Members);
        Assert.Equal((reads.Pid, changes.Pid), (own.Has.Entry.Pid, own.Waits.Entry.Pid));
        Assert.True(own.Waits.Entry.IsUpgrading);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => upgrade);
    }

    [Fact]
    public async Task Processes_AreNamedByTheirPids()
    {
        await using TestNode node = await StartAsync();
        TaskCompletionSource[] have = [new(), new()];
        Pid[] pids =
        [
            node.Processes.Start(
                (context, stop) =>
                    TakeBothAsync(context.Locks, "a", "b", LockMode.Exclusive, have[0], have[1].Task, stop)
            ),
            node.Processes.Start(
                (context, stop) =>
                    TakeBothAsync(context.Locks, "b", "a", LockMode.Exclusive, have[1], have[0].Task, stop)
            ),
        ];
        LockDeadlock deadlock = await FindAsync(node.Node);
        Assert.Equal(pids.ToHashSet(), deadlock.Members.Select(static m => m.Waits.Entry.Pid).ToHashSet());
        Assert.All(deadlock.Members, static m => Assert.Equal(m.Has.Entry.Pid, m.Waits.Entry.Pid));
        foreach (Pid pid in pids)
        {
            node.Processes.Exit(pid, ExitReason.Killed);
            await node.EndOf(pid);
        }
    }

    [Fact]
    public async Task CallersOfOneMethod_DoNotSeeEachOthersLocks()
    {
        await using TestNode node = await StartAsync();
        ILocks locks = node.Node.Locks;
        await using LockHandle outer = await locks.AcquireAsync("outer");
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task[] calls = [HoldAsync(locks, "a", release.Task), HoldAsync(locks, "b", release.Task)];
        Task waits = HoldAsync(locks, "a", release.Task);
        IReadOnlyList<LockQueueEntry> queue = await Wait.ForAsync(
            () => locks.GetQueueAsync("a"),
            static q => q.Any(static e => e.CallerPids.Count > 0)
        );
        Assert.Equal([outer.Pid], queue[^1].CallerPids);
        release.SetResult();
        await Task.WhenAll([.. calls, waits]).WaitAsync(Wait.Limit);
    }

    private static Task<TestNode> StartAsync() =>
        TestNode.StartAsync(static o => o.Locks = new LockServiceOptions { SlowWait = TimeSpan.FromSeconds(3) });

    private static async Task HoldAsync(ILocks locks, LockKey key, Task until)
    {
        await using LockHandle held = await locks.AcquireAsync(key);
        await until;
    }

    /// <summary>Two callers take two locks in opposite order.</summary>
    private static Task DeadlockAsync(ILocks first, ILocks second, LockMode mode, CancellationToken stop)
    {
        TaskCompletionSource[] have = [new(), new()];
        return Task.WhenAll(
            TakeBothAsync(first, "stock", "orders", mode, have[0], have[1].Task, stop),
            TakeBothAsync(second, "orders", "stock", mode, have[1], have[0].Task, stop)
        );
    }

    private static async Task TakeBothAsync(
        ILocks locks,
        LockKey first,
        LockKey second,
        LockMode mode,
        TaskCompletionSource hasFirst,
        Task otherHasFirst,
        CancellationToken stop
    )
    {
        await using LockHandle one = await locks.AcquireAsync(first, mode, Wait.Limit, stop);
        hasFirst.SetResult();
        await otherHasFirst;
        await using LockHandle two = await locks.AcquireAsync(second, cancellationToken: stop);
    }

    /// <summary>Waits until the queues show a deadlock, a second after the requests have begun to wait.</summary>
    private static async Task<LockDeadlock> FindAsync(PaxtorNode node)
    {
        LockGraph graph = await Wait.ForAsync(
            async () => new LockGraph(await node.ListLocksAsync().ToListAsync()),
            static g => g.Deadlocks is [var found] && found.Members.All(static m => m.Waits.Entry.Call is not null)
        );
        return graph.Deadlocks[0];
    }
}
