using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Code;
using Paxtor.Pool.Load;
using Paxtor.Pool.Members;
using Paxtor.Pool.Output;
using Paxtor.Pool.Values;
using Paxtor.Pool.Workers;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>Runs the jobs of one member.</summary>
internal sealed partial class JobRunner : IAsyncDisposable
{
    private readonly ConcurrentDictionary<(string Origin, long Number), Pid> awaited = new();
    private readonly ConcurrentDictionary<string, bool> origins = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ResultSender> results = new(StringComparer.Ordinal);
    private readonly MethodTable methods = new();
    private readonly PoolNode localMember;
    private readonly AwaitedJobs ownJobs;
    private readonly CodeSource code;
    private readonly JobOutputs outputs;
    private readonly WorkerServices services;
    private readonly Lazy<IPayloadSerializer> serializer;
    private readonly ILogger log;
    private readonly JobEndings endings;
    private readonly BatchPace pace;
    private bool hasWarnedOfPin;

    /// <param name="pool">The pool that jobs get from their context.</param>
    /// <param name="localMember">This member.</param>
    /// <param name="queue">Records the member's load.</param>
    /// <param name="ownJobs">Takes the outcomes of the jobs that this member itself asked for.</param>
    /// <param name="code">Finds the code of jobs.</param>
    /// <param name="resources">What the member has for jobs.</param>
    /// <param name="outputs">Receive what jobs print.</param>
    /// <param name="log">The logger.</param>
    public JobRunner(
        IPool pool,
        PoolNode localMember,
        RunQueueStatistics queue,
        AwaitedJobs ownJobs,
        CodeSource code,
        WorkerResources resources,
        JobOutputs outputs,
        ILogger log
    )
    {
        this.localMember = localMember;
        this.ownJobs = ownJobs;
        this.code = code;
        this.outputs = outputs;
        Pool = pool;
        this.log = log;
        services = new WorkerServices(code);
        serializer = new(() => PoolSerializer.Create(localMember, code), LazyThreadSafetyMode.PublicationOnly);
        Values = new ReceivedValues(
            (origin, hash) => ResultsOf(origin).Target.ReadValueAsync(hash, CancellationToken.None),
            ReceivedValues.DefaultBytesMax
        );
        Queue = queue;
        endings = new JobEndings(localMember, GiveUpAsync, log);
        pace = new BatchPace(localMember.Time);
        Slots = new JobSlots(resources, Queue, Begin);
        Scheduler = new JobScheduler(resources.Slots) { Poll = Check };
    }

    public IPool Pool { get; }

    public JobScheduler Scheduler { get; }

    /// <summary>Decides when jobs begin.</summary>
    public JobSlots Slots { get; }

    /// <summary>The large arguments of the jobs that run here.</summary>
    public ReceivedValues Values { get; }

    /// <summary>The member's load.</summary>
    public RunQueueStatistics Queue { get; }

    private ProcessRuntime Runtime => localMember.Node.ProcessRuntime;

    /// <summary>Starts a job for any member. Thread-safe.</summary>
    public JobStartReply Start(JobRequest request)
    {
        ConsoleRedirection.Install();
        if (Refusal(request) is { } refusal)
            return new JobStartReply { Refusal = refusal, Load = Queue.Report() };
        if (!endings.TryAdd(request))
            return new JobStartReply
            {
                Refusal = RefusalOfAll
                    ?? $"The worker {localMember.Name} is about to be replaced, because one of its jobs did not stop.",
                IsClosed = true,
                IsReplaced = !localMember.IsDraining,
                Load = Queue.Report(),
            };
        ProcessCell process;
        try
        {
            process = Runtime.Make(JobProcessStart.Kind, new JobProcessStart(this, request));
        }
        catch (ObjectDisposedException)
        {
            endings.Remove(request.Ending!);
            return new JobStartReply { Refusal = "The member is stopping and accepts no more jobs." };
        }

        // The reply is sent before the job begins. The caller needs only the pid. A later failure is reported as the
        // job's end.
        Pid pid = process.Pid;
        if (request.Number != 0)
        {
            awaited[(request.Origin, request.Number)] = pid;
            EnsureWatched(request.Origin);
        }

        JobTicket ticket = request.Ticket = new JobTicket(request, process);
        if (!Slots.Enter(ticket))
            process.Stopping.Register(() => EndWaiting(ticket));
        return new JobStartReply { Pid = pid, Load = Queue.Report() };
    }

