namespace Paxtor.Dashboard.Tests;

/// <summary>The contract of <see cref="Cart"/>.</summary>
[ProcessContract("cart.v1")]
public interface ICart
{
    /// <summary>Adds something, and returns how much there is.</summary>
    ValueTask<int> AddAsync(int count);
}

/// <summary>A process that the first call of its name starts.</summary>
[Process("cart.v1")]
public sealed class Cart : ICart
{
    private int things;

    public ValueTask<int> AddAsync(int count) => new(things += count);
}

/// <summary>The contract of <see cref="Order"/>.</summary>
[ProcessContract("order.v1")]
public interface IOrder
{
    /// <summary>Returns the node on which the order is.</summary>
    ValueTask<string> WhereAsync();
}

/// <summary>A process that runs again whenever it has ended.</summary>
[Process("order.v1")]
public sealed class Order(ProcessContext context) : IOrder
{
    public ValueTask<string> WhereAsync() => new(context.Self.Node);
}

/// <summary>The contract of <see cref="WishList"/>.</summary>
[ProcessContract("wishes.v1")]
public interface IWishList
{
    /// <summary>Saves a wish, with a reminder of the same name.</summary>
    ValueTask AddAsync(string wish);
}

/// <summary>A process with a state and reminders.</summary>
[Process("wishes.v1")]
public sealed class WishList(DurableState<Wishes> state, ProcessContext context) : IWishList, IReminderHandler
{
    public async ValueTask AddAsync(string wish)
    {
        await context.RemindAsync(wish, Schedule.In(TimeSpan.FromDays(30.5)));
        await state.SaveAsync(new Wishes(long.MaxValue, [.. state.Value?.Items ?? [], wish]));
    }

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) => default;
}

/// <summary>The state of <see cref="WishList"/>. JavaScript's numbers cannot hold its id.</summary>
public sealed record Wishes(long Id, string[] Items);
