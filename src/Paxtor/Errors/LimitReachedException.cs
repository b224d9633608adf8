namespace Paxtor;

/// <summary>A limit of this node was reached. The request was not begun.</summary>
/// <param name="message">The limit, and the setting that changes it.</param>
public sealed class LimitReachedException(string message) : PaxtorException(message)
{
    internal override PaxtorException Copy() => new LimitReachedException(Message);
}
