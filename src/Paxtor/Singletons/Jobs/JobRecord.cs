using System.Collections.Immutable;

namespace Paxtor.State;

/// <summary>
/// What a scheduled job has in addition to its <see cref="RunRecord"/>: the orders of operators, the retries and the
/// history. Its owner and operators both change it, each with a comparison of its revision.
/// </summary>
/// <remarks>
/// It has a key of its own, because a change of the singleton's record by anybody but its owner ends the tenure. The
/// <see cref="RunRecord"/> alone says which due times are done.
/// </remarks>
internal sealed record JobRecord
{
    public const int MaxRuns = 20;

    /// <summary>
    /// The fencing token of the owner that saved it last, and the number of that save. Operators keep both, so an owner
    /// can tell whether a save without a response has committed.
    /// </summary>
    public (long Token, long Number) Stamp { get; init; }

    /// <summary>The start of the last pause.</summary>
    public DateTimeOffset? PausedAt { get; init; }

    /// <summary>The end of the last pause. Null while it lasts.</summary>
    public DateTimeOffset? ResumedAt { get; init; }

    /// <summary>The due time of the last request for an extra run. It only grows.</summary>
    public DateTimeOffset? RequestedAt { get; init; }

    /// <summary>Who made that request. Null once its run has begun.</summary>
    public ScheduledJobTrigger? Request { get; init; }

    /// <summary>The number of application starts that <c>RunAtStart</c> has seen, and the build of the last.</summary>
    public (long Count, long Build) Starts { get; init; }

    /// <summary>The last attempt for a due time of the schedule.</summary>
    public ScheduledAttempt? Scheduled { get; init; }

    /// <summary>The last attempt of a requested run, until that run is done with.</summary>
    public ScheduledAttempt? Extra { get; init; }

    /// <summary>The history, newest first.</summary>
    public ImmutableArray<ScheduledJobRun> Runs { get; init; } = [];

    /// <summary>
    /// Whether the latest attempt was told to stop. Each start resets it, so it never applies to a later attempt.
    /// </summary>
    public RunStop Stop { get; init; }

    public bool IsPaused => PausedAt is not null && ResumedAt is null;

