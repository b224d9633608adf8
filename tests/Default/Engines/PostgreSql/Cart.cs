using System.Collections.Immutable;

namespace Paxtor.PostgreSql.Tests;

[ProcessContract("cart.v1")]
public interface ICart
{
    ValueTask<int> AddAsync(string item);

    ValueTask LeaveAsync();
}

public sealed record CartState(ImmutableArray<string> Items);

[Process("cart.v1")]
public sealed class Cart(DurableState<CartState> state, ProcessContext context) : ICart
{
    public async ValueTask<int> AddAsync(string item)
    {
        await state.SaveAsync(new CartState((state.Value?.Items ?? []).Add(item)));
        return state.Value!.Items.Length;
    }

    public ValueTask LeaveAsync()
    {
        context.Exit();
        return ValueTask.CompletedTask;
    }
}
