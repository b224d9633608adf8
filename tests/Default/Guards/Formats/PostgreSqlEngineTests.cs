using Paxtor.Fixtures;
using Paxtor.JobQueues;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Formats.Tests;

/// <summary>An application continues on the tables and routines that the PostgreSQL engine of a release made.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlEngineTests(PostgreSqlServer server)
{
    private const string Drop = "DROP SCHEMA IF EXISTS paxtor CASCADE";
    private const string HasQueueIndex = "SELECT to_regclass('paxtor.paxtor_kv_queue') IS NOT NULL";
    private const string Bodies =
        "SELECT string_agg(prosrc, '' ORDER BY proname) FROM pg_proc WHERE pronamespace = 'paxtor'::regnamespace";
    private const string EndPause = "DELETE FROM paxtor.paxtor_leases WHERE id = 0 RETURNING ttl";
    private const string HasVersion =
        $"SELECT paxtor.paxtor_holds(0, NULL, NULL, -3, 0, {PostgreSqlEngineScript.Version}, NULL)";
    private const string Remedy = "run the output of 'paxtor postgres script --schema paxtor'";

    /// <summary>The releases whose routines are older than a node needs.</summary>
    public static TheoryData<string> Outdated => ["c6a6bca0", "3de42c50", "8f85121c"];

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    public async Task Store_OpensWhole_WithItsSessionsAndLocks_AndGetsTheRoutinesThatItNeeds(string release)
    {
        await OpenAsync(await LoadAsync(release), "postgres");
        Assert.Equal(true, await server.ExecuteAsync(HasQueueIndex));
        Assert.Equal(true, await server.ExecuteAsync(HasVersion));
    }

    [Fact]
    public async Task UserThatMayNotUpdateTheRoutines_WorksWithThoseOfTheLastRelease()
    {
        Fixture fixture = await LoadAsync(Tree.Releases()[^1]);
        object? released = await server.ExecuteAsync(Bodies);
        await OpenAsync(fixture, await CreateUserAsync());
        Assert.Equal(released, await server.ExecuteAsync(Bodies));
    }

    [Theory, Trait("Run", "Full")]
    [MemberData(nameof(Outdated))]
    public async Task UserThatMayNotUpdateOutdatedRoutines_IsRefused_UntilTheScriptHasRun(string release)
    {
        Fixture fixture = await LoadAsync(release);
        string user = await CreateUserAsync();
        await AssertRefusedAsync(user, "must be owner|permission denied");

        await server.ExecuteAsync(PostgreSqlEngineScript.Create());
        await OpenAsync(fixture, user);
    }

    [Fact, Trait("Run", "Full")]
    public async Task LargeTable_IsIndexedOnlyByTheScript_SinceThatHoldsUpWrites()
    {
        Fixture fixture = await LoadAsync("3de42c50");
        // Another cluster's rows, each on a page of its own, in a schema from before the index.
        await server.ExecuteAsync(
            """
            ALTER TABLE paxtor.paxtor_kv SET (fillfactor = 10);
            INSERT INTO paxtor.paxtor_kv
              SELECT 1, 1, 1, 1, 0, int4send(n), NULL, repeat('v', 500)::bytea FROM generate_series(1, 8300) n
            """
        );
        await AssertRefusedAsync("postgres", "which is large");
        Assert.Equal(false, await server.ExecuteAsync(HasQueueIndex));

        await server.ExecuteAsync(PostgreSqlEngineScript.Create());
        await OpenAsync(fixture, "postgres");
    }

    [Theory, Trait("Run", "Full")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task OutdatedRoutines_ThatARestoreBringsBack_AreNotUsedByARunningNode(bool mayUpdate)
    {
        await LoadAsync("8f85121c");
        string dump = Path.Combine(server.DataDirectory, "..", "outdated.dump");
        server.RunClient("pg_dump", "--format=custom", "--no-sync", "--schema=paxtor", "--file", dump, "postgres");
        await server.ExecuteAsync($"{Drop}; {PostgreSqlEngineScript.Create()}");
        string user = mayUpdate ? "postgres" : await CreateUserAsync();
        await using Cluster cluster = Cluster.OnPostgreSql(PostgreSqlServer.ConnectionStringOf(server.Port, user));
        PaxtorNode node = await cluster.JoinAsync("running");
        await Wait.UntilAsync(() => node.Status.SessionValid);

        server.RunClient("pg_restore", "--clean", "--exit-on-error", "--dbname", "postgres", dump);
        if (!mayUpdate)
        {
            await Wait.UntilAsync(() => node.Status.Problem?.Contains(Remedy, StringComparison.Ordinal) == true);
            Assert.False(node.Status.HasQuorum);
            await server.ExecuteAsync(PostgreSqlEngineScript.Create());
        }

        await Wait.ForAsync(() => server.ExecuteAsync(EndPause), static ttl => ttl is not null);
        Assert.Equal(true, await server.ExecuteAsync(HasVersion));
        await Wait.UntilAsync(() => node.Status is { HasQuorum: true, SessionValid: true });
        Assert.Equal(2, (await node.GetJobQueues().GetAsync(QueuedJobs.Mail))!.Failing);
    }

    [Fact, Trait("Run", "Full")]
    public async Task Command_UpdatesOutdatedRoutines_AndMigratesAQueueUnlessItMayOnlyRead()
    {
        await LoadAsync("8f85121c");
        using TempFolder home = new();
        string reader = await CreateUserAsync("pg_read_all_data");
        await Cluster.RunAsync(["queues", .. EngineOf("postgres")], home);
        Assert.Equal(true, await server.ExecuteAsync(HasVersion));
        const string Unmark = "DELETE FROM paxtor.paxtor_kv WHERE key = 'paxtor/wake/q/mail/migrated' RETURNING 1";
        Assert.NotNull(await server.ExecuteAsync(Unmark));

        Assert.Contains(QueuedJobs.Mail, await Cluster.RunAsync(["queues", .. EngineOf(reader)], home));
        Assert.Null(await server.ExecuteAsync(Unmark));
    }

    /// <summary>Checks that a node does not start and a command fails, and that both name the script.</summary>
    private async Task AssertRefusedAsync(string user, string reason)
    {
        object? released = await server.ExecuteAsync(Bodies);
        await using Cluster cluster = Cluster.OnPostgreSql(PostgreSqlServer.ConnectionStringOf(server.Port, user));
        Exception refusal = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => cluster.JoinAsync("refused"));
        string command = $"{Tree.OutputOf("src/Paxtor.Cli")}/Paxtor.Cli";
        (int code, _, string errors) = await ChildProcess.RunAsync(command, ["locks", .. EngineOf(user)]);

        Assert.NotEqual(0, code);
        Assert.All([refusal.Message, errors], message => Assert.Matches($"({reason}).*{Remedy}", message));
        Assert.Equal(released, await server.ExecuteAsync(Bodies));
    }

    private string[] EngineOf(string user) =>
        ["--engine", "postgres", "--connection-string", PostgreSqlServer.ConnectionStringOf(server.Port, user)];

    /// <summary>Returns a new user that owns nothing.</summary>
    private async Task<string> CreateUserAsync(string roles = "pg_read_all_data, pg_write_all_data")
    {
        string user = $"u{Guid.NewGuid():N}";
        await server.ExecuteAsync($"CREATE ROLE {user} LOGIN IN ROLE {roles}");
        return user;
    }

    private async Task OpenAsync(Fixture fixture, string user)
    {
        // Makes the copy pass for the original, whose nodes still run, as in a rolling upgrade.
        await server.ExecuteAsync(
            """
            DELETE FROM paxtor.paxtor_kv WHERE key = 'origin';
            UPDATE paxtor.paxtor_leases SET renewed_at = now();
            UPDATE paxtor.paxtor_head SET history = paxtor.paxtor_history(), started = pg_postmaster_start_time(),
                home = tableoid, writer = pg_current_xact_id()::xid
            """
        );
        await using Cluster cluster = Cluster.OnPostgreSql(PostgreSqlServer.ConnectionStringOf(server.Port, user));
        PaxtorNode observer = await cluster.JoinAsync("observer");

        await ClusterAssert.HasLocksAsync(observer, fixture);
        Assert.Null(await observer.Locks.TryAcquireAsync(Samples.LongKey));
        await ClusterAssert.HasMigratedRecordsAsync(observer, fixture);
        await ClusterAssert.ContinuesAsync(cluster, observer, fixture);
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    public async Task Dump_IsRestoredWhole_WithoutItsLocks(string release)
    {
        Fixture fixture = await LoadAsync(release);
        await using Cluster cluster = Cluster.OnPostgreSql(server.ConnectionString);

        Task<PaxtorNode> joining = cluster.JoinAsync("observer");
        // The node detects the restore, and would pause for the longest TTL, an hour.
        Assert.Equal(3600, await Wait.ForAsync(() => server.ExecuteAsync(EndPause), static ttl => ttl is not null));
        PaxtorNode observer = await joining;

        Assert.Empty(await observer.ListLocksAsync().ToListAsync());
        await ClusterAssert.HasMigratedRecordsAsync(observer, fixture);
        await ClusterAssert.ContinuesAsync(cluster, observer, fixture);
    }

    /// <summary>
    /// The nodes of the release call these routines too, as <c>UpgradeTests</c> do. With a further one,
    /// <c>pg_restore --clean</c> of the release's dumps would fail. A further index is dropped with its table.
    /// </summary>
    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    public async Task ColumnsIndexesAndSignatures_AreCreatedAsTheyWere(string release)
    {
        Fixture fixture = await LoadAsync(release);
        string[] released = await DefinitionsAsync();

        await server.ExecuteAsync(Drop);
        await server.ExecuteAsync(PostgreSqlEngineScript.Create());
        string[] created = await DefinitionsAsync();

        string[] added = [.. created.Except(released)];
        if (fixture.HasQueues)
            Assert.Empty(added);
        else
            Assert.StartsWith("CREATE INDEX paxtor_kv_queue ", Assert.Single(added), StringComparison.Ordinal);
        Assert.Empty(released.Except(created));
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    public async Task Dump_OfARelease_ReplacesAnUpdatedSchema(string release)
    {
        await LoadAsync(release);
        string[] released = await DefinitionsAsync();
        string dump = Path.Combine(server.DataDirectory, "..", $"{release}.dump");
        server.RunClient("pg_dump", "--format=custom", "--no-sync", "--schema=paxtor", "--file", dump, "postgres");
        await server.ExecuteAsync(PostgreSqlEngineScript.Create());

        server.RunClient("pg_restore", "--clean", "--exit-on-error", "--dbname", "postgres", dump);

        Assert.Equal(released, await DefinitionsAsync());
    }

    private async Task<Fixture> LoadAsync(string release)
    {
        Fixture fixture = new(release, Voters: 0);
        await server.ExecuteAsync(Drop);
        await server.ExecuteAsync(File.ReadAllText(fixture["store.sql"]));
        return fixture;
    }

    private async Task<string[]> DefinitionsAsync() =>
        Assert.IsType<string[]>(
            await server.ExecuteAsync(
                """
                SELECT array_agg(definition ORDER BY definition) FROM (
                    SELECT concat_ws(' ', table_name, ordinal_position, column_name, udt_name, is_nullable)
                    FROM information_schema.columns WHERE table_schema = 'paxtor'
                    UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'paxtor'
                    UNION ALL SELECT proname || ': ' || replace(pg_get_functiondef(oid), prosrc, '')
                    FROM pg_proc WHERE pronamespace = 'paxtor'::regnamespace
                ) parts (definition)
                """
            )
        );
}
