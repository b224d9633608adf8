using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.State;

namespace Paxtor.Names;

/// <summary>
/// Delivers the reminders of one activation, one at a time, and records whether each was handled or has failed.
/// <see cref="RetryPolicy"/> decides when a failed one is retried. On the loop, except for the callbacks of the
/// <see cref="ReminderMessage"/>, which run with the actor.
/// </summary>
[OnLoop]
internal sealed class ActivationReminders(StatefulActivation activation, ActivationState state)
{
    /// <summary>The time after a start in which callers reach the mailbox before a reminder, in milliseconds.</summary>
    private const long CallsFirstMs = 250;

    /// <summary>
    /// The same on a node that knows nothing of the actor. The reminder may be failing on other nodes, and would stop
    /// a busy actor on one node after the other.
    /// </summary>
    private const long CallsFirstUnknownMs = 1_000;

    /// <summary>Created on first use, or inherited from the last activation on this node.</summary>
    private ReminderTurns? turns;

    /// <summary>The last reminder whose handler was called.</summary>
    private volatile ReminderRecord? begun;

    /// <summary>The call of the handler that has thrown, and so makes the actor exit.</summary>
    private volatile Failure? thrown;

    /// <summary>Whether the first message of the actor is a reminder, and that is not handled yet.</summary>
    private bool startsWithReminder;

    /// <summary>The time of its only entry in the <see cref="ReminderTimer"/>; null if it has none.</summary>
    private long? timedMs;

    /// <summary>The time before which it gets no reminder, in milliseconds since 1970.</summary>
    private long callsUntilMs;

    public long Token => activation.Token;

    /// <summary>Also true during the pause before a retry, since the wake key stays at the due time.</summary>
    public bool IsOverdue => Writer.Record.WakeAt <= NowMs;

    private NameHost Host => activation.Host;

    private LockKey Key => activation.Key;

    private StateWriter Writer => state.Writer;

    private ReminderTurns Turns => turns ??= new ReminderTurns();

    /// <summary>The class's own policy, whose pauses are stored. <see cref="ReminderTurns"/> has the default.</summary>
    private RetryPolicy? Retries => state.Declaration.Names.ReminderRetries;

    private bool RemindersGoFirst => turns?.RemindersGoFirst ?? activation.Request.IsRestart;

    private long NowMs => Host.Loop.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Schedules the stored reminders, before the actor starts.</summary>
    public void Load()
    {
        turns = Host.Reminders.Resting.Take(Key);
        foreach (ReminderRecord reminder in Writer.Record.Reminders)
        {
            if (reminder.Schedule.Problem is { } problem && Turns.Pause(reminder, long.MaxValue))
                NameLogMessages.ReminderUnusable(Host.Log, Key, reminder.Name, reminder.Schedule, problem);
        }

        long now = NowMs;
        startsWithReminder = RemindersGoFirst && NextReminder(now)?.AtMs <= now;
        if (startsWithReminder)
            activation.PostFirst(Deliver(NextReminder(now)!.Value.Reminder, now));
        else if (RemindersGoFirst)
            ScheduleNext();
        else
            callsUntilMs = long.MaxValue;
    }

    public void OnStarted()
    {
        long now = NowMs;
        callsUntilMs =
            !RemindersGoFirst && Writer.Record.WakeAt <= now + CallsFirstMs
                ? now + (turns?.RemindersGoFirst is null ? CallsFirstUnknownMs : CallsFirstMs)
                : 0;
        ScheduleNext();
    }

    /// <summary>Gives the actor its next reminder, if that is due. On the loop.</summary>
    public void RemindIfDue(long nowMs)
    {
        timedMs = null;
        if (NextReminder(nowMs) is not (var first, var at) || at > nowMs)
        {
            ScheduleNext();
            return;
        }

        if (Host.Service.Moves.TryMoveForReminder(activation))
            return;
        if (!activation.TryPost(Deliver(first, nowMs)))
            state.Delivered = null;
    }

