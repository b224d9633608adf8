using System.Text;
using Paxtor.Foundation.Time;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Decides which attempt of a job is next, and what its start and its end change in the <see cref="JobRecord"/>.
/// <see cref="SingletonPlan"/> supplies the due times, and <see cref="RetryPolicy"/> the times of retries.
/// </summary>
internal sealed class JobRules(ClusterSingletonOptions options, Random random)
{
    public const int MaxErrorChars = 300;

    public const string InterruptedError = "Its node crashed or lost the leadership during the run.";

    /// <summary>Whether an attempt that has not completed was the last that <c>MaxRetries</c> allows.</summary>
    public bool IsExhausted(ScheduledAttempt attempt) =>
        AllowsRetries && options.RetryPolicy.IsExhaustedBy(attempt.Counted);

    /// <summary>Whether another attempt follows one that has not completed.</summary>
    public bool IsRetried(ScheduledAttempt attempt) => AllowsRetries && !IsExhausted(attempt);

    private bool AllowsRetries => options.WhenInterrupted == LateRun.Run;

    /// <summary>Returns the attempt that is ready first, and when. Null when there is none.</summary>
    /// <remarks>
    /// <paramref name="due"/> is the due time of the next scheduled run, if there is one.
    /// What has been ready longest goes first, so neither requests nor a job that overruns starve the other.
    /// </remarks>
    public static (ScheduledAttempt Attempt, DateTimeOffset At)? Next(
        JobRecord job,
        RunRecord last,
        DateTimeOffset? due,
        DateTimeOffset now
    )
    {
        (ScheduledAttempt Attempt, DateTimeOffset At)? extra = NextExtra(job, now);
        if (job.IsPaused)
        {
            // An operator may run a paused job, but a pause must stop a run that keeps failing.
            ScheduledAttempt? attempt = extra?.Attempt;
            bool isFirstManualAttempt = attempt?.Trigger == ScheduledJobTrigger.Manual && attempt.Counted == 1;
            return isFirstManualAttempt ? extra : null;
        }

        if (due is null)
            return extra;
        (ScheduledAttempt Attempt, DateTimeOffset At) scheduled = NextScheduled(job, last, due.Value, now);
        return extra?.At < scheduled.At ? extra : scheduled;
    }

    /// <summary>
    /// Pulls back times that a clock ahead of this one has written, since they would hold the job up.
    /// </summary>
    public JobRecord Clamp(JobRecord job, DateTimeOffset now)
    {
        DateTimeOffset latest = now + options.MaxBackOff;
        if (job.ResumedAt > now)
            job = job with { ResumedAt = now };
        if (job.Scheduled?.RetryAt > latest)
            job = job with { Scheduled = job.Scheduled with { RetryAt = JobRecord.Cut(latest) } };
        if (job.Extra?.RetryAt > latest)
            job = job with { Extra = job.Extra with { RetryAt = JobRecord.Cut(latest) } };
        return job;
    }

    /// <summary>Records the start of an attempt, with the back-off that applies if its node crashes.</summary>
    public JobRecord Begin(JobRecord job, ScheduledAttempt attempt, string node, DateTimeOffset now)
    {
        ScheduledJobRun run = new()
        {
            Due = attempt.Due,
            Started = now,
            Outcome = ScheduledJobOutcome.Running,
            Trigger = attempt.Trigger,
            Attempt = attempt.Number,
            Node = node,
        };
        ScheduledAttempt ifLost = attempt with { RetryAt = RetryTime(job, attempt, AttemptOutcome.Lost, now) };
        job = With(job, ifLost) with { Runs = [run, .. job.Runs], Stop = RunStop.None };
        if (job.Runs.Length > JobRecord.MaxRuns)
            job = job.WithShorterHistory();
        if (attempt.Trigger != ScheduledJobTrigger.Schedule)
            return job with { Request = null };
        // A run that throws is retried only until the next due time.
        bool supersedesExtra = attempt.Number == 1 && job.Extra?.Threw == true;
        return supersedesExtra ? job with { Extra = null } : job;
    }

