namespace Paxtor;

/// <summary>
/// Extension methods for reader-writer locks, semaphores and acquiring several locks at once. They are shorthand for
/// <see cref="ILocks.LockAsync"/> and <see cref="ILocks.LockAllAsync"/>.
/// </summary>
public static class LockExtensions
{
    /// <summary>Acquires a lock in the given mode, waiting until it is available.</summary>
    /// <param name="locks">The lock service or owner.</param>
    /// <param name="key">The key of the lock.</param>
    /// <param name="mode">The mode.</param>
    /// <param name="timeout">The maximum time to wait; null for no limit.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The handle; dispose it to release the lock.</returns>
    /// <exception cref="TimeoutException">
    /// The timeout elapsed. If there is no quorum, the inner exception is a <see cref="QuorumUnavailableException"/>.
    /// </exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public static Task<LockHandle> AcquireAsync(
        this ILocks locks,
        LockKey key,
        LockMode mode,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(locks);
        return HandleAsync(locks.LockAsync(key, new LockOptions { Mode = mode, Timeout = timeout }, cancellationToken));
    }

    /// <summary>Tries to acquire a lock in the given mode, immediately or within a timeout.</summary>
    /// <param name="locks">The lock service or owner.</param>
    /// <param name="key">The key of the lock.</param>
    /// <param name="mode">The mode.</param>
    /// <param name="timeout">The maximum time to wait. The default, zero, does not wait.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The handle, or null if other owners hold the lock or are next in line.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum. The lock is not acquired.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public static Task<LockHandle?> TryAcquireAsync(
        this ILocks locks,
        LockKey key,
        LockMode mode,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(locks);
        return TryAsync(locks.LockAsync(key, LockOptions.ToTry(timeout) with { Mode = mode }, cancellationToken));
    }

    /// <summary>
    /// Acquires several locks atomically. Such calls cannot deadlock with each other, whatever the order of their keys.
    /// </summary>
    /// <param name="locks">The lock service or owner.</param>
    /// <param name="keys">The keys of the locks, at most 32.</param>
    /// <param name="timeout">The maximum time to wait; null for no limit.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>One handle for all locks; dispose it to release them.</returns>
    /// <exception cref="TimeoutException">
    /// The timeout elapsed. If there is no quorum, the inner exception is a <see cref="QuorumUnavailableException"/>.
    /// </exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public static Task<LockHandle> AcquireAllAsync(
        this ILocks locks,
        IReadOnlyCollection<LockKey> keys,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(locks);
        return HandleAsync(locks.LockAllAsync(keys, new LockOptions { Timeout = timeout }, cancellationToken));
    }

    /// <summary>Tries to acquire several locks atomically, immediately or within a timeout.</summary>
    /// <param name="locks">The lock service or owner.</param>
    /// <param name="keys">The keys of the locks, at most 32.</param>
    /// <param name="timeout">The maximum time to wait. The default, zero, does not wait.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>One handle for all locks, or null if another owner holds one of them or is next in line.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum. No lock is acquired.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public static Task<LockHandle?> TryAcquireAllAsync(
        this ILocks locks,
        IReadOnlyCollection<LockKey> keys,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(locks);
        return TryAsync(locks.LockAllAsync(keys, LockOptions.ToTry(timeout), cancellationToken));
    }

    private static async Task<LockHandle> HandleAsync(Task<LockResult> request) =>
        (await request.ConfigureAwait(OwnContext.IsCurrent)).Handle
        ?? throw new InvalidOperationException("A request that waits was answered without a lock.");

    private static async Task<LockHandle?> TryAsync(Task<LockResult> request)
    {
        try
        {
            return (await request.ConfigureAwait(OwnContext.IsCurrent)).Handle;
        }
        catch (TimeoutException e)
        {
            return LockOptions.TriedInVain(e);
        }
    }
}
