using Npgsql;
using Paxtor.Fixtures;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Formats.Tests;

/// <summary>The tables of states and fences that a release has filled.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlTests(PostgreSqlServer server)
{
    [Theory]
    [MemberData(nameof(Fixture.LaterReleases), MemberType = typeof(Fixture))]
    public async Task States_AreRead_AndWrittenAsTheyWere(string release)
    {
        Fixture fixture = await LoadAsync(release);
        const string Rows = "SELECT string_agg(name || encode(record, 'hex'), E'\\n' ORDER BY name) FROM paxtor_state";
        object? rows = await server.ExecuteAsync(Rows);
        using TempFolder folder = new();
        using PostgreSqlStateStore store = new(server.ConnectionString);
        // The cluster has the id of the table, and its tokens must be above those of the rows.
        await using Cluster cluster = await Cluster.StartAsync(fixture.Unpack(folder));
        PaxtorNode reader = await cluster.JoinAsync("reader", o => o.Processes.Add<Ledger>(n => n.StateStore = store));

        for (int i = 0; i < fixture.Keys.Count; i++)
        {
            ILedger ledger = reader.Names.Get<ILedger>(fixture.Keys[i]);
            Assert.Equal(new Basket("coins", i), await ledger.ReadAsync());
            await ledger.SaveAsync(new Basket("coins", i));
        }

        Assert.Equal(rows, await server.ExecuteAsync(Rows));
        Assert.Equal(
            (long)fixture.Keys.Count,
            await server.ExecuteAsync(
                $"SELECT count(*) FROM paxtor_state WHERE number = 2 AND token > {fixture.LastToken}"
            )
        );
        using PostgreSqlStateStore other = new(server.ConnectionString) { Table = "created" };
        await other.GetIdAsync();
        Assert.Equal(await ColumnsAsync("paxtor_state"), await ColumnsAsync("created"));
    }

    [Theory]
    [MemberData(nameof(Fixture.LaterReleases), MemberType = typeof(Fixture))]
    public async Task Fences_RefuseEarlierTokens_AndAcceptTheirOwn(string release)
    {
        Fixture fixture = await LoadAsync(release);
        await using NpgsqlConnection connection = new(server.ConnectionString + ";Pooling=false");
        await connection.OpenAsync();

        for (int i = 0; i < fixture.Keys.Count; i++)
        {
            LockFence last = new(fixture.Keys[i], 100 + i);
            await using (NpgsqlTransaction stale = await connection.BeginTransactionAsync())
                await Assert.ThrowsAsync<StaleTokenException>(() => stale.GuardAsync(new LockFence(last.Key, 99 + i)));
            await using NpgsqlTransaction current = await connection.BeginTransactionAsync();
            await current.GuardAsync(last);
            await current.GuardAsync(last, "created");
            await current.CommitAsync();
        }

        Assert.Equal((long)fixture.Keys.Count, await server.ExecuteAsync("SELECT count(*) FROM paxtor_fences"));
        Assert.Equal(await ColumnsAsync("paxtor_fences"), await ColumnsAsync("created"));
    }

    private async Task<Fixture> LoadAsync(string release)
    {
        Fixture fixture = new(release);
        await server.ExecuteAsync("DROP TABLE IF EXISTS paxtor_state, paxtor_fences, created");
        await server.ExecuteAsync(File.ReadAllText(fixture["postgresql.sql"]));
        return fixture;
    }

    private async Task<string> ColumnsAsync(string table) =>
        Assert.IsType<string>(
            await server.ExecuteAsync(
                $"""
                SELECT string_agg(concat_ws(' ', column_name, data_type, collation_name, is_nullable), ', '
                    ORDER BY ordinal_position)
                FROM information_schema.columns WHERE table_name = '{table}'
                """
            )
        );
}
