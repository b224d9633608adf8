using Microsoft.Extensions.DependencyInjection;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Output;

namespace Paxtor;

/// <summary>
/// The context of a running job. <see cref="Current"/> flows with the job's code, over awaits and into tasks that it
/// starts.
/// </summary>
public sealed class JobContext
{
    private static readonly AsyncLocal<JobContext?> Ambient = new();
    private readonly Func<IServiceProvider> services;
    private readonly JobRunner runner;
    private readonly JobTicket ticket;

    internal JobContext(
        JobRunner runner,
        JobTicket ticket,
        ProcessContext process,
        JobOutput output,
        Func<IServiceProvider> services
    )
    {
        this.runner = runner;
        this.ticket = ticket;
        Process = process;
        Output = output;
        Files = new PoolFiles(process.Processes, runner.Pool.Master);
        this.services = services;
    }

    /// <summary>The job that the calling code belongs to. Null outside of jobs.</summary>
    public static JobContext? Current
    {
        get => Ambient.Value;
        internal set => Ambient.Value = value;
    }

    /// <summary>The job's process.</summary>
    public Pid Pid => Process.Self;

    /// <summary>The job as a process. Use it for links, and for locks and names of the pool's own network.</summary>
    public ProcessContext Process { get; }

    /// <summary>
    /// The processes of the pool's nodes. What the job starts through it with a link is linked to the job.
    /// </summary>
    public IProcesses Processes => Process.Processes;

    /// <summary>The pool. A job can start other jobs.</summary>
    public IPool Pool => runner.Pool;

    /// <summary>The files of the master.</summary>
    public PoolFiles Files { get; }

    /// <summary>
    /// Cancelled when the job must end: its exit was requested, the caller that awaits its result is gone, or its
    /// member stops.
    /// </summary>
    public CancellationToken Stopping => Process.Stopping;

    /// <summary>
    /// The services that <c>ConfigureWorker</c> registered. Each job has its own scope. It is created on first use, and
    /// disposed of at the job's end.
    /// </summary>
    public IServiceProvider Services => services();

    /// <summary>
    /// Frees the job's slots for other jobs, until the returned object is disposed of. Use it around a wait for another
    /// job, such as <see cref="IProcesses.WaitForExitAsync(ProcessRef, CancellationToken)"/>. Otherwise the other job
    /// might never get a slot. <see cref="IPool.RunAsync(System.Linq.Expressions.Expression{Action}, JobOptions?,
    /// CancellationToken)"/> and <c>MapAsync</c> do it themselves.
    /// </summary>
    public IDisposable FreeSlots()
    {
        runner.Slots.Pause(ticket);
        return new Pause(runner.Slots, ticket);
    }

    /// <summary>Receives what the job prints.</summary>
    internal JobOutput Output { get; }

    /// <summary>Whether the code is the member's start-up code, whose console output is not the job's.</summary>
    internal bool IsStartup { get; private init; }

    /// <summary>Returns the context for the member's start-up code, which this job runs.</summary>
    internal JobContext ForStartup() => new(runner, ticket, Process, Output, services) { IsStartup = true };

    /// <summary>
    /// Returns a service of the running job. In the lambda of a job it stands for the worker's service: <c>() =>
    /// JobContext.Service&lt;IRenderer&gt;().Render(42)</c>. It can also be an argument.
    /// </summary>
    /// <typeparam name="T">The type of the service.</typeparam>
    /// <exception cref="InvalidOperationException">There is no such service, or the caller is not a job.</exception>
    public static T Service<T>()
        where T : notnull =>
        (
            Current
            ?? throw new InvalidOperationException(
                $"{nameof(JobContext)}.{nameof(Service)} can only be used inside a job or its lambda."
            )
        ).Services.GetRequiredService<T>();

    private sealed class Pause(JobSlots slots, JobTicket ticket) : IDisposable
    {
        private int isOver;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref isOver, 1) == 0)
                slots.Resume(ticket);
        }
    }
}
