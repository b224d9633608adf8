using Paxtor;
using Paxtor.Testing;

namespace Samples.Tests;

public sealed class QuickStartTests
{
    [Fact]
    public async Task OnlyOneNode_OwnsTheReport()
    {
        await using TestCluster cluster = new();
        PaxtorNode first = await cluster.StartNodeAsync("first");
        PaxtorNode second = await cluster.StartNodeAsync("second");

        await using LockHandle held = await first.Locks.AcquireAsync("nightly-report");
        Assert.Null(await second.Locks.TryAcquireAsync("nightly-report"));

        cluster.Kill("first");
        await using LockHandle next = await second.Locks.AcquireAsync("nightly-report");
        Assert.False(held.IsHeld);
        Assert.True(next.Token > held.Token);
    }
}
