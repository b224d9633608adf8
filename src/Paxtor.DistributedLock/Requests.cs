namespace Paxtor.DistributedLock;

/// <summary>
/// Requests a lock in the ways of DistributedLock's interfaces: with or without waiting, asynchronously or on a blocked
/// thread. Thread-safe.
/// </summary>
/// <typeparam name="T">The type of the handles.</typeparam>
/// <param name="locks">The locks of the node.</param>
/// <param name="key">The key of the lock.</param>
/// <param name="mode">The mode of the lock.</param>
/// <param name="wrap">Makes the handle of a lock that is held.</param>
internal class Requests<T>(ILocks locks, LockKey key, LockMode mode, Func<LockHandle, T> wrap)
    where T : class
{
    public T Acquire(TimeSpan? timeout, CancellationToken cancellationToken) =>
        wrap(Blocking.Wait(AskAsync(timeout, cancellationToken)).Handle!);

    public T? TryAcquire(TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task<LockResult> request = TryAskAsync(timeout, cancellationToken);
        Blocking.WaitForEnd(request);
        return ToHandle(request);
    }

    public ValueTask<T> AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        // The caller gets errors of the arguments before it awaits.
        Task<LockResult> request = AskAsync(timeout, cancellationToken);
        return FinishAsync();

        async ValueTask<T> FinishAsync() => wrap((await request.ConfigureAwait(false)).Handle!);
    }

    public ValueTask<T?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task<LockResult> request = TryAskAsync(timeout, cancellationToken);
        return FinishAsync();

        async ValueTask<T?> FinishAsync()
        {
            await ((Task)request).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return ToHandle(request);
        }
    }

    private Task<LockResult> AskAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        locks.LockAsync(key, new LockOptions { Mode = mode, Timeout = Timeouts.Check(timeout) }, cancellationToken);

    private Task<LockResult> TryAskAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = Timeouts.Check(timeout);
        LockOptions options =
            limit == TimeSpan.Zero
                ? new LockOptions
                {
                    Mode = mode,
                    Block = false,
                    NoQuorum = NoQuorum.Fail,
                }
                : new LockOptions { Mode = mode, Timeout = limit };
        return locks.LockAsync(key, options, cancellationToken);
    }

    /// <summary>Returns the handle of a request that has ended, or null if another owner holds the lock.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    private T? ToHandle(Task<LockResult> ended)
    {
        if (Timeouts.HasTimedOut(ended))
            return null;
        return Blocking.Wait(ended).Handle is { } held ? wrap(held) : null;
    }
}
