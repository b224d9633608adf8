using Paxtor.Foundation.Text;

namespace Paxtor;

/// <summary>
/// A node cannot start because a setting is wrong. The message names the setting and says what to do.
/// </summary>
/// <param name="message">What is wrong, and what to do.</param>
/// <param name="innerException">The cause, or null.</param>
public sealed class PaxtorConfigurationException(string message, Exception? innerException = null)
    : Exception(Secrets.Redact(message), Secrets.SafeCause(innerException));