    /// <summary>Cuts a time to what records hold, so that it is equal on all nodes.</summary>
    public static DateTimeOffset Cut(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    /// <summary>Whether a pause that has ended drops a due time. The only time of a schedule is kept.</summary>
    public bool Skips(Schedule schedule, DateTimeOffset due) =>
        schedule.Once is null && due >= PausedAt && due <= ResumedAt;

    /// <summary>
    /// The last attempt of the run in a record; null if that run is not open, or its attempt is not stored.
    /// </summary>
    public ScheduledAttempt? AttemptOf(RunRecord? run) =>
        run is { IsOpen: true } && Scheduled?.Due == run.Due ? Scheduled : null;

    public bool IsCancelled(ScheduledAttempt attempt) =>
        Runs.Any(r =>
            r.Outcome == ScheduledJobOutcome.Cancelled && r.Due == attempt.Due && r.Trigger == attempt.Trigger
        );

    public bool IsCancelled(RunRecord run) => IsCancelled(new ScheduledAttempt(run.Due, ScheduledJobTrigger.Schedule));

    public JobRecord WithStop(RunStop stop) => Stop < stop ? this with { Stop = stop } : this;

    /// <summary>Requests an extra run. A request that still waits serves this one too.</summary>
    /// <param name="trigger">Who requests it.</param>
    /// <param name="now">The present time.</param>
    /// <param name="run">The last scheduled run, if there is one.</param>
    public JobRecord WithRequest(ScheduledJobTrigger trigger, DateTimeOffset now, RunRecord? run)
    {
        if (Request is { } waiting)
            return trigger == ScheduledJobTrigger.Manual && waiting != trigger ? this with { Request = trigger } : this;
        // Jobs take the due time for an idempotency key, so no other run should have it.
        DateTimeOffset due = RequestedAt >= Cut(now) ? RequestedAt.Value.AddMilliseconds(1) : Cut(now);
        while ((run?.Begun is not null && due == run.Due) || due == run?.Following)
            due = due.AddMilliseconds(1);
        return this with { Request = trigger, RequestedAt = due };
    }

    /// <summary>Ends the newest entry of the history if it says that it runs, for a run whose owner is gone.</summary>
    /// <param name="run">The last scheduled run. Its completion is saved before the history is.</param>
    public JobRecord WithoutRunning(RunRecord? run)
    {
        if (Runs is not [{ Outcome: ScheduledJobOutcome.Running } open, ..])
            return this;
        ScheduledJobRun ended =
            open.Trigger == ScheduledJobTrigger.Schedule && run?.Begun == open.Started && run.Ended is { } end
                ? open with
                {
                    Outcome = ScheduledJobOutcome.Succeeded,
                    Duration = end > open.Started ? end - open.Started : TimeSpan.Zero,
                }
                : open with
                {
                    Outcome =
                        Stop == RunStop.Cancelled ? ScheduledJobOutcome.Cancelled : ScheduledJobOutcome.Interrupted,
                };
        return this with { Runs = Runs.SetItem(0, ended) };
    }

    /// <summary>Drops the oldest superseded attempt, or else the oldest, so that retries spare earlier runs.</summary>
    public JobRecord WithShorterHistory()
    {
        int dropped = Enumerable.Range(0, Runs.Length).LastOrDefault(IsSuperseded, Runs.Length - 1);
        return this with { Runs = Runs.RemoveAt(dropped) };
    }

    /// <summary>Whether an entry is neither one of the last two attempts of its run, nor its latest failure.</summary>
    private bool IsSuperseded(int index)
    {
        ScheduledJobRun entry = Runs[index];
        List<ScheduledJobRun> later =
        [
            .. Runs.Take(index).Where(r => r.Due == entry.Due && r.Trigger == entry.Trigger),
        ];
        return later.Count >= 2 && (!HasFailed(entry) || later.Exists(HasFailed));

        static bool HasFailed(ScheduledJobRun run) => run.Outcome == ScheduledJobOutcome.Failed;
    }

    /// <summary>Changes the entry of an attempt in the history, if it is still there.</summary>
    public JobRecord WithRun(ScheduledAttempt attempt, Func<ScheduledJobRun, ScheduledJobRun> change)
    {
        for (int i = 0; i < Runs.Length; i++)
        {
            if (Runs[i].Due == attempt.Due && Runs[i].Trigger == attempt.Trigger && Runs[i].Attempt == attempt.Number)
                return this with { Runs = Runs.SetItem(i, change(Runs[i])) };
        }

        return this;
    }
}

/// <summary>Why an attempt must stop. The numbers are stored, and a higher one overrides a lower.</summary>
internal enum RunStop
{
    /// <summary>No attempt has begun since the field exists.</summary>
    Unset = 0,

    /// <summary>For protocol 2: it refuses to cancel an attempt whose record has <see cref="Unset"/> instead.</summary>
    None = 1,
    TimedOut = 2,
    Cancelled = 3,
}

/// <summary>The latest attempt of a run.</summary>
/// <param name="Due">The due time of the run.</param>
/// <param name="Trigger">Why it runs.</param>
internal sealed record ScheduledAttempt(DateTimeOffset Due, ScheduledJobTrigger Trigger)
{
    /// <summary>Its number, from 1.</summary>
    public int Number { get; init; } = 1;

    /// <summary>
    /// The attempts that count against the limit, this one included. It is counted before it starts, since a crash
    /// leaves no later chance, and a graceful shutdown takes that back.
    /// </summary>
    public int Counted { get; init; } = 1;

    /// <summary>The earliest time of the next attempt. Null for at once.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>Whether it ended with an exception.</summary>
    public bool Threw { get; init; }

    /// <summary>Returns the attempt after this one. The numbers stop at their maximum.</summary>
    public ScheduledAttempt Next() => new(Due, Trigger) { Number = Increment(Number), Counted = Increment(Counted) };

    private static int Increment(int count) => count == int.MaxValue ? count : count + 1;
}
