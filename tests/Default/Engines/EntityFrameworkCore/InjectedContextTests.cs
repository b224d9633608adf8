using Microsoft.EntityFrameworkCore;
using Paxtor.Testing;

namespace Paxtor.EntityFrameworkCore.Tests;

public sealed class InjectedContextTests
{
    [Fact]
    public async Task ActorThatInjectsAContext_IsOnlyAWarning()
    {
        await using TestCluster cluster = new();
        TestLog log = new();
        await cluster.StartNodeAsync("a", static o => o.Processes.Add<Stale>().Add<Fresh>(), log);
        string warning = Assert.Single(log.Lines, static l => l.Contains("DbContext", StringComparison.Ordinal));
        Assert.Matches("^Warning: .* stale injects .*IDbContextFactory<Shop>", warning);
    }

    [Process("stale")]
    public sealed record Stale(Shop? Shop = null);

    [Process("fresh")]
    public sealed record Fresh(IDbContextFactory<Shop>? Shops = null);
}
