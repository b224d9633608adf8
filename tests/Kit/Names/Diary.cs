using System.Collections.Immutable;

namespace Paxtor.Tests.Names;

[ProcessContract("diary")]
public interface IDiary
{
    /// <summary>Saves a line, and returns the pid of the process.</summary>
    ValueTask<Pid> WriteAsync(string line);

    ValueTask<ImmutableArray<string>> ReadAsync();

    /// <summary>Sets a reminder that writes a line, and ends the process.</summary>
    ValueTask RemindAsync(TimeSpan after);

    /// <summary>Saves a line together with a yearly reminder of that name, and returns all reminders.</summary>
    ValueTask<IReadOnlyList<ReminderInfo>> PlanAsync(string line);

    ValueTask DeleteAsync();
}

public sealed record DiaryPages(ImmutableArray<string> Lines);

/// <summary>A named process with a state and reminders.</summary>
[Process("diary")]
public sealed class Diary(DurableState<DiaryPages> pages, ProcessContext context)
    : IDiary,
        IReminderHandler,
        IPaxtorTopicHandler<string>
{
    private ImmutableArray<string> Lines => pages.Value?.Lines ?? [];

    public async ValueTask<Pid> WriteAsync(string line)
    {
        await pages.SaveAsync(new DiaryPages(Lines.Add(line)));
        return context.Self;
    }

    public ValueTask<ImmutableArray<string>> ReadAsync() => new(Lines);

    public async ValueTask RemindAsync(TimeSpan after)
    {
        await context.RemindAsync("write", Schedule.In(after));
        context.Exit();
    }

    public async ValueTask<IReadOnlyList<ReminderInfo>> PlanAsync(string line)
    {
        Schedule yearly = Schedule.Every(TimeSpan.FromDays(365));
        await pages.SaveWithRemindersAsync(new DiaryPages(Lines.Add(line)), ReminderChange.Set(line, yearly));
        return context.GetReminders();
    }

    public ValueTask DeleteAsync() => pages.DeleteAsync();

    public async ValueTask OnTopicMessageAsync(
        PaxtorTopicMessage<string> message,
        CancellationToken cancellationToken
    ) => await WriteAsync($"{message}");

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        pages.SaveAsync(new DiaryPages(Lines.Add(reminder.Name)), reminder);
}
