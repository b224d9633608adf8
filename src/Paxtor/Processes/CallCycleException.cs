namespace Paxtor;

/// <summary>
/// The call would deadlock, because the actor that it calls awaits the caller, directly or through other actors. It was
/// dropped without being handled.
/// </summary>
/// <remarks>
/// As the inner exception of a <see cref="TimeoutException"/>, it names a cycle that could not be proven before the
/// timeout. That call may still be handled.
/// </remarks>
/// <param name="message">The actors of the cycle, and the remedy.</param>
public sealed class CallCycleException(string message) : ProcessException(message)
{
    /// <summary>Whether it is only the probable cause of a timeout, and so its inner exception.</summary>
    internal bool IsGuess { get; init; }

    internal override PaxtorException Copy() => new CallCycleException(Message);
}
