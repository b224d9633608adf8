using Paxtor.Foundation.Text;

namespace Paxtor;

/// <summary>Thrown when a worker pool operation fails. Also the base class of the exceptions for jobs.</summary>
/// <param name="message">The problem, and what to do.</param>
/// <param name="innerException">The cause, if known.</param>
public class PoolException(string message, Exception? innerException = null)
    : Exception(Secrets.Redact(message), innerException);
