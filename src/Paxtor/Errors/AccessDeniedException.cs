namespace Paxtor;

/// <summary>The credential of this node does not allow the request. Nothing was changed.</summary>
/// <param name="message">What is not allowed, and which credential is needed.</param>
public sealed class AccessDeniedException(string message) : PaxtorException(message)
{
    internal override PaxtorException Copy() => new AccessDeniedException(Message);
}
