using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Code;
using Paxtor.Pool.Files;
using Paxtor.Pool.Load;
using Paxtor.Pool.Members;
using Paxtor.Pool.Output;
using Paxtor.Pool.Values;
using Paxtor.Pool.Workers;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Gives the jobs of this member to the members that run them. Its <see cref="Runner"/> runs the jobs that are given to
/// this member. A job whose result is awaited always ends in a result or an exception. Either its member reports the
/// outcome, or a monitor of a process on that member reports the loss.
/// </summary>
internal sealed partial class JobDispatcher : IAsyncDisposable
{
    private const int IncarnationShift = 32;
    private const string Cancelled = "cancelled";
    private static readonly TimeSpan NoTimeout = Timeout.InfiniteTimeSpan;
    private static readonly JobOptions Defaults = new();
    private static readonly TimeSpan GiveBackInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The longest time for which the error of a lost job waits for the way in which its worker ended.
    /// </summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);
    private readonly ConcurrentDictionary<string, JobSender> senders = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, MemberJobs> byMember = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> attached = new(StringComparer.Ordinal);
    private readonly PoolNode localMember;
    private readonly LoadBalancer balancer;
    private readonly JobOutputs outputs;
    private readonly AwaitedJobs awaited;
    private readonly ILogger log;
    private readonly CopiedArguments copied;
    private readonly ITimer giveBack;

    private long lastNumber;

    /// <param name="pool">The pool that jobs on this member get from their context.</param>
    /// <param name="localMember">This member.</param>
    /// <param name="loads">Knows the loads of all members.</param>
    /// <param name="resources">What this member has for jobs.</param>
    /// <param name="code">Finds the code of jobs that run here.</param>
    /// <param name="output">
    /// Shows the output of jobs that this member's code starts. Null for the program's output.
    /// </param>
    public JobDispatcher(
        IPool pool,
        PoolNode localMember,
        LoadService loads,
        WorkerResources resources,
        CodeSource code,
        TextWriter? output
    )
    {
        this.localMember = localMember;
        log = localMember.Loggers.CreateLogger("Paxtor.Pool");
        copied = new CopiedArguments(log);
        balancer = loads.Balancer;
        awaited = new AwaitedJobs(balancer, log);
        Placer = new JobPlacer(localMember, balancer);
        Results = new JobResultCounts(localMember.Time);
        // Jobs of an earlier incarnation of this node may still run somewhere. They report their ends, and print, to
        // the numbers that they were given. So this incarnation uses other numbers.
        lastNumber = localMember.Incarnation << IncarnationShift;
        outputs = new JobOutputs(localMember.Node, output, lastNumber, log);
        Runner = new JobRunner(pool, localMember, loads.Queue, awaited, code, resources, outputs, log);
        giveBack = localMember.Time.CreateTimer(_ => GiveBack(), null, GiveBackInterval, GiveBackInterval);
    }

    public JobRunner Runner { get; }

    /// <summary>The ends of the jobs that this member asked for.</summary>
    public JobResultCounts Results { get; }

    /// <summary>Finds members for jobs.</summary>
    public JobPlacer Placer { get; }

    /// <summary>The jobs whose results this member waits for.</summary>
    public AwaitedJobs Awaited => awaited;

    public JobOutputs Outputs => outputs;

    public IPayloadSerializer Serializer => Runner.PayloadSerializer;

    /// <summary>The name of this member's node.</summary>
    public string Node => localMember.Node.Name;

    private IProcesses Processes => localMember.Node.Processes;

    /// <summary>Declares the process classes of this part.</summary>
    public static void Declare(ProcessOptions options) =>
        options
            .Add<JobHostProcess>()
            .Add<JobResultsProcess>()
            .Add<LinkedJobProcess>()
            .Add<CrossClusterLinkProcess>()
            .Add<JobOutputsProcess>()
            .Add<MasterCodeProcess>()
            .Add<MasterFilesProcess>()
            .Add<MasterFileWriterProcess>();

