using Paxtor.Foundation.Text;

namespace Paxtor.Coordination;

/// <summary>The base class of the errors of a coordination store.</summary>
/// <param name="message">The error message.</param>
/// <param name="innerException">The cause, if known.</param>
public abstract class StoreException(string message, Exception? innerException = null)
    : Exception(Secrets.Redact(message), Secrets.SafeCause(innerException));

/// <summary>The node does not reach a quorum. The request did nothing, and will not take effect later.</summary>
/// <param name="message">The error message.</param>
/// <param name="innerException">The cause, if known.</param>
public sealed class NoQuorumException(string message, Exception? innerException = null)
    : StoreException(message, innerException);

/// <summary>The request was sent and not answered. It may have taken effect, or may still.</summary>
/// <param name="message">The error message.</param>
/// <param name="innerException">The cause, if known.</param>
public sealed class OutcomeUnknownException(string message, Exception? innerException = null)
    : StoreException(message, innerException);

/// <summary>The store no longer keeps the changes that a watch needs.</summary>
/// <param name="requestedRevision">The first revision of the watch.</param>
/// <param name="compactedRevision">The last revision that was compacted. A watch may begin at the next one.</param>
public sealed class CompactedException(long requestedRevision, long compactedRevision)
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

/// <summary>The lease does not exist: it has expired, was revoked, or was never granted.</summary>
/// <param name="lease">The lease.</param>
public sealed class LeaseNotFoundException(LeaseId lease)
    : StoreException($"Lease {lease} does not exist. It has expired, was revoked, or was never granted.")
{
    /// <summary>The lease.</summary>
    public LeaseId Lease => lease;
}

/// <summary>A lease with this id already exists.</summary>
/// <param name="lease">The lease.</param>
public sealed class LeaseExistsException(LeaseId lease) : StoreException($"Lease {lease} already exists.")
{
    /// <summary>The lease.</summary>
    public LeaseId Lease => lease;
}

/// <summary>The request breaks a rule or exceeds a limit of the store. It did nothing.</summary>
/// <param name="message">The rule, or the limit and the value.</param>
public class InvalidStoreRequestException(string message) : StoreException(message);

/// <summary>The credential of this node does not allow the request. It did nothing.</summary>
/// <param name="message">The request, and the role that may make it.</param>
public sealed class PermissionDeniedException(string message) : InvalidStoreRequestException(message)
{
    /// <summary>Whether the credential itself sets the limit, so that no operator can lift it on the server.</summary>
    internal bool IsFinal { get; init; }
}
