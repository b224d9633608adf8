namespace Paxtor;

/// <summary>
/// A process did not start. Its constructor or <see cref="IProcessStart.OnStartAsync"/> threw, or it ended before they
/// had returned.
/// </summary>
/// <param name="message">Which process did not start, and why.</param>
/// <param name="reason">The exit reason of the process.</param>
/// <param name="inner">The exception that was thrown, as in <see cref="CallFaultedException"/>; or null.</param>
public sealed class ProcessStartException(string message, ExitReason reason, Exception? inner = null)
    : ProcessException(message, inner)
{
    /// <summary>The exit reason of the process.</summary>
    public ExitReason Reason { get; } = reason;

    internal override PaxtorException Copy() => new ProcessStartException(Message, Reason, InnerException);
}
