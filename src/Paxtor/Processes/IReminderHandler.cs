namespace Paxtor;

/// <summary>
/// A process class that gets reminders implements this interface. A reminder wakes the process: if it does not run, it
/// is started for it, also after a restart of the whole cluster.
/// </summary>
/// <remarks>
/// <para>The backoff of a failed reminder is as long as the reminder is late, from 1 s to 30 s. It is kept in memory,
/// so a node that takes the actor over tries once without waiting. If the node shuts down during a backoff, the actor's
/// other reminders can be up to 30 s late. A class that sets <see cref="NameOptions.MaxReminderRetries"/> or a backoff
/// has its pauses stored instead.</para>
/// <para>Calls and overdue reminders take turns, so neither starves the other, even if each makes the actor exit. An
/// actor that a call activates gets an overdue reminder within a second. To count missed due times, keep the last
/// <c>Reminder.Due</c> in the state.</para>
/// <para>A stored reminder whose time zone or cron expression a node does not understand is logged and kept, but not
/// delivered on that node.</para>
/// </remarks>
public interface IReminderHandler
{
    /// <summary>
    /// Called at least once after each due time, and only once when several were missed. If it throws, the process
    /// exits, and this reminder is retried after a pause. Calls and other reminders are handled meanwhile.
    /// </summary>
    /// <param name="reminder">The reminder, as <see cref="ProcessContext.RemindAsync"/> has set it.</param>
    ValueTask OnReminderAsync(Reminder reminder);
}
