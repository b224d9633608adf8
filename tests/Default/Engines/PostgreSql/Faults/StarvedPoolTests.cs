using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Tests nodes whose applications block every thread of the pool for longer than the TTL.</summary>
public sealed class StarvedPoolTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Fact]
    [Trait("Run", "Full")]
    public Task StandbyBlocked_PassesTheSingletonOn() =>
        StuckStandby.PassesOnAndReturnsAsync($"Host=127.0.0.1;Port={server.Port};Username=postgres");

    /// <summary>The nodes wait for each other's lock, which needs their watches, and they need new connections.</summary>
    [Theory]
    [Trait("Run", "Long")]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task PoolsBlocked_LocksAreKeptAndHandedOver_AlsoAfterARestartOfTheServer(string host)
    {
        string database = $"Host={host};Port={server.Port};Username=postgres";
        await using ChildProcess first = ChildProcess.Start(
            "TestWorker",
            "starved",
            $"a@{host}",
            database,
            "none",
            "20"
        );
        await using ChildProcess second = ChildProcess.Start(
            "TestWorker",
            "starved",
            $"b@{host}",
            database,
            "none",
            "20"
        );
        ChildProcess[] nodes = [first, second];
        foreach (ChildProcess node in nodes)
            Assert.StartsWith("ACQUIRED ", await node.LineAsync(), StringComparison.Ordinal);
        server.Kill();
        server.Start();
        foreach (ChildProcess node in nodes)
            Assert.StartsWith("KEPT ", await node.LineAsync(), StringComparison.Ordinal);
    }
}
