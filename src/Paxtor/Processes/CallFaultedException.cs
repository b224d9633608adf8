using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// The handler of a call threw an exception. The caller gets this type on every node, so its code does not depend on
/// where the process runs. <see cref="Exception.InnerException"/> is the handler's exception. From another node it is a
/// copy, or a <see cref="RemoteFaultException"/> if it cannot be restored here.
/// </summary>
/// <param name="fault">The exception that the handler threw.</param>
/// <param name="pid">The process that was called.</param>
/// <param name="inner">The exception itself, or null.</param>
public sealed class CallFaultedException(FaultInfo fault, Pid pid, Exception? inner = null)
    : ProcessException($"The handler of the call threw {fault.Type}: {MessageLimits.Cut(fault.Message)}", inner)
{
    /// <summary>
    /// The exception that the handler threw: its type, its message, and the stack where it was thrown.
    /// </summary>
    public FaultInfo Fault { get; } = fault;

    /// <summary>The process that was called.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>
    /// Returns whether the handler threw exactly this type of exception, as in <c>catch (CallFaultedException e) when
    /// (e.Is&lt;KeyNotFoundException&gt;())</c>.
    /// </summary>
    /// <typeparam name="TException">The type of the exception.</typeparam>
    public bool Is<TException>()
        where TException : Exception => Fault.Is<TException>();

    /// <summary>Returns the whole error, with the handler's exceptions and their stacks.</summary>
    public override string ToString() =>
        $"{base.ToString()}{Environment.NewLine}--- on {Pid} ---"
        + (InnerException is null ? $"{Environment.NewLine}{RemoteFaultException.Of(Fault.Fitted())}" : "");

    internal override PaxtorException Copy() => new CallFaultedException(Fault, Pid, InnerException);
}
