using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Nodes;

[Trait("Run", "Full")]
[Collection(nameof(EngineServer))]
public sealed class LeaseTableTests(PostgreSqlServer server)
{
    private readonly string schema = EngineServer.NewName("s");

    private PostgreSqlEngineOptions Engine => new() { ConnectionString = server.ConnectionString, Schema = schema };

    [Fact]
    public async Task AmongManyNodes_FrequentRenewals_DoNotPutOffTheExpiryOfOthers()
    {
        await using EngineNodes nodes = new();
        PaxtorNode node = await nodes.StartAsync("a", Engine, static o =>
        {
            o.SessionRenewal = TimeSpan.FromSeconds(0.2);
            // The node also polls when its own lease seems to have expired.
            o.SessionTimeToLive = TimeSpan.FromMinutes(30);
        });
        await node.UntilSessionAsync();
        await AddLeasesAsync("generate_series(2, 41)", seconds: 3600);
        await Wait.UntilAsync(async () => (await node.GetVotersAsync())[0].Sessions > 40);

        await AddLeasesAsync("1", seconds: 1);
        await Wait.UntilAsync(async () => await TimeToLiveAsync(1) is null);
        Assert.Equal(3600, await TimeToLiveAsync(2));
    }

    [Fact]
    public async Task Pause_CoversTheLongestTimeToLive_AlsoOfANodeThatHasLeft()
    {
        await using EngineNodes nodes = new();
        PaxtorNode slow = await nodes.StartAsync("a", Engine, static o =>
            o.SessionTimeToLive = TimeSpan.FromMinutes(30)
        );
        await slow.UntilSessionAsync();
        await slow.DisposeAsync();
        await (await nodes.StartAsync("b", Engine)).UntilSessionAsync();

        await server.ExecuteAsync(
            $"UPDATE {schema}.paxtor_head SET revision = revision - 1, started = now(), history = 'other'"
        );
        await Wait.UntilAsync(async () => await TimeToLiveAsync(0) is not null);
        Assert.InRange((int)(await TimeToLiveAsync(0))!, 1800, 1900);
    }

    private Task<object?> AddLeasesAsync(string ids, int seconds) =>
        server.ExecuteAsync(
            $"INSERT INTO {schema}.paxtor_leases SELECT cluster, {ids}, 1, now(), {seconds} FROM {schema}.paxtor_head"
        );

    private Task<object?> TimeToLiveAsync(long id) =>
        server.ExecuteAsync($"SELECT ttl FROM {schema}.paxtor_leases WHERE id = {id}");
}
