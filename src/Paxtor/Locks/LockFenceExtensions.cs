namespace Paxtor;

/// <summary>Checks fences that other programs have sent.</summary>
public static class LockFenceExtensions
{
    /// <summary>
    /// Throws unless the sender of a fence still holds its lock exclusively. Asks the quorum, so the answer is the same
    /// on every node, and after a restart. Thread-safe.
    /// </summary>
    /// <param name="locks">The locks of the cluster in which the sender has got its lock.</param>
    /// <param name="fence">The fence that was sent.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <remarks>
    /// The lock can be lost just after the check. So also pass the token to the database that is written to.
    /// </remarks>
    /// <exception cref="StaleTokenException">The lock has another owner, or none.</exception>
    /// <exception cref="ArgumentException">The lock is not exclusive, so others may write too.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task ThrowIfStaleAsync(
        this ILocks locks,
        LockFence fence,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(locks);
        foreach (LockKey key in fence.Keys)
        {
            LockQueueEntry owner = await FindOwnerAsync(locks, key, fence.Token, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent)
                ?? throw new StaleTokenException(
                    $"The lock {key} is not held with the token {fence.Token} any more: it has another owner, or none.",
                    fence.Token
                );
            if (owner.Mode != LockMode.Exclusive)
                throw new ArgumentException(
                    $"The mode of the lock {key} is {owner.Mode}, so others may use the data too. Acquire it exclusively, or upgrade it."
                );
        }
    }

    private static async Task<LockQueueEntry?> FindOwnerAsync(
        ILocks locks,
        LockKey key,
        long token,
        CancellationToken cancellationToken
    )
    {
        IReadOnlyList<LockQueueEntry> queue = await locks
            .GetQueueAsync(key, cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
        // A lock goes from one owner to the next on the same node before the entry of the first is removed.
        return
            queue.FirstOrDefault(e => e.Token == token) is { } entry
            && (entry.IsHolder || queue.TakeWhile(e => e != entry).All(e => e.Pid.Node == entry.Pid.Node))
            ? entry
            : null;
    }
}
