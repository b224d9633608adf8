namespace Paxtor.Locks;

/// <summary>
/// The locks of a node that may not have started yet. Calls wait for the start. After that, they go directly to the
/// node's locks.
/// </summary>
/// <param name="start">Starts the node unless it is starting, and completes after <see cref="Begin"/>.</param>
internal sealed class DeferredLocks(Func<CancellationToken, Task> start) : ILocks, IFenceChecker
{
    private volatile ILocks? started;

    /// <summary>The reason why the node did not start, or null.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Serves the calls, because the node has started.</summary>
    public void Begin(ILocks locks) => started = locks;

    public Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => ForwardAsync((key, options), static (l, a, c) => l.LockAsync(a.key, a.options, c), cancellationToken);

    public Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) =>
        started is { } locks
            ? locks.LockAllAsync(keys, options, cancellationToken)
            : LaterAsync(
                (all: LockKeySet.Of(keys), options),
                static (l, a, c) => l.LockAllAsync(a.all, a.options, c),
                cancellationToken
            );

    public Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => ForwardAsync((key, timeout), static (l, a, c) => l.AcquireAsync(a.key, a.timeout, c), cancellationToken);

    public Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => ForwardAsync((key, timeout), static (l, a, c) => l.TryAcquireAsync(a.key, a.timeout, c), cancellationToken);

    public Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default) =>
        ForwardAsync(key, static (l, k, c) => l.WhereIsAsync(k, c), cancellationToken);

    public Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    ) => ForwardAsync(key, static (l, k, c) => l.GetQueueAsync(k, c), cancellationToken);

    public Task CheckAsync(LockFence fence, CancellationToken cancellationToken) =>
        started is { } locks
            ? locks.ThrowIfStaleAsync(fence, cancellationToken)
            : CheckLaterAsync(fence, cancellationToken);

    /// <exception cref="InvalidOperationException">The node has not started, so it has no pids yet.</exception>
    public LockOwner CreateOwner() =>
        started is { } locks
            ? locks.CreateOwner()
            : throw new InvalidOperationException(
                "The Paxtor node has not started, so it cannot create an owner yet. The host starts it before the "
                    + "application's own hosted services. Create the owner in one of those services, or later.",
                Failure
            );

    /// <summary>Takes the arguments, since a closure would be allocated after the start too.</summary>
    private Task<T> ForwardAsync<TArguments, T>(
        TArguments arguments,
        Func<ILocks, TArguments, CancellationToken, Task<T>> ask,
        CancellationToken cancellationToken
    ) =>
        started is { } locks ? ask(locks, arguments, cancellationToken) : LaterAsync(arguments, ask, cancellationToken);

    private async Task<T> LaterAsync<TArguments, T>(
        TArguments arguments,
        Func<ILocks, TArguments, CancellationToken, Task<T>> ask,
        CancellationToken cancellationToken
    )
    {
        await start(cancellationToken).ConfigureAwait(false);
        return await ask(started!, arguments, cancellationToken).ConfigureAwait(false);
    }

    private async Task CheckLaterAsync(LockFence fence, CancellationToken cancellationToken)
    {
        await start(cancellationToken).ConfigureAwait(false);
        await started!.ThrowIfStaleAsync(fence, cancellationToken).ConfigureAwait(false);
    }
}
