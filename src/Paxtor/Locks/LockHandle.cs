namespace Paxtor;

/// <summary>Represents a held lock. Dispose it to release the lock.</summary>
/// <remarks>
/// <para>Keep the handle for as long as you need the lock. The <see cref="Token"/> or <see cref="Lost"/> alone does not
/// keep the lock. If a handle is garbage-collected without being disposed, the node logs a warning, cancels
/// <see cref="Lost"/> and releases the lock, all within about 30 s. This does not apply with
/// <see cref="OnLost.FailFast"/>, or to the locks of a <see cref="LockOwner"/> or actor, which are released when the
/// owner is disposed or the actor exits.</para>
/// <para>As soon as the handle is disposed, <see cref="IsHeld"/> is false. <see cref="DisposeAsync"/> then waits until
/// all nodes find the lock free, but at most about 2 s, plus the time that it queues behind a burst of other requests.
/// Without a response, or if the store's server fails before the release is durable, the lock stays taken while the
/// release is retried in the background, until it is confirmed or the session expires. Disposal never throws.</para>
/// <para>A <see cref="LockOwner"/> can have several handles of one lock. The lock is released with the last one.</para>
/// <para>All members are thread-safe.</para>
/// </remarks>
/// <example>
/// <code>
/// await using LockHandle? held = await locks.TryAcquireAsync("import");
/// if (held is not null)
/// {
///     // Token lets the resource reject a former owner, and Lost stops the work if the lock is lost.
///     await feed.ImportAsync(held.Token, held.Lost);
/// }
/// </code>
/// </example>
public abstract class LockHandle : IAsyncDisposable
{
    /// <summary>The key of the lock. For several locks acquired at once, it is the list of their keys.</summary>
    public abstract LockKey Key { get; }

    /// <summary>The key of each lock of this handle: several if they were acquired at once, otherwise one.</summary>
    public abstract IReadOnlyList<LockKey> Keys { get; }

    /// <summary>The mode in which the lock is held. <see cref="LockMode.Exclusive"/> after an upgrade.</summary>
    public abstract LockMode Mode { get; }

    /// <summary>The fencing token, which is greater than that of every previous owner.</summary>
    /// <remarks>
    /// Send it with each write. The resource must reject a token that is smaller than the greatest it has seen. Use
    /// tokens only for writes, since a reader's token can exceed that of an upgradeable owner. Store them as 64-bit
    /// integers: with PostgreSQL, they start at about 2 × 10^14.
    /// </remarks>
    public abstract long Token { get; }

    /// <summary>The pid of the lock's owner.</summary>
    public abstract Pid Pid { get; }

    /// <summary>
    /// A token that is cancelled when the lock is lost, but not when you release it. If the node loses its session,
    /// this happens before another owner can acquire the lock, unless the process is paused.
    /// </summary>
    /// <remarks>
    /// Keep callbacks short, because the next owner does not wait for them. When a session is lost, the tokens of all
    /// its locks are cancelled before any callback runs. The callbacks then run on up to 1,024 dedicated threads, so a
    /// slow one does not delay the signal for other owners.
    /// </remarks>
    public abstract CancellationToken Lost { get; }

    /// <summary>
    /// Whether the lock is held now: the handle is not disposed, the lock is not lost, and the session's deadline has
    /// not passed. Each call checks the clock.
    /// </summary>
    public abstract bool IsHeld { get; }

    /// <summary>Throws if the lock is no longer held.</summary>
    /// <exception cref="LockLostException">The lock was lost or released.</exception>
    public abstract void ThrowIfLost();

    /// <summary>
    /// Upgrades an upgradeable lock to exclusive, blocking new readers and waiting for the current ones to release it.
    /// </summary>
    /// <param name="timeout">The maximum time to wait for readers; null for no limit.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The timeout elapsed. The lock is still held, and upgradeable.</exception>
    /// <exception cref="OperationCanceledException">
    /// The wait was cancelled. The lock is still held, and upgradeable.
    /// </exception>
    /// <exception cref="LockLostException">The lock is no longer held.</exception>
    /// <exception cref="InvalidOperationException">
    /// The lock was not acquired with <see cref="LockMode.Upgradeable"/>, or another upgrade is in progress.
    /// </exception>
    /// <remarks>
    /// <para>The lock stays exclusive until it is released. If it is already exclusive, the call returns
    /// immediately.</para>
    /// <para>The timeout limits only the wait for readers, so without readers even the shortest one succeeds. An
    /// upgrade that gives up admits readers again before its call completes, unless the quorum does not respond.</para>
    /// <para>Shared owners cannot upgrade, because two of them would wait for each other.</para>
    /// </remarks>
    public abstract Task UpgradeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Tries to upgrade the lock like <see cref="UpgradeAsync"/>, but returns false on timeout.</summary>
    /// <param name="timeout">The maximum time to wait. The default, zero, does not wait.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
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

    /// <summary>Releases the lock, or this hold of it if its owner has acquired it several times.</summary>
    public abstract ValueTask DisposeAsync();

    /// <summary>
    /// Called before the token is sent to a program that asks the quorum whether it is valid. From then on, the next
    /// owner gets the lock only when the quorum has confirmed the release. Thread-safe.
    /// </summary>
    internal virtual void UseFence() { }

    /// <summary>Logs advice about a write that this lock guards, once for the node. Thread-safe.</summary>
    internal virtual void WarnOfGuardedWrite(string warning) { }
}
