using System.ComponentModel;

namespace Paxtor.Foundation.Wire;

/// <summary>A message is malformed: it is damaged, an attack, or of an incompatible version.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WireFormatException : Exception
{
    /// <summary>Makes an exception with a general message.</summary>
    public WireFormatException()
        : this("a message is malformed") { }

    /// <summary>Makes an exception.</summary>
    /// <param name="message">The problem with the message.</param>
    public WireFormatException(string message)
        : base(message) { }

    /// <summary>Makes an exception with a cause.</summary>
    /// <param name="message">The problem with the message.</param>
    /// <param name="innerException">The cause.</param>
    public WireFormatException(string message, Exception innerException)
        : base(message, innerException) { }
}
