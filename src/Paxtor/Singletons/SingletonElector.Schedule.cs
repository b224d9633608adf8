using System.Diagnostics.CodeAnalysis;
using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Hosting;

/// <summary>
/// Runs the work of a singleton with a schedule once for each due time. This node keeps the ownership between the runs.
/// </summary>
/// <remarks>
/// The record says when a run begins, and when it has returned. Both saves compare <see cref="LockHold.Fence"/>. So an
/// earlier owner cannot change what the next one has read. The <see cref="JobRecord"/> is saved before the first and
/// after the second, so a crash in between may count an attempt too many, but repeats no run that has returned.
/// </remarks>
internal sealed partial class SingletonElector
{
    /// <summary>
    /// The longest wait before the clock is read again. The clock may be set, and timers of .NET end after 49 days.
    /// </summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    /// <summary>The pause after a save that the store has refused.</summary>
    private static readonly TimeSpan SavePause = TimeSpan.FromSeconds(1);

    private readonly JobJournal journal;
    private readonly JobRules rules;

    /// <summary>Outlives a tenure, because a run that fails ends the tenure.</summary>
    private SingletonPlan? plan;

    /// <summary>Set until this node has decided whether its start causes a run.</summary>
    private JobStart? start;

    /// <summary>Runs the work at its due times and on request, until the ownership ends.</summary>
    /// <returns>The pause before the next attempt.</returns>
    /// <exception cref="ForeignValueException">A record cannot be read.</exception>
    private async ValueTask<TimeSpan> RunOnScheduleAsync(LockHold hold, Schedule schedule, StateWriter writer)
    {
        using CancellationTokenRegistration lost = hold.Lost.UnsafeRegister(
            static k => ((SingletonElector)k!).WakeFromAnywhere(),
            this
        );
        bool Owns() => !stopping && hold.IsHeld;
        RunRecord? LastRun() => writer.Record.ReadRun(StateKeys.OfSingleton(registration.Key));
        plan ??= new SingletonPlan(schedule, registration.Options);
        RunRecord? last = LastRun();
        // A copy is saved even without a change. That the record exists tells operators that their orders are heeded.
        if (
            !await journal.RefreshAsync(Owns)
            || !await ChangeAsync(hold, j =>
                journal.IsStored ? j.WithoutRunning(last) : j.WithoutRunning(last) with { }
            )
        )
            return TimeSpan.Zero;
        plan.DelayedSince = JobRules.DelayedSince(journal.Record, locks.Loop.Time.GetUtcNow());
        (bool isOver, bool isPaused) = (false, false);
        while (Owns() && await journal.RefreshAsync(Owns))
        {
            DateTimeOffset now = JobRecord.Cut(locks.Loop.Time.GetUtcNow());
            JobRecord job = journal.Record;
            if (isPaused != job.IsPaused)
                LogPause(isPaused = job.IsPaused);
            if (TryPrepare(hold, writer, ref last, now, out ValueTask<bool> preparation))
            {
                if (!await preparation)
                    break;
                last = LastRun();
                continue;
            }

            DateTimeOffset? due = plan.Next(last, now)?.Due;
            SingletonMetrics.DueAt(registration, isPaused ? null : due);
            if (due is null && !isOver)
                LogOver(schedule, last);
            isOver = due is null;
            (ScheduledAttempt Attempt, DateTimeOffset At)? next = JobRules.Next(job, last, due, now);
            if (next is not { } ready || ready.At > now)
            {
                await WaitAsync(hold, last, due, next, now);
                continue;
            }

            // Before the attempt is recorded, so that passing it on costs no retry.
            if (!await CanStartAsync() || !Owns())
                break;
            if (await RunAttemptAsync(hold, writer, last, ready.Attempt, now) is { } pause)
                return pause;
            last = LastRun();
        }

        return TimeSpan.Zero;
    }

