namespace Paxtor;

/// <summary>
/// The process ended, or its node was lost, while it may have been serving the call. The work may have been done or
/// not. The call is not repeated.
/// </summary>
/// <param name="pid">The process that was called.</param>
/// <param name="reason">Why the process ended, as far as this node knows.</param>
public sealed class CallInterruptedException(Pid pid, ExitReason reason)
    : ProcessException(
        $"{pid} exited while it may have been handling the call ({reason}). The work may or may not have been done."
    )
{
    /// <summary>The process that was called.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>Why the process ended, as far as this node knows.</summary>
    public ExitReason Reason { get; } = reason;

    internal override PaxtorException Copy() => new CallInterruptedException(Pid, Reason);
}
