using Npgsql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Nodes;

/// <summary>Tests the fence table and the state store in the database of the engine, on the application's data source.</summary>
[Collection(nameof(EngineServer))]
[Trait("Run", "Full")]
public sealed class BesideTheEngineTests(PostgreSqlServer server)
{
    [Fact]
    public async Task Fence_RefusesTheFormerOwner()
    {
        string database = await server.CreateDatabaseAsync();
        await server.ExecuteAsync(database, "CREATE TABLE bills AS SELECT 1 AS id, 0::bigint AS token");
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(EngineServer.At(server.Port, database));
        await using EngineNodes nodes = new();
        PaxtorNode a = await nodes.StartAsync("a", new PostgreSqlEngineOptions { DataSource = source });
        PaxtorNode b = await nodes.StartAsync("b", new PostgreSqlEngineOptions { DataSource = source });
        LockFence former;
        await using (LockHandle first = await a.Locks.AcquireAsync("bill", Wait.Limit))
        {
            former = new LockFence(first.Key, first.Token);
            await GuardAsync(source, former);
        }

        await using LockHandle second = await b.Locks.AcquireAsync("bill", Wait.Limit);
        await GuardAsync(source, LockFence.Parse(new LockFence(second.Key, second.Token).ToString()));
        StaleTokenException stale = await Assert.ThrowsAsync<StaleTokenException>(() => GuardAsync(source, former));
        Assert.Equal(former.Token, stale.Token);

        await using NpgsqlConnection connection = await source.OpenConnectionAsync();
        await using NpgsqlCommand update = new("UPDATE bills SET token = @token WHERE token <= @token", connection);
        Assert.Equal(1, await update.ExecuteNonQueryAsync(second));
        Assert.Equal(second.Token, await server.ExecuteAsync(database, "SELECT token FROM bills"));
    }

    [Fact]
    public async Task LargeState_InTheStateStore_OutlivesItsNode()
    {
        string database = await server.CreateDatabaseAsync();
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(EngineServer.At(server.Port, database));
        for (int count = 1; count <= 2; count++)
        {
            PaxtorOptions options = new PaxtorOptions { Name = $"n{count}@127.0.0.1" }
                .Patient()
                .UsePostgreSql(source);
            options.Processes.Add<Cart>(o => o.StateStore = new PostgreSqlStateStore(source));
            await using PaxtorNode node = await PaxtorNode.StartAsync(options);
            ICart cart = node.Names.Get<ICart>("ada", Deadlines.PatientCalls);
            Assert.Equal(count, await cart.AddAsync(new string('x', 1 << 20)));
        }

        Assert.Equal(2L, await server.ExecuteAsync(database, "SELECT max(number) FROM paxtor_state"));
    }

    private static async Task GuardAsync(NpgsqlDataSource source, LockFence fence)
    {
        await using NpgsqlConnection connection = await source.OpenConnectionAsync();
        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
        await transaction.GuardAsync(fence);
        await transaction.CommitAsync();
    }
}