    /// <summary>Begins a job, because its turn has come.</summary>
    private void Begin(JobTicket ticket)
    {
        if (ticket.Process is { } process)
            Scheduler.Post(process);
        else
            ticket.Begun!.SetResult();
    }

    /// <summary>
    /// Ends a job whose exit was requested while it waited. Its process begins, sees the request, and ends.
    /// </summary>
    private void EndWaiting(JobTicket ticket)
    {
        if (Slots.Withdraw(ticket))
            ticket.Process!.Launch();
    }

    private void Check()
    {
        endings.Check();
        if (!pace.IsTooSlow(Slots.WaitingBatched))
            return;
        while (GiveBack(onlyBatched: true))
        {
            // They were sent ahead because jobs were short.
        }
    }

    /// <summary>Gives a job back that waits here, so that its caller gives it to another member.</summary>
    /// <returns>False if there is none.</returns>
    public bool GiveBack(bool onlyBatched = false)
    {
        if (Slots.WithdrawLast(onlyBatched) is not { Process: { } process, Request: { } request })
            return false;
        if (awaited.TryRemove((request.Origin, request.Number), out _))
        {
            JobOutcome outcome = new(request.Number, JobOutcomeKind.GivenBack, process.Pid) { Load = Queue.Report() };
            _ = ReportAsync(request.Origin, outcome);
        }

        process.RequestExit(ExitReason.Shutdown);
        process.Launch();
        return true;
    }

