using Paxtor.Foundation.Text;

namespace Paxtor.Transport;

/// <summary>
/// The exception that is thrown when the transport cannot start, or cannot use an endpoint or credential. The message
/// explains the cause and how to fix it.
/// </summary>
internal sealed class TransportException : Exception
{
    /// <summary>Creates an exception with a default message.</summary>
    public TransportException()
        : this("The transport configuration is invalid.") { }

    /// <summary>Creates an exception with the specified message.</summary>
    /// <param name="message">A description of the problem and how to fix it.</param>
    public TransportException(string message)
        : base(Secrets.Redact(message)) { }

    /// <summary>Creates an exception with the specified message and inner exception.</summary>
    /// <param name="message">A description of the problem and how to fix it.</param>
    /// <param name="innerException">The cause.</param>
    public TransportException(string message, Exception innerException)
        : base(Secrets.Redact(message), Secrets.SafeCause(innerException)) { }
}
