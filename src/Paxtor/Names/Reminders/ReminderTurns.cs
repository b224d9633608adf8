using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.State;

namespace Paxtor.Names;

/// <summary>
/// Decides which reminder of a name comes next, so that one that fails does not hold up the others. It outlives the
/// process in <see cref="RestingReminders"/>. Times are milliseconds since 1970.
/// </summary>
/// <remarks>
/// A failure does not move the stored due time, which the handler gets again and <c>Every</c> is counted from. Unless
/// the class sets a <see cref="RetryPolicy"/>, its pause is not stored, so each node makes one attempt of its own.
/// </remarks>
[OnLoop]
internal sealed class ReminderTurns
{
    /// <summary>The time in which reminders that are handled share one save.</summary>
    private const long SharedMarkMs = 1_000;

    /// <summary>How long a failed reminder that is ready again lets the others go first.</summary>
    private const long YieldMs = 30_000;

    /// <summary>The policy of a class that sets no retry option.</summary>
    private static readonly RetryPolicy DefaultRetries = new(Backoff.FromSeconds(1, 30));

    /// <summary>The reminders that must wait beyond their due time. An entry ends when its reminder changes.</summary>
    private readonly Dictionary<string, (ReminderRecord Reminder, long UntilMs)> paused = [];

    /// <summary>The last reminder that has failed, with its first due time. Setting it again resets no pause.</summary>
    private volatile ReminderRecord? failing;
    private long markByMs;

    /// <summary>
    /// Whether the next process gets a due reminder before any call; null if this node has not had one. A call and a
    /// reminder may each end the process, so they take turns.
    /// </summary>
    public bool? RemindersGoFirst { get; set; }

    public bool HasPaused => paused.Count > 0;

    /// <summary>Returns the pause after a failure, under the default policy. Thread-safe.</summary>
    public TimeSpan PauseAfter(ReminderRecord reminder, long nowMs) =>
        DefaultRetries.DelayWhenOverdueBy(TimeSpan.FromMilliseconds(nowMs - LateSince(reminder)));

    /// <summary>Holds back a reminder that has failed.</summary>
    /// <param name="failed">The reminder as it was delivered.</param>
    /// <param name="due">The reminder of that name now, which its handler may have set again.</param>
    /// <param name="nowMs">The present time.</param>
    public void Fail(ReminderRecord failed, ReminderRecord due, long nowMs)
    {
        Pause(due, nowMs + (long)PauseAfter(failed, nowMs).TotalMilliseconds);
        failing = failed with { DueMs = LateSince(failed) };
    }

    public void Succeed(string name)
    {
        if (failing?.Name == name)
            failing = null;
    }

    /// <summary>Holds a reminder back until a time; with <see cref="long.MaxValue"/>, until it is replaced.</summary>
    /// <returns>False if it was held back before.</returns>
    public bool Pause(ReminderRecord reminder, long untilMs)
    {
        bool isNew = PausedUntil(reminder) is null;
        paused[reminder.Name] = (reminder, untilMs);
        return isNew;
    }

    /// <summary>Returns the reminder to handle next, and the time at which it is ready; null for none.</summary>
    public (ReminderRecord Reminder, long AtMs)? Next(StateRecord record, long nowMs)
    {
        if (HasPaused)
            DropChanged(record);
        (ReminderRecord, long)? next = null;
        (long, long) best = (long.MaxValue, 0);
        foreach (ReminderRecord reminder in record.Reminders)
        {
            long? until = PausedUntil(reminder) ?? (reminder.RetryMs > 0 ? reminder.RetryMs : null);
            if (until == long.MaxValue)
                continue;
            // Schedule.At cuts off less than a millisecond, and the handler must not find that its time has not come.
            long at = until ?? (reminder.DueMs + (reminder.Schedule.Once is null ? 0 : 1));
            // Of those that are ready, one that has failed lets the others pass, but not for ever.
            (long, long) order = (Math.Max(at, nowMs), until is null ? at : at + YieldMs);
            if (order.CompareTo(best) < 0)
                (next, best) = ((reminder, at), order);
        }

        return next;
    }

    /// <summary>
    /// Whether to save that a reminder is handled together with the next one. Each save writes all reminders, so one
    /// for each of 20,000 would write gigabytes.
    /// </summary>
    /// <param name="record">The record in which it is marked.</param>
    /// <param name="isFirst">Whether all earlier marks are saved.</param>
    /// <param name="nowMs">The present time.</param>
    public bool DefersMark(StateRecord record, bool isFirst, long nowMs)
    {
        if (isFirst)
            markByMs = nowMs + SharedMarkMs;
        return record.Reminders.Length > ReminderEdits.FewReminders
            && nowMs < markByMs
            && Next(record, nowMs)?.AtMs < markByMs;
    }

    private long LateSince(ReminderRecord reminder) =>
        failing is { } last && last.Name == reminder.Name ? Math.Min(last.DueMs, reminder.DueMs) : reminder.DueMs;

    private long? PausedUntil(ReminderRecord reminder) =>
        paused.TryGetValue(reminder.Name, out (ReminderRecord Reminder, long UntilMs) held) && held.Reminder == reminder
            ? held.UntilMs
            : null;

    /// <summary>Ends the pauses of reminders that the record no longer has.</summary>
    private void DropChanged(StateRecord record)
    {
        HashSet<string> held = [.. record.Reminders.Where(r => PausedUntil(r) is not null).Select(static r => r.Name)];
        foreach (string name in paused.Keys)
        {
            if (!held.Contains(name))
                paused.Remove(name);
        }
    }
}
