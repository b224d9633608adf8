using System.Collections.Immutable;
using Paxtor;

namespace App._1;

[ProcessContract("cart.v1")]
public interface ICart
{
    ValueTask<CartView> AddAsync(string item, int count, CancellationToken cancellationToken = default);

    ValueTask<CartView> ViewAsync();
}

/// <summary>The items of a cart, and the node that the cart runs on.</summary>
public sealed record CartView(IReadOnlyDictionary<string, int> Items, string Node);

/// <summary>What a cart keeps.</summary>
public sealed record CartState(ImmutableDictionary<string, int> Items);

/// <summary>
/// The cart of one customer. It handles one call at a time, so it needs no lock. The cluster keeps its state: when its
/// node dies, the next call starts it on another node, with the same items.
/// </summary>
[Process("cart.v1")]
public sealed class Cart(DurableState<CartState> state, ProcessContext context) : ICart
{
    private ImmutableDictionary<string, int> Items => state.Value?.Items ?? ImmutableDictionary<string, int>.Empty;

    public async ValueTask<CartView> AddAsync(string item, int count, CancellationToken cancellationToken)
    {
        // Pass the token to your own I/O. It is cancelled when the caller gives up, or the cart must stop.
        cancellationToken.ThrowIfCancellationRequested();
        await state.SaveAsync(new CartState(Items.SetItem(item, Items.GetValueOrDefault(item) + count)));
        return await ViewAsync();
    }

    public ValueTask<CartView> ViewAsync() => new(new CartView(Items, context.Self.Node));
}
