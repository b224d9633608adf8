using Paxtor.Fixtures;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Formats.Tests;

/// <summary>An application continues on the tables and routines that the PostgreSQL engine of a release made.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlEngineTests(PostgreSqlServer server)
{
    private const string Drop = "DROP SCHEMA IF EXISTS paxtor CASCADE";

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    public async Task Store_OpensWhole_WithItsSessionsAndLocks(string release)
    {
        Fixture fixture = await LoadAsync(release);
        // Makes the copy pass for the original, whose nodes still run, as in a rolling upgrade.
        await server.ExecuteAsync(
            """
            UPDATE paxtor.paxtor_leases SET renewed_at = now();
            UPDATE paxtor.paxtor_head SET history = paxtor.paxtor_history(), started = pg_postmaster_start_time(),
                home = tableoid, writer = pg_current_xact_id()::xid
            """
        );
        await using Cluster cluster = Cluster.OnPostgreSql(server.ConnectionString);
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
        const string EndPause = "DELETE FROM paxtor.paxtor_leases WHERE id = 0 RETURNING ttl";
        Assert.Equal(3600, await Wait.ForAsync(() => server.ExecuteAsync(EndPause), static ttl => ttl is not null));
        PaxtorNode observer = await joining;

        Assert.Empty(await observer.ListLocksAsync().ToListAsync());
        await ClusterAssert.HasMigratedRecordsAsync(observer, fixture);
        await ClusterAssert.ContinuesAsync(cluster, observer, fixture);
    }

    /// <summary>The nodes of the release call these routines too, so a changed one needs a new name.</summary>
    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    public async Task ColumnsIndexesAndRoutines_AreCreatedAsTheyWere(string release)
    {
        await LoadAsync(release);
        string[] released = await DefinitionsAsync();

        await server.ExecuteAsync(Drop);
        await server.ExecuteAsync(PostgreSqlEngineScript.Create());

        Assert.Empty(released.Except(await DefinitionsAsync()));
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
                SELECT array_agg(definition) FROM (
                    SELECT concat_ws(' ', table_name, ordinal_position, column_name, udt_name, is_nullable)
                    FROM information_schema.columns WHERE table_schema = 'paxtor'
                    UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'paxtor'
                    UNION ALL SELECT proname || ': ' || pg_get_functiondef(oid)
                    FROM pg_proc WHERE pronamespace = 'paxtor'::regnamespace
                ) parts (definition)
                """
            )
        );
}
