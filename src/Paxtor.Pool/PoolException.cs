using Paxtor.Foundation.Text;

namespace Paxtor;

/// <summary>A pool, or one of its members, cannot do what was requested. The message says why.</summary>
/// <param name="message">The problem, and what to do.</param>
/// <param name="innerException">The cause, if known.</param>
public class PoolException(string message, Exception? innerException = null)
    : Exception(Secrets.Redact(message), innerException);
