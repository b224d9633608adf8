namespace Paxtor.Workers;

/// <summary>A process whose state outlives it.</summary>
[ProcessContract("jar")]
public interface IJar
{
    /// <summary>Adds coins, and returns how many there are.</summary>
    ValueTask<int> AddAsync(int coins);

    /// <summary>Sets a reminder for each week.</summary>
    ValueTask PlanAsync();

    ValueTask ExitAsync();
}

/// <summary>The state of a <see cref="Jar"/>.</summary>
public sealed record JarState(int Coins, string Owner);

/// <inheritdoc cref="IJar"/>
[Process("jar.v1")]
public sealed class Jar(DurableState<JarState> state, ProcessContext context) : IJar, IReminderHandler
{
    public async ValueTask<int> AddAsync(int coins)
    {
        JarState now = state.Value ?? new JarState(0, "nobody");
        await state.SaveAsync(now with { Coins = now.Coins + coins });
        return now.Coins + coins;
    }

    public ValueTask PlanAsync() => context.RemindAsync("weekly", Schedule.Every(TimeSpan.FromDays(7)));

    public async ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) => await AddAsync(1);

    public ValueTask ExitAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }
}
