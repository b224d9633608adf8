namespace Paxtor;

/// <summary>
/// There is no quorum. The request has acquired nothing and never will. If it left an entry in the store, the node
/// removes that in the background.
/// </summary>
/// <param name="message">What happened.</param>
/// <param name="innerException">The cause, or null.</param>
public sealed class QuorumUnavailableException(string message, Exception? innerException = null)
    : PaxtorException(message, innerException)
{
    internal override PaxtorException Copy() => new QuorumUnavailableException(Message, InnerException);
}
