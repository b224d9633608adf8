namespace Paxtor.Testing.Tests.Runs.Stuck;

[ProcessContract("alarm")]
internal interface IAlarm
{
    ValueTask SetAsync(bool reminds);
}

/// <summary>An actor that can have a reminder each second.</summary>
[Process("alarm")]
internal sealed class Alarm(ProcessContext context) : IAlarm, IReminderHandler
{
    public ValueTask SetAsync(bool reminds) =>
        reminds ? context.RemindAsync("ring", Schedule.Every(TimeSpan.FromSeconds(1))) : default;

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) => default;
}