    /// <summary>Begins the next save that must precede the choice of a run.</summary>
    /// <param name="hold">The ownership.</param>
    /// <param name="writer">The record of the singleton.</param>
    /// <param name="last">The stored run. It is replaced by the one from which due times are counted.</param>
    /// <param name="now">The present time.</param>
    /// <param name="save">The save. It completes with false when this node must give up the ownership.</param>
    /// <returns>False when the records are in order.</returns>
    private bool TryPrepare(
        LockHold hold,
        StateWriter writer,
        [NotNull] ref RunRecord? last,
        DateTimeOffset now,
        out ValueTask<bool> save
    )
    {
        JobRecord job = journal.Record;
        RunRecord? stored = last;
        (last, CountedFrom reason) = plan!.Count(last, now);
        if (reason == CountedFrom.Missed && job.IsPaused)
            (last, reason) = (stored!, CountedFrom.Record);
        DateTimeOffset? due = plan.Next(last, now)?.Due;
        if (!ReferenceEquals(rules.Clamp(job, now), job))
        {
            save = ChangeAsync(hold, j => rules.Clamp(j, now));
        }
        else if (job.Extra is { } extra && (!rules.IsRetried(extra) || job.IsCancelled(extra)))
        {
            save = GiveUpAsync(hold, writer, extra, null);
        }
        else if (job.AttemptOf(stored) is { } attempt && (rules.IsExhausted(attempt) || job.IsCancelled(attempt)))
        {
            save = GiveUpAsync(hold, writer, attempt, stored! with { Ended = now });
        }
        else if (reason != CountedFrom.Record)
        {
            LogCount(reason == CountedFrom.Missed && job.Skips(last.Schedule, last.Due) ? null : reason, last.Due);
            save = RecordAsync(hold, writer, last);
        }
        else if (due is { } passed && passed != last.Due && job.Skips(last.Schedule, passed))
        {
            LogCount(null, passed);
            save = RecordAsync(hold, writer, new RunRecord(last.Schedule, passed));
        }
        else if (start is { } first)
        {
            // A run that is due anyway serves as the one at the start.
            save = DecideStartAsync(hold, first, last, isDue: due <= now, now);
        }
        else
        {
            save = default;
            return false;
        }

        return true;
    }

    private async ValueTask<bool> DecideStartAsync(
        LockHold hold,
        JobStart first,
        RunRecord last,
        bool isDue,
        DateTimeOffset now
    )
    {
        bool isSaved = await ChangeAsync(hold, job =>
        {
            if (!first.IsNew(job, hold.Pid.Node))
                return job;
            job = job with { Starts = (job.Starts.Count + 1, first.Build) };
            return isDue || job.IsPaused ? job : job.WithRequest(ScheduledJobTrigger.Startup, now, last);
        });
        if (isSaved)
            start = null;
        return isSaved;
    }

    /// <summary>Records that a run is not retried.</summary>
    /// <param name="hold">The ownership.</param>
    /// <param name="writer">The record of the singleton.</param>
    /// <param name="attempt">The last attempt.</param>
    /// <param name="closed">The record of a scheduled run with an end, which holds without a history.</param>
    private async ValueTask<bool> GiveUpAsync(
        LockHold hold,
        StateWriter writer,
        ScheduledAttempt attempt,
        RunRecord? closed
    )
    {
        if (
            !await ChangeAsync(hold, j => rules.GiveUp(j, attempt))
            || (closed is not null && !await RecordAsync(hold, writer, closed))
        )
            return false;
        if (rules.IsExhausted(attempt) && !journal.Record.IsCancelled(attempt))
        {
            int? limit = registration.Options.MaxRetries;
            JobLogMessages.GaveUp(log, registration.Key, registration.Service.Name, attempt.Due, attempt.Number, limit);
            SingletonMetrics.Exhausted(registration);
        }

        return true;
    }

    /// <summary>Publishes the state between runs, and waits until it may have changed.</summary>
    private ValueTask WaitAsync(
        LockHold hold,
        RunRecord last,
        DateTimeOffset? due,
        (ScheduledAttempt Attempt, DateTimeOffset At)? next,
        DateTimeOffset now
    )
    {
        plan!.DelayedSince = null;
        ScheduledJobRun? failure = JobRules.Failure(journal.Record, last);
        bool backsOff = failure is not null && next?.Attempt.Number > 1;
        Publish(
            status with
            {
                Phase = backsOff ? SingletonPhase.BackingOff : SingletonPhase.Scheduled,
                Token = hold.Token,
                // Of a run that failed here, another node may have made a good one since.
                Faults = last.IsOpen || failure is not null ? backoff.Faults : 0,
                Due = due,
                IsPaused = journal.Record.IsPaused,
                Failure = failure,
            }
        );
        // The next due time ends a back-off.
        DateTimeOffset? until = last.Following > now && last.Following < next?.At ? last.Following : next?.At;
        return wake.WaitAsync(until is { } time && time - now < LongestWait ? time - now : LongestWait);
    }

