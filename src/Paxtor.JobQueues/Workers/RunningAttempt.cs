using System.Diagnostics;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Deserializes a job's arguments, and returns the code that runs an attempt with them.</summary>
internal delegate Func<RunningAttempt, Task> JobBinder(byte[] arguments);

/// <summary>Runs a claimed job's handler off the loop, and cancels it when it must stop.</summary>
#pragma warning disable CA1001 // The source has no timer, and may be cancelled at any time.
internal sealed class RunningAttempt(QueueStore queue, JobQueueOptions options, Session session, JobVersion claim)
    : SessionResource
#pragma warning restore CA1001
{
    private readonly CancellationTokenSource cancellation = new();
    private readonly bool failsFast =
        (claim.Job!.Key.Length > 0 || claim.Job.Recurrence is not null)
        && queue.Node.Sessions.DefaultOnLost == OnLost.FailFast;
    private LoopTimer? timeout;

    /// <summary>Whether the application's code runs. Set before that code checks <see cref="IsCutShort"/>.</summary>
    private volatile bool runsCode;

    /// <summary>Set once: by the handler's return, or by the reason to cancel it, whichever comes first.</summary>
    private Ending? ending;

    public Session Session => session;

    public JobVersion Claim => claim;

    public StoredJob Job => claim.Job!;

    /// <summary>What the handler is told.</summary>
    public JobAttempt Info =>
        field ??= new JobAttempt
        {
            Queue = queue.Keys.Name,
            Id = Job.Id,
            Key = Job.Key.Length == 0 ? null : Job.Key,
            Due = StoredTime.Read(Job.Due),
            Number = Job.Attempts,
            IsLast = options.RetryPolicy.IsExhaustedBy(Job.Attempts),
            Token = session.TokenBase + claim.Revision,
        };

    public CancellationToken Token => cancellation.Token;

    /// <summary>Whether a handler that still runs can no longer complete the job.</summary>
    public bool IsCutShort => !session.IsValid || Volatile.Read(ref ending) is not null;

    public AttemptEnd End => ending!.End;

    public Exception? Error => ending!.Error;

    /// <summary>What the handler has asked for, if it has postponed the job.</summary>
    public PostponeJobException? Postponement => ending!.Postponement;

    /// <summary>The text of <see cref="Error"/>, taken off the loop since it can run the application's code.</summary>
    public string ErrorText { get; private set; } = "";

    /// <inheritdoc cref="QueueWorkers.Threads"/>
    public HandlerThreads? Threads { get; init; }

    /// <summary>Only jobs with a key and recurring jobs are promised to run one at a time.</summary>
    public override bool MustEndNode => failsFast && runsCode;

    /// <summary>An attempt that outlasts its host may run until the process exits, or the session expires.</summary>
    public override bool HasBusyHandler => false;

    public override string ToString() => VisibleText.Line($"The job {Job.Id} of the queue {queue.Keys.Name}");

    private ProcessScheduler Scheduler => queue.Node.Processes!.Scheduler;

    /// <summary>Starts the handler. Calls back on the loop once it has returned.</summary>
    public void Start(JobBinder binder, Action<RunningAttempt> onReturned)
    {
        IsWorking = true;
        if (!session.TryAttach(this))
            MarkLost();
        TimeSpan? limit = options.RunTimeout;
        if (limit is not null)
        {
            timeout = queue.Loop.CreateTimer(_ => TimeOut(limit.Value), null);
            timeout.Arm(limit.Value);
        }

        if (Threads is null)
            Scheduler.Queue(Run, this);
        else
            Threads.Start(Run, this);

        void Run(object? state) => _ = RunAsync(binder, onReturned);
    }

    /// <summary>Cancels the handler's token, unless the attempt already has an end. Thread-safe.</summary>
    public void Cancel(AttemptEnd end, Exception? error = null)
    {
        if (TryEnd(end, error))
            Scheduler.Queue(static attempt => attempt.RunLostCallbacks(), this);
    }

    /// <summary>Returns how the attempt ends if its handler now throws the exception.</summary>
    public AttemptEnd EndAfter(Exception error) =>
        Volatile.Read(ref ending)?.End ?? (session.IsValid ? Ending.Of(error).End : AttemptEnd.Lost);

    public override bool MarkLost()
    {
        TryEnd(AttemptEnd.Lost);
        return true;
    }

    public override void RunLostCallbacks()
    {
        try
        {
            cancellation.Cancel();
        }
        catch (AggregateException e)
        {
            QueueLog.ThrewWhenCancelled(queue.Log, e, Job.Id, queue.Keys.Name);
        }
    }

    private bool TryEnd(AttemptEnd end, Exception? error = null) => TryEnd(new Ending(end, error));

    private bool TryEnd(Ending first) => Interlocked.CompareExchange(ref ending, first, null) is null;

    private void TimeOut(TimeSpan limit)
    {
        if (Volatile.Read(ref ending) is null)
            QueueLog.TimedOut(queue.Log, Job.Id, queue.Keys.Name, limit);
        Cancel(AttemptEnd.Failed, new TimeoutException($"The attempt exceeded JobQueueOptions.RunTimeout, {limit}."));
    }

    private async Task RunAsync(JobBinder binder, Action<RunningAttempt> onReturned)
    {
        TimeProvider time = Scheduler.Time;
        long startedAt = time.GetTimestamp();
        Activity? span = QueueTelemetry.StartAttempt(queue.Keys.Name, Job);
        runsCode = true;
        await CallHandlerAsync(binder).ConfigureAwait(true);
        runsCode = false;
        if (Error is not null)
            ErrorText = JobError.Describe(Error);
        QueueTelemetry.EndAttempt(queue.Keys.Name, span, End, Error, time.GetElapsedTime(startedAt));
        IsWorking = false;
        session.Detach(this);
        queue.Loop.Post(
            attempt =>
            {
                timeout?.Dispose();
                onReturned(attempt);
            },
            this
        );
    }

    private async Task CallHandlerAsync(JobBinder binder)
    {
        try
        {
            using IDisposable? scope = QueueLog.AttemptScope(
                queue.Log,
                Info.Queue,
                VisibleText.Line(Info.Id),
                Info.Number
            );
            if (Job.Context.Length > 0)
                CallContext.Current = CallContext.Read(Job.Context);
            Func<RunningAttempt, Task> handler = binder(Job.Arguments);
            // The process may have been paused since the claim.
            if (!IsCutShort)
                await handler(this).ConfigureAwait(true);
            TryEnd(session.IsValid ? AttemptEnd.Completed : AttemptEnd.Lost);
        }
#pragma warning disable CA1031 // It is logged, and stored with the job.
        catch (Exception e)
#pragma warning restore CA1031
        {
            bool isFirst = TryEnd(Ending.Of(e));
            if (!isFirst && e is not OperationCanceledException)
                QueueLog.ThrewWhenCancelled(queue.Log, e, Job.Id, queue.Keys.Name);
        }
    }

    private sealed record Ending(AttemptEnd End, Exception? Error, PostponeJobException? Postponement = null)
    {
        public static Ending Of(Exception error)
        {
            // Task.Wait and Task.Result wrap the exceptions of a synchronous handler.
            Exception cause = error is AggregateException { InnerExceptions: [Exception only] } ? only : error;
            return cause switch
            {
                PostponeJobException later => new Ending(AttemptEnd.Postponed, null, later),
                FailJobException => new Ending(AttemptEnd.Abandoned, cause),
                _ => new Ending(AttemptEnd.Failed, error),
            };
        }
    }
}
