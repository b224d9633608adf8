using Microsoft.Extensions.Hosting;

namespace Paxtor.Fixtures;

[ProcessContract("greeter.v1")]
public interface IGreeter
{
    ValueTask<string> GreetAsync();
}

/// <summary>The process of permanent names. Its node has stopped, so they have no process.</summary>
[Process("greeter.v1")]
public sealed class Greeter([StartArgument] string text, [StartArgument] int number) : IGreeter
{
    public ValueTask<string> GreetAsync() => ValueTask.FromResult($"{text} {number}");
}

/// <summary>The process of the names that are still claimed, by the node that holds the locks.</summary>
[Process("keeper.v1")]
public sealed class Keeper : IGreeter
{
    public ValueTask<string> GreetAsync() => ValueTask.FromResult("kept");
}

public sealed record Basket(string Item, int Count);

[ProcessContract("cart.v1")]
public interface ICart
{
    ValueTask<Basket?> ReadAsync();

    ValueTask SaveAsync(Basket next);

    ValueTask RemindAsync();

    ValueTask DeleteAsync();
}

/// <summary>Has its state in the quorum.</summary>
[Process("cart.v1", StateVersion = 3)]
public sealed class Cart(DurableState<Basket> state, ProcessContext context) : ICart, IReminderHandler
{
    public ValueTask<Basket?> ReadAsync() => ValueTask.FromResult(state.Value);

    public ValueTask SaveAsync(Basket next) => state.SaveAsync(next);

    public async ValueTask RemindAsync()
    {
        await context.RemindAsync("cron", Schedule.Cron("0 7 29 2 *", "Europe/Berlin"));
        await context.RemindAsync("every", Schedule.Every(TimeSpan.FromDays(1000)));
        await context.RemindAsync("once", Schedule.At(new DateTimeOffset(2100, 1, 2, 3, 4, 5, TimeSpan.Zero)));
    }

    public ValueTask DeleteAsync() => state.DeleteAsync();

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) => ValueTask.CompletedTask;
}

[ProcessContract("ledger.v1")]
public interface ILedger
{
    ValueTask<Basket?> ReadAsync();

    ValueTask SaveAsync(Basket next);
}

/// <summary>Has its state in PostgreSQL.</summary>
[Process("ledger.v1", StateVersion = 2)]
public sealed class Ledger(DurableState<Basket> state) : ILedger
{
    public ValueTask<Basket?> ReadAsync() => ValueTask.FromResult(state.Value);

    public ValueTask SaveAsync(Basket next) => state.SaveAsync(next);
}

/// <summary>A singleton with a schedule and a state. Each run reports the state that it has found.</summary>
public sealed class Report(DurableState<Basket> state, Action<Basket?> found) : BackgroundService
{
    public static Basket Saved { get; } = new("report", 1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        found(state.Value);
        await state.SaveAsync(Saved);
    }
}

[ProcessContract("alarm.v1")]
public interface IAlarm
{
    ValueTask SetAsync();
}

/// <summary>Has a reminder that is due at once, and always fails.</summary>
[Process("alarm.v1")]
public sealed class Alarm(ProcessContext context) : IAlarm, IReminderHandler
{
    public async ValueTask SetAsync() => await context.RemindAsync("ring", Schedule.At(DateTimeOffset.UtcNow));

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        throw new InvalidOperationException("The bell is broken.");
}

[ProcessContract("follower.v1")]
public interface IFollower
{
    ValueTask FollowAsync(ICart cart);
}

/// <summary>Has a reference to a cart as its state, and saves each message of a topic in that cart.</summary>
[Process("follower.v1")]
public sealed class Follower(DurableState<ICart> followed) : IFollower, IPaxtorTopicHandler<Basket>
{
    public const string Key = "follower";
    public const string Topic = "offers";

    public static void Declare(PaxtorOptions options) =>
        options.Processes.Add<Cart>().Add<Follower>().AddPaxtorTopic<Basket>("baskets.v1");

    public ValueTask FollowAsync(ICart cart) => followed.SaveAsync(cart);

    public ValueTask OnTopicMessageAsync(PaxtorTopicMessage<Basket> message, CancellationToken cancellationToken) =>
        message.IsGap ? ValueTask.CompletedTask : followed.Value!.SaveAsync(message.Value);
}
