using System.Transactions;
using Npgsql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests;

/// <summary>The table, the settings of the database, and a whole node.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlStateStoreTests(PostgreSqlServer server)
{
    [Fact]
    public async Task FirstUse_ByManyNodesAtOnce_MakesOneTable()
    {
        await server.ExecuteAsync("CREATE SCHEMA shop");
        PostgreSqlStateStore[] stores =
        [
            .. Enumerable
                .Range(0, 8)
                .Select(_ => new PostgreSqlStateStore(server.ConnectionString) { Table = "shop.Carts" }),
        ];
        string[] ids = await Task.WhenAll(stores.Select(static s => s.GetIdAsync().AsTask()));
        Assert.Single(ids.Distinct(StringComparer.Ordinal));
        foreach (PostgreSqlStateStore store in stores)
            store.Dispose();
        using PostgreSqlStateStore other = new(server.ConnectionString) { Table = "shop.other" };
        Assert.NotEqual(ids[0], await other.GetIdAsync());
    }

    [Fact]
    public async Task UserWhoMayNotCreateTheTable_GetsTheStatement()
    {
        await server.ExecuteAsync("CREATE ROLE clerk LOGIN; REVOKE CREATE ON SCHEMA public FROM public");
        using PostgreSqlStateStore store = new(PostgreSqlServer.ConnectionStringOf(server.Port, "clerk"))
        {
            Table = "clerks",
        };
        StateStoreException error = await Assert.ThrowsAsync<StateStoreException>(async () => await store.GetIdAsync());
        string statement = error.Message[error.Message.IndexOf("CREATE TABLE", StringComparison.Ordinal)..];
        await server.ExecuteAsync($"{statement} GRANT SELECT, INSERT, UPDATE ON clerks TO clerk");
        Assert.NotEmpty(await store.GetIdAsync());
        Assert.NotNull(await store.OpenAsync("ada", 1));
        Assert.True(await store.SaveAsync("ada", 1, 1, new byte[] { 1 }));
    }

    [Fact]
    public async Task UserWithAsynchronousCommits_IsRefused()
    {
        await server.ExecuteAsync("CREATE ROLE hasty LOGIN SUPERUSER; ALTER ROLE hasty SET synchronous_commit = off");
        string connection = PostgreSqlServer.ConnectionStringOf(server.Port, "hasty");
        using PostgreSqlStateStore store = new(connection);
        StateStoreException error = await Assert.ThrowsAsync<StateStoreException>(async () => await store.GetIdAsync());
        Assert.Contains("synchronous_commit = off", error.Message, StringComparison.Ordinal);
        await server.ExecuteAsync("ALTER ROLE hasty SET synchronous_commit = on");
        using PostgreSqlStateStore restarted = new(connection);
        Assert.NotEmpty(await restarted.GetIdAsync());
    }

    [Fact]
    public async Task TransactionOfTheApplication_DoesNotContainTheSave()
    {
        using PostgreSqlStateStore store = new(server.ConnectionString);
        await store.GetIdAsync();
        await store.OpenAsync("scope", 1);
        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await server.ExecuteAsync("CREATE TABLE undone (id int)");
            Assert.True(await store.SaveAsync("scope", 1, 1, new byte[] { 1 }));
        }

        Assert.Equal(DBNull.Value, await server.ExecuteAsync("SELECT to_regclass('undone')::text"));
        Assert.Equal(1, (await store.OpenAsync("scope", 1))!.Number);
    }

    [Fact]
    public async Task LargeCart_OutlivesItsProcess_AndItsNode()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(server.ConnectionString);
        using TempFolder data = new();
        string large = new('x', 1 << 20);
        await using (PaxtorNode node = await StartAsync(source, data.Path))
        {
            ICart cart = node.Names.Get<ICart>("ada");
            Assert.Equal(1, await cart.AddAsync(large));
            await cart.LeaveAsync();
            Assert.Equal(2, await cart.AddAsync("apples"));
        }

        await using (PaxtorNode node = await StartAsync(source, data.Path))
            Assert.Equal(3, await node.Names.Get<ICart>("ada").AddAsync("pears"));
        Assert.Equal(
            3L,
            await server.ExecuteAsync("""SELECT number FROM paxtor_state WHERE name = '("cart.v1", "ada")'""")
        );
    }

    private static Task<PaxtorNode> StartAsync(NpgsqlDataSource source, string data)
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            DataDirectory = data,
        }.Patient();
        options.Processes.Add<Cart>(o => o.StateStore = new PostgreSqlStateStore(source));
        return PaxtorNode.StartAsync(options);
    }
}
