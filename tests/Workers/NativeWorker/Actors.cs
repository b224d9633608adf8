using System.Collections.Immutable;
using Paxtor;

namespace NativeWorker;

[ProcessContract("shop")]
public interface IShop
{
    /// <summary>Returns the key, and the state as this node writes it.</summary>
    ValueTask<string> ShowAsync();

    ValueTask<Order?> SwapAsync(Order order);

    ValueTask SaveHiddenDataAsync();

    ValueTask<int?> CountAsync(ImmutableList<string> items, Size? size, DateOnly[] days);

    IAsyncEnumerable<Line> ListAsync();
}

// The test is about a state that is mutable and loses data.
#pragma warning disable PAX040
[Process("shop")]
public sealed class Shop([StartArgument] Customer customer, DurableState<Order> state, ILogger<Shop> log) : IShop
#pragma warning restore PAX040
{
    public ValueTask<string> ShowAsync() =>
        new(
            $"{LockKey.From(customer)} {Checks.Json(state.Value)} {state.Value?.Prices.ContainsKey("TEA")} {log.IsEnabled(LogLevel.Error)}"
        );

    public async ValueTask<Order?> SwapAsync(Order order)
    {
        Order? before = state.Value;
        await state.SaveAsync(order);
        return before;
    }

    public ValueTask SaveHiddenDataAsync()
    {
        Basket basket = new();
        basket.Hide(5);
        return state.SaveAsync(new Order("", null, basket));
    }

    public ValueTask<int?> CountAsync(ImmutableList<string> items, Size? size, DateOnly[] days) =>
        new(size is null ? null : items.Count + days.Length);

    public IAsyncEnumerable<Line> ListAsync() => state.Value!.Basket.Lines.ToAsyncEnumerable();
}

[ProcessContract("cell")]
public interface ICell<T>
{
    /// <summary>Saves the value when a reminder comes. Returns the one before.</summary>
    ValueTask<T?> SwapAsync(T value);

    ValueTask<T?> GetAsync();
}

[Process("cell")]
public sealed class Cell<T>([StartArgument] (int, Size) key, DurableState<T> state, ProcessContext context)
    : ICell<T>,
        IReminderHandler
{
    private T? next;

    public async ValueTask<T?> SwapAsync(T value)
    {
        next = value;
        await context.RemindAsync($"save {key}", Schedule.In(TimeSpan.FromMilliseconds(1)));
        return state.Value;
    }

    public ValueTask<T?> GetAsync() => new(state.Value);

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) =>
        state.SaveAsync(next!, reminder);
}

[ProcessContract("profile")]
public interface IProfile
{
    ValueTask<string> TouchAsync();
}

[Process("profile", StateVersion = 1)]
public sealed class OldProfile(DurableState<Profile1> state) : IProfile
{
    public async ValueTask<string> TouchAsync()
    {
        await state.SaveAsync(new Profile1("ada") { Dropped = "gone" });
        return Checks.Json(state.Value);
    }
}

[Process("profile", StateVersion = 2)]
public sealed class NewProfile(DurableState<Profile2> state) : IProfile
{
    public ValueTask<string> TouchAsync() => new(Checks.Json(state.Value));
}

[ProcessContract("lines")]
public interface ILines
{
    ValueTask<ImmutableDictionary<Line, long>> RaiseAsync();
}

[Process("lines")]
public sealed class NotedLines(DurableState<ImmutableList<NotedLine>> state) : ILines
{
    public async ValueTask<ImmutableDictionary<Line, long>> RaiseAsync()
    {
        await state.SaveAsync([new("tea", 1, "green")]);
        return ImmutableDictionary<Line, long>.Empty.Add(new Line("tea"), 1);
    }
}

/// <summary>The version that a rollback returns to.</summary>
[Process("lines")]
public sealed class Lines(DurableState<ImmutableList<Line>> state) : ILines
{
    public async ValueTask<ImmutableDictionary<Line, long>> RaiseAsync()
    {
        await state.SaveAsync(state.Value!.ConvertAll(static l => l with { Count = l.Count + 1 }));
        return state.Value!.ToImmutableDictionary(static l => l, static _ => 1L);
    }
}

[ProcessContract("fans")]
public interface IFans
{
    /// <summary>Returns how often each shop was added. No context has that dictionary, or the contract.</summary>
    ValueTask<Dictionary<IShop, int>> AddAsync(IShop shop, Fan fan);
}

public sealed record Fan(ICell<long> Cell);

[Process("fans")]
public sealed class Fans(DurableState<ImmutableList<IShop>> state) : IFans
{
    public async ValueTask<Dictionary<IShop, int>> AddAsync(IShop shop, Fan fan)
    {
        await fan.Cell.GetAsync();
        await state.SaveAsync((state.Value ?? []).Add(shop));
        await state.Value![0].ShowAsync();
        return state.Value.CountBy(static s => s).ToDictionary();
    }
}

[ProcessContract]
public interface ISleeper
{
    ValueTask<string> DescribeAsync();

    Task SleepAsync(List<string> ballast);

    [AlwaysInterleave]
    [CallTimeout("3m")]
    ValueTask<string> PeekAsync(int value);

    /// <summary>Awaits a call to the actor with a pid.</summary>
    Task<string> AskAsync(Pid pid);
}

public sealed class Sleeper([StartArgument] Size size, [StartArgument] long? number, IProcesses processes) : ISleeper
{
    public static TaskCompletionSource Awake { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ValueTask<string> DescribeAsync() => new($"{size} {number}");

    public Task SleepAsync(List<string> ballast) => Awake.Task;

    public ValueTask<string> PeekAsync(int value) => new("");

    public async Task<string> AskAsync(Pid pid) => await processes.Get<ISleeper>(pid).DescribeAsync();
}

/// <summary>Answers one method with its own name and arguments.</summary>
public sealed class PeekFilter : IIncomingCallFilter
{
    public async ValueTask InvokeAsync(IncomingCallContext context)
    {
        await context.InvokeAsync();
        if (context.Method.IsDefined(typeof(AlwaysInterleaveAttribute), inherit: false))
            context.Result = $"{context.Method.Name} {context.Arguments[0]}";
    }
}

[Process("unlisted")]
public sealed class UnlistedActor(DurableState<ImmutableList<Unlisted>> state)
{
    public bool HasState => state.HasValue;
}

/// <summary>Counts its starts. Its state needs no context.</summary>
public sealed class Starts(DurableState<ImmutableList<Size>> state) : BackgroundService
{
    public static TaskCompletionSource<int> Count { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await state.SaveAsync((state.Value ?? []).Add(Size.Large));
        Count.SetResult(state.Value!.Count);
        await new TaskCompletionSource().Task.WaitAsync(stoppingToken);
    }
}

public sealed class Nightly : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
}
