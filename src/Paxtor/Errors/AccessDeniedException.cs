namespace Paxtor;

/// <summary>
/// The exception thrown when the node's credential, PostgreSQL or etcd does not allow a request, or when the node
/// cannot join because a node of a too distant release has a session. Nothing was changed.
/// </summary>
/// <param name="message">What is not allowed, and which credential is needed.</param>
public sealed class AccessDeniedException(string message) : PaxtorException(message)
{
    internal override PaxtorException Copy() => new AccessDeniedException(Message);
}
