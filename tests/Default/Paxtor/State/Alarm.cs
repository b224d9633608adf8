using System.Collections.Concurrent;

namespace Paxtor.Tests.State;

[ProcessContract("alarm")]
public interface IAlarm
{
    ValueTask EveryAsync(string name, TimeSpan span);

    ValueTask InAsync(string name, TimeSpan span);

    ValueTask ForgetAsync(string name);

    /// <summary>Sets a reminder, and removes it in the same call after its due time.</summary>
    ValueTask ForgetLateAsync(string name, TimeSpan span);

    /// <summary>Ends the process.</summary>
    ValueTask RestAsync();

    /// <summary>How many reminders the state has counted.</summary>
    ValueTask<int> CountAsync();
}

public sealed record AlarmState(int Count);

/// <summary>A named process that counts its reminders. It rests after each.</summary>
[Process("alarm.v1")]
public sealed class Alarm([StartArgument] string key, DurableState<AlarmState> state, ProcessContext context)
    : IAlarm,
        IReminderHandler
{
    /// <summary>The reminders that were handled, by the key of the process.</summary>
    public static ConcurrentDictionary<string, List<Reminder>> Handled { get; } = [];

    public ValueTask EveryAsync(string name, TimeSpan span) => context.RemindAsync(name, Schedule.Every(span));

    public ValueTask InAsync(string name, TimeSpan span) => context.RemindAsync(name, Schedule.In(span));

    public ValueTask ForgetAsync(string name) => context.ForgetAsync(name);

    public async ValueTask ForgetLateAsync(string name, TimeSpan span)
    {
        await InAsync(name, span);
        await Task.Delay(span * 2, context.Time);
        await context.ForgetAsync(name);
    }

    public ValueTask<int> CountAsync() => new(state.Value?.Count ?? 0);

    public ValueTask RestAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }

    public async ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken)
    {
        List<Reminder> handled = Handled.GetOrAdd(key, static _ => []);
        handled.Add(reminder);
        if (reminder.Name == "fails" || (reminder.Name == "throws" && handled.Count < 3))
            throw new InvalidOperationException("not yet");
        if (reminder.Name == "counts")
            await state.SaveAsync(new AlarmState((state.Value?.Count ?? 0) + 1), reminder);
        if (reminder.Name != "stays")
            context.Exit();
    }
}
