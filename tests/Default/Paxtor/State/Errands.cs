using System.Collections.Concurrent;

namespace Paxtor.Tests.State;

[ProcessContract("errands")]
public interface IErrands
{
    /// <summary>Runs <see cref="ErrandsScript.OnCall"/>.</summary>
    ValueTask CallAsync();

    /// <summary>The same as a one-way message.</summary>
    [OneWay]
    ValueTask SendAsync();
}

/// <summary>What an <see cref="Errands"/> does, and the reminders that it got.</summary>
public sealed class ErrandsScript
{
    public static ConcurrentDictionary<string, ErrandsScript> All { get; } = [];

    public Func<ProcessContext, ValueTask> OnStart { get; set; } = static _ => default;

    public Func<ProcessContext, ValueTask> OnCall { get; set; } = static _ => default;

    public Func<Errands, Reminder, ValueTask> OnReminder { get; set; } = static (_, _) => default;

    public List<(Reminder Reminder, DateTimeOffset At)> Got { get; } = [];

    public int Starts { get; set; }

    /// <summary>The activation that has started last.</summary>
    public Errands? Latest { get; set; }
}

/// <summary>A named process that follows the script of its key.</summary>
[Process("errands.v1")]
public sealed class Errands([StartArgument] string key, DurableState<string> state, ProcessContext context)
    : IErrands,
        IProcessStart,
        IReminderHandler
{
    private readonly ErrandsScript script = ErrandsScript.All[key];

    public DurableState<string> State => state;

    public ProcessContext Context => context;

    public ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        script.Starts++;
        script.Latest = this;
        return script.OnStart(context);
    }

    public ValueTask CallAsync() => script.OnCall(context);

    public ValueTask SendAsync() => CallAsync();

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken)
    {
        script.Got.Add((reminder, context.Time.GetUtcNow()));
        return script.OnReminder(this, reminder);
    }
}
