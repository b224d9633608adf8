using Paxtor;
using Paxtor.Testing;

namespace Samples.Tests;

public sealed class CountersTests
{
    [Fact]
    public async Task AKey_HasOneCounter_WhereverItIsTyped()
    {
        await using TestCluster cluster = new();
        PaxtorNode[] nodes =
        [
            await cluster.StartNodeAsync("counters1", static options => options.Processes.Add<Counter>()),
            await cluster.StartNodeAsync("counters2", static options => options.Processes.Add<Counter>()),
        ];

        foreach (PaxtorNode node in nodes)
            await node.Names.Get<ICounter>("apples").IncrementAsync();

        Assert.Equal(3, (await nodes[0].Names.Get<ICounter>("apples").IncrementAsync()).Value);
        Assert.Equal(1, (await nodes[0].Names.Get<ICounter>("pears").IncrementAsync()).Value);
    }
}
