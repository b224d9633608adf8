using Paxtor.Foundation.Text;

namespace Paxtor.Coordination;

/// <summary>The base class for exceptions thrown by an <see cref="ICoordinationStore"/>.</summary>
/// <param name="message">The error message.</param>
/// <param name="innerException">The cause, if known.</param>
internal abstract class StoreException(string message, Exception? innerException = null)
    : Exception(Secrets.Redact(message), Secrets.SafeCause(innerException));

/// <summary>
/// The exception that is thrown when the node cannot reach a quorum. The request had no effect, and will not take
/// effect later.
/// </summary>
/// <param name="message">The error message.</param>
/// <param name="innerException">The cause, if known.</param>
internal sealed class NoQuorumException(string message, Exception? innerException = null)
    : StoreException(message, innerException);

/// <summary>
/// The exception that is thrown when a request was sent but its outcome is unknown. It may have taken effect, or may do
/// so later.
/// </summary>
/// <param name="message">The error message.</param>
/// <param name="innerException">The cause, if known.</param>
internal sealed class OutcomeUnknownException(string message, Exception? innerException = null)
    : StoreException(message, innerException);

/// <summary>The exception with which a watch fails when the changes that it needs have been compacted.</summary>
/// <param name="requestedRevision">The first revision of the watch.</param>
/// <param name="compactedRevision">The last revision that was compacted. A watch may begin at the next one.</param>
/// <remarks>
/// The embedded engine retains up to 65,536 changes or 16 MiB, and the PostgreSQL engine 50,000 revisions.
/// </remarks>
internal sealed class CompactedException(long requestedRevision, long compactedRevision)
    : StoreException(
        $"The watch needs the changes from revision {requestedRevision}, but those up to {compactedRevision} have been "
            + "compacted. Read the keys, and watch from the revision of the response plus one."
    )
{
    /// <summary>The first revision of the watch.</summary>
    public long RequestedRevision => requestedRevision;

    /// <summary>The last revision that was compacted.</summary>
    public long CompactedRevision => compactedRevision;
}

/// <summary>The exception that is thrown when a lease has expired, was revoked, or was never granted.</summary>
/// <param name="lease">The lease.</param>
internal sealed class LeaseNotFoundException(LeaseId lease)
    : StoreException($"Lease {lease} does not exist. It has expired, was revoked, or was never granted.")
{
    /// <summary>The lease.</summary>
    public LeaseId Lease => lease;
}

/// <summary>The exception that is thrown when a lease with the requested id already exists.</summary>
/// <param name="lease">The lease.</param>
internal sealed class LeaseExistsException(LeaseId lease) : StoreException($"Lease {lease} already exists.")
{
    /// <summary>The lease.</summary>
    public LeaseId Lease => lease;
}

/// <summary>
/// The exception that is thrown when a request violates a rule or exceeds a limit of the store. The request had no
/// effect.
/// </summary>
/// <param name="message">The rule, or the limit and the value.</param>
internal class InvalidStoreRequestException(string message) : StoreException(message);

/// <summary>
/// The exception that is thrown when this node's credential does not permit a request. The request had no effect.
/// </summary>
/// <param name="message">A message that names the request and the role it requires.</param>
internal sealed class PermissionDeniedException(string message) : InvalidStoreRequestException(message)
{
    /// <summary>Whether the credential itself sets the limit, so that no operator can lift it on the server.</summary>
    internal bool IsFinal { get; init; }
}
