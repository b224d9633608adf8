using Medallion.Threading;

namespace Paxtor.DistributedLock.Tests;

public sealed class ReaderWriterLockTests(MemoryNode node)
{
    [Fact]
    public async Task ManyReaders_OrOneWriter()
    {
        IDistributedReaderWriterLock both = node.Provider.CreateReaderWriterLock("readers or writer");
        Assert.Equal("readers or writer", both.Name);
        IDistributedSynchronizationHandle? first = both.TryAcquireReadLock();
        IDistributedSynchronizationHandle? second = await both.TryAcquireReadLockAsync();
        IDistributedSynchronizationHandle third = both.AcquireReadLock();
        IDistributedSynchronizationHandle fourth = await both.AcquireReadLockAsync();
        Assert.NotNull(first);
        Assert.NotNull(second);
        Assert.Null(both.TryAcquireWriteLock());

        Task<IDistributedSynchronizationHandle> writes = both.AcquireWriteLockAsync().AsTask();
        first.Dispose();
        second.Dispose();
        third.Dispose();
        Assert.Null(both.TryAcquireWriteLock());
        Assert.False(writes.IsCompleted);
        fourth.Dispose();
        await using IDistributedSynchronizationHandle writer = await writes.WaitAsync(MemoryNode.Limit);
        Assert.Null(both.TryAcquireReadLock());
        Assert.Null(await both.TryAcquireWriteLockAsync());
    }

    [Fact]
    public async Task OwnerOfTheWriteLock_AsksAgainAsUpgradeable_AndUpgrades()
    {
        await using LockOwner owner = node.Locks.CreateOwner();
        IDistributedUpgradeableReaderWriterLock nested = new PaxtorSynchronizationProvider(
            owner
        ).CreateUpgradeableReaderWriterLock("nested");
        await using IDistributedSynchronizationHandle outer = await nested.AcquireWriteLockAsync();
        await using IDistributedLockUpgradeableHandle inner = await nested.AcquireUpgradeableReadLockAsync();
        Assert.True(await inner.TryUpgradeToWriteLockAsync());
    }

    [Fact]
    public async Task WriterWaits_LaterReadersDoNotPassIt()
    {
        IDistributedReaderWriterLock both = node.Provider.CreateReaderWriterLock("writer waits");
        IDistributedSynchronizationHandle reader = both.AcquireReadLock();
        Task<IDistributedSynchronizationHandle> writes = both.AcquireWriteLockAsync().AsTask();
        while ((await node.Locks.GetQueueAsync(both.Name)).Count < 2)
            await Task.Yield();
        Assert.Null(both.TryAcquireReadLock());
        reader.Dispose();
        (await writes.WaitAsync(MemoryNode.Limit)).Dispose();
        both.AcquireReadLock().Dispose();
    }

    [Fact]
    public async Task Upgradeable_StandsBesideReaders_AndBecomesTheWriter()
    {
        IDistributedUpgradeableReaderWriterLock both = node.Provider.CreateUpgradeableReaderWriterLock("upgradeable");
        IDistributedSynchronizationHandle reader = both.AcquireReadLock();
        using IDistributedLockUpgradeableHandle held = both.AcquireUpgradeableReadLock();
        using CancellationTokenRegistration lost = held.HandleLostToken.Register(static () => Assert.Fail("Lost."));
        both.AcquireReadLock().Dispose();
        Assert.Null(both.TryAcquireUpgradeableReadLock());
        Assert.Null(both.TryAcquireWriteLock());

        Assert.False(held.TryUpgradeToWriteLock());
        Assert.False(await held.TryUpgradeToWriteLockAsync());
        Assert.Throws<TimeoutException>(() => held.UpgradeToWriteLock(TimeSpan.FromMilliseconds(50)));
        await Assert.ThrowsAsync<TimeoutException>(async () =>
            await held.UpgradeToWriteLockAsync(TimeSpan.FromMilliseconds(50))
        );
        Assert.ThrowsAny<OperationCanceledException>(() => held.UpgradeToWriteLock(null, new(canceled: true)));
        both.AcquireReadLock().Dispose();

        Task upgrade = held.UpgradeToWriteLockAsync().AsTask();
        Assert.False(upgrade.IsCompleted);
        reader.Dispose();
        await upgrade.WaitAsync(MemoryNode.Limit);
        Assert.Null(both.TryAcquireReadLock());

        Assert.Throws<InvalidOperationException>(() => held.TryUpgradeToWriteLock());
        Assert.Throws<InvalidOperationException>(void () => _ = held.UpgradeToWriteLockAsync().AsTask());
        held.Dispose();
        both.AcquireReadLock().Dispose();
    }

    [Fact]
    public void Upgradeable_CallIsInvalid_ThrowsBeforeItIsAwaited()
    {
        IDistributedUpgradeableReaderWriterLock both = node.Provider.CreateUpgradeableReaderWriterLock("invalid");
        IDistributedLockUpgradeableHandle held = both.AcquireUpgradeableReadLock();
        foreach (TimeSpan bad in MutexTests.InvalidTimeouts)
        {
            Assert.All(Calls(held, bad), static c => Assert.Throws<ArgumentOutOfRangeException>("timeout", c));
            Assert.Throws<ArgumentOutOfRangeException>(() => both.TryAcquireReadLock(bad));
            Assert.Throws<ArgumentOutOfRangeException>(void () => _ = both.AcquireReadLockAsync(bad).AsTask());
            Assert.Throws<ArgumentOutOfRangeException>(void () =>
                _ = both.TryAcquireUpgradeableReadLockAsync(bad).AsTask()
            );
        }

        held.Dispose();
        held.Dispose();
        Assert.All(Calls(held, TimeSpan.Zero), static c => Assert.Throws<ObjectDisposedException>(c));
    }

    private static Action[] Calls(IDistributedLockUpgradeableHandle held, TimeSpan timeout) =>
        [
            () => held.UpgradeToWriteLock(timeout),
            () => held.TryUpgradeToWriteLock(timeout),
            () => _ = held.UpgradeToWriteLockAsync(timeout).AsTask(),
            () => _ = held.TryUpgradeToWriteLockAsync(timeout).AsTask(),
        ];
}
