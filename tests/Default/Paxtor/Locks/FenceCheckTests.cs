using Paxtor.Locks;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>The answers of <see cref="LockFenceExtensions.ThrowIfStaleAsync"/>, and how much it reads.</summary>
public class FenceCheckTests
{
    private const int Many = 60;
    private const int MostItems = 16;

    private readonly FakeWorld world = new FakeWorld(nodes: 3).Ready();

    private FakeNode Service => world.Nodes[2];

    [Fact]
    public void ManyWaiters_OnlyTheOwnerPasses()
    {
        Asked former = Ask(world.A, LockMode.Exclusive);
        former.Release();
        Asked owner = Ask(world.A, LockMode.Exclusive);
        AskMany(world.B, LockMode.Exclusive);
        AskMany(world.A, LockMode.Exclusive);
        AskMany(world.B, LockMode.Shared);
        Assert.Null(Check(owner.Handle.Token));
        Assert.IsType<StaleTokenException>(Check(former.Handle.Token));
        Assert.IsType<StaleTokenException>(Check(long.MaxValue));
        foreach (LockQueueEntry waiter in Queue().Skip(1))
            Assert.IsType<StaleTokenException>(Check(waiter.Token));
    }

    [Fact]
    public void EveryKindOfLocksOfANode_ReadsLittle()
    {
        Asked owner = Ask(world.A, LockMode.Exclusive);
        AskMany(world.B, LockMode.Exclusive);
        DeferredLocks hosted = new(static _ => Task.CompletedTask);
        hosted.Begin(Service.Locks);
        Assert.Null(Check(owner.Handle.Token, hosted));
        Assert.Null(Check(owner.Handle.Token, Service.Locks.CreateOwner()));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Many)]
    public void ManyReaders_EachIsRefusedForItsMode(int limit)
    {
        Asked[] readers = AskMany(world.A, limit == 0 ? LockMode.Shared : LockMode.Semaphore(limit));
        AskMany(world.B, LockMode.Exclusive);
        long former = readers[Many / 2].Handle.Token;
        readers[Many / 2].Release();
        Assert.IsType<ArgumentException>(Check(readers[0].Handle.Token));
        Assert.IsType<ArgumentException>(Check(readers[^1].Handle.Token));
        Assert.IsType<StaleTokenException>(Check(former));
    }

    [Fact]
    public void WriterThatWaitsForAReaderOfItsOwnNode_IsRefused()
    {
        Ask(world.A, LockMode.Shared);
        Ask(world.A, LockMode.Exclusive);
        Assert.IsType<StaleTokenException>(Check(Queue()[1].Token));
    }

    [Fact]
    public void UpgradeableLock_PassesOnceItIsExclusive()
    {
        Asked[] readers = AskMany(world.B, LockMode.Shared);
        LockHandle held = Ask(world.A, LockMode.Upgradeable).Handle;
        AskMany(world.B, LockMode.Upgradeable);
        Assert.IsType<ArgumentException>(Check(held.Token));
        Assert.IsType<StaleTokenException>(Check(Queue()[^1].Token));
        Task upgrade = held.UpgradeAsync();
        world.Run(2);
        Assert.IsType<ArgumentException>(Check(held.Token));
        foreach (Asked reader in readers)
            reader.Release();
        world.Until(() => upgrade.IsCompletedSuccessfully);
        world.Run(2);
        Assert.Null(Check(held.Token));
    }

    [Fact]
    public void ManyHandOversThatTheStoreHasNotSeen_TheOwnerPasses()
    {
        Asked[] asked = AskMany(world.A, LockMode.Exclusive);
        AskMany(world.B, LockMode.Exclusive);
        world.A.Store.Disconnect(TimeSpan.Zero);
        for (int i = 1; i < Many; i++)
        {
            asked[i - 1].BeginRelease();
            world.Done(asked[i]);
        }

        Assert.Equal(2 * Many, world.LockEntries.Length);
        Assert.Null(Check(asked[^1].Handle.Token));
    }

    [Fact]
    public async Task CallerThatBlocksItsContext_GetsTheAnswer()
    {
        Asked owner = Ask(world.A, LockMode.Exclusive);
        SynchronizationContext? before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new BlockedContext());
        Task check = Service.Locks.ThrowIfStaleAsync(new LockFence("k", owner.Handle.Token));
        SynchronizationContext.SetSynchronizationContext(before);
        world.Until(() => check.IsCompleted);
        await check;
    }

    private Asked Ask(FakeNode node, LockMode mode)
    {
        int entries = world.LockEntries.Length;
        Asked asked = node.Ask("k", new LockOptions { Mode = mode });
        world.Until(() => world.LockEntries.Length > entries);
        world.Run(0.1);
        return asked;
    }

    private Asked[] AskMany(FakeNode node, LockMode mode) =>
        [.. Enumerable.Range(0, Many).Select(_ => Ask(node, mode))];

    private IReadOnlyList<LockQueueEntry> Queue() => Service.Run(() => Service.Service.GetQueueAsync("k"));

    /// <summary>Returns the refusal, or null.</summary>
    private Exception? Check(long token, ILocks? locks = null)
    {
        int before = Service.Store.ItemsRead;
        Task check = (locks ?? Service.Locks).ThrowIfStaleAsync(new LockFence("k", token));
        world.Until(() => check.IsCompleted);
        Assert.InRange(Service.Store.ItemsRead - before, 1, MostItems);
        return check.Exception?.InnerException;
    }

    private sealed class BlockedContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) { }
    }
}