    /// <summary>Returns an attempt as it is after its end. Null if it has completed.</summary>
    public ScheduledAttempt? After(
        JobRecord job,
        ScheduledAttempt attempt,
        TenureEndKind end,
        bool isShutdown,
        DateTimeOffset now
    )
    {
        if (end == TenureEndKind.Completed)
            return null;
        AttemptOutcome outcome = end switch
        {
            TenureEndKind.Faulted => AttemptOutcome.Failed,
            TenureEndKind.Stopped when isShutdown => AttemptOutcome.ShutDown,
            _ => AttemptOutcome.Lost,
        };
        return attempt with
        {
            Counted = outcome == AttemptOutcome.ShutDown ? attempt.Counted - 1 : attempt.Counted,
            Threw = outcome == AttemptOutcome.Failed,
            RetryAt = RetryTime(job, attempt, outcome, now),
        };
    }

    /// <summary>Records the end of an attempt, given the result of <see cref="After"/>.</summary>
    public JobRecord End(
        JobRecord job,
        ScheduledAttempt attempt,
        ScheduledAttempt? after,
        TimeSpan took,
        Exception? error
    )
    {
        ScheduledJobOutcome outcome =
            after is null ? ScheduledJobOutcome.Succeeded
            : job.Stop == RunStop.Cancelled ? ScheduledJobOutcome.Cancelled
            : after.Threw ? ScheduledJobOutcome.Failed
            : ScheduledJobOutcome.Interrupted;
        ScheduledJobRun Ended(ScheduledJobRun run) =>
            run with
            {
                Duration = took,
                Outcome = outcome,
                Error = error is null || outcome == ScheduledJobOutcome.Cancelled ? null : Describe(error),
                RetriesExhausted = outcome == ScheduledJobOutcome.Failed && IsExhausted(after!),
            };
        job = job.WithRun(attempt, Ended);
        if (after is not null)
            return With(job, after);
        return attempt.Trigger == ScheduledJobTrigger.Schedule ? With(job, attempt) : job with { Extra = null };
    }

    /// <summary>Records that no attempt follows one that has not completed.</summary>
    public JobRecord GiveUp(JobRecord job, ScheduledAttempt attempt)
    {
        if (IsExhausted(attempt) && !attempt.Threw && !job.IsCancelled(attempt))
            job = job.WithRun(attempt, static run =>
                run with
                {
                    Outcome = ScheduledJobOutcome.Failed,
                    Error = InterruptedError,
                    RetriesExhausted = true,
                }
            );
        return attempt.Trigger == ScheduledJobTrigger.Schedule ? job : job with { Extra = null };
    }

    /// <summary>Returns the latest failure, unless the job has completed since, perhaps without a history.</summary>
    public static ScheduledJobRun? Failure(JobRecord job, RunRecord last)
    {
        ScheduledJobRun? latest = job.Runs.FirstOrDefault(static r =>
            r.Outcome is ScheduledJobOutcome.Succeeded or ScheduledJobOutcome.Failed
        );
        if (latest?.Outcome != ScheduledJobOutcome.Failed)
            return null;
        bool hasCompletedSince = last.Ended is not null && last.Begun > latest.Started && !job.IsCancelled(last);
        return hasCompletedSince ? null : latest;
    }

    /// <summary>Returns the start of a requested run that has just ended, and so has held up the schedule.</summary>
    public static DateTimeOffset? DelayedSince(JobRecord job, DateTimeOffset now)
    {
        ScheduledJobRun? latest = job.Runs.FirstOrDefault();
        if (latest is null || latest.Trigger == ScheduledJobTrigger.Schedule)
            return null;
        bool hasJustEnded = now - latest.Started - SingletonPlan.Grace <= latest.Duration;
        return hasJustEnded ? latest.Started : null;
    }

