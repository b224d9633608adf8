namespace Paxtor;

/// <summary>
/// Thrown when an actor fails to start: its constructor or <see cref="IProcessStart.OnStartAsync"/> threw, its state is
/// unreadable, or it exited during the start.
/// </summary>
/// <param name="message">A message that identifies the actor and the cause.</param>
/// <param name="reason">The actor's exit reason.</param>
/// <param name="inner">The exception that was thrown, as in <see cref="CallFaultedException"/>; or null.</param>
public sealed class ProcessStartException(string message, ExitReason reason, Exception? inner = null)
    : ProcessException(message, inner)
{
    /// <summary>The actor's exit reason.</summary>
    public ExitReason Reason { get; } = reason;

    internal override PaxtorException Copy() => new ProcessStartException(Message, Reason, InnerException);
}
