namespace Paxtor;

/// <summary>
/// Thrown when an <see cref="IStateStore"/> is unreachable or rejects a request. Nothing was saved, and the request
/// cannot commit later.
/// </summary>
/// <param name="message">What happened, and what to do.</param>
/// <param name="innerException">The cause, or null.</param>
public sealed class StateStoreException(string message, Exception? innerException = null)
    : PaxtorException(message, innerException)
{
    internal override PaxtorException Copy() => new StateStoreException(Message, InnerException);
}
