namespace Paxtor;

/// <summary>
/// Thrown when a lambda cannot be run as a job. Nothing was sent; the message says what to write instead.
/// </summary>
/// <param name="message">The rule, and what to write instead.</param>
/// <param name="innerException">The cause, if known.</param>
public sealed class JobCaptureException(string message, Exception? innerException = null)
    : PoolException(message, innerException);