    private ReminderMessage Deliver(ReminderRecord due, long nowMs)
    {
        state.Delivered = due;
        // The handler gets the latest due time that has passed. Those before it were missed.
        DateTimeOffset first = DateTimeOffset.FromUnixTimeMilliseconds(due.DueMs);
        Reminder reminder = new(due.Name, due.Schedule.Latest(first, DateTimeOffset.FromUnixTimeMilliseconds(nowMs)))
        {
            Attempt = int.CreateSaturating(due.Failures + 1L),
            IsLastAttempt = Retries?.IsExhaustedBy(due.Failures + 1L) ?? false,
        };
        return new ReminderMessage(reminder, TryBegin, OnHandled, OnFailed);
    }

    /// <summary>Whether a reminder is not removed, replaced or handled. Thread-safe.</summary>
    private bool IsSet(ReminderRecord reminder) => Writer.Record.Reminders.Contains(reminder);

    private bool TryBegin()
    {
        if (state.Delivered is not { } reminder || !IsSet(reminder))
            return false;
        begun = reminder;
        return true;
    }

    private void OnFailed(Reminder reminder, Exception error)
    {
        thrown = new Failure(reminder, error is OperationCanceledException);
        // A forced move cancels the handler before the loop sets MovesAtEnd.
        bool isMoving =
            activation.MovesAtEnd
            || ReferenceEquals(Host.Runtime.Find(activation.Pid)?.ExitReason, IProcessTenure.MovesReason);
        if (thrown.IsCancellation && (!activation.IsHeld || isMoving))
        {
            NameLogMessages.ReminderInterrupted(Host.Log, Key, reminder.Name);
            return;
        }

        Host.Metrics.ReminderFailed();
        ReminderRecord failed = begun!;
        TimeSpan? pause =
            Retries is not null && IsSet(failed) ? PauseAfter(failed, Retries.Value) : turns!.PauseAfter(failed, NowMs);
        if (pause is null)
            NameLogMessages.ReminderFailedLast(Host.Log, error, Key, failed.Name);
        else
            NameLogMessages.ReminderFailed(Host.Log, error, Key, failed.Name, pause.Value);
    }

    /// <summary>Returns the pause after one more failure; null if the due time is given up.</summary>
    private TimeSpan? PauseAfter(ReminderRecord failed, RetryPolicy policy)
    {
        DateTimeOffset now = Host.Loop.Time.GetUtcNow();
        AttemptHistory attempts = new(failed.Failures + 1L);
        return policy.NextAttempt(attempts, AttemptOutcome.Failed, now, jitter: null) - now;
    }

    /// <summary>Returns the reminder to store after one more failure; null if the due time is given up.</summary>
    private ReminderRecord? WithFailure(ReminderRecord failed)
    {
        if (Retries is null)
            return failed.Failed();
        TimeSpan? pause = PauseAfter(failed, Retries.Value);
        return pause is null ? null : failed.Failed(NowMs, pause.Value);
    }

    private void OnHandled(Reminder reminder) =>
        Host.Loop.Post(
            static s => LoopTasks.Run(s.Owner.Host.Loop, s.Owner.MarkHandledAsync(s.Reminder)),
            (Owner: this, Reminder: reminder)
        );

    private async ValueTask MarkHandledAsync(Reminder reminder)
    {
        RetryBackoff backoff = new(Host.Loop.Random);
        LoopAutoResetEvent? timer = null;
        while (true)
        {
            SaveResult result = await Writer.SaveAsync(
                r => state.WithHandled(r, reminder),
                r => Turns.DefersMark(r, !Writer.HasDeferred, NowMs)
            );
            if (result.Outcome is SaveOutcome.Saved)
                break;
            if (result.Outcome is SaveOutcome.Lost or SaveOutcome.Unknown)
            {
                activation.ExitAfter(result);
                return;
            }

            if (timer is null)
                NameLogMessages.NotMarked(Host.Log, Key, reminder.Name, result.Problem);
            timer ??= new LoopAutoResetEvent(Host.Loop);
            await timer.WaitAsync(backoff.Next());
        }

        Turns.Succeed(reminder.Name);
        state.Delivered = null;
        startsWithReminder = false;
        ScheduleNext();
    }

    /// <summary>
    /// Closes the record after the actor has exited. A reminder that it has handled is recorded before the claim is
    /// released, or the next activation would handle it again.
    /// </summary>
    /// <returns>Whether the record is empty, so that it can be removed together with the claim.</returns>
    public async ValueTask<bool> CloseAsync()
    {
        ScheduleNext();
        if (activation.Session!.IsLost)
            return false;
        bool hasPause = await CountFailureAsync();
        bool isLeftEmpty = await Writer.CloseAsync();
        if (!activation.MovesAtEnd && Writer.Record.WakeAt is { } due)
            Rest(due, NowMs, hasPause);
        return isLeftEmpty;
    }

