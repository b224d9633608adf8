using Paxtor.Foundation.Text;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// The exception that is thrown when a voter's data directory cannot be used. The message explains the cause and how to
/// fix it.
/// </summary>
internal class StorageException : Exception
{
    /// <summary>Creates an exception with a default message.</summary>
    public StorageException() { }

    /// <summary>Creates an exception with the specified message.</summary>
    public StorageException(string message)
        : base(Secrets.Redact(message)) { }

    /// <summary>Creates an exception with the specified message and inner exception.</summary>
    public StorageException(string message, Exception innerException)
        : base(Secrets.Redact(message), Secrets.SafeCause(innerException)) { }
}
