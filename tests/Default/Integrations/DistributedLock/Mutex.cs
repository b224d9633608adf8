using Medallion.Threading;

namespace Paxtor.DistributedLock.Tests;

/// <summary>
/// A lock of any kind that one owner holds at a time. So the tests of what all kinds have in common need one form.
/// </summary>
public sealed class Mutex : IDistributedLock
{
    private readonly Func<TimeSpan, CancellationToken, IDistributedSynchronizationHandle?> tryAcquire;
    private readonly Func<TimeSpan?, CancellationToken, IDistributedSynchronizationHandle> acquire;
    private readonly Func<TimeSpan, CancellationToken, ValueTask<IDistributedSynchronizationHandle?>> tryAcquireAsync;
    private readonly Func<TimeSpan?, CancellationToken, ValueTask<IDistributedSynchronizationHandle>> acquireAsync;

    /// <summary>Makes a lock of a kind.</summary>
    public Mutex(PaxtorSynchronizationProvider provider, MutexKind kind, string name)
    {
        IDistributedUpgradeableReaderWriterLock shared = provider.CreateUpgradeableReaderWriterLock(name);
        Name = shared.Name;
        switch (kind)
        {
            case MutexKind.Lock:
                IDistributedLock plain = provider.CreateLock(name);
                (tryAcquire, acquire) = (plain.TryAcquire, plain.Acquire);
                (tryAcquireAsync, acquireAsync) = (plain.TryAcquireAsync, plain.AcquireAsync);
                break;
            case MutexKind.WriteLock:
                (tryAcquire, acquire) = (shared.TryAcquireWriteLock, shared.AcquireWriteLock);
                (tryAcquireAsync, acquireAsync) = (shared.TryAcquireWriteLockAsync, shared.AcquireWriteLockAsync);
                break;
            case MutexKind.UpgradeableReadLock:
                (tryAcquire, acquire) = (shared.TryAcquireUpgradeableReadLock, shared.AcquireUpgradeableReadLock);
                tryAcquireAsync = async (t, c) => await shared.TryAcquireUpgradeableReadLockAsync(t, c);
                acquireAsync = async (t, c) => await shared.AcquireUpgradeableReadLockAsync(t, c);
                break;
            default:
                IDistributedSemaphore one = provider.CreateSemaphore(name, 1);
                (tryAcquire, acquire) = (one.TryAcquire, one.Acquire);
                (tryAcquireAsync, acquireAsync) = (one.TryAcquireAsync, one.AcquireAsync);
                break;
        }
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public IDistributedSynchronizationHandle? TryAcquire(
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => tryAcquire(timeout, cancellationToken);

    /// <inheritdoc/>
    public IDistributedSynchronizationHandle Acquire(
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => acquire(timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => tryAcquireAsync(timeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IDistributedSynchronizationHandle> AcquireAsync(
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => acquireAsync(timeout, cancellationToken);
}

/// <summary>The kinds of locks that one owner holds at a time.</summary>
public enum MutexKind
{
    /// <summary>A plain lock.</summary>
    Lock,

    /// <summary>The write lock of a reader-writer lock.</summary>
    WriteLock,

    /// <summary>The upgradeable read lock of a reader-writer lock.</summary>
    UpgradeableReadLock,

    /// <summary>A semaphore of 1.</summary>
    Semaphore,
}
