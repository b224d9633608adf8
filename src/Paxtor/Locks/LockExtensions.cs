namespace Paxtor;

/// <summary>
/// Calls that acquire locks in other modes than exclusively, and several locks at once. All of them are short forms of
/// <see cref="ILocks.LockAsync"/> and <see cref="ILocks.LockAllAsync"/>.
/// </summary>
public static class LockExtensions
{
    /// <summary>Acquires a lock in a mode. Waits for it in the queue.</summary>
    /// <param name="locks">The locks.</param>
    /// <param name="key">The key of the lock.</param>
    /// <param name="mode">The mode.</param>
    /// <param name="timeout">How long to wait at most; null for no limit.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The handle; dispose it to release the lock.</returns>
    /// <exception cref="TimeoutException">
    /// The time has passed. If there is no quorum, the inner exception is a <see cref="QuorumUnavailableException"/>.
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

    /// <summary>Acquires a lock in a mode if that is possible now, or within a time.</summary>
    /// <param name="locks">The locks.</param>
    /// <param name="key">The key of the lock.</param>
    /// <param name="mode">The mode.</param>
    /// <param name="timeout">
    /// How long to wait in the queue at most. Zero, the default: do not wait.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The handle, or null when other owners hold the lock.</returns>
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
    /// Acquires several locks at once, all or none. Such calls never cause a deadlock among each other, whatever the
    /// order of their keys.
    /// </summary>
    /// <param name="locks">The locks.</param>
    /// <param name="keys">The keys of the locks, at most 32.</param>
    /// <param name="timeout">How long to wait at most; null for no limit.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>One handle for all locks; dispose it to release them.</returns>
    /// <exception cref="TimeoutException">
    /// The time has passed. If there is no quorum, the inner exception is a <see cref="QuorumUnavailableException"/>.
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

    /// <summary>Acquires several locks at once if all of them are free, or become free within a time.</summary>
    /// <param name="locks">The locks.</param>
    /// <param name="keys">The keys of the locks, at most 32.</param>
    /// <param name="timeout">
    /// How long to wait in the queues at most. Zero, the default: do not wait.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>One handle for all locks, or null when another owner holds one of them.</returns>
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
