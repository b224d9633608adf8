namespace Paxtor;

/// <summary>
/// A process class that gets reminders implements this interface. A reminder wakes the process: if it does not run, it
/// is started for it, also after a restart of the whole cluster.
/// </summary>
public interface IReminderHandler
{
    /// <summary>
    /// Called at least once after each due time, and only once when several were missed. If it throws, the process
    /// exits, and this reminder is retried after a pause. Calls and other reminders are handled meanwhile.
    /// </summary>
    /// <param name="reminder">The reminder, as <see cref="ProcessContext.RemindAsync"/> has set it.</param>
    ValueTask OnReminderAsync(Reminder reminder);
}