    /// <summary>
    /// Whether this member is drained, and has finished its jobs. Then all other members have what these have sent.
    /// </summary>
    public async Task<bool> IsDrainedAsync()
    {
        if (!endings.IsDrained || JobsThatLive() > endings.GivenUpCount)
            return false;
        await Task.WhenAll(localMember.Members.Where(m => m.Node != localMember.Name).Select(m => ReachAsync(m.Node)))
            .ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// The processes of jobs. They live a little longer than the jobs, until their links and monitors were notified.
    /// </summary>
    private int JobsThatLive() => Runtime.Table.Snapshot().Count(static c => c.Kind.Name == JobProcessStart.Kind.Name);

    /// <summary>Sends a message to a member, and awaits the reply. All that was sent before is there then.</summary>
    private async Task ReachAsync(string node)
    {
        try
        {
            await ResultsOf(node).Target.BeginsAloneAsync(0).ConfigureAwait(false);
        }
        catch (PaxtorException)
        {
            // The member is lost.
        }
    }

    /// <summary>Whether a job has not ended.</summary>
    public bool Has(string origin, long number) => awaited.ContainsKey((origin, number));

    /// <summary>Requests the exit of a job whose result is no longer awaited.</summary>
    public void Cancel(string origin, long number, string why)
    {
        if (awaited.TryGetValue((origin, number), out Pid pid))
            localMember.Node.Processes.Exit(pid, ExitReason.ShutdownWith(why));
    }

    /// <summary>
    /// Runs a job in its process, to its end. When it returns, the output was shown and the outcome was reported.
    /// </summary>
    /// <param name="request">The job.</param>
    /// <param name="process">Its process.</param>
    public async Task RunAsync(JobRequest request, ProcessContext process)
    {
        // A job that was started with a link runs already, and has to wait for its turn.
        JobTicket ticket = request.Ticket ??= await EnterAsync(request, process).ConfigureAwait(false);
        bool leavesLater = false;
        try
        {
            // If the caller is this node, it does not outlive the job.
            bool isRemote = !string.Equals(request.Origin, localMember.Node.Name, StringComparison.Ordinal);
            bool isAlone = request.IsAlone && isRemote;
            if (isAlone)
                await ResultsOf(request.Origin).Target.BeginsAloneAsync(request.Number).ConfigureAwait(false);
            JobOutput output = outputs.To(request.OutputNode, request.OutputNumber);
            ProgramOutput? programs = ProgramOutput.OfThisProcess;
            programs?.Begin(output);
            JobOutcome outcome;
            try
            {
                outcome = request.Ending!.End(await OutcomeOfAsync(request, process, output).ConfigureAwait(false));
            }
            finally
            {
                output.HasEnded = true;
                if (programs is not null)
                    await programs.EndAsync(output).ConfigureAwait(false);
            }

            if (request.Number == 0 && outcome.Fault is { } fault)
                output.Write(
                    isError: true,
                    $"The job {process.Self} threw {fault.Type}: {fault.Message}{Environment.NewLine}{fault.StackTrace}{Environment.NewLine}"
                );
            await output.FlushAsync().ConfigureAwait(false);
            if (request.Number != 0)
            {
                // The job keeps its slots until its result has left this process, which the next job may kill.
                Slots.Finish(ticket);
                pace.Finished();
                outcome.Load = Queue.Report();
                awaited.TryRemove((request.Origin, request.Number), out _);
                await ReportAsync(request.Origin, outcome).ConfigureAwait(false);
                if (isAlone)
                {
                    // It has no attempt left, so it awaits a reply, which shows that the result is there.
                    await ResultsOf(request.Origin).Target.BeginsAloneAsync(request.Number).ConfigureAwait(false);
                }
                else if (isRemote)
                {
                    LeaveAfterWrite(ticket);
                    leavesLater = true;
                }
            }

            if (outcome.Fault is not null)
                process.Exit(ExitReason.Error(outcome.Fault));
        }
#pragma warning disable CA1031 // The error is reported to the node that awaits the job, and ends the process.
        catch (Exception e)
#pragma warning restore CA1031
        {
            await ReportEndAsync(request, process.Self, ExitReason.Error(FaultInfo.Of(e))).ConfigureAwait(false);
            throw;
        }
        finally
        {
            if (!leavesLater)
                Slots.Leave(ticket);
            endings.Remove(request.Ending!);
        }
    }

    private void LeaveAfterWrite(JobTicket ticket) =>
        localMember.Node.Remoting.AfterWrite(ticket.Request.Origin, () => Slots.Leave(ticket));

    /// <summary>
    /// Reports a job that does not end. On a worker, the jobs that wait get its slots: they are the last ones there.
    /// </summary>
    private Task GiveUpAsync(JobEnding job, JobOutcome outcome)
    {
        if (endings.IsClosed)
        {
            Scheduler.Replace();
            Slots.Leave(job.Request.Ticket!);
        }

        // The job is still known, so that a node that asks whether it runs gets the truth.
        return job.Request.Number == 0 ? Task.CompletedTask : ReportAsync(job.Request.Origin, outcome);
    }

    /// <summary>Waits for the turn of a job whose process runs already.</summary>
    /// <exception cref="OperationCanceledException">The exit of the job was requested.</exception>
    private async ValueTask<JobTicket> EnterAsync(JobRequest request, ProcessContext process)
    {
        endings.TryAdd(request, isRunning: true);
        JobTicket ticket = new(request, null);
        Slots.Enter(ticket);
        try
        {
            await ticket.Begun!.Task.WaitAsync(process.Stopping).ConfigureAwait(false);
            return ticket;
        }
        catch (OperationCanceledException)
        {
            if (!Slots.Withdraw(ticket))
                Slots.Leave(ticket);
            endings.Remove(request.Ending!);
            throw;
        }
    }

    private async ValueTask<JobOutcome> OutcomeOfAsync(JobRequest request, ProcessContext process, JobOutput output)
    {
        JobRun run;
        try
        {
            if (!code.IsReady)
                await code.PrepareAsync(process.Stopping).ConfigureAwait(false);
            run = new(this, request, MethodOf(request), process, output);
        }
#pragma warning disable CA1031 // The error is reported to the node that awaits the job.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return e is OperationCanceledException && IsExitRequested(process)
                ? new JobOutcome(request.Number, JobOutcomeKind.ExitRequested, process.Self)
                {
                    Reason = ReasonOf(process),
                }
                : new JobOutcome(request.Number, JobOutcomeKind.NoCode, process.Self) { Fault = FaultInfo.Of(e) };
        }

        return await run.RunAsync().ConfigureAwait(false);
    }

