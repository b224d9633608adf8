namespace Paxtor;

/// <summary>The exception thrown when a request exceeds a limit. The request was not started.</summary>
/// <param name="message">The limit, and the setting that changes it.</param>
/// <remarks>Retry with backoff, unless a value is too large.</remarks>
public sealed class LimitReachedException(string message) : PaxtorException(message)
{
    internal override PaxtorException Copy() => new LimitReachedException(Message);
}
