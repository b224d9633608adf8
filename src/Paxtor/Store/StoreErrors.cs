using Paxtor.Coordination;

namespace Paxtor.Store;

/// <summary>Turns errors of the store into the exceptions that applications see.</summary>
internal static class StoreErrors
{
    /// <summary>
    /// Returns the public exception for an error, or null if only the caller knows what the error means.
    /// </summary>
    /// <param name="error">The error. An unknown outcome counts as a missing quorum.</param>
    /// <param name="noQuorum">The message for a missing quorum. Null for that of the error.</param>
    public static PaxtorException? ToPublic(StoreException error, string? noQuorum = null) =>
        error switch
        {
            NoQuorumException or OutcomeUnknownException => Unavailable(error, noQuorum ?? error.Message),
            PermissionDeniedException => new AccessDeniedException(error.Message),
            _ => null,
        };

    /// <summary>Returns the public exception for a missing quorum.</summary>
    public static QuorumUnavailableException Unavailable(StoreException error, string message) => new(message, error);
}
