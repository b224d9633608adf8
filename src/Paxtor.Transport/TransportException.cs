using System.ComponentModel;
using Paxtor.Foundation.Text;

namespace Paxtor.Transport;

/// <summary>
/// The transport cannot start, or cannot use an endpoint, because of a setting. The message names the setting and the
/// remedy.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TransportException : Exception
{
    /// <summary>Makes an exception with a general message.</summary>
    public TransportException()
        : this("The transport configuration is invalid.") { }

    /// <summary>Makes an exception.</summary>
    /// <param name="message">The problem and its remedy.</param>
    public TransportException(string message)
        : base(Secrets.Redact(message)) { }

    /// <summary>Makes an exception with a cause.</summary>
    /// <param name="message">The problem and its remedy.</param>
    /// <param name="innerException">The cause.</param>
    public TransportException(string message, Exception innerException)
        : base(Secrets.Redact(message), Secrets.SafeCause(innerException)) { }
}
