using Paxtor.Processes;

namespace Paxtor;

/// <summary>Thrown to the caller when an actor's method throws, whether the actor is local or remote.</summary>
/// <remarks>
/// <para><see cref="Exception.InnerException"/> is the method's exception. From another node it is a copy, created
/// without running a constructor, or a <see cref="RemoteFaultException"/> if it cannot be restored. Its type must be in
/// an assembly that is loaded, or that the entry assembly or the contract's assembly references.</para>
/// <para>In a copy, properties that cannot be serialized have their default values. <c>Data</c> and properties of type
/// <c>object</c> keep strings, numbers, GUIDs and times, and enums become text.</para>
/// <para>If one actor propagates another's failure, <see cref="Fault"/> is the root cause, and the inner exception is
/// the nested <see cref="CallFaultedException"/>.</para>
/// <para>A copy omits values over 64 KiB, fields or <c>Data</c> entries beyond 100, and keys over 1,024 characters.
/// With trimming or Native AOT, it has the properties of argument exceptions and of your own non-private types; those
/// with JSON values need a context. Values that cannot be sent or restored are logged at <c>Debug</c>.</para>
/// </remarks>
/// <param name="fault">A description of the exception that the method threw.</param>
/// <param name="pid">The actor that was called.</param>
/// <param name="inner">The exception itself, or null.</param>
public sealed class CallFaultedException(FaultInfo fault, Pid pid, Exception? inner = null)
    : ProcessException($"The handler of the call threw {fault.Type}: {MessageLimits.Cut(fault.Message)}", inner)
{
    /// <summary>The type name, message and stack trace of the exception that the method threw.</summary>
    public FaultInfo Fault { get; } = fault;

    /// <summary>The actor that was called.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>
    /// Returns whether the method threw exactly this type of exception, as in
    /// <c>catch (CallFaultedException e) when (e.Is&lt;KeyNotFoundException&gt;())</c>.
    /// </summary>
    /// <typeparam name="TException">The type of the exception.</typeparam>
    public bool Is<TException>()
        where TException : Exception => Fault.Is<TException>();

    /// <summary>Returns a description that includes the method's exceptions and their stack traces.</summary>
    public override string ToString() =>
        $"{base.ToString()}{Environment.NewLine}--- on {Pid} ---"
        + (InnerException is null ? $"{Environment.NewLine}{RemoteFaultException.Of(Fault.Fitted())}" : "");

    internal override PaxtorException Copy() => new CallFaultedException(Fault, Pid, InnerException);
}
