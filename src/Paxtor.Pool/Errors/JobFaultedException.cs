namespace Paxtor;

/// <summary>Thrown when a job threw an exception, or its result cannot be sent.</summary>
/// <remarks>
/// <see cref="Exception.InnerException"/> is the job's exception, with its properties, if the caller's program has its
/// type and all its values can be sent. Otherwise it is null.
/// </remarks>
/// <param name="fault">The type, message and remote stack trace of the job's exception.</param>
/// <param name="pid">The job's pid.</param>
/// <param name="job">The name of the job's method.</param>
/// <param name="inner">The exception itself, or null.</param>
public sealed class JobFaultedException(FaultInfo fault, Pid pid, string job, Exception? inner = null)
    : PoolException($"The job {job} threw {fault.Type}: {fault.Message}", inner)
{
    /// <summary>The type, message and remote stack trace of the job's exception.</summary>
    public FaultInfo Fault { get; } = fault;

    /// <summary>The job's pid, whose node is the member that ran the job.</summary>
    public Pid Pid { get; } = pid;

    /// <summary>
    /// Checks whether the job's exception had exactly this type:
    /// <c>catch (JobFaultedException e) when (e.Is&lt;FileNotFoundException&gt;())</c>.
    /// </summary>
    /// <typeparam name="TException">The type.</typeparam>
    public bool Is<TException>()
        where TException : Exception => Fault.Is<TException>();

    /// <summary>Returns a description of the exception that includes the remote stack trace.</summary>
    public override string ToString() =>
        $"{base.ToString()}{Environment.NewLine}--- on {Pid} ---{(
            InnerException is null ? Environment.NewLine + Fault.StackTrace : ""
        )}";
}
