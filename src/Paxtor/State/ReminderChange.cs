namespace Paxtor;

/// <summary>A change to an actor's reminders, for <see cref="DurableState{T}.SaveWithRemindersAsync"/>.</summary>
public sealed class ReminderChange
{
    private ReminderChange(string name, Schedule? schedule, Reminder? handled) =>
        (Name, Schedule, HandledReminder) = (name, schedule, handled);

    internal string Name { get; }

    /// <summary>The schedule to set; null for the other kinds of change.</summary>
    internal Schedule? Schedule { get; }

    /// <summary>The reminder to mark as handled; null for the other kinds of change.</summary>
    internal Reminder? HandledReminder { get; }

    /// <summary>Sets a reminder, as <c>ProcessContext.RemindAsync</c> does.</summary>
    /// <param name="name">The name of the reminder. It replaces one with the same name.</param>
    /// <param name="schedule">The due times.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public static ReminderChange Set(string name, Schedule schedule)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(schedule);
        return new ReminderChange(name, schedule, null);
    }

    /// <summary>Removes a reminder, if there is one with this name.</summary>
    /// <param name="name">The name of the reminder.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public static ReminderChange Forget(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new ReminderChange(name, null, null);
    }

    /// <summary>
    /// Marks a reminder as handled, as <see cref="DurableState{T}.SaveAsync(T, Reminder)"/> does. It applies before the
    /// other changes of its save.
    /// </summary>
    /// <param name="reminder">The reminder that was passed to the handler.</param>
    public static ReminderChange Handled(Reminder reminder)
    {
        ArgumentNullException.ThrowIfNull(reminder);
        return new ReminderChange(reminder.Name, null, reminder);
    }
}
