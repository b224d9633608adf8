using Paxtor.Foundation.Text;

namespace Paxtor;

/// <summary>
/// The exception thrown when a node cannot start because a setting is invalid or unusable. The message names the
/// setting and the remedy.
/// </summary>
/// <param name="message">What is wrong, and what to do.</param>
/// <param name="innerException">The cause, or null.</param>
public sealed class PaxtorConfigurationException(string message, Exception? innerException = null)
    : Exception(VisibleText.Lines(Secrets.Redact(message)), Secrets.SafeCause(innerException));
