using Paxtor.State;

namespace Paxtor.Names;

/// <summary>
/// Decides which reminder of a name comes next, so that one that fails does not hold up the others. It outlives the
/// process in <see cref="RestingReminders"/>. Times are milliseconds since 1970. On the loop.
/// </summary>
/// <remarks>
/// Failures are not stored: the stored due time is what the handler gets again, and what <c>Every</c> is counted from.
/// So each node learns of a failure by one attempt of its own.
/// </remarks>
internal sealed class ReminderTurns
{
    private const long ShortestPauseMs = 1_000;
    private const long LongestPauseMs = 30_000;

    /// <summary>The reminders that must wait beyond their due time. An entry ends when its reminder changes.</summary>
    private readonly List<(ReminderRecord Reminder, long UntilMs)> paused = [];

    /// <summary>The last reminder that has failed, with its first due time. Setting it again resets no pause.</summary>
    private volatile ReminderRecord? failing;

    /// <summary>
    /// Whether the next process gets a due reminder before any call; null if this node has not had one. A call and a
    /// reminder may each end the process, so they take turns.
    /// </summary>
    public bool? RemindersGoFirst { get; set; }

    public bool HasPaused => paused.Count > 0;

    /// <summary>
    /// Returns the pause after a failure. It is as long as the reminder is late, so it doubles. Thread-safe.
    /// </summary>
    public long PauseAfter(ReminderRecord reminder, long nowMs) =>
        Math.Clamp(nowMs - LateSince(reminder), ShortestPauseMs, LongestPauseMs);

    /// <summary>Holds back a reminder that has failed.</summary>
    /// <param name="failed">The reminder as it was delivered.</param>
    /// <param name="due">The reminder of that name now, which its handler may have set again.</param>
    /// <param name="nowMs">The present time.</param>
    public void Fail(ReminderRecord failed, ReminderRecord due, long nowMs)
    {
        Pause(due, nowMs + PauseAfter(failed, nowMs));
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
        bool isNew = paused.RemoveAll(p => p.Reminder == reminder) == 0;
        paused.Add((reminder, untilMs));
        return isNew;
    }

    /// <summary>Returns the reminder to handle next, and the time at which it is ready; null for none.</summary>
    public (ReminderRecord Reminder, long AtMs)? Next(StateRecord record, long nowMs)
    {
        if (HasPaused)
            paused.RemoveAll(p => !record.Reminders.Contains(p.Reminder));
        (ReminderRecord, long)? next = null;
        (long, long) best = (long.MaxValue, 0);
        foreach (ReminderRecord reminder in record.Reminders)
        {
            long? until = PausedUntil(reminder);
            if (until == long.MaxValue)
                continue;
            // Schedule.At cuts off less than a millisecond, and the handler must not find that its time has not come.
            long at = until ?? (reminder.DueMs + (reminder.Schedule.Once is null ? 0 : 1));
            // Of those that are ready, one that has failed lets the others pass, but not for ever.
            (long, long) order = (Math.Max(at, nowMs), until is null ? at : at + LongestPauseMs);
            if (order.CompareTo(best) < 0)
                (next, best) = ((reminder, at), order);
        }

        return next;
    }

    private long LateSince(ReminderRecord reminder) =>
        failing is { } last && last.Name == reminder.Name ? Math.Min(last.DueMs, reminder.DueMs) : reminder.DueMs;

    private long? PausedUntil(ReminderRecord reminder)
    {
        foreach ((ReminderRecord held, long untilMs) in paused)
        {
            if (held == reminder)
                return untilMs;
        }

        return null;
    }
}
