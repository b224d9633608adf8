using Medallion.Threading;

namespace Paxtor.DistributedLock;

/// <summary>An upgradeable lock that is held. Thread-safe.</summary>
internal sealed class UpgradeableHandle(LockHandle held)
    : SynchronizationHandle(held),
        IDistributedLockUpgradeableHandle
{
    /// <summary>Whether its owner had the write lock already when it asked for this handle.</summary>
    private readonly bool isNested = held.Mode == LockMode.Exclusive;

    public bool TryUpgradeToWriteLock(TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        Task request = StartAsync(timeout, cancellationToken);
        Blocking.WaitForEnd(request);
        return IsUpgraded(request);
    }

    public void UpgradeToWriteLock(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Blocking.Wait(StartAsync(timeout, cancellationToken));

    public ValueTask<bool> TryUpgradeToWriteLockAsync(
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    )
    {
        // The caller gets errors of the call before it awaits.
        Task request = StartAsync(timeout, cancellationToken);
        return FinishAsync();

        async ValueTask<bool> FinishAsync()
        {
            await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return IsUpgraded(request);
        }
    }

    public ValueTask UpgradeToWriteLockAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        new(StartAsync(timeout, cancellationToken));

    /// <exception cref="InvalidOperationException">The lock was upgraded before.</exception>
    private Task StartAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = Timeouts.Check(timeout);
        LockHandle now = Held;
        return now.Mode == LockMode.Upgradeable || isNested
            ? now.UpgradeAsync(limit, cancellationToken)
            : throw new InvalidOperationException($"The lock {now.Key} is already a write lock. Upgrade it only once.");
    }

    private static bool IsUpgraded(Task ended)
    {
        if (Timeouts.HasTimedOut(ended))
            return false;
        Blocking.Wait(ended);
        return true;
    }
}
