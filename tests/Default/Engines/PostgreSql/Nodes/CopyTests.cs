using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Nodes;

/// <summary>Tells copies of a database from the original, as a role that has only the grants of the script.</summary>
[Trait("Run", "Full")]
public sealed class CopyTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>, IAsyncLifetime
{
    private const string Pause = "SELECT ttl FROM paxtor.paxtor_leases WHERE id = 0";
    private const string LongestTtl = "SELECT longest_ttl FROM paxtor.paxtor_head";

    private readonly EngineNodes nodes = new();
    private string database = "";

    private string Text => EngineServer.At(server.Port, database, database);

    public async ValueTask InitializeAsync()
    {
        database = await server.CreateDatabaseAsync();
        await RunAsync($"CREATE ROLE {database} LOGIN; {PostgreSqlEngineScript.Create(user: database)}");
    }

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TemplateThatIsPutBack_HasGreaterTokens(bool knowsItsOrigin)
    {
        await TokenAsync();
        // The nodes of c6a6bca0 do not record it.
        if (!knowsItsOrigin)
            await RunAsync("DELETE FROM paxtor.paxtor_kv WHERE key = 'origin'");
        await AloneAsync($"CREATE DATABASE {database}_then TEMPLATE {database}");
        long lost = await TokenAsync(locks: 50);
        await AloneAsync($"DROP DATABASE {database}");
        await AloneAsync($"CREATE DATABASE {database} TEMPLATE {database}_then");

        Assert.Equal(knowsItsOrigin, await PausesAsync());
        Assert.True(await TokenAsync() > lost);
    }

    [Fact]
    public async Task OriginalThatGetsItsNameBack_HasGreaterTokens()
    {
        await TokenAsync();
        await AloneAsync($"ALTER DATABASE {database} RENAME TO {database}_aside");
        await AloneAsync($"CREATE DATABASE {database} TEMPLATE {database}_aside");
        await PausesAsync();
        long lost = await TokenAsync(locks: 50);
        await AloneAsync($"DROP DATABASE {database}");
        await AloneAsync($"ALTER DATABASE {database}_aside RENAME TO {database}");

        Assert.True(await TokenAsync() > lost);
    }

    [Fact]
    public async Task PhysicalCopyOnAnotherPort_EndsItsSessions()
    {
        await (await StartAsync()).UntilSessionAsync();
        using PostgreSqlServer copy = PostgreSqlServer.CopyOf(server.Port);
        PaxtorNode staging = await nodes.StartAsync("staging", EngineServer.At(copy.Port, database));

        await Wait.UntilAsync(() => staging.Status.Revision > 0);
        Assert.Equal(0L, await copy.ExecuteAsync(database, "SELECT max(id) FROM paxtor.paxtor_leases"));
    }

    [Theory]
    [InlineData("TRUNCATE")]
    [InlineData("DELETE FROM")]
    public async Task RowsThatAreLoadedAgain_AreARestore_AlsoAfterARewrite(string empty)
    {
        await TokenAsync();
        await RunAsync("CREATE TABLE saved AS TABLE paxtor.paxtor_head");
        await RunAsync(Rewrite("head"));
        await RunAsync($"{empty} paxtor.paxtor_head; INSERT INTO paxtor.paxtor_head TABLE saved");

        Assert.True(await PausesAsync());
    }

    [Theory]
    [InlineData("rewrite")]
    [InlineData("grant")]
    [InlineData("pg_repack", Traits = ["Run", "Full"])]
    public async Task MaintenanceUnderLoad_EndsNoSession(string kind)
    {
        await using Workload load = new();
        await load.StartAsync([Text, Text]);
        if (kind == "pg_repack")
        {
            const string Available = "SELECT true FROM pg_available_extensions WHERE name = 'pg_repack'";
            Assert.SkipUnless(await RunAsync(Available) is true, "This server lacks pg_repack.");
            await RunAsync("CREATE EXTENSION pg_repack");
            server.RunClient(kind, "--schema", "paxtor", "--no-kill-backend", database);
        }
        else if (kind == "grant")
            await RunAsync($"GRANT TEMP ON DATABASE {database} TO {database}");
        else
        {
            foreach (string table in (string[])["changes", "head", "kv", "leases"])
                await RunAsync(Rewrite(table));
        }

        Assert.False(await PausesAsync());
        await load.CheckAsync();
        Assert.All(load.Kept, static held => Assert.True(held.IsHeld));
    }

