using Paxtor.Foundation.Time;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>How an attempt has ended.</summary>
internal enum AttemptEnd
{
    Completed,

    /// <summary>It threw or timed out, or this node could not read the arguments.</summary>
    Failed,

    /// <summary>The job was cancelled or deleted.</summary>
    Cancelled,
    ShutDown,

    /// <summary>Its session ended.</summary>
    Lost,

    /// <summary>It threw <see cref="PostponeJobException"/>.</summary>
    Postponed,

    /// <summary>It threw <see cref="FailJobException"/>.</summary>
    Abandoned,
}

/// <summary>What a transition may know apart from its job.</summary>
/// <param name="Now">Milliseconds since 1970.</param>
/// <param name="Order">A new <see cref="StoredJob.Order"/>.</param>
/// <param name="IsPaused">Whether the queue is paused.</param>
/// <param name="IsFull">Whether the backlog is at its limit.</param>
internal readonly record struct Moment(long Now, long Order, bool IsPaused, bool IsFull);

/// <summary>The life of a job, without I/O. Each method returns the new record, the same one, or null.</summary>
/// <remarks>
/// <code>
/// enqueue → Scheduled → Blocked → Ready → Running → Completed or Failed
///               ↑ a retry or the next run ───┘
/// </code>
/// Only jobs with a key are blocked, and <see cref="KeyAdmission"/> makes them ready. Only <see cref="End"/> takes a
/// job out of Running, which is why attempts never overlap.
/// </remarks>
internal static class JobTransitions
{
    public static StoredJob Enqueue(StoredJob? old, StoredJob job, bool replaces, Moment moment)
    {
        if (old is null || IsExpired(old, moment))
            return Begin(job, moment);
        bool isTaken = old.Stop != JobStop.Delete || old.Successor is not null;
        if (isTaken && !replaces)
            return old;

        bool continues = old.Stage != JobStage.Failed && old.Stop != JobStop.Delete;
        if (continues && job.Recurrence is not null && job.Recurrence == old.Recurrence && job.Key == old.Key)
            return old with
            {
                Arguments = job.Arguments,
                Context = job.Context,
                IsDeclared = job.IsDeclared,
                Successor = null,
            };
        return old.Stage == JobStage.Running ? old with { Successor = job } : Begin(job, moment);
    }

    /// <summary>Advances a job whose time has come: a scheduled one becomes due, and a completed one expires.</summary>
    public static StoredJob? Elapse(StoredJob? job, Moment moment)
    {
        if (job is null || IsExpired(job, moment))
            return null;
        return job.Stage == JobStage.Scheduled && job.At <= moment.Now ? MakeDue(job, moment) : job;
    }

    /// <summary>Counts the attempt before it starts, so that a crash counts too.</summary>
    public static StoredJob? Claim(StoredJob? job, long lease, int worker, string node, Moment moment)
    {
        if (job?.Stage != JobStage.Ready || moment.IsPaused)
            return job;
        return job with
        {
            Stage = JobStage.Running,
            Due = LatestDue(job, moment),
            At = moment.Now,
            Attempts = job.Attempts + 1,
            Lease = lease,
            Worker = worker,
            Node = node,
        };
    }

    public static bool RunsUnder(StoredJob? job, long lease) => job?.Stage == JobStage.Running && job.Lease == lease;

