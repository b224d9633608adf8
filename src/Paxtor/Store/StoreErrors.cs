using Paxtor.Coordination;

namespace Paxtor.Store;

/// <summary>Turns errors of the store into the exceptions that applications see.</summary>
internal static class StoreErrors
{
    /// <summary>
    /// Whether a request that the node makes for itself should be repeated later. That includes a denial, since an
    /// operator can change the rights of a running node.
    /// </summary>
    public static bool MayPass(StoreException error) =>
        error is NoQuorumException or OutcomeUnknownException or PermissionDeniedException;

    /// <summary>Whether an error has a public exception. Only the caller knows what the others mean.</summary>
    public static bool HasPublic(StoreException error) => MayPass(error);

    /// <summary>Returns the public exception. An unknown outcome counts as a missing quorum.</summary>
    /// <param name="error">An error for which <see cref="HasPublic"/> is true.</param>
    /// <param name="noQuorum">The message for a missing quorum. Null for that of the error.</param>
    public static PaxtorException ToPublic(StoreException error, string? noQuorum = null) =>
        error is PermissionDeniedException
            ? new AccessDeniedException(error.Message)
            : new QuorumUnavailableException(noQuorum ?? error.Message, error);
}
