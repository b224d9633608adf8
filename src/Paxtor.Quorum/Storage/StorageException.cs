using Paxtor.Foundation.Text;

namespace Paxtor.Quorum.Storage;

/// <summary>The data directory of a voter cannot be used. The message has the reason and the remedy.</summary>
public class StorageException : Exception
{
    /// <summary>Makes an exception with .NET's default message.</summary>
    public StorageException() { }

    /// <summary>Makes an exception.</summary>
    public StorageException(string message)
        : base(Secrets.Redact(message)) { }

    /// <summary>Makes an exception with a cause.</summary>
    public StorageException(string message, Exception innerException)
        : base(Secrets.Redact(message), Secrets.SafeCause(innerException)) { }
}
