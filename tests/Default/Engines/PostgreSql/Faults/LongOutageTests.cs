using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>Tests three nodes under load whose server or network fails for longer than a TTL.</summary>
[Trait("Run", "Long")]
public sealed class LongOutageTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    [Theory]
    [InlineData("swallowed")]
    [InlineData("refused")]
    public async Task OneNodeCutOff_LosesItsLocksBeforeOthersGetThem_AndReturns(string how)
    {
        using FaultyLink link = new(server.Port);
        await using Workload load = new();
        await load.StartAsync(
            [link.ConnectionString, server.ConnectionString, server.ConnectionString],
            Deadlines.Expiring
        );
        if (how == "refused")
            link.Refuse();
        else
            link.Swallow();
        await Wait.UntilAsync(async () =>
            (await HolderAsync(load.Nodes[1], load.Kept[0].Key) ?? load.Nodes[0].Name) != load.Nodes[0].Name
        );
        Assert.False(load.Kept[0].IsHeld);
        await load.ProgressAsync(load.Nodes[1], load.Nodes[2]);
        link.Heal();
        await load.CheckAsync();
    }

    [Theory]
    [InlineData("paused")]
    [InlineData("killed")]
    public async Task ServerAway_AllLocksAreLost_AndAllNodesReturn(string how)
    {
        await using Workload load = new();
        await load.StartAsync(
            [server.ConnectionString, server.ConnectionString, server.ConnectionString],
            Deadlines.Expiring
        );
        if (how == "paused")
        {
            using (server.Pause())
                await load.UntilLostAsync(load.Kept);
        }
        else
        {
            server.Kill();
            await load.UntilLostAsync(load.Kept);
            server.Start();
        }

        await load.CheckAsync();
    }

    private static async Task<string?> HolderAsync(PaxtorNode asked, LockKey key) =>
        (await Wait.RetryAsync(() => asked.Locks.WhereIsAsync(key), static e => e is QuorumUnavailableException))?.Node;
}
