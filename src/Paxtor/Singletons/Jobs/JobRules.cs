using System.Text;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// Decides which attempt of a job is next, and what its start and its end change in the <see cref="JobRecord"/>.
/// <see cref="SingletonPlan"/> supplies the due times.
/// </summary>
internal sealed class JobRules(ClusterSingletonOptions options, Random random)
{
    public const int MaxErrorChars = 300;

    public const string InterruptedError = "Its node crashed or lost the leadership during the run.";

    /// <summary>Whether an attempt that has not completed was the last that <c>MaxRetries</c> allows.</summary>
    public bool IsExhausted(JobAttempt attempt) => Retries && attempt.Counted > options.MaxRetries;

    /// <summary>Whether another attempt follows one that has not completed.</summary>
    public bool IsRetried(JobAttempt attempt) => Retries && !IsExhausted(attempt);

    private bool Retries => options.WhenInterrupted == LateRun.Run;

    /// <summary>Returns the attempt that is ready first, and when. Null when there is none.</summary>
    /// <param name="job">The record of the job.</param>
    /// <param name="last">The last scheduled run.</param>
    /// <param name="due">The due time of the next scheduled run, if there is one.</param>
    /// <param name="now">The present time.</param>
    /// <remarks>
    /// What has been ready longest goes first, so neither requests nor a job that overruns starve the other.
    /// </remarks>
    public static (JobAttempt Attempt, DateTimeOffset At)? Next(
        JobRecord job,
        RunRecord last,
        DateTimeOffset? due,
        DateTimeOffset now
    )
    {
        (JobAttempt Attempt, DateTimeOffset At)? scheduled = null;
        if (due is { } time && !job.IsPaused)
        {
            JobAttempt first = new(time, ScheduledJobTrigger.Schedule);
            JobAttempt before = job.AttemptOf(last) ?? first;
            scheduled =
                last.IsOpen && time == last.Due
                    ? (before.Next(), before.RetryAt ?? now)
                    : (first, last.Following < time ? last.Following.Value : time);
        }

        (JobAttempt Attempt, DateTimeOffset At)? extra = job switch
        {
            { Request: { } by, RequestedAt: { } at } => (new JobAttempt(at, by), at < now ? at : now),
            { Extra: { } before } => (before.Next(), before.RetryAt ?? before.Due),
            _ => null,
        };
        // An operator may run a paused job, but a pause must stop a run that keeps failing.
        if (job.IsPaused && extra?.Attempt is not { Trigger: ScheduledJobTrigger.Manual, Counted: 1 })
            return null;
        return scheduled is null || extra?.At < scheduled.Value.At ? extra : scheduled;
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
    public JobRecord Begin(JobRecord job, JobAttempt attempt, string node, DateTimeOffset now)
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
        job = With(job, WithRetry(job, attempt, now)) with { Runs = [run, .. job.Runs], Stop = RunStop.None };
        if (job.Runs.Length > JobRecord.MaxRuns)
            job = job.WithShorterHistory();
        if (attempt.Trigger != ScheduledJobTrigger.Schedule)
            return job with { Request = null };
        // A run that throws is retried only until the next due time.
        return attempt.Number == 1 && job.Extra is { Threw: true } ? job with { Extra = null } : job;
    }

    /// <summary>Returns an attempt as it is after its end. Null if it has completed.</summary>
    /// <param name="job">The record of the job.</param>
    /// <param name="attempt">The attempt.</param>
    /// <param name="end">How it ended.</param>
    /// <param name="isShutdown">Whether its node shuts down gracefully, which is no fault of the job.</param>
    /// <param name="now">The present time.</param>
    public JobAttempt? After(
        JobRecord job,
        JobAttempt attempt,
        TenureEndKind end,
        bool isShutdown,
        DateTimeOffset now
    ) =>
        end == TenureEndKind.Completed ? null
        : end == TenureEndKind.Stopped && isShutdown
            ? attempt with
            {
                Counted = attempt.Counted - 1,
                RetryAt = Retries ? now : null,
            }
        : WithRetry(job, attempt with { Threw = end == TenureEndKind.Faulted }, now);

