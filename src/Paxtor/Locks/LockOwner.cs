namespace Paxtor;

/// <summary>
/// A reentrant lock owner that has its own pid and can hold many locks. Requesting a lock that it already holds returns
/// another handle immediately.
/// </summary>
/// <remarks>
/// <para>A lock is released with the last of its handles. Concurrent requests for one key share a queue entry.
/// Disposing the owner aborts its pending requests and releases all its locks. All members are thread-safe.</para>
/// <para>An owner can request a lock again in the same or a weaker mode, and the lock keeps the stronger one. If an
/// exclusive owner requests it as upgradeable, <see cref="LockHandle.UpgradeAsync"/> returns immediately. A stronger
/// mode throws <see cref="InvalidOperationException"/>, because the owner would wait for itself.</para>
/// </remarks>
public abstract class LockOwner : ILocks, IAsyncDisposable
{
    /// <summary>The pid of the owner.</summary>
    public abstract Pid Pid { get; }

    /// <inheritdoc/>
    public abstract Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc/>
    public abstract Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc/>
    public abstract Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc/>
    public abstract Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc/>
    public abstract Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <inheritdoc/>
    public abstract Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc/>
    public abstract LockOwner CreateOwner();

    /// <summary>Releases all locks of this owner.</summary>
    public abstract ValueTask DisposeAsync();
}
