namespace Paxtor;

/// <summary>The exception thrown when a request fails because there is no quorum.</summary>
/// <param name="message">What happened.</param>
/// <param name="innerException">The cause, or null.</param>
/// <remarks>
/// The request has acquired nothing and never will. If it left an entry in the store, the node removes that in the
/// background. The exception is also thrown if etcd is full, or the store has no room for another actor.
/// </remarks>
public sealed class QuorumUnavailableException(string message, Exception? innerException = null)
    : PaxtorException(message, innerException)
{
    internal override PaxtorException Copy() => new QuorumUnavailableException(Message, InnerException);
}
