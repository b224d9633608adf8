namespace Paxtor.Quorum.Storage;

/// <summary>
/// The exception that is thrown when the data directory belongs to another node or cluster, or was created for a
/// different set of voters.
/// </summary>
internal sealed class StorageMismatchException : StorageException
{
    /// <summary>Creates an exception with a default message.</summary>
    public StorageMismatchException() { }

    /// <summary>Creates an exception with the specified message.</summary>
    public StorageMismatchException(string message)
        : base(message) { }

    /// <summary>Creates an exception with the specified message and inner exception.</summary>
    public StorageMismatchException(string message, Exception innerException)
        : base(message, innerException) { }
}
