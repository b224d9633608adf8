using Paxtor.Locks;

namespace Paxtor.Testing.Cluster;

/// <summary>
/// Wraps the locks of a simulated node for the code of a test. Awaits on them continue in the simulation. Awaits on the
/// real ones continue on the thread pool.
/// </summary>
internal sealed class SimulatedLocks(ILocks inner) : ILocks, IFenceChecker
{
    public Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        AssertContext();
        return inner.LockAsync(key, options, cancellationToken);
    }

    public Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        AssertContext();
        return inner.LockAllAsync(keys, options, cancellationToken);
    }

    public Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => Acquire(inner.LockAsync, key, timeout, cancellationToken);

    public Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => TryAcquire(inner.LockAsync, key, timeout, cancellationToken);

    public Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        AssertContext();
        cancellationToken.ThrowIfCancellationRequested();
        return inner.WhereIsAsync(key, CancellationToken.None);
    }

    public Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        AssertContext();
        cancellationToken.ThrowIfCancellationRequested();
        return inner.GetQueueAsync(key, CancellationToken.None);
    }

    public Task CheckAsync(LockFence fence, CancellationToken cancellationToken)
    {
        AssertContext();
        cancellationToken.ThrowIfCancellationRequested();
        return inner.ThrowIfStaleAsync(fence, CancellationToken.None);
    }

    public LockOwner CreateOwner() => new Owner(this, inner.CreateOwner());

    private static async Task<LockHandle> Acquire(
        Func<LockKey, LockOptions?, CancellationToken, Task<LockResult>> ask,
        LockKey key,
        TimeSpan? timeout,
        CancellationToken cancellationToken
    )
    {
        AssertContext();
        LockResult result = await ask(key, new LockOptions { Timeout = timeout }, cancellationToken)
            .ConfigureAwait(true);
        return result.Handle ?? throw new SimulationException($"A request that waits was answered {result.Status}.");
    }

    private static async Task<LockHandle?> TryAcquire(
        Func<LockKey, LockOptions?, CancellationToken, Task<LockResult>> ask,
        LockKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        AssertContext();
        try
        {
            return (await ask(key, LockOptions.ToTry(timeout), cancellationToken).ConfigureAwait(true)).Handle;
        }
        catch (TimeoutException e)
        {
            return LockOptions.TriedInVain(e);
        }
    }

    private static void AssertContext()
    {
        if (SynchronizationContext.Current is not SimulatedUserContext)
            throw new InvalidOperationException(
                "The locks of a simulated node must be used inside "
                    + $"{nameof(SimulatedNode)}.{nameof(SimulatedNode.Run)}, by code that awaits without "
                    + "ConfigureAwait(false)."
            );
    }

    private sealed class Owner(SimulatedLocks locks, LockOwner inner) : LockOwner, IFenceChecker
    {
        public override Pid Pid => inner.Pid;

        public override Task<LockResult> LockAsync(
            LockKey key,
            LockOptions? options = null,
            CancellationToken cancellationToken = default
        )
        {
            AssertContext();
            return inner.LockAsync(key, options, cancellationToken);
        }

        public override Task<LockResult> LockAllAsync(
            IReadOnlyCollection<LockKey> keys,
            LockOptions? options = null,
            CancellationToken cancellationToken = default
        )
        {
            AssertContext();
            return inner.LockAllAsync(keys, options, cancellationToken);
        }

        public override Task<LockHandle> AcquireAsync(
            LockKey key,
            TimeSpan? timeout = null,
            CancellationToken cancellationToken = default
        ) => Acquire(inner.LockAsync, key, timeout, cancellationToken);

        public override Task<LockHandle?> TryAcquireAsync(
            LockKey key,
            TimeSpan timeout = default,
            CancellationToken cancellationToken = default
        ) => TryAcquire(inner.LockAsync, key, timeout, cancellationToken);

        public override Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default) =>
            locks.WhereIsAsync(key, cancellationToken);

        public override Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
            LockKey key,
            CancellationToken cancellationToken = default
        ) => locks.GetQueueAsync(key, cancellationToken);

        public Task CheckAsync(LockFence fence, CancellationToken cancellationToken) =>
            locks.CheckAsync(fence, cancellationToken);

        public override LockOwner CreateOwner() => locks.CreateOwner();

        public override ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