    /// <summary>Records the start of an attempt, runs the work, and records the end.</summary>
    /// <returns>The pause before the next tenure, or null when this node keeps the ownership.</returns>
    private async ValueTask<TimeSpan?> RunAttemptAsync(
        LockHold hold,
        StateWriter writer,
        RunRecord last,
        ScheduledAttempt attempt,
        DateTimeOffset now
    )
    {
        // An operator's change, such as a pause, either precedes this save and is heeded, or follows the start.
        JobRecord chosenFrom = journal.Record;
        bool isBegun = false;
        bool isSaved = await ChangeAsync(hold, j =>
            (isBegun = ReferenceEquals(j, chosenFrom)) ? rules.Begin(j, attempt, hold.Pid.Node, now) : j
        );
        if (!isSaved || !isBegun)
            return isSaved ? null : TimeSpan.Zero;
        bool isScheduled = attempt.Trigger == ScheduledJobTrigger.Schedule;
        plan!.DelayedSince = isScheduled ? null : plan.DelayedSince ?? now;
        RunRecord run = last with { Due = attempt.Due, Begun = now, Ended = null };
        if (isScheduled && !await RecordAsync(hold, writer, run))
            return TimeSpan.Zero;

        DateTimeOffset? following = (isScheduled ? run : last).Following;
        RunMonitor monitor = new(
            Loop,
            registration,
            attempt,
            (following < now ? last.Schedule.Next(now) : following) - now,
            log
        );
        Publish(status with { Failure = JobRules.Failure(journal.Record, last) });
        SingletonMetrics.Delayed(registration, now - attempt.Due);
        TenureEnd end = monitor.Judge(await RunWorkAsync(hold, writer, monitor));
        TimeSpan took = monitor.Age;
        (TenureEndKind kind, Exception? error) = end;
        SingletonMetrics.Ran(registration, took, kind);
        now = JobRecord.Cut(locks.Loop.Time.GetUtcNow());
        ScheduledAttempt? after = rules.After(journal.Record, attempt, kind, stopping, now);
        TimeSpan? pause = ReportEnd(hold, attempt, end, after?.RetryAt - now, took);
        if (after is null && isScheduled && !await RecordAsync(hold, writer, run with { Ended = now }))
            return TimeSpan.Zero;
        // Also while the node stops, or a requested run that has completed would be repeated.
        isSaved = await journal.ChangeAsync(
            hold,
            j => rules.End(j.WithStop(monitor.Reason), attempt, after, took, error),
            () => hold.IsHeld
        );
        return isSaved ? pause : TimeSpan.Zero;
    }

    /// <summary>Logs and counts the end of an attempt.</summary>
    /// <returns>The pause before the next tenure, or null when this node keeps the ownership.</returns>
    private TimeSpan? ReportEnd(
        LockHold hold,
        ScheduledAttempt attempt,
        TenureEnd end,
        TimeSpan? retryIn,
        TimeSpan took
    )
    {
        (LockKey key, string service) = (registration.Key, registration.Service.Name);
        if (end.Kind == TenureEndKind.Completed)
        {
            backoff.Reset();
            Publish(status with { Failure = null });
            SingletonLogMessages.Returned(log, key, service, hold.Token, attempt.Due, took);
            return registration.Options.WhenCompleted == SingletonCompletion.HandOver
                ? registration.Options.ElectionDelays.First
                : null;
        }

        if (end.Kind == TenureEndKind.Cancelled)
        {
            JobLogMessages.Cancelled(log, key, service, attempt.Due, took);
            return null;
        }

        if (end.Kind != TenureEndKind.Faulted)
            return NotCompleted(hold, end);
        CountFault(end.Error);
        if (retryIn is { } pause)
        {
            JobLogMessages.Retried(log, end.Error, key, service, hold.Token, attempt.Number, attempt.Due, pause);
            // The record holds the back-off. This node queues again at once, behind the others.
            return TimeSpan.Zero;
        }

        if (rules.IsExhausted(attempt))
            JobLogMessages.Failed(log, end.Error, key, service, hold.Token, attempt.Number, attempt.Due);
        else
            SingletonLogMessages.NotRepeated(log, end.Error, key, service, hold.Token);
        return null;
    }

    private ValueTask<bool> ChangeAsync(LockHold hold, Func<JobRecord, JobRecord> change) =>
        journal.ChangeAsync(hold, change, () => !stopping && hold.IsHeld);

