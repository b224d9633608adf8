using Paxtor.Locks;

namespace Paxtor.Processes;

/// <summary>The locks of a process. The process is their owner, so it can acquire a lock again that it has.</summary>
/// <param name="cell">The process.</param>
internal sealed class ProcessLocks(ProcessCell cell) : ILocks, IFenceChecker
{
    public Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => cell.Runtime.Locks.LockAsync(cell.OpenOwner(), key, options, cancellationToken);

    public Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => cell.Runtime.Locks.LockAllAsync(cell.OpenOwner(), keys, options, cancellationToken);

    public Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => cell.Runtime.Locks.AcquireAsync(cell.OpenOwner(), key, timeout, cancellationToken);

    public Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => cell.Runtime.Locks.TryAcquireAsync(cell.OpenOwner(), key, timeout, cancellationToken);

    public Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default) =>
        cell.Runtime.Locks.WhereIsAsync(key, cancellationToken);

    public Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    ) => cell.Runtime.Locks.GetQueueAsync(key, cancellationToken);

    public Task CheckAsync(LockFence fence, CancellationToken cancellationToken) =>
        cell.Runtime.Locks.CheckAsync(fence, cancellationToken);

    public LockOwner CreateOwner() => cell.Runtime.Locks.CreateOwner();
}