    /// <summary>Ends the attempt of a running job.</summary>
    /// <remarks>The delay is that of <see cref="AttemptEnd.Postponed"/>.</remarks>
    public static StoredJob? End(
        StoredJob running,
        AttemptEnd end,
        string error,
        JobQueueOptions options,
        Random jitter,
        Moment moment,
        TimeSpan delay = default
    )
    {
        if (running.Successor is not null)
            return Begin(SuccessorOf(running, end), moment);
        if (running.Stop == JobStop.Delete)
            return null;

        StoredJob job = running with { Lease = 0, Worker = 0, Stop = JobStop.None, WasLost = end == AttemptEnd.Lost };
        if (job.Recurrence is not null)
            job = job with { LastRun = LastRunOf(running, end, moment) };
        if (end == AttemptEnd.Completed)
            return Complete(job with { Error = "" }, options, moment);
        if (running.Stop == JobStop.Cancel)
            return GiveUp(MarkCancelled(job), moment);
        if (end == AttemptEnd.Abandoned)
            return GiveUp(job with { Error = JobError.ToStored(error, moment.IsFull) }, moment);
        if (end == AttemptEnd.Postponed)
        {
            long later = moment.Now + (long)Math.Ceiling(delay.TotalMilliseconds);
            return WaitUntil(later, job with { Attempts = job.Attempts - 1, WasPostponed = true }, options);
        }

        AttemptOutcome outcome = OutcomeOf(end);
        if (outcome == AttemptOutcome.ShutDown)
            job = job with { Attempts = job.Attempts - 1 };
        else
            job = job with { Error = JobError.ToStored(error, moment.IsFull) };

        AttemptHistory attempts = new(job.Attempts) { WasPreviousLost = running.WasLost };
        DateTimeOffset now = StoredTime.Read(moment.Now);
        DateTimeOffset? next = options.RetryPolicy.NextAttempt(attempts, outcome, now, jitter);
        if (next is null)
            return GiveUp(job, moment);
        if (next == now && outcome != AttemptOutcome.Failed)
            return Restart(job);

        long afterBackOff = next.Value.ToUnixTimeMilliseconds();
        return WaitUntil(Math.Min(afterBackOff, NextRegularDue(job, moment) ?? afterBackOff), job, options);
    }

    public static StoredJob? Retry(StoredJob? job, Moment moment)
    {
        if (job?.Stage is not (JobStage.Failed or JobStage.Scheduled))
            return job;
        int attempts = job.Stage == JobStage.Failed ? 0 : job.Attempts;
        if (job.Due > moment.Now)
            job = job with { Due = moment.Now, NextDue = job.Recurrence is null ? 0 : job.Due };
        return MakeDue(job with { Attempts = attempts }, moment);
    }

    /// <summary>For a retry of all failed jobs, which must not run one that was withdrawn on purpose.</summary>
    public static StoredJob? RetryUnlessCancelled(StoredJob job, Moment moment) =>
        job.Error == StoredJob.CancelledError ? job : Retry(job, moment);

    public static StoredJob? Cancel(StoredJob? job, Moment moment)
    {
        if (job is null || job.Stage is JobStage.Failed or JobStage.Completed || job.Stop == JobStop.Delete)
            return job;
        return job.Stage == JobStage.Running ? job with { Stop = JobStop.Cancel } : GiveUp(MarkCancelled(job), moment);
    }

    /// <summary>Removes a job that has been in the failed list for the given time.</summary>
    public static StoredJob? ExpireFailed(StoredJob? job, TimeSpan keep, Moment moment) =>
        job?.Stage == JobStage.Failed && job.At + (long)keep.TotalMilliseconds <= moment.Now ? null : job;

    public static StoredJob? Delete(StoredJob? job) =>
        job?.Stage == JobStage.Running ? job with { Stop = JobStop.Delete, Successor = null } : null;

    /// <summary>A failing job keeps its error, since a skipped run does not show that it works again.</summary>
    private static StoredJob MarkCancelled(StoredJob job) =>
        job.IsFailing ? job : job with { Error = StoredJob.CancelledError };

    private static StoredJob WaitUntil(long nextAttempt, StoredJob job, JobQueueOptions options) =>
        job with
        {
            Stage = JobStage.Scheduled,
            At = nextAttempt,
            // Only a limit of one promises an order, for which the key's other jobs must wait.
            IsAdmitted = job.IsAdmitted && options.LimitPerKey == 1,
        };

    private static LastRun? LastRunOf(StoredJob running, AttemptEnd end, Moment moment)
    {
        RunResult? result = end switch
        {
            AttemptEnd.Completed => RunResult.Completed,
            _ when running.Stop == JobStop.Cancel => RunResult.Cancelled,
            AttemptEnd.ShutDown or AttemptEnd.Postponed => null,
            _ => RunResult.Failed,
        };
        long duration = Math.Max(0, moment.Now - running.At);
        return result is null ? running.LastRun : new LastRun(moment.Now, duration, result.Value);
    }

    private static AttemptOutcome OutcomeOf(AttemptEnd end) =>
        end switch
        {
            AttemptEnd.ShutDown => AttemptOutcome.ShutDown,
            AttemptEnd.Lost => AttemptOutcome.Lost,
            _ => AttemptOutcome.Failed,
        };