    /// <summary>Reads what <see cref="ClusterSingletonOptions.RunAtStart"/> needs, before the first tenure.</summary>
    private async ValueTask ReadStartAsync()
    {
        while (start is null && !stopping)
        {
            try
            {
                start = await JobStart.ReadAsync(locks.Store, registration, () => !stopping, wake);
            }
            catch (Exception e) when (e is ForeignValueException or InvalidStoreRequestException)
            {
                SingletonLogMessages.NotAsked(log, e, registration.Key, registration.Service.Name);
                await PauseAsync(registration.Options.ElectionDelays.Longest);
            }
        }
    }

    /// <summary>
    /// Reads the record. The entry of the owner before is removed by now, so none of its saves can follow.
    /// </summary>
    /// <returns>Null when the ownership is lost, or this object was stopped.</returns>
    /// <exception cref="ForeignValueException">The record cannot be read.</exception>
    /// <exception cref="ContractException">The state is newer than the service on this node.</exception>
    private async ValueTask<StateWriter?> OpenRecordAsync(LockHold hold)
    {
        StoreKey key = StateKeys.OfSingleton(registration.Key);
        TransactionResult? read = await StoreRetry.CommitAsync(
            locks.Store,
            Transaction.Of(Operation.Get(key)),
            (Elector: this, Hold: hold),
            static s => !s.Elector.stopping && s.Hold.IsHeld,
            wake
        );
        if (read is null)
            return null;
        StateWriter writer = new(locks.Store, key, hold.Fence, hold.Token, read.Results[0].First);
        if (registration.State is not null && writer.Record.Version > registration.Options.StateVersion)
            throw new ContractException(
                $"The state of the singleton {registration.Key} has version {writer.Record.Version}, but "
                    + $"{registration.Service.Name} on this node has {nameof(ClusterSingletonOptions.StateVersion)} "
                    + $"{registration.Options.StateVersion}: only nodes with the newer application version can run it."
            );
        return writer;
    }

    /// <summary>Saves the record of the run.</summary>
    /// <returns>
    /// False when this node must give up the ownership: it is lost, or the record may be another than the node knows.
    /// </returns>
    private async ValueTask<bool> RecordAsync(LockHold hold, StateWriter writer, RunRecord run)
    {
        byte[] encoded = run.Encode();
        string? problem = null;
        while (hold.IsHeld)
        {
            SaveResult result = await writer.SaveAsync(r =>
                r with
                {
                    Class = registration.Service.Name,
                    Run = encoded,
                }
            );
            if (result.Outcome == SaveOutcome.Saved)
                return true;
            if (problem is null)
            {
                problem = result.Problem ?? "another node owns the singleton, or the record was changed";
                SingletonLogMessages.NotRecorded(log, registration.Key, registration.Service.Name, problem);
            }

            if (result.Outcome is SaveOutcome.Lost or SaveOutcome.Unknown)
                return false;
            // What a node that stops must still record is only that a run has returned, and not for ever.
            if (stopping && (run.Ended is null || result.Outcome != SaveOutcome.NoQuorum))
                return false;
            await wake.WaitAsync(SavePause);
        }

        return false;
    }

    private void LogOver(Schedule schedule, RunRecord last)
    {
        if (
            last.Due == schedule.Once
            && last.Ended is { } ended
            && JobRules.Failure(journal.Record, last) is null
            && !journal.Record.IsCancelled(last)
        )
            SingletonLogMessages.RanOnce(log, registration.Key, registration.Service.Name, schedule, ended);
        else
            SingletonLogMessages.NeverDue(log, registration.Key, registration.Service.Name, schedule);
    }

    private void LogPause(bool isPaused)
    {
        if (isPaused)
            JobLogMessages.Paused(log, registration.Key, registration.Service.Name);
        else
            JobLogMessages.Resumed(log, registration.Key, registration.Service.Name);
    }

    /// <summary>Logs why due times are counted from another time. A null reason is the end of a pause.</summary>
    private void LogCount(CountedFrom? reason, DateTimeOffset from)
    {
        string service = registration.Service.Name;
        if (reason is null)
            JobLogMessages.Skipped(log, registration.Key, service, from);
        else if (reason == CountedFrom.FirstSeen)
            SingletonLogMessages.NewSchedule(log, registration.Key, service, registration.Schedule!);
        else if (reason == CountedFrom.Missed)
            SingletonLogMessages.Missed(log, registration.Key, service, from);
        else
            SingletonLogMessages.ClockSetBack(log, registration.Key, service, SingletonPlan.MaxSetBack);
    }
}
