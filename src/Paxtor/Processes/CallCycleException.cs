namespace Paxtor;

/// <summary>
/// The call would deadlock, because the actor that it calls awaits the caller, directly or through other actors. It was
/// dropped without being handled.
/// </summary>
/// <param name="message">The actors of the cycle, and the remedy.</param>
public sealed class CallCycleException(string message) : ProcessException(message)
{
    internal override PaxtorException Copy() => new CallCycleException(Message);
}
