using Paxtor.Locks;

namespace Paxtor;

/// <summary>Extension methods that validate fences received from other applications.</summary>
public static class LockFenceExtensions
{
    /// <summary>Throws unless the sender of a fence still holds its lock exclusively. Thread-safe.</summary>
    /// <param name="locks">The locks of the cluster in which the sender acquired its lock.</param>
    /// <param name="fence">The fence that was sent.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <remarks>
    /// <para>The check queries the quorum, so the result is the same on every node and after a restart. The lock can be
    /// lost right afterwards, so also pass the fencing token to your database.</para>
    /// <para>It reads only a few queue entries, regardless of the number of waiters. With a custom <see cref="ILocks"/>
    /// implementation, it reads the whole queue.</para>
    /// </remarks>
    /// <exception cref="StaleTokenException">The lock has another owner, or none.</exception>
    /// <exception cref="ArgumentException">The lock is not exclusive, so others may write too.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static Task ThrowIfStaleAsync(
        this ILocks locks,
        LockFence fence,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(locks);
        return locks is IFenceChecker checker
            ? checker.CheckAsync(fence, cancellationToken)
            : CheckQueuesAsync(locks, fence, cancellationToken);
    }

    private static async Task CheckQueuesAsync(ILocks locks, LockFence fence, CancellationToken cancellationToken)
    {
        foreach (LockKey key in fence.Keys)
        {
            IReadOnlyList<LockQueueEntry> queue = await locks
                .GetQueueAsync(key, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
            FenceCheck.ThrowUnlessExclusive(key, fence.Token, FindOwner(queue, fence.Token)?.Mode);
        }
    }

    /// <summary>On one node, a lock goes to the next owner before the entry of the first is removed.</summary>
    private static LockQueueEntry? FindOwner(IReadOnlyList<LockQueueEntry> queue, long token) =>
        queue.FirstOrDefault(e => e.Token == token) is { } entry
        && (entry.IsHolder || queue.TakeWhile(e => e != entry).All(e => e.Pid.Node == entry.Pid.Node))
            ? entry
            : null;
}