    /// <summary>Stores the handler's failure, or gives up its due time.</summary>
    /// <returns>Whether the record also says what follows, as it does for a class with a retry policy.</returns>
    private async ValueTask<bool> CountFailureAsync()
    {
        if (
            thrown is not { } failure
            || !IsSet(begun!)
            // With few retries, a deployment would otherwise give up the reminders that it interrupts.
            || (failure.IsCancellation && (activation.MovesAtEnd || Host.IsLeaving))
        )
            return false;
        ReminderRecord failed = begun!;
        ReminderRecord? next = WithFailure(failed);
        SaveResult result = await Writer.SaveAsync(record =>
            !record.Reminders.Contains(failed) ? record
            : next is not null ? ReminderEdits.Replace(record, failed, next)
            : state.WithHandled(record, failure.Reminder)
        );
        if (result.Outcome != SaveOutcome.Saved)
        {
            NameLogMessages.FailureNotCounted(Host.Log, Key, failed.Name, result.Problem ?? "the actor is lost");
            return false;
        }

        if (next is null)
        {
            Host.Metrics.ReminderAbandoned();
            NameLogMessages.ReminderAbandoned(Host.Log, Key, failed.Name, failure.Reminder.Due, failed.Failures + 1L);
        }

        return Retries is not null;
    }

    /// <summary>Leaves what the next activation on this node must know about the reminders.</summary>
    /// <param name="dueMs">The earliest due time.</param>
    /// <param name="nowMs">The present time.</param>
    /// <param name="hasPause">Whether the record has the pause after the last reminder.</param>
    private void Rest(long dueMs, long nowMs, bool hasPause)
    {
        if (dueMs > nowMs && turns is not { HasPaused: true })
            return;
        // It has thrown, or could not be marked as handled.
        if (
            !hasPause
            && begun is { } failed
            && Writer.Record.Reminders.FirstOrDefault(r => r.Name == failed.Name && r.DueMs <= nowMs) is { } due
            && (thrown is not null || due == failed)
        )
            Turns.Fail(failed, due, nowMs);
        (ReminderRecord Reminder, long AtMs)? next = Turns.Next(Writer.Record, nowMs);

        // An actor that does not get as far as its reminder is left to the waker, which pauses between its starts.
        bool isStuck = begun is null && (activation.Started is not null || startsWithReminder);
        if (
            isStuck
            && activation.Request.IsRestart
            && next?.AtMs <= nowMs
            && Host.Runtime.Find(activation.Pid)?.ExitReason is { Kind: ExitKind.Error } reason
        )
            NameLogMessages.ReminderNotStarted(Host.Log, Key, next.Value.Reminder.Name, reason);
        Turns.RemindersGoFirst = begun is null && next?.AtMs <= nowMs;
        RestingReminders.Wake? wake =
            isStuck || dueMs > nowMs || next is not (_, var at)
                ? null
                : new(
                    activation.Request,
                    TimeSpan.FromMilliseconds(at - nowMs),
                    Writer.Store,
                    StateKeys.Wake(dueMs, Key)
                );
        Host.Reminders.Resting.Add(Host, Key, Turns, wake);
    }

    /// <summary>Returns the next reminder, or null if there is none or the actor cannot take one now.</summary>
    private (ReminderRecord Reminder, long AtMs)? NextReminder(long nowMs)
    {
        bool canTake = Host.TakesWork && state.Delivered is null && activation.IsClaimed && !activation.IsEnding;
        return canTake && !Writer.Record.Reminders.IsEmpty ? Turns.Next(Writer.Record, nowMs) : null;
    }

    /// <summary>Sets the time of the next reminder.</summary>
    public void ScheduleNext()
    {
        long? next = NextReminder(NowMs) is (_, var due) ? Math.Max(due, callsUntilMs) : null;
        if (next == timedMs)
            return;
        if (timedMs is { } before)
            Host.Reminders.Remove(this, before);
        timedMs = next;
        if (next is { } at)
            Host.Reminders.Add(this, at);
    }

    private sealed record Failure(Reminder Reminder, bool IsCancellation);
}