    /// <summary>Records the end of an attempt.</summary>
    /// <param name="job">The record of the job.</param>
    /// <param name="attempt">The attempt.</param>
    /// <param name="after">The result of <see cref="After"/>.</param>
    /// <param name="took">How long it ran.</param>
    /// <param name="error">What it threw.</param>
    public JobRecord End(JobRecord job, JobAttempt attempt, JobAttempt? after, TimeSpan took, Exception? error)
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
        return after is not null ? With(job, after)
            : attempt.Trigger == ScheduledJobTrigger.Schedule ? With(job, attempt)
            : job with { Extra = null };
    }

    /// <summary>Records that no attempt follows one that has not completed.</summary>
    public JobRecord GiveUp(JobRecord job, JobAttempt attempt)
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

    /// <summary>Returns the latest failure, unless the job has completed since, perhaps on an older node.</summary>
    public static ScheduledJobRun? Failure(JobRecord job, RunRecord last) =>
        job.Runs.FirstOrDefault(static r => r.Outcome is ScheduledJobOutcome.Succeeded or ScheduledJobOutcome.Failed)
            is { Outcome: ScheduledJobOutcome.Failed } failed
        && !(last.Ended is not null && last.Begun > failed.Started && !job.IsCancelled(last))
            ? failed
            : null;

    /// <summary>Returns the start of a requested run that has just ended, and so has held up the schedule.</summary>
    public static DateTimeOffset? DelayedSince(JobRecord job, DateTimeOffset now) =>
        job.Runs is [{ Trigger: not ScheduledJobTrigger.Schedule } run, ..]
        && now - run.Started - SingletonPlan.Grace <= run.Duration
            ? run.Started
            : null;

    private static JobRecord With(JobRecord job, JobAttempt attempt) =>
        attempt.Trigger == ScheduledJobTrigger.Schedule
            ? job with
            {
                Scheduled = attempt,
            }
            : job with
            {
                Extra = attempt,
            };

    /// <summary>Sets the time before which no node retries an attempt that has not completed.</summary>
    private JobAttempt WithRetry(JobRecord job, JobAttempt attempt, DateTimeOffset now)
    {
        if (!IsRetried(attempt))
            return attempt with { RetryAt = null };
        // One lost node says nothing about the job, but limited retries must not be used up in a hurry.
        bool isFailover = !attempt.Threw && attempt.Counted == 1 && options.MaxRetries is null;
        // Otherwise, a job that is due every few seconds would never get beyond the shortest pauses.
        int failures = attempt.Counted + (options.MaxRetries is null ? EarlierFailures(job, attempt) : 0);
        TimeSpan pause = isFailover ? TimeSpan.Zero : FailureBackoff.Pause(options, failures, random);
        return attempt with { RetryAt = JobRecord.Cut(now + pause) };
    }

    /// <summary>Counts the failed attempts of other runs since the last success.</summary>
    private static int EarlierFailures(JobRecord job, JobAttempt attempt) =>
        job
            .Runs.TakeWhile(static r => r.Outcome != ScheduledJobOutcome.Succeeded)
            .Count(r => r.Outcome == ScheduledJobOutcome.Failed && r.Due != attempt.Due);

    /// <summary>Returns an exception and its causes as one line of valid Unicode, within the limit.</summary>
    private static string Describe(Exception error)
    {
        string message = FaultInfo.MessageOf(error);
        StringBuilder text = new();
        string whole = $"{error.GetType().Name}: {message.AsSpan(0, Math.Min(message.Length, MaxErrorChars))}";
        // What follows a bare cancellation only says how the operation was aborted.
        string[] bare = [new TaskCanceledException().Message, new OperationCanceledException().Message];
        for (
            FaultInfo? cause = FaultInfo.Of(error).Inner;
            cause is not null && !bare.Contains(cause.Message);
            cause = cause.Inner
        )
        {
            if (!whole.Contains(cause.Message, StringComparison.Ordinal))
                whole += $" ---> {cause.Type[(cause.Type.LastIndexOfAny(['.', '+']) + 1)..]}: {cause.Message}";
        }

        foreach (Rune rune in whole.EnumerateRunes())
        {
            if (text.Length + rune.Utf16SequenceLength >= MaxErrorChars)
                return text.Append('…').ToString();
            text.Append(Rune.IsControl(rune) ? " " : rune.ToString());
        }

        return text.ToString();
    }
}
