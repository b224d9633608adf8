namespace Paxtor.Quorum.Storage;

/// <summary>The exception that is thrown when the data directory is in use by another process.</summary>
internal sealed class StorageInUseException : StorageException
{
    /// <summary>Creates an exception with a default message.</summary>
    public StorageInUseException() { }

    /// <summary>Creates an exception with the specified message.</summary>
    public StorageInUseException(string message)
        : base(message) { }

    /// <summary>Creates an exception with the specified message and inner exception.</summary>
    public StorageInUseException(string message, Exception innerException)
        : base(message, innerException) { }
}
