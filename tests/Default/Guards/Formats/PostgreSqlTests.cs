using System.Collections.Concurrent;
using System.Text;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Paxtor.Fixtures;
using Paxtor.JobQueues;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Formats.Tests;

/// <summary>The tables of states, fences and the outbox that a release has filled.</summary>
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

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithQueues), MemberType = typeof(Fixture))]
    public async Task OutboxRows_AreRelayedInOrder_ExceptThoseWithAMarkOrAReceipt(string release)
    {
        Fixture fixture = await LoadAsync(release);
        using TempFolder folder = new();
        await using Cluster cluster = await Cluster.StartAsync(fixture.Unpack(folder));
        IJobQueues queues = cluster.Voter.GetJobQueues();
        await using OrdersContext orders = new(server.ConnectionString);
        await orders.OrderAsync(cluster.Voter, "today", new EnqueueOptions { Key = "acme" });
        ConcurrentQueue<string> ran = [];

        using IHost relay = await OrdersContext.StartAsync(
            o => cluster.Configure(o, "relay"),
            server.ConnectionString,
            ran
        );

        await Wait.UntilAsync(async () => await orders.CountWaitingAsync() == 0);
        await Wait.ForAsync(
            () => queues.GetAsync(OrdersContext.Queue),
            static q => q is { Ready: 0, Blocked: 0, Running: 0 }
        );
        Assert.Equal(["first", "second", "today"], ran);
        QueuedJob recurring = Assert.Single(await QueuedJobs.AllAsync(queues, OrdersContext.Queue));
        Assert.Equal(("reorder", Schedule.Every(TimeSpan.FromDays(36_500))), (recurring.Id, recurring.Schedule));
        Assert.Contains("replacement", Encoding.UTF8.GetString(recurring.Arguments.Span), StringComparison.Ordinal);
        await relay.StopAsync();
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithTenants), MemberType = typeof(Fixture))]
    public async Task WaitingRowsOfTenants_RunWithTheirRequestContexts(string release)
    {
        Fixture fixture = await LoadAsync(release);
        using TempFolder folder = new();
        await using Cluster cluster = await Cluster.StartAsync(fixture.Unpack(folder));
        ConcurrentQueue<string> ran = [];

        using IHost relay = await TenantOutboxes.StartAsync(
            o => cluster.Configure(o, "relay"),
            server.ConnectionString,
            ran
        );

        await Wait.UntilAsync(() => TenantOutboxes.AreRelayedAsync(server.ConnectionString));
        await Wait.ForAsync(
            () => cluster.Voter.GetJobQueues().GetAsync(TenantOutboxes.Queue),
            static q => q is { Ready: 0, Running: 0 }
        );
        Assert.Equal(["waiting 1 tenant=acme user=Zoë €", "waiting 1 tenant=globex user=Zoë €"], ran.Order());
        await relay.StopAsync();
    }

    /// <summary>A difference would need a migration in each application.</summary>
    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithQueues), MemberType = typeof(Fixture))]
    public async Task OutboxTable_IsCreatedAsItWas(string release)
    {
        const string Indexes = """
            SELECT string_agg(indexdef, ', ' ORDER BY indexname) FROM pg_indexes
            WHERE schemaname = 'public' AND tablename = 'paxtor_outbox'
            """;
        await LoadAsync(release);
        string columns = await ColumnsAsync("paxtor_outbox");
        object? indexes = await server.ExecuteAsync(Indexes);
        await using OrdersContext orders = new(server.ConnectionString);

        await server.ExecuteAsync($"DROP TABLE paxtor_outbox; {orders.Database.GenerateCreateScript()}");

        Assert.Equal(columns, await ColumnsAsync("paxtor_outbox"));
        Assert.Equal(indexes, await server.ExecuteAsync(Indexes));
    }

    private async Task<Fixture> LoadAsync(string release)
    {
        Fixture fixture = new(release);
        await server.ExecuteAsync("DROP TABLE IF EXISTS paxtor_state, paxtor_fences, paxtor_outbox, created");
        await server.ExecuteAsync($"DROP SCHEMA IF EXISTS {string.Join(',', TenantOutboxes.Tenants)} CASCADE");
        await server.ExecuteAsync(File.ReadAllText(fixture["postgresql.sql"]));
        return fixture;
    }

    private async Task<string> ColumnsAsync(string table) =>
        Assert.IsType<string>(
            await server.ExecuteAsync(
                $"""
                SELECT string_agg(
                    concat_ws(' ', column_name, data_type, character_maximum_length, collation_name, is_nullable), ', '
                    ORDER BY ordinal_position)
                FROM information_schema.columns WHERE table_schema = 'public' AND table_name = '{table}'
                """
            )
        );
}
