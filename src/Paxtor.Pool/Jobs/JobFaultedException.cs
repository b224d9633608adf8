using System.ComponentModel;

namespace Paxtor;

/// <summary>
/// A job threw an exception. <see cref="Exception.InnerException"/> is that exception with its own properties, if the
/// caller's program has its type and all its values can be sent. Otherwise it is null.
/// </summary>
/// <remarks>It is also thrown if the job completed but its result cannot be sent.</remarks>
/// <param name="fault">The exception, with its stack on the member.</param>
/// <param name="pid">The job's process.</param>
/// <param name="job">The method.</param>
/// <param name="inner">The exception itself, or null.</param>
public sealed class JobFaultedException(FaultInfo fault, Pid pid, string job, Exception? inner = null)
    : PoolException($"The job {job} threw {fault.Type}: {fault.Message}", inner)
{
    /// <summary>Creates the exception without an inner one.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public JobFaultedException(FaultInfo fault, Pid pid, string job)
        : this(fault, pid, job, inner: null) { }

    /// <summary>The exception: its type, its message, and its stack on the member.</summary>
    public FaultInfo Fault { get; } = fault;

    /// <summary>The job's process. Its node is the member that ran the job.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>
    /// Whether the exception had exactly this type: <c>catch (JobFaultedException e) when
    /// (e.Is&lt;FileNotFoundException&gt;())</c>.
    /// </summary>
    /// <typeparam name="TException">The type.</typeparam>
    public bool Is<TException>()
        where TException : Exception => Fault.Is<TException>();

    /// <summary>Contains all of it, also the stack on the member.</summary>
    public override string ToString() =>
        $"{base.ToString()}{Environment.NewLine}--- on {Pid} ---{(
            InnerException is null ? Environment.NewLine + Fault.StackTrace : ""
        )}";
}
