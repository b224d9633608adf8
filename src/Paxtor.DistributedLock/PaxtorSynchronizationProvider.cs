using Medallion.Threading;

namespace Paxtor.DistributedLock;

/// <summary>Implements the DistributedLock provider interfaces with the locks of a Paxtor node. Thread-safe.</summary>
/// <remarks>
/// <para>Names are case-sensitive, and those longer than 1,000 bytes in UTF-8 are hashed. Waiters are served in order.
/// <c>HandleLostToken</c> is always available, at no extra cost. A handle that is not disposed is released about 30 s
/// after it is garbage-collected.</para>
/// <para>Null from <c>TryAcquire</c> means that the lock is in use. Without a quorum it throws
/// <see cref="QuorumUnavailableException"/> after its timeout. With a timeout of zero that takes up to 2 s (by default)
/// at first, and no time once the loss is known. <c>Acquire</c> waits for a quorum until its timeout.</para>
/// <para>Synchronous calls complete even if the thread pool is starved. <c>AcquireAllLocks</c> acquires one lock at a
/// time, so use the same order everywhere.</para>
/// </remarks>
public sealed class PaxtorSynchronizationProvider
    : IDistributedLockProvider,
        IDistributedUpgradeableReaderWriterLockProvider,
        IDistributedSemaphoreProvider
{
    private readonly ILocks locks;

    /// <summary>Creates a provider that uses a node's locks.</summary>
    /// <param name="locks">The locks of the node.</param>
    public PaxtorSynchronizationProvider(ILocks locks)
    {
        ArgumentNullException.ThrowIfNull(locks);
        this.locks = locks;
    }

    /// <summary>Creates an exclusive lock.</summary>
    /// <param name="name">Any string. It is also the key of the lock for <see cref="ILocks"/>.</param>
    public IDistributedLock CreateLock(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new ExclusiveLock(locks, name);
    }

    /// <inheritdoc cref="CreateUpgradeableReaderWriterLock"/>
    public IDistributedReaderWriterLock CreateReaderWriterLock(string name) => CreateUpgradeableReaderWriterLock(name);

    /// <summary>
    /// Creates a reader-writer lock. Owners of a <see cref="CreateLock"/> lock with the same name count as writers.
    /// </summary>
    /// <param name="name">Any string. It is also the key of the lock for <see cref="ILocks"/>.</param>
    public IDistributedUpgradeableReaderWriterLock CreateUpgradeableReaderWriterLock(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new ReaderWriterLock(locks, name);
    }

    /// <summary>Creates a semaphore, which is independent of any lock with the same name.</summary>
    /// <param name="name">Any string. The key for <see cref="ILocks"/> is <c>("semaphore", name)</c>.</param>
    /// <param name="maxCount">The maximum number of concurrent owners. Use the same value everywhere.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="maxCount"/> is less than 1.</exception>
    public IDistributedSemaphore CreateSemaphore(string name, int maxCount)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        return new SemaphoreLock(locks, name, maxCount);
    }
}