    /// <summary>The rows of a rewritten table are invisible to a snapshot from before the rewrite.</summary>
    [Fact]
    public async Task ReadThatWaitsForARewrite_FindsItsKey()
    {
        PaxtorNode node = await StartAsync();
        StoreKey key = WellKnownKeys.Sessions.Append((await SessionOfAsync(node))!);
        await using NpgsqlConnection admin = await BeginAsync(Rewrite("kv"));
        TransactionResult? result = null;
        Task read = Wait.RetryAsync(
            async () => result = await node.OnStoreAsync(s => s.CommitAsync(Transaction.Of(Operation.Get(key)))),
            static e => e is QuorumUnavailableException
        );
        await CommitWhenAwaitedAsync(admin, "kv");

        await read;
        Assert.NotNull(result!.Results[0].First);
    }

    [Fact]
    public async Task PollThatWaitsForARewrite_FindsItsChanges()
    {
        PaxtorNode node = await StartAsync();
        await node.UntilSessionAsync();
        long token = await node.PairAsync("k");
        await using NpgsqlConnection admin = await BeginAsync("SELECT");
        EngineSettings settings = EngineSettings.Read(
            new PostgreSqlEngineOptions { ConnectionString = Text },
            "paxtor",
            Wait.Limit
        );
        await node.DisposeAsync();
        using NpgsqlDataSource source = settings.Hosts[0]();
        using StoreRoutines routines = new(
            settings,
            await source.OpenConnectionAsync(),
            new TestLog().CreateLogger("")
        );
        Assert.NotEmpty(routines.Poll(token, KeyGroups.Locks, withLeases: false, token).Changes);
        await using NpgsqlCommand rewrite = new(Rewrite("changes"), admin);
        await rewrite.ExecuteNonQueryAsync();
        Task<PollResult> poll = Task.Run(() => routines.Poll(token, KeyGroups.Locks, withLeases: false, token));
        await CommitWhenAwaitedAsync(admin, "changes");

        Assert.NotEmpty((await poll).Changes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PauseAfterARestore_IsNotLengthenedByNewNodes_OrByBreakpoints(bool isDebugged)
    {
        await TokenAsync();
        PaxtorNode dumped = await StartAsync(o => o.SurvivePauses = isDebugged);
        await dumped.UntilSessionAsync();
        await dumped.KillAsync();
        object? usual = await RunAsync(LongestTtl);
        server.Restore(server.Dump(database), database);

        PaxtorNode node = await StartAsync(o => o.SurvivePauses = isDebugged);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() =>
            node.OnStoreAsync(static store => store.GrantLeaseAsync(new LeaseId(1), TimeSpan.FromHours(1)))
        );
        Assert.Equal(usual, await RunAsync(Pause));
        Assert.Equal(usual, await RunAsync(LongestTtl));
    }

    [Fact]
    public async Task PauseAfterARestore_LastsForTheTtlOfAFormerOwner()
    {
        await TokenAsync();
        string dump = server.Dump(database);
        await (await StartAsync(static o => o.SessionTimeToLive = TimeSpan.FromMinutes(50))).UntilSessionAsync();
        await server.UntilConnectedAsync(database);
        object? longest = await RunAsync(LongestTtl);
        server.Restore(dump, database);

        await Wait.UntilAsync(async () => longest!.Equals(await RunAsync(Pause)));
    }

    [Fact]
    public async Task PauseAfterARestore_CoversADefaultGraceThatTheDumpLacks()
    {
        await TokenAsync();
        await RunAsync("UPDATE paxtor.paxtor_head SET longest_ttl = 10");
        PaxtorOptions options = new() { Name = "new@127.0.0.1" };
        options.UsePostgreSql(Text).Processes.Add<Tally>();
        using CancellationTokenSource stop = new();
        Task<PaxtorNode> start = PaxtorNode.StartAsync(options, null, stop.Token);

        await Wait.UntilAsync(async () => await RunAsync(Pause) is 20);
        await stop.CancelAsync();
        await (await start).KillAsync();
    }

    /// <summary>Stubs stand for the managed services. Each is set up, then changed before a restart.</summary>
    [Theory]
    [InlineData("", "", false)]
    // Aurora, without and with logical replication.
    [InlineData("REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn FROM PUBLIC", "", true)]
    [InlineData("CREATE FUNCTION aurora_version() RETURNS text RETURN '15'", "", true)]
    [InlineData("REVOKE EXECUTE ON FUNCTION pg_control_system FROM PUBLIC", "", true)]
    // Neon: a restart, and a restore.
    [InlineData("ALTER ROLE USER SET neon.timeline_id = 'a'", "", false)]
    [InlineData("ALTER ROLE USER SET neon.timeline_id = 'a'", "ALTER ROLE USER SET neon.timeline_id = 'b'", true)]
    // A hardened database.
    [InlineData("REVOKE SELECT ON pg_database FROM PUBLIC", "", false)]
    [InlineData("REVOKE USAGE ON LANGUAGE plpgsql FROM PUBLIC", "", false)]
    public async Task Restart_Pauses_UnlessTheServerShowsThatItIsTheSame(string setUp, string change, bool pauses)
    {
        await RunAsync($"SELECT; {setUp.Replace("USER", database)}");
        long before = await TokenAsync();
        Assert.False(await PausesAsync());
        await RunAsync($"SELECT; {change.Replace("USER", database)}");
        server.Stop();
        server.Start();

        Assert.Equal(pauses, await PausesAsync());
        Assert.True(await TokenAsync() > before);
    }

    [Fact]
    public async Task SlowFirstConnection_OfARunningNode_CreatesNoTablesInTheWayOfARestore()
    {
        string address = EngineServer.At(server.Port, database) + ";Pooling=false";
        EngineSettings settings = new([], null, "db", "paxtor", "c", Wait.Limit);
        await using NpgsqlConnection connection = new(address);
        await connection.OpenAsync();
        HistoryCheck check = new(connection, settings, NullLogger.Instance);
        check.Run(known: 0);
        await RunAsync("DROP SCHEMA paxtor CASCADE");

        Assert.True(CallFailure.IsMissingSchema(Assert.Throws<PostgresException>(() => check.Run(known: 0))));
    }

    [Fact]
    public void NodeThatWaitsForAPause_DoesNotAskToStartTheServer()
    {
        TestLog log = new();
        NodeSettings settings = NodeSettings.Read(new PaxtorOptions().UsePostgreSql(Text));
        NodeWarnings.ReportWaiting(settings, ServerHealth.PauseMessage(20), log.CreateLogger(""));
        Assert.True(log.Has("paxtor sessions resume"));
        Assert.False(log.Has("Start PostgreSQL"));
    }

    private static string Rewrite(string table) =>
        $"ALTER TABLE paxtor.paxtor_{table} ALTER cluster TYPE bigint USING cluster + 0";

    private static Task<string?> SessionOfAsync(PaxtorNode node) =>
        Wait.ForAsync(() => Task.FromResult(node.Status.SessionId), static id => id is not null);

    private Task<object?> RunAsync(string sql) => server.ExecuteAsync(database, sql);

    private Task<PaxtorNode> StartAsync(Action<PaxtorOptions>? change = null) =>
        nodes.StartAsync(EngineServer.NewName("n"), Text, change);

    private async Task<long> TokenAsync(int locks = 1)
    {
        await using PaxtorNode node = await StartAsync();
        return (await Task.WhenAll(Enumerable.Range(0, locks).Select(i => node.PairAsync(i)))).Max();
    }

    /// <summary>Lets a new node look at the database, and ends the pause if it begins one.</summary>
    private async Task<bool> PausesAsync()
    {
        await using PaxtorNode node = await StartAsync();
        await Wait.UntilAsync(() => node.Status.Revision > 0);
        return await RunAsync("DELETE FROM paxtor.paxtor_leases WHERE id = 0 RETURNING true") is true;
    }

    /// <summary>Runs a statement that needs the connections of stopped nodes to be closed.</summary>
    private Task AloneAsync(string sql) =>
        Wait.RetryAsync(
            () => server.ExecuteAsync(sql),
            static e => e is PostgresException { SqlState: PostgresErrorCodes.ObjectInUse }
        );

    private async Task<NpgsqlConnection> BeginAsync(string sql)
    {
        NpgsqlConnection admin = new($"{EngineServer.At(server.Port, database)};Pooling=false");
        await admin.OpenAsync();
        await using NpgsqlCommand command = new($"BEGIN; {sql}", admin);
        await command.ExecuteNonQueryAsync();
        return admin;
    }

    private async Task CommitWhenAwaitedAsync(NpgsqlConnection admin, string table)
    {
        string awaited =
            $"SELECT true FROM pg_locks WHERE NOT granted AND relation = 'paxtor.paxtor_{table}'::regclass";
        await Wait.UntilAsync(async () => await RunAsync(awaited) is true);
        await using NpgsqlCommand commit = new("COMMIT", admin);
        await commit.ExecuteNonQueryAsync();
    }
}
