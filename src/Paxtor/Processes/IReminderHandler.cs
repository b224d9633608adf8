namespace Paxtor;

/// <summary>
/// Implemented by virtual actors that receive reminders. A reminder is a durable timer that activates the actor if
/// necessary, even after a restart of the whole cluster.
/// </summary>
/// <remarks>
/// <para>An inactive actor receives its reminder about a second late, or 10 s after a cluster restart.</para>
/// <para>Each failure restarts the actor, which delays its other reminders by about 0.3 s. By default, the backoff
/// equals the time by which the reminder is overdue, from 1 s to 30 s. It is kept in memory, so a node that takes the
/// actor over tries once without waiting. If the node shuts down during a backoff, the actor's other reminders can be
/// up to 30 s late. If the class sets <see cref="NameOptions.MaxReminderRetries"/> or a backoff option, the backoff is
/// stored instead.</para>
/// <para>Calls and overdue reminders take turns, so neither starves the other, even if each makes the actor exit. An
/// actor that a call activates gets an overdue reminder within a second. To count missed due times, keep the last
/// <c>Reminder.Due</c> in the state.</para>
/// <para>A stored reminder whose time zone or cron expression a node does not understand is logged and kept, but not
/// delivered on that node.</para>
/// <para>An actor can have about 20,000 reminders. They share a record with its state, so each save rewrites them all.
/// With more than 16, those handled within a second are recorded together, and a crash can repeat them unless a save
/// has marked them as handled.</para>
/// <para>Each reminder takes its name, its cron expression and time zone, and 40 bytes, out of 1 MiB less
/// <see cref="NameOptions.MaxStateBytes"/>. Up to 16 reminders need no such reserve for the state.</para>
/// </remarks>
/// <example>
/// <code>
/// [Process("subscription.v1")]
/// public sealed class Subscription(DurableState&lt;int&gt; months) : ISubscription, IReminderHandler
/// {
///     public ValueTask SubscribeAsync() =&gt;
///         months.SaveWithRemindersAsync(1, ReminderChange.Set("bill", Schedule.Cron("0 7 1 * *")));
///
///     // Saving with the reminder makes its effect on the state exactly-once.
///     public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =&gt;
///         months.SaveAsync(months.Value + 1, reminder);
/// }
/// </code>
/// </example>
public interface IReminderHandler
{
    /// <summary>Called at least once after each due time. Several missed due times result in one call.</summary>
    /// <remarks>
    /// If it throws, the actor exits and the reminder is retried after a backoff. Calls and other reminders are handled
    /// meanwhile.
    /// </remarks>
    /// <param name="reminder">The reminder that is due.</param>
    /// <param name="cancellationToken">
    /// Cancelled when the actor must exit. In a graceful shutdown, the handler first has time to finish. If it returns
    /// after the token is cancelled, that counts as throwing <see cref="OperationCanceledException"/>, so the reminder
    /// is retried. This does not apply if the actor has first called <see cref="ProcessContext.Exit"/>. To stop early
    /// for another token, such as <see cref="ProcessContext.Stopping"/>, throw: returning marks the reminder as
    /// handled.
    /// </param>
    ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken);
}
