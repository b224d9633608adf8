using Microsoft.Extensions.Hosting;
using Paxtor;

namespace Shop;

[ProcessContract("cart.v1")]
public interface ICart
{
    ValueTask<int> AddAsync();
}

public sealed class Cart : ICart
{
    private int items;

    public ValueTask<int> AddAsync() => new(++items);
}

public sealed class Nightly : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
}

public static class Prices
{
    public static int Double(int price) => 2 * price;

    public static Task<int> DoubleAsync(int price) => Task.FromResult(2 * price);

    public static ValueTask<int> DoubleSoonAsync(int price) => new(2 * price);
}
