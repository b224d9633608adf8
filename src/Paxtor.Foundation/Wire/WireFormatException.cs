namespace Paxtor.Foundation.Wire;

/// <summary>
/// The exception that is thrown when a message is malformed because it is corrupt, malicious or from an incompatible
/// version.
/// </summary>
internal sealed class WireFormatException : Exception
{
    /// <summary>Creates an exception with a default message.</summary>
    public WireFormatException()
        : this("a message is malformed") { }

    /// <summary>Creates an exception with the specified message.</summary>
    /// <param name="message">The problem with the message.</param>
    public WireFormatException(string message)
        : base(message) { }

    /// <summary>Creates an exception with the specified message and inner exception.</summary>
    /// <param name="message">The problem with the message.</param>
    /// <param name="innerException">The cause.</param>
    public WireFormatException(string message, Exception innerException)
        : base(message, innerException) { }
}
