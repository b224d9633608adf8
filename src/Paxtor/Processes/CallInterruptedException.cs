namespace Paxtor;

/// <summary>
/// Thrown when an actor exits, or its node is lost, while it may have been handling the call. The outcome is unknown,
/// so Paxtor does not retry the call.
/// </summary>
/// <param name="pid">The actor that was called.</param>
/// <param name="reason">Why the actor exited, as far as this node knows.</param>
public sealed class CallInterruptedException(Pid pid, ExitReason reason)
    : ProcessException(
        $"{pid} exited while it may have been handling the call ({reason}). The work may or may not have been done."
    )
{
    /// <summary>The actor that was called.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>Why the actor exited, as far as this node knows.</summary>
    public ExitReason Reason { get; } = reason;

    internal override PaxtorException Copy() => new CallInterruptedException(Pid, Reason);
}