    /// <summary>Starts the processes of this part.</summary>
    public async Task StartProcessesAsync(CancellationToken cancellationToken = default)
    {
        localMember.Services.Add(awaited);
        localMember.Services.Add(Runner);
        localMember.Services.Add(outputs);
        await localMember.StartNamedAsync<JobOutputsProcess>(IJobOutputs.Name, cancellationToken).ConfigureAwait(false);
        await localMember.StartNamedAsync<JobResultsProcess>(IJobResults.Name, cancellationToken).ConfigureAwait(false);
        await localMember.StartNamedAsync<JobHostProcess>(IJobHost.Name, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await giveBack.DisposeAsync().ConfigureAwait(false);
        await Runner.DisposeAsync().ConfigureAwait(false);
        foreach (JobSender sender in senders.Values)
            sender.Dispose();
    }

    /// <summary>
    /// Gives back jobs that wait here while other workers are idle. They may have come when the others were busy, or
    /// had not joined, and the jobs before them here may run for hours.
    /// </summary>
    private void GiveBack()
    {
        if (Runner.Slots.Waiting == 0)
            return;
        int idle = Placer.IdleSlotsElsewhere();
        while (idle-- > 0 && Runner.GiveBack())
        {
            // One for each idle slot.
        }
    }

    // Jobs whose results are awaited.

    /// <summary>Runs a job, and returns its result.</summary>
    /// <exception cref="JobCaptureException">The job cannot be sent.</exception>
    /// <exception cref="JobCodeException">No member has its code.</exception>
    /// <exception cref="JobFaultedException">The job threw an exception.</exception>
    /// <exception cref="JobEndedException">The job's exit was requested.</exception>
    /// <exception cref="JobLostException">The job's member was lost.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. The job's exit is requested.</exception>
    public async Task<object?> RunAsync(CapturedJob job, JobOptions? options, CancellationToken cancellationToken)
    {
        JobOptions asked = options ?? Defaults;
        asked.Check();
        cancellationToken.ThrowIfCancellationRequested();
        using IDisposable? freed = JobContext.Current?.FreeSlots();
        using OutputTarget output = OutputFor(asked);
        JobTries tries = new(this, asked);
        JobPlacement? last = null;
        TimeSpan? ran = null;
        try
        {
            while (true)
            {
                Exception error;
                last = null;
                try
                {
                    tries.Begin();
                    JobOutcome outcome = await Placer
                        .PlaceAsync(
                            job.Method,
                            asked.Node,
                            tries.WasLost,
                            placement =>
                            {
                                last = placement;
                                return RunOnAsync(placement, job, tries, output, cancellationToken);
                            },
                            cancellationToken
                        )
                        .ConfigureAwait(false);
                    ran = outcome.Ran;
                    object? result = ResultOf(job, outcome);
                    Results.Succeed();
                    return result;
                }
                catch (JobGivenBackException e)
                {
                    tries.TakeBack(e);
                    continue;
                }
                catch (PoolException e)
                {
                    if (!tries.ShallRepeat(last?.Node ?? "", e))
                        throw;
                    error = e;
                }

                await tries.WaitAsync(last?.Node ?? "", error, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            Results.Fail(job.Method, last, ran, e);
            throw;
        }
    }

    /// <summary>Runs a job on one member, to its end.</summary>
    /// <exception cref="JobCodeException">The member does not have its code.</exception>
    internal async ValueTask<JobOutcome> RunOnAsync(
        JobPlacement placement,
        CapturedJob job,
        JobTries tries,
        OutputTarget output,
        CancellationToken cancellationToken
    )
    {
        string node = placement.Node;
        PendingJob pending = new(Interlocked.Increment(ref lastNumber), job, tries.IsAlone) { Line = placement.Line };
        JobRequest request = RequestOf(job, tries.Options, pending.Number, output, tries, placement.IsBatched);
        Watch(node, pending);
        try
        {
            CancellationTokenRegistration asked =
                job.Token.CanBeCanceled && job.Token != cancellationToken
                    ? job.Token.Register(() => RequestExit(node, pending))
                    : default;
            CancellationTokenRegistration cancelled = cancellationToken.Register(() =>
            {
                // First, or the member's report of the exit could become the outcome.
                pending.TrySetCanceled(cancellationToken);
                RequestExit(node, pending);
            });
            await using (asked.ConfigureAwait(false))
            await using (cancelled.ConfigureAwait(false))
            {
                _ = StartForResultAsync(placement, request, pending);
                JobOutcome outcome = await pending.Task.ConfigureAwait(false);
                if (outcome.Kind == JobOutcomeKind.GivenBack)
                    throw new JobGivenBackException(node);
                return outcome.Kind == JobOutcomeKind.NoCode
                    ? throw new JobCodeException(
                        outcome.Fault?.Message ?? $"{node} does not have the code of {job.Method}."
                    )
                    : outcome;
            }
        }
        finally
        {
            awaited.Forget(pending);
            request.Values?.Dispose();
        }
    }

    /// <summary>Returns the result of a job, or throws its error.</summary>
    internal object? ResultOf(CapturedJob job, JobOutcome outcome)
    {
        switch (outcome.Kind)
        {
            case JobOutcomeKind.Returned:
                object? result = Decode(job.Method, outcome);
                return job.Conversion is { } convert ? convert(result) : result;
            case JobOutcomeKind.ExitRequested when job.Token.IsCancellationRequested:
                throw new OperationCanceledException(
                    $"The job {job.Method} was cancelled. {outcome.Remark ?? "It has stopped."}",
                    job.Token
                );
            case JobOutcomeKind.TimedOut:
                throw new JobTimeoutException(outcome.Timeout, outcome.Pid, job.Method.Name, outcome.Remark ?? "")
                {
                    Running = outcome.MayRun ? outcome.Number : 0,
                };
            case JobOutcomeKind.ExitRequested:
                throw new JobEndedException(outcome.Reason ?? ExitReason.Shutdown, outcome.Pid, job.Method.Name);
            default:
                FaultInfo fault = outcome.Fault ?? new FaultInfo("", "unknown");
                throw new JobFaultedException(
                    fault,
                    outcome.Pid,
                    job.Method.Name,
                    ExceptionCodec.Read(outcome.Exception, fault, job.Method.Method.Module.Assembly, Serializer)
                );
        }
    }

    private object? Decode(JobMethod method, JobOutcome outcome)
    {
        try
        {
            return method.DecodeResult(outcome.Result.Span, Serializer);
        }
        catch (Exception e) when (e is not LimitReachedException)
        {
            throw new PoolException($"The job {method} ran, but its result could not be deserialized: {e.Message}", e);
        }
    }

    private async Task StartForResultAsync(JobPlacement placement, JobRequest request, PendingJob pending)
    {
        try
        {
            JobStartReply started = await GiveAsync(placement.Node, request).ConfigureAwait(false);
            placement.Started(started.Load);
            if (started.Refusal is not null)
            {
                pending.TrySetException(Refused(placement.Node, started));
                return;
            }

            MemberJobs? memberJobs = awaited.MemberOf(pending);
            if (memberJobs is not null && !memberJobs.Started(pending, started.Pid))
            {
                Watch(placement.Node, pending);
                if (pending.Task.IsCompleted)
                    awaited.Forget(pending);
            }

            // Cancelled before it had started, so its result is not awaited.
            if (pending.Task.IsCanceled || (pending.Job.Token.IsCancellationRequested && !pending.Task.IsCompleted))
                Processes.Exit(started.Pid, ExitReason.ShutdownWith(Cancelled));
        }
        catch (CallInterruptedException e)
        {
            // Otherwise the job has ended, or is no longer awaited.
            MemberJobs? memberJobs = awaited.MemberOf(pending);
            if (memberJobs is not null)
            {
                await SettleAsync(memberJobs).ConfigureAwait(false);
                await FailAsync(memberJobs, [pending], e.Reason).ConfigureAwait(false);
            }
        }
#pragma warning disable CA1031 // The caller that awaits the job gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            pending.TrySetException(e);
        }
    }

    // The request to exit follows the start, so that the member knows the job. If the start still waits for room, the
    // job's exit is requested by its pid once it has started.
    private void RequestExit(string node, PendingJob pending) => _ = RequestExitAsync(node, pending);

    private async Task RequestExitAsync(string node, PendingJob pending)
    {
        try
        {
            await HostOf(node).CancelAsync(Node, pending.Number, Cancelled).ConfigureAwait(false);
        }
        catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
        {
            // The member is lost. The job ends with it, or when it notices that this node is gone.
        }
    }

    private void Watch(string node, PendingJob pending)
    {
        while (true)
        {
            if (!byMember.TryGetValue(node, out MemberJobs? memberJobs))
            {
                // Remembered after the member is lost, and in no list any more.
                if (localMember.Find(node) is { Role: not PoolRole.Worker })
                    attached[node] = true;
                MemberJobs made = new(node, localMember.Find(node)?.Incarnation ?? 0);
                memberJobs = byMember.GetOrAdd(node, made);
                if (ReferenceEquals(memberJobs, made))
                    _ = WatchAsync(made);
            }

            if (memberJobs.TryAdd(pending))
            {
                awaited.Add(pending, memberJobs);
                return;
            }
        }
    }

    private async Task WatchAsync(MemberJobs memberJobs)
    {
        ExitReason reason;
        try
        {
            reason = await Processes
                .WaitForExitAsync(ProcessRef.Named(IJobHost.Name, memberJobs.Node))
                .ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            reason = ExitReason.Shutdown;
        }

        byMember.TryRemove(new KeyValuePair<string, MemberJobs>(memberJobs.Node, memberJobs));
        await SettleAsync(memberJobs).ConfigureAwait(false);
        await FailAsync(memberJobs, memberJobs.End(), reason).ConfigureAwait(false);
    }

    /// <summary>Takes the last results of a lost member, and notes which of its other jobs had not begun.</summary>
    private async Task SettleAsync(MemberJobs memberJobs)
    {
        try
        {
            // The news of the loss overtakes results that are still in the mailbox. This call does not.
            await localMember
                .GetNamed<IJobResults>(IJobResults.Name, Node, NoTimeout)
                .BeginsAloneAsync(IJobResults.NoJob)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is PaxtorException or ObjectDisposedException)
        {
            // This node is stopping, so no result is handled any more.
        }

        memberJobs.MarkWaiting();
    }

    /// <summary>Fails jobs whose member is lost. Their errors say how it ended, if that is known soon.</summary>
    private async Task FailAsync(MemberJobs memberJobs, IReadOnlyList<PendingJob> lost, ExitReason reason)
    {
        // The other nodes are not watched by the master, so nothing more is known of their ends.
        WorkerEnd? end =
            lost.Count > 0 && reason.Kind == ExitKind.NoConnection && !attached.ContainsKey(memberJobs.Node)
                ? await localMember
                    .HowEndedAsync(memberJobs.Node, memberJobs.Incarnation, EndTimeout)
                    .ConfigureAwait(false)
                : null;
        memberJobs.Fail(lost, reason, end);
    }

    // The same job for many inputs.

    public async IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        LambdaExpression job,
        MapOptions? options,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(inputs);
        MapOptions asked = options ?? new MapOptions();
        asked.Check();
        if (asked.MaxConcurrency is { } most)
            ArgumentOutOfRangeException.ThrowIfLessThan(most, 1, nameof(options));
        JobTemplate<TIn> template = new(job, typeof(TOut), inputs, Serializer);
        using OutputTarget output = OutputFor(asked);
        MapSlots slots = new(balancer, TimeProvider.System, asked.MaxConcurrency, asked.Node, asked.Processors)
        {
            RerunsJobsOf = node => asked.RerunsLostJobs && (node == Node || Placer.IsWorker(node)),
            TakesBatches = asked.AllowsBatches ? Placer.IsWorker : null,
        };
        foreach (string node in Placer.RefusingMembers(template.Method) ?? [])
            slots.Refuse(node);
        MapRun<TIn, TOut> run = new(this, template, inputs, asked, slots, output, log);
        await using (run.ConfigureAwait(false))
        {
            while (await run.NextAsync(cancellationToken).ConfigureAwait(false) is { } result)
            {
                run.ReportProgress();
                yield return result;
            }
        }
    }

    /// <summary>
    /// Whether a job that was lost with its member may run again. Jobs of an attached node may go on after the node has
    /// left the pool.
    /// </summary>
    internal bool MayRunAgain(string node) => !attached.ContainsKey(node);

    /// <summary>
    /// Completes when a lost job certainly does not run any more. Either its member has certainly ended, or only the
    /// connection was lost. In that case the member replies that it does not have the job, and will not begin it. If
    /// another node was started with the same name, its reply does not count.
    /// </summary>
    internal async Task WhenEndedAsync(string node, long number, CancellationToken cancellationToken)
    {
        while (localMember.Find(node) is { } member)
        {
            try
            {
                if (
                    !await HostOf(node)
                        .HasAsync(Node, number, member.Incarnation)
                        .AsTask()
                        .WaitAsync(cancellationToken)
                        .ConfigureAwait(false)
                )
                    break;
            }
            catch (Exception e) when (e is ProcessException or LimitReachedException)
            {
                // The member cannot be reached. Either it comes back, or it is removed from the list.
            }

            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }

        await localMember.WhenEndedAsync(node, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives a job to a member. A job for this member starts without a message.</summary>
    private ValueTask<JobStartReply> GiveAsync(string node, JobRequest request) =>
        string.Equals(node, Node, StringComparison.Ordinal)
            ? new ValueTask<JobStartReply>(Runner.Start(request))
            : SenderTo(node).StartAsync(request);

    internal IJobHost HostOf(string node) => SenderTo(node).Target;

    private JobSender SenderTo(string node) =>
        senders.GetOrAdd(
            node,
            static (to, from) => new(from.GetNamed<IJobHost>(IJobHost.Name, to, NoTimeout)),
            localMember
        );

    /// <summary>Chooses where the output of a job is shown that starts now.</summary>
    private OutputTarget OutputFor(JobOptions options)
    {
        if (options.Output is not null || options.Error is not null)
            return outputs.Open(options.Output, options.Error);
        return JobContext.Current is { } starter ? new(starter.Output.Node, starter.Output.Number) : new(Node, 0);
    }

    private JobRequest RequestOf(
        CapturedJob job,
        JobOptions options,
        long number,
        OutputTarget output,
        JobTries? tries = null,
        bool isBatched = false
    )
    {
        if (job.Failure is not null)
            ExceptionDispatchInfo.Throw(job.Failure);
        EncodedCall call = job.Call;
        copied.Count(job.Method, call.Values);
        return new()
        {
            Origin = Node,
            Number = number,
            OutputNode = output.Node,
            OutputNumber = output.Number,
            Call = call.Bytes,
            Values = awaited.Values.Keep(call.Values),
            IsOwn = true,
            Processors = options.Processors,
            MemoryBytes = options.MemoryBytes,
            Priority = options.Priority,
            Labels = options.Labels,
            IsAlone = tries is { IsAlone: true },
            MayBeGivenBack = tries is { MayBeGivenBack: true, IsAlone: false },
            IsBatched = isBatched,
            Timeout = options.Timeout,
            Culture = job.Culture,
        };
    }
}