    /// <summary>Reports the end of a job whose exit was requested before it began.</summary>
    public void NeverBegan(JobRequest request, ProcessCell process)
    {
        Slots.Leave(request.Ticket!);
        endings.Remove(request.Ending!);
        _ = ReportEndAsync(request, process.Pid, process.ExitReason!);
    }

    /// <summary>
    /// Reports the end of a job whose outcome was not reported, because its process was killed meanwhile, or this code
    /// failed.
    /// </summary>
    public async ValueTask ReportEndAsync(JobRequest request, Pid pid, ExitReason reason)
    {
        if (request.Number == 0 || !awaited.TryRemove((request.Origin, request.Number), out _))
            return;
        JobOutcomeKind kind = reason.Fault is null ? JobOutcomeKind.ExitRequested : JobOutcomeKind.Threw;
        JobOutcome outcome = new(request.Number, kind, pid)
        {
            Fault = reason.Fault,
            Reason = reason,
            Load = Queue.Report(),
        };
        await ReportAsync(request.Origin, outcome).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        Scheduler.Dispose();
        foreach (ResultSender sender in results.Values)
            sender.Dispose();
        await services.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Whether the exit of a process was requested. The scheduler cancels the process's token a little later.
    /// </summary>
    internal static bool IsExitRequested(ProcessContext process) => process is ProcessCell { ExitReason: not null };

    internal static ExitReason ReasonOf(ProcessContext process) =>
        (process as ProcessCell)?.ExitReason ?? ExitReason.Shutdown;

    /// <summary>Describes the exception of a job. Libraries often wrap a missing native file in another.</summary>
    internal FaultInfo FaultOf(Exception error)
    {
        FaultInfo fault = FaultInfo.Of(error);
        while (error.InnerException is { } inner)
            error = inner;
        string? why = error is DllNotFoundException missing ? code.Explain(missing) : null;
        return why is null ? fault : fault with { Message = $"{why} {fault.Message}" };
    }

    internal IServiceProvider ServicesOfMember => services.Provider;

    /// <summary>Writes and reads the values of jobs. On a worker, it exists only once the code has arrived.</summary>
    /// <exception cref="JobCodeException">It cannot be created.</exception>
    internal IPayloadSerializer PayloadSerializer => serializer.Value;

    /// <summary>Returns what a job needs that this member never has, as a sentence. Null if it can run here.</summary>
    internal string? Lacks(JobRequest request) =>
        Slots.Lacks(request) is { } lacking ? $"{localMember.Node.Name} cannot run the job: it needs {lacking}." : null;

    /// <summary>The reason why this member takes no new jobs, as a sentence. Null if it does.</summary>
    internal string? RefusalOfAll => localMember.IsDraining ? PoolNode.RefusalOfDrained(localMember.Name) : null;

    private string? Refusal(JobRequest request)
    {
        if (Lacks(request) is { } lacking)
            return lacking;
        // Otherwise the job begins, and prepares it.
        if (!code.IsReady)
            return null;
        try
        {
            request.Method = MethodOf(request);
            return null;
        }
        catch (Exception e) when (e is JobCodeException or WireFormatException)
        {
            return e.Message;
        }
    }

    /// <summary>Finds the method of a job.</summary>
    /// <exception cref="JobCodeException">
    /// The code or the serializer is missing, the job's culture is invalid, or this member does not run it for the
    /// sender.
    /// </exception>
    private JobMethod MethodOf(JobRequest request)
    {
        if (request.Method is { } known)
            return known;
        bool takesJobs = localMember.Limits.TakesJobs(localMember.Role);
        if (!takesJobs && !(request.IsOwn && localMember is { Role: PoolRole.Master, Limits.MasterTakesOwnJobs: true }))
            throw new JobCodeException(
                localMember.Role == PoolRole.Standby
                    ? $"{localMember.Node.Name} does not accept jobs, because it is a standby that takes "
                        + "over if the master is lost."
                    : $"The master {localMember.Node.Name} does not accept jobs (PoolOptions.MasterTakesJobs)."
            );
        if (!takesJobs && !Interlocked.Exchange(ref hasWarnedOfPin, true))
            LogPinned(log, localMember.Node.Name);
        JobMethod method = methods.Find(request.Call.Span, code);
        request.Culture?.Check(localMember.Node.Name);
        _ = PayloadSerializer;
        return request.IsOwn || method.IsMarked || localMember.Role.RunsAnyJob() ? method : throw method.NotMarked();
    }

    private ResultSender ResultsOf(string origin) =>
        results.GetOrAdd(
            origin,
            static (to, from) => new(from.GetNamed<IJobResults>(IJobResults.Name, to, Timeout.InfiniteTimeSpan)),
            localMember
        );

    private async Task ReportAsync(string origin, JobOutcome outcome)
    {
        if (string.Equals(origin, localMember.Node.Name, StringComparison.Ordinal))
        {
            ownJobs.Ended(outcome);
            return;
        }

        try
        {
            await ResultsOf(origin).SendAsync(outcome).ConfigureAwait(false);
        }
#pragma warning disable CA1031 // The node that waits is gone, or its own monitor reports the lost connection.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogNotTold(log, e, outcome.Pid, origin);
        }
    }

