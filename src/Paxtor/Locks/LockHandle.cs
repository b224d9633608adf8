namespace Paxtor;

/// <summary>The handle of a lock that is held. Dispose it to release the lock. All members are thread-safe.</summary>
/// <remarks>
/// <para>Keep the handle for as long as you need the lock. The <see cref="Token"/> or <see cref="Lost"/> alone does not
/// keep the lock. If a handle is garbage-collected without being disposed, the node logs a warning, cancels
/// <see cref="Lost"/> and releases the lock, all within about 30 s. It does not do so with
/// <see cref="OnLost.FailFast"/>. Nor does it for a <see cref="LockOwner"/> or a process, which release their locks
/// when they end.</para>
/// <para>As soon as the handle is disposed, <see cref="IsHeld"/> is false. <see cref="DisposeAsync"/> then waits until
/// all nodes find the lock free, but at most about 2 s, plus the time that it queues behind a burst of other
/// requests. Without an answer, or if the Raft leader fails before it has replicated the release, the lock stays taken
/// while the release is retried in the background, until it is certain or the session ends. It does not throw.</para>
/// <para>A <see cref="LockOwner"/> can have several handles of one lock. The lock is released with the last one.</para>
/// </remarks>
public abstract class LockHandle : IAsyncDisposable
{
    /// <summary>The key of the lock. For several locks acquired at once, it is the list of their keys.</summary>
    public abstract LockKey Key { get; }

    /// <summary>The key of each lock of this handle: several if they were acquired at once, otherwise one.</summary>
    public virtual IReadOnlyList<LockKey> Keys => [Key];

    /// <summary>The mode in which the lock is held. <see cref="LockMode.Exclusive"/> after an upgrade.</summary>
    public virtual LockMode Mode => LockMode.Exclusive;

    /// <summary>
    /// The fencing token, greater than those of all owners before. Send it with each write to the guarded resource. The
    /// resource must refuse a write with a smaller token than the greatest it has seen.
    /// </summary>
    public abstract long Token { get; }

    /// <summary>The owner.</summary>
    public abstract Pid Pid { get; }

    /// <summary>
    /// Cancelled when the lock is lost and not released, before another owner can be granted it. Its callbacks should
    /// be short: the next owner does not wait for them.
    /// </summary>
    /// <remarks>
    /// When a session is lost, the tokens of all its locks are cancelled before any callback runs. The callbacks then
    /// run on up to 1,024 dedicated threads, so a slow one does not delay the signal for other owners.
    /// </remarks>
    public abstract CancellationToken Lost { get; }

    /// <summary>
    /// Whether the lock is held now: the handle is not disposed, the lock is not lost, and the session's deadline has
    /// not passed. Each call checks the clock.
    /// </summary>
    public abstract bool IsHeld { get; }

    /// <summary>Throws unless the lock is held now.</summary>
    /// <exception cref="LockLostException">It is not held.</exception>
    public abstract void ThrowIfLost();

    /// <summary>
    /// Makes an upgradeable lock exclusive: waits until all shared owners have released it, and lets no new ones in.
    /// It stays exclusive until it is released. Returns at once if it is exclusive already.
    /// </summary>
    /// <param name="timeout">How long to wait for shared owners at most; null for no limit.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">The time has passed. The lock is held as before, and upgradeable.</exception>
    /// <exception cref="OperationCanceledException">As for <see cref="TimeoutException"/>.</exception>
    /// <exception cref="LockLostException">The lock is not held any more.</exception>
    /// <exception cref="InvalidOperationException">
    /// The lock was not acquired with <see cref="LockMode.Upgradeable"/>, or another upgrade of it is under way.
    /// </exception>
    /// <remarks>
    /// <para>The timeout limits only the wait for readers, so without readers even the shortest one succeeds. An
    /// upgrade that gives up admits readers again before its call completes, unless the quorum does not answer.</para>
    /// <para>Shared owners cannot upgrade, because two of them would wait for each other.</para>
    /// </remarks>
    public virtual Task UpgradeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException(
            $"The lock {Key} was not acquired with {nameof(LockMode)}.{nameof(LockMode.Upgradeable)}, so it cannot be upgraded."
        );

    /// <summary>As <see cref="UpgradeAsync"/>, but returns false after the time-out.</summary>
    /// <param name="timeout">How long to wait at most. Zero, the default: do not wait.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>Whether the lock is exclusive now.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum. The lock is held as before.</exception>
    public async Task<bool> TryUpgradeAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        try
        {
            await UpgradeAsync(timeout, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
            return true;
        }
        catch (TimeoutException e)
        {
            _ = LockOptions.TriedInVain(e);
            return false;
        }
    }

    /// <inheritdoc/>
    public abstract ValueTask DisposeAsync();

    /// <summary>
    /// Called before the token is sent to a program that asks the quorum whether it is valid. From then on, the next
    /// owner gets the lock only when the quorum has confirmed the release. Thread-safe.
    /// </summary>
    internal virtual void UseFence() { }

    /// <summary>Logs advice about a write that this lock guards, once for the node. Thread-safe.</summary>
    internal virtual void WarnOfGuardedWrite(string warning) { }
}
