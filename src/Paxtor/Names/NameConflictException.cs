namespace Paxtor;

/// <summary>
/// Thrown when a virtual actor's key is already in use with another class or restart mode. Nothing was started or sent.
/// </summary>
/// <param name="message">A message that describes both uses of the key.</param>
public sealed class NameConflictException(string message) : ProcessException(message)
{
    internal override PaxtorException Copy() => new NameConflictException(Message);
}
