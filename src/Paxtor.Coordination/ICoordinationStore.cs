using Paxtor.Foundation.Loop;

namespace Paxtor.Coordination;

/// <summary>
/// A small, linearizable key-value store modeled on the etcd v3 API. Each engine implements it, and locks, virtual
/// actors, sessions and membership are built on it.
/// </summary>
/// <remarks>
/// <para>Call all members on <see cref="Loop"/>, which also runs all continuations and callbacks. Every engine runs the
/// same conformance tests.</para>
/// <para>The methods take no cancellation token, because a request cannot be cancelled once it is sent. Each request
/// completes or fails within the engine's request timeout, which is at most 2 s by default. If the application stops
/// waiting earlier, the caller must still handle the outcome.</para>
/// <para>A write takes effect at most once per call, and never after the store has responded. It can, however, take
/// effect after an <see cref="OutcomeUnknownException"/>, so callers must fence their writes by comparing the mod
/// revision of a key that they own.</para>
/// </remarks>
[OnLoop]
internal interface ICoordinationStore : IAsyncDisposable
{
    /// <summary>The event loop of the node that uses the store.</summary>
    EventLoop Loop { get; }

    /// <summary>The limits that apply to requests and responses.</summary>
    StoreLimits Limits { get; }

    /// <summary>Whether this node can reach a quorum, as far as it knows.</summary>
    /// <remarks>
    /// Becomes false within 2 s of losing the quorum by default, and true with the next response from a quorum. While
    /// it is false, requests are likely to fail with <see cref="NoQuorumException"/>.
    /// </remarks>
    bool HasQuorum { get; }

    /// <summary>Registers a callback for subsequent changes of <see cref="HasQuorum"/>.</summary>
    /// <param name="observer">Called with the new value.</param>
    /// <returns>A registration that removes the observer when disposed.</returns>
    IDisposable ObserveQuorum(Action<bool> observer);

    /// <summary>Atomically evaluates the conditions of a transaction and runs one of its branches.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <returns>The branch that ran, and a result for each of its operations.</returns>
    /// <exception cref="NoQuorumException">The request had no effect, and will not take effect later.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// The transaction may have taken effect, or may do so later. A read-only transaction throws
    /// <see cref="NoQuorumException"/> instead.
    /// </exception>
    /// <exception cref="LeaseNotFoundException">
    /// A put in the selected branch refers to a lease that does not exist. Nothing was changed.
    /// </exception>
    /// <exception cref="InvalidStoreRequestException">
    /// The transaction exceeds a limit, or either branch puts a key twice or both puts and deletes it. Nothing was
    /// changed.
    /// </exception>
    /// <remarks>
    /// Transactions are linearizable, including read-only ones. All changes of a transaction share one revision.
    /// </remarks>
    ValueTask<TransactionResult> CommitAsync(Transaction transaction);

    /// <summary>Grants a lease. The caller chooses the id, so the request is safe to retry.</summary>
    /// <param name="lease">A positive id, chosen at random to avoid collisions.</param>
    /// <param name="timeToLive">
    /// The TTL, counted from the grant and from each renewal. Must be positive and at most one year, and is rounded up
    /// to whole seconds.
    /// </param>
    /// <returns>
    /// The granted TTL, which may be longer than requested. The lease may expire late, but never early.
    /// </returns>
    /// <exception cref="LeaseExistsException">
    /// A lease with this id already exists. On a retry after an unknown outcome, it is the caller's own.
    /// </exception>
    /// <exception cref="NoQuorumException">The request had no effect, and will not take effect later.</exception>
    /// <exception cref="OutcomeUnknownException">The request may have taken effect, or may do so later.</exception>
    /// <exception cref="InvalidStoreRequestException">The id or the TTL is out of range.</exception>
    ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive);

    /// <summary>Renews a lease for its full TTL.</summary>
    /// <param name="lease">The lease.</param>
    /// <returns>The TTL of the lease.</returns>
    /// <exception cref="LeaseNotFoundException">The lease has expired or been revoked, or is about to be.</exception>
    /// <exception cref="NoQuorumException">The caller must assume that the lease was not renewed.</exception>
    /// <remarks>
    /// The TTL restarts at some point during the call, so count it from the start of the call, not from the response.
    /// </remarks>
    ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease);

    /// <summary>Revokes a lease and deletes the keys attached to it.</summary>
    /// <param name="lease">The lease.</param>
    /// <exception cref="LeaseNotFoundException">The lease does not exist.</exception>
    /// <exception cref="NoQuorumException">The request had no effect, and will not take effect later.</exception>
    /// <exception cref="OutcomeUnknownException">The request may have taken effect, or may do so later.</exception>
    /// <remarks>
    /// The keys are normally deleted in one revision. If there are many, an engine may use several revisions, and
    /// deletes the key that was attached first in the last of them.
    /// </remarks>
    ValueTask RevokeLeaseAsync(LeaseId lease);

    /// <summary>Watches a range of keys for changes, starting at a given revision.</summary>
    /// <param name="request">The keys and the first revision.</param>
    /// <param name="observer">
    /// Called on the event loop, never from within this call. If the range exceeds a limit, the watch fails with
    /// <see cref="InvalidStoreRequestException"/>.
    /// </param>
    /// <returns>The running watch.</returns>
    /// <remarks>
    /// The watch reports each change once and in order, even across server failures, until it is disposed or fails. It
    /// reports nothing while there is no quorum; see <see cref="HasQuorum"/>. An engine may omit changes to saved
    /// states, which cannot be watched.
    /// </remarks>
    IWatch Watch(WatchRequest request, IWatchObserver observer);
}
