using Paxtor.Foundation.Loop;

namespace Paxtor.Names;

/// <summary>
/// Gives the names of this node their reminders when they are due. <see cref="ReminderWaker"/> starts the names that do
/// not run.
/// </summary>
[OnLoop]
internal sealed class ReminderTimer
{
    /// <summary>The longest wait, so that a change of the clock is noticed.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private readonly EventLoop loop;
    private readonly LoopTimer timer;

    /// <summary>The names that have a reminder, by time. A token belongs to only one of them.</summary>
    private readonly SortedDictionary<(long DueMs, long Token), ActivationReminders> due = [];

    public ReminderTimer(EventLoop loop)
    {
        this.loop = loop;
        timer = loop.CreateTimer(static s => ((ReminderTimer)s!).Check(), this);
    }

    /// <summary>The names whose process has ended here with a reminder overdue.</summary>
    public RestingReminders Resting { get; } = new();

    /// <summary>Calls <see cref="ActivationReminders.RemindIfDue"/> at a time.</summary>
    /// <param name="name">The name.</param>
    /// <param name="dueMs">The time in milliseconds since 1970.</param>
    public void Add(ActivationReminders name, long dueMs)
    {
        due[(dueMs, name.Token)] = name;
        Arm();
    }

    public void Remove(ActivationReminders name, long dueMs)
    {
        if (due.Remove((dueMs, name.Token)))
            Arm();
    }

    private void Check()
    {
        long now = loop.Time.GetUtcNow().ToUnixTimeMilliseconds();
        while (due.Count > 0 && due.First() is { Key.DueMs: var at } first && at <= now)
        {
            due.Remove(first.Key);
            first.Value.RemindIfDue(now);
        }

        Arm();
    }

    private void Arm()
    {
        if (due.Count == 0)
        {
            timer.Cancel();
            return;
        }

        long wait = due.First().Key.DueMs - loop.Time.GetUtcNow().ToUnixTimeMilliseconds();
        timer.Arm(TimeSpan.FromMilliseconds(Math.Clamp(wait, 0, (long)LongestWait.TotalMilliseconds)));
    }
}
