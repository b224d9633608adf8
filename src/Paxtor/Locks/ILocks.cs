namespace Paxtor;

/// <summary>
/// Cluster-wide locks. A key has at most one owner at any time. Waiters get the lock in the order in which they asked.
/// Each owner gets a greater fencing token than the owner before.
/// </summary>
/// <remarks>
/// Each call asks for the lock as a separate owner. So two calls with the same key exclude each other, also on one
/// node. For reentrance, or for many locks under one pid, see <see cref="CreateOwner"/>. All members are thread-safe.
/// Code that awaits their tasks never runs on a thread that Paxtor needs.
/// </remarks>
public interface ILocks
{
    /// <summary>Asks for a lock. Waits until it is acquired, unless the options say otherwise.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Ends the wait. The call completes when the request has left the queue, or after 1 s if the quorum does not
    /// answer. A cancelled request is never granted the lock.
    /// </param>
    /// <returns>
    /// Acquired, with the handle. Held by another owner, only if the request does not wait. Or no quorum, only if
    /// <see cref="LockOptions.NoQuorum"/> is <see cref="NoQuorum.Return"/>.
    /// </returns>
    /// <exception cref="TimeoutException"><see cref="LockOptions.Timeout"/> has passed.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum, and <see cref="LockOptions.NoQuorum"/> is <see cref="NoQuorum.Fail"/>.
    /// </exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    /// <exception cref="ArgumentException">
    /// The key is the default value or too long, or an option is invalid.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">
    /// <see cref="LockOptions.Timeout"/> is negative, and not infinite.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    /// <remarks>
    /// If the node loses its session, a waiting request joins the queue again at the end. The request fails with
    /// <see cref="LimitReachedException"/> beyond <see cref="LockServiceOptions.MaxRequests"/>, and with
    /// <see cref="AccessDeniedException"/> if the node's credential does not allow the lock.
    /// </remarks>
    Task<LockResult> LockAsync(LockKey key, LockOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks for several locks at once. They are acquired together or not at all. Such requests never cause a deadlock
    /// among each other, whatever the order of their keys.
    /// </summary>
    /// <param name="keys">The keys of the locks, at most 32. Equal keys count as one.</param>
    /// <param name="options">The options for all of them; null for the defaults.</param>
    /// <param name="cancellationToken">Ends the wait, as for <see cref="LockAsync"/>.</param>
    /// <returns>As for <see cref="LockAsync"/>, with one handle for all locks.</returns>
    /// <exception cref="ArgumentException">
    /// There is no key, or there are too many; or a key or an option is invalid.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// A <see cref="LockOwner"/> or process already has one of them.
    /// </exception>
    /// <remarks>The default implementation supports one key only, through <see cref="LockAsync"/>.</remarks>
    Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => LockAsync(LockOwner.OnlyKey(this, keys), options, cancellationToken);

    /// <summary>Acquires a lock. Waits for it in the queue.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="timeout">How long to wait at most; null for no limit.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The handle; dispose it to release the lock.</returns>
    /// <exception cref="TimeoutException">
    /// The time has passed. If there is no quorum, the inner exception is a <see cref="QuorumUnavailableException"/>.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative, and not infinite.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    Task<LockHandle> AcquireAsync(LockKey key, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Acquires the lock if it is free, or becomes free within a time.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="timeout">
    /// How long to wait in the queue at most. Zero, the default: do not wait and do not queue.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The handle, or null when another owner held the lock during the call, or was next in line.</returns>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. Thrown within 2 s, or when a longer time-out has passed. The lock is not acquired.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative, and not infinite.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    /// <remarks>
    /// <para>If several callers try a free lock at once, one of them gets it, however short their timeouts are.</para>
    /// <para>A waiting request keeps its place even if it later gives up. A waiting writer therefore makes later
    /// readers fail, and a waiting request for several locks does so for each of its keys, even one that has no
    /// owner.</para>
    /// <para>A request that gives up has left the queue when its call completes, so it does not make the next attempt
    /// fail. If the quorum does not answer, the node removes the request in the background. Until then, attempts from
    /// other nodes can return null, as they can while a release is being retried, and attempts from this node wait for
    /// the removal. With a full semaphore of more than 100 owners, a request that is leaving can miss a slot that is
    /// freed at that moment, and make a concurrent attempt fail.</para>
    /// </remarks>
    Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Finds the present owner of a lock. Linearizable, except when the lock goes from one owner to the next on the
    /// same node: until the quorum has confirmed that, the earlier owner is returned.
    /// </summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>The pid of the owner, or null when the lock is free.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Reads the queue of a lock: its owner, then all waiters in order. Linearizable.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">
    /// The queue does not fit into one response of the store. That takes some ten thousand entries.
    /// </exception>
    Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Creates an owner with its own pid. It can hold many locks, and is reentrant.</summary>
    /// <exception cref="InvalidOperationException">The node has not started. Other calls wait for it.</exception>
    LockOwner CreateOwner();
}
