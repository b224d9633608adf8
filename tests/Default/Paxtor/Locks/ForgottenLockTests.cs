using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Locks;

/// <summary>Locks that are held for too long, and what the node does and logs then.</summary>
[Trait("Run", "Full")]
public sealed class ForgottenLockTests
{
    [Fact]
    public async Task HandleIsCollected_TheLockIsReleased_AndTheLogSaysSo()
    {
        await using TestNode node = await StartAsync();
        ILocks locks = node.Node.Locks;
        LockOwner owner = locks.CreateOwner();
        await ForgetAsync(owner, locks);
        await using LockHandle held = await AcquireCollectedAsync(locks, "forgotten");
        Assert.Contains(node.Log.Lines, static l =>
            l.Contains("\"forgotten\"", StringComparison.Ordinal)
            && l.Contains("never disposed", StringComparison.Ordinal)
        );

        // They were there before it, and their handles are collected as well.
        Assert.Equal(owner.Pid, await locks.WhereIsAsync("owner's"));
        Assert.NotNull(await locks.WhereIsAsync("fail fast"));
        await owner.DisposeAsync();
    }

    [Fact]
    public async Task OnlyTheLostSignalIsKept_ItIsCancelledBeforeAnotherOwnsTheLock()
    {
        await using TestNode node = await StartAsync();
        ILocks locks = node.Node.Locks;
        CancellationToken lost = await KeepSignalAsync(locks);
        await using LockHandle next = await AcquireCollectedAsync(locks, "signal");
        Assert.True(lost.IsCancellationRequested);
    }

    [Fact]
    public async Task LongWait_IsLoggedWithTheOwner()
    {
        await using TestNode node = await StartAsync();
        await using LockHandle held = await node.Node.Locks.AcquireAsync("k");
        Task<LockHandle> waits = node.Node.Locks.AcquireAsync("k");
        await Wait.UntilAsync(() =>
            node.Log.Lines.Any(l => l.Contains($"Its owner: {held.Pid}.", StringComparison.Ordinal))
        );
        await held.DisposeAsync();
        await (await waits.WaitAsync(Wait.Limit)).DisposeAsync();
    }

    private static Task<TestNode> StartAsync() =>
        TestNode.StartAsync(static o => o.Locks = new LockServiceOptions { SlowWait = TimeSpan.FromMilliseconds(20) });

    /// <summary>Collects garbage until the lock is free.</summary>
    private static async Task<LockHandle> AcquireCollectedAsync(ILocks locks, LockKey key)
    {
        Task<LockHandle> next = locks.AcquireAsync(key, Wait.Limit);
        await Wait.UntilAsync(() =>
        {
            GC.Collect();
            return next.IsCompleted;
        });
        return await next;
    }

    private static async Task<CancellationToken> KeepSignalAsync(ILocks locks) =>
        (await locks.AcquireAsync("signal")).Lost;

    private static async Task ForgetAsync(LockOwner owner, ILocks locks)
    {
        await owner.AcquireAsync("owner's");
        await locks.LockAsync("fail fast", new LockOptions { OnLost = OnLost.FailFast });
        await locks.AcquireAsync("forgotten");
    }
}