    /// <summary>Watches the node that awaits results. When it is gone, the exit of its jobs is requested.</summary>
    private void EnsureWatched(string origin)
    {
        if (origin != localMember.Name && !origins.ContainsKey(origin) && origins.TryAdd(origin, true))
            _ = WatchAsync(origin);
    }

    private async Task WatchAsync(string origin)
    {
        ExitReason reason = await localMember
            .Node.Processes.WaitForExitAsync(ProcessRef.Named(IJobResults.Name, origin))
            .ConfigureAwait(false);
        origins.TryRemove(origin, out _);
        foreach (((string from, long number), _) in awaited)
        {
            if (string.Equals(from, origin, StringComparison.Ordinal))
                Cancel(from, number, $"{origin}, which was waiting for its result, is gone: {reason}");
        }
    }

    [LoggerMessage(
        EventId = 552,
        Level = LogLevel.Warning,
        Message = "A job runs on the master {Node} because JobOptions.Node names it. Set PoolOptions.MasterTakesJobs "
            + "to true if jobs may run there, or to false to refuse them."
    )]
    private static partial void LogPinned(ILogger log, string node);

    [LoggerMessage(
        EventId = 550,
        Level = LogLevel.Information,
        Message = "The outcome of the job {Pid} could not be reported to {Origin}, which was waiting for it."
    )]
    private static partial void LogNotTold(ILogger log, Exception error, Pid pid, string origin);
}

/// <summary>
/// A job that is started like any other process, so that it is linked from its first moment on. Its result is not
/// awaited. All other jobs begin by <see cref="JobProcessStart"/>.
/// </summary>
[Process("paxtor.pool.job")]
internal sealed class LinkedJobProcess : IProcessBody
{
    private readonly JobRequest request;
    private readonly ProcessContext context;
    private readonly JobRunner runner;

    /// <exception cref="JobCodeException">This member never has what the job needs.</exception>
    public LinkedJobProcess([StartArgument] JobRequest request, ProcessContext context, JobRunner runner)
    {
        if ((runner.Lacks(request) ?? runner.RefusalOfAll) is { } refusal)
            throw new JobCodeException(refusal);
        this.request = request;
        this.context = context;
        this.runner = runner;
    }

    public Task RunAsync(CancellationToken stoppingToken) => runner.RunAsync(request, context);
}

/// <summary>
/// Runs a job as a process. The process ends when the method has returned or thrown, the output was shown, and the
/// result is on its way.
/// </summary>
/// <param name="runner">The member's runner.</param>
/// <param name="request">The job.</param>
internal sealed class JobProcessStart(JobRunner runner, JobRequest request) : WorkStart
{
    public static readonly ProcessKind Kind = ProcessKind.OfWork("paxtor.pool.job");

    protected override Task Begin(ProcessCell cell) => runner.RunAsync(request, cell);

    protected override void OnNeverBegun(ProcessCell cell) => runner.NeverBegan(request, cell);
}
