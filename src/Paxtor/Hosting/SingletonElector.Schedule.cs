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
/// earlier owner cannot change what the next one has read.
/// </remarks>
internal sealed partial class SingletonElector
{
    /// <summary>
    /// The longest wait before the clock is read again. The clock may be set, and timers of .NET end after 49 days.
    /// </summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    /// <summary>The pause after a save that the store has refused.</summary>
    private static readonly TimeSpan SavePause = TimeSpan.FromSeconds(1);

    /// <summary>Outlives a tenure, because a run that fails ends the tenure.</summary>
    private SingletonPlan? plan;

    /// <summary>Runs the work at its due times until the ownership ends.</summary>
    /// <returns>The pause before the next attempt.</returns>
    /// <exception cref="ForeignValueException">The record cannot be read.</exception>
    private async ValueTask<TimeSpan> RunOnScheduleAsync(LockHold hold, Schedule schedule, StateWriter writer)
    {
        using CancellationTokenRegistration lost = hold.Lost.UnsafeRegister(
            static k => ((SingletonElector)k!).WakeFromAnywhere(),
            this
        );
        RunRecord? last = writer.Record.ReadRun(StateKeys.OfSingleton(registration.Key));
        plan ??= new SingletonPlan(schedule, registration.Options);
        bool isOver = false;
        while (!stopping && hold.IsHeld)
        {
            DateTimeOffset now = locks.Loop.Time.GetUtcNow();
            (last, CountedFrom reason) = plan.Count(last, now);
            if (reason != CountedFrom.Record)
            {
                LogCount(reason, last.Due);
                if (!await RecordAsync(hold, writer, last).ConfigureAwait(false))
                    return TimeSpan.Zero;
                continue;
            }

            (DateTimeOffset Due, TimeSpan Wait)? next = plan.Next(last, now);
            SingletonMetrics.DueAt(registration, next?.Due);
            if (next is null && !isOver)
                LogOver(schedule, last);
            isOver = next is null;
            if (next is not { Wait.Ticks: <= 0 })
            {
                Publish(
                    status with
                    {
                        Phase = SingletonPhase.Scheduled,
                        Token = hold.Token,
                        // Of a run that failed here, another node may have made a good one since.
                        Faults = last.IsOpen ? backoff.Faults : 0,
                        Due = next?.Due,
                    }
                );
                await wake.WaitAsync(next?.Wait < LongestWait ? next.Value.Wait : LongestWait).ConfigureAwait(false);
                continue;
            }

            last = last with { Due = next.Value.Due, Begun = now, Ended = null };
            if (!await RecordAsync(hold, writer, last).ConfigureAwait(false))
                return TimeSpan.Zero;
            (TimeSpan? pause, last) = await RunDueAsync(hold, writer, last).ConfigureAwait(false);
            if (pause is not null)
                return pause.Value;
        }

        return TimeSpan.Zero;
    }

    /// <summary>Runs the work for one due time, whose begin is recorded.</summary>
    /// <returns>
    /// The pause before the next attempt, or null when this node keeps the ownership. And the record of the run.
    /// </returns>
    private async ValueTask<(TimeSpan? Pause, RunRecord Run)> RunDueAsync(
        LockHold hold,
        StateWriter writer,
        RunRecord run
    )
    {
        long begin = locks.Loop.Time.GetTimestamp();
        SingletonMetrics.Delayed(registration, run.Begun!.Value - run.Due);
        TenureEnd? end = await RunWorkAsync(hold, writer, run.Due).ConfigureAwait(false);
        TimeSpan took = locks.Loop.Time.GetElapsedTime(begin);
        SingletonMetrics.Ran(registration, took, end?.Kind);
        if (end is not { Kind: TenureEndKind.Completed })
        {
            bool isKept =
                end is { Kind: TenureEndKind.Faulted } && registration.Options.WhenInterrupted == LateRun.Skip;
            TimeSpan pause = NotCompleted(hold, end, isKept);
            return (isKept ? null : pause, run);
        }

        backoff.Reset();
        SingletonLogMessages.Returned(log, registration.Key, registration.Service.Name, hold.Token, run.Due, took);
        run = run with { Ended = locks.Loop.Time.GetUtcNow() };
        if (!await RecordAsync(hold, writer, run).ConfigureAwait(false))
            return (TimeSpan.Zero, run);
        return (
            registration.Options.WhenCompleted == SingletonCompletion.HandOver ? registration.Options.BackOff : null,
            run
        );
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
        TransactionResult? read = await StoreRetry
            .CommitAsync(
                locks.Store,
                Transaction.Of(Operation.Get(key)),
                (Elector: this, Hold: hold),
                static s => !s.Elector.stopping && s.Hold.IsHeld,
                wake
            )
            .ConfigureAwait(false);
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
            SaveResult result = await writer
                .SaveAsync(r => r with { Class = registration.Service.Name, Run = encoded })
                .ConfigureAwait(false);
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
            await wake.WaitAsync(SavePause).ConfigureAwait(false);
        }

        return false;
    }

    private void LogOver(Schedule schedule, RunRecord last)
    {
        if (last.Due == schedule.Once && last.Ended is { } ended)
            SingletonLogMessages.RanOnce(log, registration.Key, registration.Service.Name, schedule, ended);
        else
            SingletonLogMessages.NeverDue(log, registration.Key, registration.Service.Name, schedule);
    }

    private void LogCount(CountedFrom reason, DateTimeOffset from)
    {
        string service = registration.Service.Name;
        if (reason == CountedFrom.FirstSeen)
            SingletonLogMessages.NewSchedule(log, registration.Key, service, registration.Schedule!);
        else if (reason == CountedFrom.Missed)
            SingletonLogMessages.Missed(log, registration.Key, service, from);
        else
            SingletonLogMessages.ClockSetBack(log, registration.Key, service, SingletonPlan.MaxSetBack);
    }
}
