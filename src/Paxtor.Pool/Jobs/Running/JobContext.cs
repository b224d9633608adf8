using Microsoft.Extensions.DependencyInjection;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Output;

namespace Paxtor;

/// <summary>
/// The context of a running job. <see cref="Current"/> flows across awaits and into tasks that the job starts.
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

    /// <summary>The context of the calling job, or null outside a job.</summary>
    public static JobContext? Current
    {
        get => Ambient.Value;
        internal set => Ambient.Value = value;
    }

    /// <summary>The job's pid.</summary>
    public Pid Pid => Process.Self;

    /// <summary>The job's actor context. Use it for links, and for locks and virtual actors within the pool.</summary>
    public ProcessContext Process { get; }

    /// <summary>
    /// The actor API of the pool's nodes. An actor started through it with a link is linked to the job.
    /// </summary>
    public IProcesses Processes => Process.Processes;

    /// <summary>The pool, through which the job can start other jobs.</summary>
    public IPool Pool => runner.Pool;

    /// <summary>The master's files under <see cref="PoolOptions.FilesDirectory"/>.</summary>
    public PoolFiles Files { get; }

    /// <summary>
    /// Cancelled when the job must stop: it was asked to exit, the caller that awaits its result is gone, or its member
    /// is stopping.
    /// </summary>
    public CancellationToken Stopping => Process.Stopping;

    /// <summary>
    /// The services that <c>ConfigureWorker</c> registered. Each job has its own scope, which is created on first use
    /// and disposed when the job completes.
    /// </summary>
    public IServiceProvider Services => services();

    /// <summary>Frees the job's slots for other jobs until the returned object is disposed.</summary>
    /// <remarks>
    /// Use it around a wait for another job, which might otherwise never get a slot, as with
    /// <see cref="IProcesses.WaitForExitAsync(ProcessRef, CancellationToken)"/>. <c>RunAsync</c> and <c>MapAsync</c> do
    /// this automatically.
    /// </remarks>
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

    /// <summary>Resolves a service from the current job's scope.</summary>
    /// <remarks>
    /// In a job's lambda, as the call's target or an argument, it is resolved on the worker:
    /// <c>() =&gt; JobContext.Service&lt;IRenderer&gt;().Render(42)</c>.
    /// </remarks>
    /// <typeparam name="T">The type of the service.</typeparam>
    /// <exception cref="InvalidOperationException">There is no such service, or the caller is not a job.</exception>
    public static T Service<T>()
        where T : notnull =>
        (
            Current
            ?? throw new InvalidOperationException(
                $"{nameof(JobContext)}.{nameof(Service)} can only be used inside a job, or in its lambda as the call's "
                    + "target or a whole argument. Pass the service to the job's method, and use it there."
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
