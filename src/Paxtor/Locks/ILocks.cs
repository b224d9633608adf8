namespace Paxtor;

/// <summary>
/// Provides distributed locks. An exclusive lock has at most one owner in the cluster, and each owner gets a greater
/// fencing token than the last.
/// </summary>
/// <remarks>
/// <para>Inject it, or use <see cref="PaxtorNode.Locks"/>. Waiters are served first come, first served. A lock has no
/// expiry of its own: it lasts until it is released or the node loses its session.</para>
/// <para>Locks are not reentrant by default. Each call is a separate owner, so two calls for one key exclude each other
/// even on the same node. For reentrancy, or to hold many locks under one pid, use <see cref="CreateOwner"/>. An
/// actor's injected instance is one owner too, whose locks are released when the actor exits.</para>
/// <para>Deadlocks are reported, but not broken: <c>paxtor locks --graph</c> and the dashboard show them after a
/// second, and the node logs them after 30 to 45 s. Detection follows the async call chain, so it misses a handle that
/// an <c>async</c> method returned to its caller.</para>
/// <para>All members are thread-safe. Continuations never run on a thread that Paxtor needs.</para>
/// </remarks>
/// <example>
/// <code>
/// public sealed class Billing(ILocks locks, InvoiceTable invoices)
/// {
///     public async Task SendAsync(int number)
///     {
///         await using LockHandle held = await locks.AcquireAsync(("invoice", number), TimeSpan.FromSeconds(5));
///         await invoices.MarkAsSentAsync(number, held.Token, held.Lost);
///     }
/// }
/// </code>
/// </example>
public interface ILocks
{
    /// <summary>Requests a lock and, unless the options specify otherwise, waits until it is acquired.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait. The call completes when the request has left the queue, or by default after 1 s if the quorum
    /// does not respond. A cancelled request is never granted the lock.
    /// </param>
    /// <returns>
    /// <see cref="LockStatus.Acquired"/> with the handle; <see cref="LockStatus.Held"/>, only if the request does not
    /// wait; or <see cref="LockStatus.NoQuorum"/>, only with <see cref="NoQuorum.Return"/>.
    /// </returns>
    /// <exception cref="TimeoutException"><see cref="LockOptions.Timeout"/> elapsed.</exception>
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
    /// Requests several locks atomically: all are acquired, or none. Such requests cannot deadlock with each other,
    /// whatever the order of their keys.
    /// </summary>
    /// <param name="keys">The keys of the locks, at most 32. Equal keys count as one.</param>
    /// <param name="options">The options for all of them; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait, as for <see cref="LockAsync"/>.</param>
    /// <returns>As for <see cref="LockAsync"/>, with one handle for all locks.</returns>
    /// <exception cref="ArgumentException">
    /// There is no key, or there are too many; or a key or an option is invalid.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// A <see cref="LockOwner"/> or actor already has one of the locks.
    /// </exception>
    Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>Acquires an exclusive lock, waiting until it is available.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="timeout">The maximum time to wait; null for no limit.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The handle; dispose it to release the lock.</returns>
    /// <exception cref="TimeoutException">
    /// The timeout elapsed. If there is no quorum, the inner exception is a <see cref="QuorumUnavailableException"/>.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative and not infinite.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    /// <remarks>
    /// The timeout limits the wait for other owners, not the round trip, so even the shortest one acquires a free lock.
    /// A request that timed out or was cancelled is never granted later. The <see cref="TimeoutException"/> names up to
    /// three holders.
    /// </remarks>
    Task<LockHandle> AcquireAsync(LockKey key, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Tries to acquire an exclusive lock, immediately or within a timeout.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="timeout">
    /// The maximum time to wait. With zero, the default, the request neither waits nor queues.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The handle, or null when another owner held the lock during the call, or was next in line.</returns>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. Thrown within 2 s by default, or after a longer timeout. The lock is not acquired.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative and not infinite.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    /// <remarks>
    /// <para>If several callers try a free lock at once, one of them gets it, however short their timeouts are.</para>
    /// <para>A waiting request keeps its place even if it later gives up. A waiting writer therefore makes later
    /// readers fail, and a waiting request for several locks does so for each of its keys, even one that has no
    /// owner.</para>
    /// <para>A request that gives up has left the queue when its call completes, so it does not make the next attempt
    /// fail. If the quorum does not respond, the node removes the request in the background. Until then, attempts from
    /// other nodes can return null, as they can while a release is being retried, and attempts from this node wait for
    /// the removal. With a full semaphore of more than 100 owners, a request that is leaving can miss a slot that is
    /// freed at that moment, and make a concurrent attempt fail.</para>
    /// <para>Concurrent attempts without a timeout from one node, for the same key and mode, share the store's
    /// response. That takes one or two round trips, or a few more on a contended semaphore. Trying in a loop is not
    /// fair and wastes CPU time, so prefer waiting.</para>
    /// </remarks>
    Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    );

    /// <summary>Returns the current owner of a lock.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The pid of the owner, or null when the lock is free.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <remarks>
    /// The read is linearizable, except during a handover between owners on the same node: the previous owner is
    /// returned until the quorum confirms the handover.
    /// </remarks>
    Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Returns the queue of a lock: its owners, then its waiters in order. The read is linearizable.</summary>
    /// <param name="key">The key of the lock.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="LimitReachedException">
    /// The queue exceeds the size of one store response, which holds on the order of 10,000 entries.
    /// </exception>
    Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Creates a reentrant owner that has its own pid and can hold many locks.</summary>
    /// <exception cref="InvalidOperationException">
    /// The node has not started. Unlike the other methods, this one does not wait for it.
    /// </exception>
    LockOwner CreateOwner();
}
