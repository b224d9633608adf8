using Paxtor.Tests.Processes.Remoting;
using Paxtor.Tests.Serialization;

namespace Paxtor.Tests.State;

[ProcessContract("turnstile")]
public interface ITurnstile
{
    /// <summary>Counts the orders, and returns the state as text.</summary>
    ValueTask<Dictionary<OrderId, string>> AddAsync(Dictionary<OrderId, int> orders);
}

public sealed record TurnstileState(int Count)
{
    public bool IsEmpty => Count == 0;
}

public sealed record MarkedTurnstileState(int Count, bool IsMarked = false)
{
    public Func<int> Broken => throw new InvalidOperationException($"{Count}");
}

[Process("turnstile")]
public sealed class Turnstile(DurableState<TurnstileState> state) : ITurnstile
{
    public async ValueTask<Dictionary<OrderId, string>> AddAsync(Dictionary<OrderId, int> orders)
    {
        await state.SaveAsync(new((state.Value?.Count ?? 0) + orders.Values.Sum()));
        return orders.ToDictionary(static o => o.Key, _ => $"{state.Value!.Count}");
    }
}

[Process("turnstile")]
public sealed class MarkedTurnstile(DurableState<MarkedTurnstileState> state) : ITurnstile
{
    public async ValueTask<Dictionary<OrderId, string>> AddAsync(Dictionary<OrderId, int> orders)
    {
        MarkedTurnstileState before = state.Value!;
        await state.SaveAsync(new(before.Count + orders.Values.Sum(), IsMarked: true));
        return orders.ToDictionary(static o => o.Key, _ => $"{state.Value!.Count} {before.IsMarked}");
    }
}

public sealed class RollbackTests
{
    [Fact]
    public async Task Deployment_IsRolledBackAndRepeated_WithoutAVersionOrALoss()
    {
        await using Nodes nodes = new();
        await nodes.AddAsync("a", configure: static o => o.Processes.AddClient<ITurnstile>("turnstile"));
        await DeployAsync<Turnstile>("b", "1");
        await DeployAsync<MarkedTurnstile>("c", "2 False");
        await DeployAsync<Turnstile>("d", "3");
        await DeployAsync<MarkedTurnstile>("e", "4 True");

        async Task DeployAsync<TActor>(string node, string expected)
            where TActor : class
        {
            await nodes.AddAsync(node, configure: static o => o.Processes.Add<TActor>());
            await Wait.UntilAsync(() => nodes["a"].Processes.Members.Any(m => m.Name == Nodes.NameOf(node)));
            ITurnstile turnstile = nodes["a"].Names.Get<ITurnstile>("ada");
            Assert.Equal(expected, (await turnstile.AddAsync(new() { [new(7)] = 1 }))[new(7)]);
            await nodes[node].DisposeAsync();
        }
    }
}
