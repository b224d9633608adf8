namespace Paxtor;

/// <summary>
/// Thrown when an actor does not exist, has exited or did not start in time. The call or message was not handled, so it
/// is safe to retry.
/// </summary>
/// <param name="message">A message that identifies the actor.</param>
public sealed class ProcessNotFoundException(string message) : ProcessException(message)
{
    internal override PaxtorException Copy() => new ProcessNotFoundException(Message);
}