    /// <summary>Several missed due times result in one run, for the latest.</summary>
    private static long LatestDue(StoredJob job, Moment moment)
    {
        if (job.Recurrence is null || job.Attempts > 0 || job.WasPostponed || job.NextDue != 0)
            return job.Due;
        return StoredTime.Write(job.Recurrence.Latest(StoredTime.Read(job.Due), StoredTime.Read(moment.Now)));
    }

    /// <summary>Returns the first due time after both a recurring job's current run and the present.</summary>
    private static long? NextRegularDue(StoredJob job, Moment moment)
    {
        if (job.NextDue > moment.Now)
            return job.NextDue;
        DateTimeOffset regular = StoredTime.ReadOrNull(job.NextDue) ?? StoredTime.Read(job.Due);
        DateTimeOffset? next = job.Recurrence?.Next(job.Recurrence.Latest(regular, StoredTime.Read(moment.Now)));
        return next is null ? null : StoredTime.Write(next);
    }

    /// <summary>Returns the replacement of a running job. A recurring one first repeats an interrupted run.</summary>
    private static StoredJob SuccessorOf(StoredJob running, AttemptEnd end)
    {
        StoredJob next = running.Successor!;
        bool isInterrupted = end is AttemptEnd.ShutDown or AttemptEnd.Lost;
        if (isInterrupted && running.Stop == JobStop.None && next.Recurrence is not null)
            return next with { Due = running.Due, NextDue = next.Due };
        return next;
    }

    private static bool IsExpired(StoredJob job, Moment moment) =>
        job.Stage == JobStage.Completed && job.At <= moment.Now;

    private static StoredJob Begin(StoredJob job, Moment moment)
    {
        // A job that is meant for now must not wait for a clock that is behind its sender's: others could overtake it.
        bool isDue = job.Due <= Math.Max(moment.Now, job.Enqueued);
        return isDue
            ? MakeDue(job, moment)
            : job with
            {
                Stage = JobStage.Scheduled,
                At = job.Due,
                Order = moment.Order,
            };
    }

    private static StoredJob MakeDue(StoredJob job, Moment moment)
    {
        if (job.IsAdmitted)
            return job with { Stage = JobStage.Ready, At = moment.Now };
        JobStage stage = job.Key.Length == 0 ? JobStage.Ready : JobStage.Blocked;
        return job with { Stage = stage, At = moment.Now, Order = moment.Order, Place = 0 };
    }

    /// <summary>Puts an interrupted job before the backlog, through which it has already waited.</summary>
    private static StoredJob Restart(StoredJob job) =>
        job with
        {
            Stage = JobStage.Ready,
            At = Math.Max(job.Due, job.Enqueued),
        };

    private static StoredJob? Complete(StoredJob job, JobQueueOptions options, Moment moment)
    {
        if (job.Recurrence is not null)
            return Recur(job.WasPostponed ? SkipMissed(job, moment) : job, job.Recurrence, moment);
        if (!job.HasOwnId || options.KeepCompleted == TimeSpan.Zero)
            return null;
        long expiry = moment.Now + (long)options.KeepCompleted.TotalMilliseconds;
        return job with { Stage = JobStage.Completed, At = expiry, IsAdmitted = false, Arguments = [], Context = [] };
    }

    private static StoredJob GiveUp(StoredJob job, Moment moment)
    {
        if (job.Recurrence is null)
            return Fail(job, moment);
        return Recur(SkipMissed(job, moment), job.Recurrence, moment);
    }

    private static StoredJob SkipMissed(StoredJob job, Moment moment) =>
        job with
        {
            NextDue = NextRegularDue(job, moment) ?? 0,
        };

    private static StoredJob Fail(StoredJob job, Moment moment) =>
        job with
        {
            Stage = JobStage.Failed,
            At = moment.Now,
            IsAdmitted = false,
            WasLost = false,
            WasPostponed = false,
        };

    private static StoredJob Recur(StoredJob job, Schedule schedule, Moment moment)
    {
        DateTimeOffset? next = StoredTime.ReadOrNull(job.NextDue) ?? schedule.Next(StoredTime.Read(job.Due));
        if (next is null)
            return Fail(job with { Error = schedule.Problem ?? "The schedule has no further due time." }, moment);
        long due = StoredTime.Write(next);
        return job with
        {
            Stage = JobStage.Scheduled,
            Due = due,
            NextDue = 0,
            At = due,
            Attempts = 0,
            WasPostponed = false,
            IsAdmitted = false,
        };
    }
}
