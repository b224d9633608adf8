using System.Diagnostics;
using Npgsql;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>When and how a node opens another connection.</summary>
[Trait("Run", "Full")]
public sealed class NewConnectionTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private readonly string schema = EngineServer.NewName("s");

    [Fact]
    public async Task History_IsNotCheckedOnAnOldConnection_WhichMayLeadToAFormerPrimary()
    {
        using FaultyLink link = new(server.Port);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        await StartAsync(nodes, new() { ConnectionString = link.ConnectionString });
        await server.UntilConnectedAsync();
        using PostgreSqlServer next = PostgreSqlServer.CopyOf(server.Port);
        link.Redirect(next.Port);
        await server.ExecuteAsync($"UPDATE {schema}.paxtor_head SET started = started - interval '1 day'");

        await Wait.UntilAsync(async () => await IsOpenedAsync(next) || await IsOpenedAsync(server));
        Assert.False(await IsOpenedAsync(server));

        async Task<bool> IsOpenedAsync(PostgreSqlServer one) =>
            await one.ExecuteAsync($"SELECT started = pg_postmaster_start_time() FROM {schema}.paxtor_head") is true;
    }

    [Fact]
    public async Task TokenLogin_ThatIsOnlyAsynchronous_Works()
    {
        await server.ExecuteAsync($"CREATE ROLE {schema} LOGIN SUPERUSER PASSWORD 'token'");
        string rules = Path.Combine(server.DataDirectory, "pg_hba.conf");
        await File.WriteAllTextAsync(rules, $"host all {schema} all password\n{await File.ReadAllTextAsync(rules)}");
        server.Stop();
        server.Start();
        await using NpgsqlDataSource source = new NpgsqlDataSourceBuilder(
            PostgreSqlServer.ConnectionStringOf(server.Port, schema)
        )
            .UsePasswordProvider(static _ => throw new NotSupportedException(), static (_, _) => new("token"))
            .Build();
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();

        Assert.True((await StartAsync(nodes, new() { DataSource = source })).Status.SessionValid);
    }

    [Fact]
    public async Task Primary_ThatNpgsqlRemembersAsOffline_IsTriedAgain()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(
            $"Host=127.0.0.1:{server.Port},127.0.0.1:{OwnPorts.Take()};Username=postgres;Host Recheck Seconds=3600"
        );
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        PaxtorNode node = await StartAsync(nodes, new() { DataSource = source });
        long before = await node.PairAsync("k");
        server.Kill();
        await Wait.UntilAsync(() => !node.Status.HasQuorum);
        await Assert.ThrowsAnyAsync<NpgsqlException>(async () =>
        {
            await using NpgsqlCommand command = source.CreateCommand("SELECT 1");
            await command.ExecuteScalarAsync();
        });
        server.Start();

        Assert.True(await node.PairAsync("k") > before);
    }

    [Fact]
    public async Task Server_ThatAcceptsConnectionsAndFailsCalls_IsNotFlooded()
    {
        using FaultyLink link = new(server.Port);
        await using EngineNodes nodes = EngineNodes.WithDefaultTimeouts();
        await StartAsync(nodes, new() { ConnectionString = link.ConnectionString });
        (long begun, int before) = (Stopwatch.GetTimestamp(), link.Accepted);
        await server.ExecuteAsync(
            $"""
            DROP FUNCTION {schema}.paxtor_poll;
            CREATE FUNCTION {schema}.paxtor_poll(bigint, bigint, bigint, integer, boolean) RETURNS void
            LANGUAGE plpgsql AS $$ BEGIN RAISE 'broken'; END $$
            """
        );

        // The pauses between 20 attempts of one connection add up to 7 s at least. A stall only adds to them.
        await Wait.UntilAsync(() => link.Accepted >= before + 40);
        Assert.InRange(Stopwatch.GetElapsedTime(begun).TotalSeconds, 4, double.MaxValue);
    }

    private async Task<PaxtorNode> StartAsync(EngineNodes nodes, PostgreSqlEngineOptions engine)
    {
        engine.Schema = schema;
        PaxtorNode node = await nodes.StartAsync("a", engine);
        await node.PairAsync("first");
        return node;
    }
}
