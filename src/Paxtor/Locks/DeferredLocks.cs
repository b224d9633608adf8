using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Paxtor.Loop;

namespace Paxtor.Locks;

/// <summary>
/// The locks of a node that may not have started yet. Calls wait for the start. After that, they go directly to the
/// node's locks. A request for a lock waits for the start no longer than it would for a quorum.
/// </summary>
internal sealed partial class DeferredLocks(ILogger log) : ILocks, IFenceChecker
{
    private readonly TaskCompletionSource<ILocks> start = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ILocks? started;
    private int isWaitLogged;

    /// <summary>The reason why the node did not start, or null.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Serves the calls, because the node has started.</summary>
    public void Begin(ILocks locks)
    {
        started = locks;
        start.TrySetResult(locks);
    }

    /// <summary>Fails the calls, because the node did not start. Does nothing if it has started.</summary>
    public void Fail(Exception cause)
    {
        if (started is null)
            Failure ??= cause;
        start.TrySetException(cause);
        // Marks the exception as observed, because there may be no call that waits.
        _ = start.Task.Exception;
    }

    public Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) =>
        started is { } locks
            ? locks.LockAsync(key, options, cancellationToken)
            : LockLaterAsync(key, options ?? LockOptions.Default, cancellationToken);

    public Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        if (started is { } locks)
            return locks.LockAllAsync(keys, options, cancellationToken);
        LockKey[] all = LockKeySet.Of(keys);
        return LockLaterAsync(
            LockKeySet.NameOf(all),
            (started, rest) => started.LockAllAsync(all, rest, cancellationToken),
            options ?? LockOptions.Default,
            cancellationToken
        );
    }

    public Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) =>
        started is { } locks
            ? locks.AcquireAsync(key, timeout, cancellationToken)
            : AcquireLaterAsync(key, timeout, cancellationToken);

    public Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) =>
        started is { } locks
            ? locks.TryAcquireAsync(key, timeout, cancellationToken)
            : TryAcquireLaterAsync(key, timeout, cancellationToken);

    public Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default) =>
        started is { } locks ? locks.WhereIsAsync(key, cancellationToken) : WhereIsLaterAsync(key, cancellationToken);

    public Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    ) =>
        started is { } locks ? locks.GetQueueAsync(key, cancellationToken) : GetQueueLaterAsync(key, cancellationToken);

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

    private Task<LockResult> LockLaterAsync(LockKey key, LockOptions options, CancellationToken cancellationToken) =>
        LockLaterAsync(
            key,
            (started, rest) => started.LockAsync(key, rest, cancellationToken),
            options,
            cancellationToken
        );

    /// <summary>Waits for the start, and then makes the request.</summary>
    /// <param name="key">The key, for error messages.</param>
    /// <param name="ask">Makes the request, with the options for the rest of the time.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    private async Task<LockResult> LockLaterAsync(
        LockKey key,
        Func<ILocks, LockOptions, Task<LockResult>> ask,
        LockOptions options,
        CancellationToken cancellationToken
    )
    {
        options.Validate();
        long begun = TimeProvider.System.GetTimestamp();
        TimeSpan startTimeout = TimeoutOf(options);
        ILocks locks;
        try
        {
            locks = await StartedAsync(startTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException e)
        {
            QuorumUnavailableException noQuorum = new(
                $"The node has not started and has no quorum, so the lock {key} was not acquired. "
                    + "This request will not acquire it later.",
                e
            );
            if (startTimeout == options.Timeout)
                throw new TimeoutException(
                    $"The lock {key} was not acquired within {options.Timeout}: the node has not started.",
                    noQuorum
                );
            return options.NoQuorum == NoQuorum.Return ? LockResult.NoQuorum : throw noQuorum;
        }

        LockOptions rest = options with
        {
            Timeout = Left(options.Timeout, begun),
            WaitedForStart = TimeProvider.System.GetElapsedTime(begun),
        };
        return await ask(locks, rest).ConfigureAwait(false);
    }

    private async Task<LockHandle> AcquireLaterAsync(
        LockKey key,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    ) =>
        (
            await LockLaterAsync(key, LockOptions.Default with { Timeout = timeout }, cancellationToken)
                .ConfigureAwait(false)
        ).Handle
        ?? throw new InvalidOperationException("A request that waits was answered without a lock.");

    private async Task<LockHandle?> TryAcquireLaterAsync(
        LockKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (
                await LockLaterAsync(key, LockOptions.ToTry(timeout), cancellationToken).ConfigureAwait(false)
            ).Handle;
        }
        catch (TimeoutException e)
        {
            return LockOptions.TriedInVain(e);
        }
    }

    private async Task<Pid?> WhereIsLaterAsync(LockKey key, CancellationToken cancellationToken)
    {
        ILocks locks = await StartedAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
        return await locks.WhereIsAsync(key, cancellationToken).ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<LockQueueEntry>> GetQueueLaterAsync(
        LockKey key,
        CancellationToken cancellationToken
    )
    {
        ILocks locks = await StartedAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
        return await locks.GetQueueAsync(key, cancellationToken).ConfigureAwait(false);
    }

    private async Task CheckLaterAsync(LockFence fence, CancellationToken cancellationToken)
    {
        ILocks locks = await StartedAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
        await locks.ThrowIfStaleAsync(fence, cancellationToken).ConfigureAwait(false);
    }

    private Task<ILocks> StartedAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!start.Task.IsCompleted && Interlocked.Exchange(ref isWaitLogged, 1) == 0)
            LogWaits(log);
        return start.Task.WaitAsync(
            timeout < TimerLimits.Longest ? timeout : TimerLimits.Longest,
            TimeProvider.System,
            cancellationToken
        );
    }

    /// <summary>
    /// Returns how long a request waits for the start: as long as it would wait for a quorum, but not beyond its own
    /// time-out.
    /// </summary>
    private static TimeSpan TimeoutOf(LockOptions options)
    {
        TimeSpan quorum =
            options.NoQuorum == NoQuorum.Retry ? Timeout.InfiniteTimeSpan : LockService.DefaultQuorumTimeout;
        if (options.Timeout is not { } timeout || timeout < TimeSpan.Zero)
            return quorum;
        return quorum < TimeSpan.Zero || timeout < quorum ? timeout : quorum;
    }

    [return: NotNullIfNotNull(nameof(timeout))]
    private static TimeSpan? Left(TimeSpan? timeout, long begun)
    {
        if (timeout is not { } limit || limit <= TimeSpan.Zero)
            return timeout;
        TimeSpan left = limit - TimeProvider.System.GetElapsedTime(begun);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    [LoggerMessage(
        EventId = 206,
        Level = LogLevel.Information,
        Message = "A lock was requested before the node started. The request waits until it starts. The host starts "
            + "the node, so check that the application runs the host."
    )]
    private static partial void LogWaits(ILogger log);
}