    private static (ScheduledAttempt Attempt, DateTimeOffset At) NextScheduled(
        JobRecord job,
        RunRecord last,
        DateTimeOffset due,
        DateTimeOffset now
    )
    {
        ScheduledAttempt first = new(due, ScheduledJobTrigger.Schedule);
        bool isRetry = last.IsOpen && due == last.Due;
        if (!isRetry)
            return (first, last.Following < due ? last.Following.Value : due);
        ScheduledAttempt previous = job.AttemptOf(last) ?? first;
        return (previous.Next(), previous.RetryAt ?? now);
    }

    /// <summary>Returns the next attempt outside the schedule: a requested run, or else the retry of one.</summary>
    private static (ScheduledAttempt Attempt, DateTimeOffset At)? NextExtra(JobRecord job, DateTimeOffset now)
    {
        if (job.Request is not null && job.RequestedAt is not null)
        {
            DateTimeOffset requestedAt = job.RequestedAt.Value;
            return (new ScheduledAttempt(requestedAt, job.Request.Value), requestedAt < now ? requestedAt : now);
        }

        return job.Extra is null ? null : (job.Extra.Next(), job.Extra.RetryAt ?? job.Extra.Due);
    }

    private static JobRecord With(JobRecord job, ScheduledAttempt attempt)
    {
        if (attempt.Trigger == ScheduledJobTrigger.Schedule)
            return job with { Scheduled = attempt };
        return job with { Extra = attempt };
    }

    /// <summary>Returns the time before which no node retries an attempt; null if none ever does.</summary>
    private DateTimeOffset? RetryTime(
        JobRecord job,
        ScheduledAttempt attempt,
        AttemptOutcome outcome,
        DateTimeOffset now
    )
    {
        if (!AllowsRetries)
            return null;
        AttemptHistory attempts = new(attempt.Counted, EarlierFailures(job, attempt));
        DateTimeOffset? next = options.RetryPolicy.NextAttempt(attempts, outcome, now, random);
        return next is null ? null : JobRecord.Cut(next.Value);
    }

    /// <summary>Counts the failed attempts of other runs since the last success.</summary>
    private static int EarlierFailures(JobRecord job, ScheduledAttempt attempt) =>
        job
            .Runs.TakeWhile(static r => r.Outcome != ScheduledJobOutcome.Succeeded)
            .Count(r => r.Outcome == ScheduledJobOutcome.Failed && r.Due != attempt.Due);

    /// <summary>Returns an exception and its causes as one line of valid Unicode, within the limit.</summary>
    private static string Describe(Exception error)
    {
        const string BeforeCause = " ---> ";
        List<string> parts = [$"{error.GetType().Name}: {FaultInfo.MessageOf(error)}"];
        // What follows a bare cancellation only says how the operation was aborted.
        string[] bare = [new TaskCanceledException().Message, new OperationCanceledException().Message];
        for (
            FaultInfo? cause = FaultInfo.Of(error).Inner;
            cause is not null && !bare.Contains(cause.Message);
            cause = cause.Inner
        )
        {
            // A message that repeats its cause's may be cut before that.
            bool isRepeated = parts.Exists(part => part.Contains(cause.Message, StringComparison.Ordinal));
            if (!isRepeated || parts.Sum(static part => part.Length) >= MaxErrorChars)
                parts.Add($"{cause.Type[(cause.Type.LastIndexOfAny(['.', '+']) + 1)..]}: {cause.Message}");
        }

        int room = MaxErrorChars - 1 - ((parts.Count - 1) * BeforeCause.Length);
        string whole = parts.Count == 1 ? parts[0] : string.Join(BeforeCause, ErrorMessages.Fit(parts, room));
        StringBuilder text = new();
        foreach (Rune rune in whole.EnumerateRunes())
        {
            if (text.Length + rune.Utf16SequenceLength >= MaxErrorChars)
                return text.Append('…').ToString();
            text.Append(Rune.IsControl(rune) ? " " : rune.ToString());
        }

        return text.ToString();
    }
}
