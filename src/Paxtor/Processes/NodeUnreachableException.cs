namespace Paxtor;

/// <summary>
/// Thrown when there is no connection to the actor's node. The call or message was not sent, so it is safe to retry.
/// </summary>
/// <param name="message">A message that identifies the node and the cause.</param>
public sealed class NodeUnreachableException(string message) : ProcessException(message)
{
    internal override PaxtorException Copy() => new NodeUnreachableException(Message);
}
