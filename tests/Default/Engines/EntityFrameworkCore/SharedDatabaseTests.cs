using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Paxtor.PostgreSql;
using Paxtor.PostgreSql.Tests.Hosting;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>Tests the PostgreSQL engine in a database that EF Core creates and deletes.</summary>
[Trait("Run", "Full")]
public sealed class SharedDatabaseTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>, IAsyncDisposable
{
    private const string HasSchema = "SELECT to_regnamespace('paxtor') IS NOT NULL";

    private readonly string database = EngineServer.NewName("shared");
    private IHost host = null!;

    private string Address => EngineServer.At(server.Port, database);

    private PaxtorNode Node => host.Services.GetRequiredService<PaxtorNode>();

    private TestLog Log => host.Services.GetRequiredService<TestLog>();

    [Theory]
    [InlineData("paxtor", true)]
    [InlineData("public", false)]
    public async Task EnsureCreated_BesidePaxtorsTables_CreatesTheApplications(string schema, bool starts)
    {
        await server.ExecuteAsync($"CREATE DATABASE {database}");
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create(schema));
        Build();
        if (starts)
            await host.StartAsync();
        using PostgreSqlStateStore states = new(Address);
        await states.GetIdAsync();

        await using Notes notes = new(Address);
        Assert.True(starts ? await notes.Database.EnsureCreatedAsync() : notes.Database.EnsureCreated());
        Assert.Empty(notes.All);
        Assert.False(await notes.Database.EnsureCreatedAsync());
    }

    [Fact]
    public async Task AStartThatWaitsForALock_WithoutTheDatabase_FailsWithTheRemedy()
    {
        Build(start: token => Node.Locks.AcquireAsync("migration", null, token));
        Exception error = await Assert.ThrowsAsync<QuorumUnavailableException>(() =>
            host.StartAsync().WaitAsync(Wait.Limit)
        );
        Assert.Contains($"\"{database}\" does not exist", error.Message);
        Assert.Contains(nameof(IRelationalDatabaseCreator), error.Message);
    }

    [Fact]
    public async Task ALockBeforeTheHostStarts_WithoutTheDatabase_FailsToo()
    {
        Build();
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => Node.Locks.AcquireAsync("k").WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task OtherRequests_WaitUntilTheDatabaseIsCreated()
    {
        using CancellationTokenSource stopping = new();
        Build(start: async token =>
        {
            Task background = Node.Locks.AcquireAsync("background", null, stopping.Token);
            Task plain = Node.Locks.AcquireAsync("plain", null, CancellationToken.None);
            Task patient = Node.Locks.AcquireAsync("patient", Wait.Limit, token);
            await Assert.ThrowsAsync<QuorumUnavailableException>(() => Node.Locks.AcquireAsync("k", null, token));
            Assert.Equal(HealthStatus.Healthy, (await LivenessAsync()).Status);

            await using Notes notes = new(Address);
            await notes.GetService<IRelationalDatabaseCreator>().CreateAsync(token);
            await using LockHandle held = await Node.Locks.AcquireAsync("migration", null, token);
            Assert.True(await notes.Database.EnsureCreatedAsync(token));
            await Task.WhenAll(background, plain, patient);
        });
        await host.StartAsync().WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task ATry_RightAfterTheDatabaseIsCreated_WaitsUntilTheNodeHasNoticed()
    {
        // Prepared under another name, since creating it can take longer than a try waits.
        string prepared = $"{database}_prepared";
        await server.ExecuteAsync($"CREATE DATABASE {prepared}");
        await server.ExecuteAsync(prepared, PostgreSqlEngineScript.Create("paxtor"));
        Build();
        await host.StartAsync();
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => Node.Locks.TryAcquireAsync("k"));
        Task<LockHandle?> second = Node.Locks.TryAcquireAsync("k");
        await server.ExecuteAsync($"ALTER DATABASE {prepared} RENAME TO {database}");
        Assert.NotNull(await second);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AResetBeforeEachTest_NeedsNoPauseInDevelopment(bool deletes)
    {
        await StartAsync("Development");
        long token = 0;
        for (int i = 0; i < 3; i++)
        {
            LockHandle held = await Node.Locks.AcquireAsync("k", Wait.Limit);
            Assert.True(held.Token > token);
            token = held.Token;
            Log.Clear();
            await ResetAsync(deletes);
            await Log.UntilAsync("Created the cluster");
            Assert.Null(await server.ExecuteAsync(database, "SELECT 1 FROM paxtor.paxtor_leases WHERE id = 0"));
            await Node.PairAsync("k");
            await Wait.UntilAsync(() => held.Lost.IsCancellationRequested);
            await Log.UntilAsync("serves this node again");
            await Wait.UntilAsync(async () => (await LivenessAsync()).Status == HealthStatus.Healthy);
        }
    }

    [Theory]
    [InlineData("Production", true)]
    [InlineData("Production", false)]
    [InlineData("Development", true)]
    public async Task AReset_PausesLocks_IfAnotherOwnerMayRun(string environment, bool deletes)
    {
        await using EngineNodes others = new();
        if (environment == "Development")
        {
            await ResetAsync(deletes: true);
            PaxtorNode other = await others.StartAsync("other", Address);
            await other.UntilSessionAsync();
            await other.KillAsync();
        }

        await StartAsync(environment);
        await ResetAsync(deletes);
        await Log.UntilAsync("No lock is granted until");
        Assert.Equal(true, await server.ExecuteAsync(database, HasSchema));
    }

    /// <summary>These are the states before a restore, and during its first part.</summary>
    [Theory]
    [InlineData(false, "DROP SCHEMA paxtor CASCADE")]
    [InlineData(true, "SELECT 1")]
    [InlineData(true, "CREATE TABLE restored (id int, body text)")]
    public async Task TablesThatARestoreMayBringBack_AreNotCreated_AndLivenessFails(bool recreates, string sql)
    {
        await StartAsync("Development");
        string dump = Path.Combine(server.DataDirectory, $"{database}.dump");
        server.RunClient("pg_dump", "--format=custom", "--file", dump, recreates ? "-Nnone" : "-npaxtor", database);
        if (recreates)
        {
            await server.ExecuteAsync($"DROP DATABASE {database} WITH (FORCE)");
            await Node.UntilProblemAsync("lacks the database");
            await Wait.UntilAsync(async () => (await LivenessAsync()).Status == HealthStatus.Unhealthy);
            await server.ExecuteAsync($"CREATE DATABASE {database}");
        }

        await server.ExecuteAsync(database, sql);
        string count = $"SELECT sessions FROM pg_stat_database WHERE datname = '{database}'";
        long before = (long)(await server.ExecuteAsync(count))!;
        await Wait.UntilAsync(async () => (long)(await server.ExecuteAsync(count))! > before + 5);
        await Node.UntilProblemAsync("missing or incomplete");
        HealthReportEntry liveness = await LivenessAsync();
        Assert.Equal(HealthStatus.Unhealthy, liveness.Status);
        Assert.Contains("restart", liveness.Description);

        // A restart would not help while the rows are loaded, which takes longest.
        server.RunClient("pg_restore", "--exit-on-error", "--section=pre-data", "--dbname", database, dump);
        await Wait.UntilAsync(async () => (await LivenessAsync()).Status == HealthStatus.Healthy);
        server.RunClient("pg_restore", "-e", "--section=data", "--section=post-data", "--dbname", database, dump);
        await Log.UntilAsync("No lock is granted until");
    }

    /// <summary>The restore ends after the node's own checks, just before <c>paxtor_open</c> looks.</summary>
    [Theory]
    [InlineData("paxtor_kv_pkey", 7210)]
    [InlineData("paxtor_kv_lease", 7210)]
    [InlineData("none", 10)] // as in a hardened database, which denies the check of the indexes
    public async Task ARestore_ThatEndsWhileTheNodeConnects_GetsItsUsualPause(string index, int ttl)
    {
        await StartAsync("Development");
        Log.Clear();
        await server.ExecuteAsync(
            database,
            $"""
            SELECT paxtor.paxtor_lock(cluster) FROM paxtor.paxtor_head;
            CREATE TABLE dump AS TABLE paxtor.paxtor_head;
            DELETE FROM paxtor.paxtor_head;
            INSERT INTO paxtor.paxtor_leases SELECT cluster, 7, 1, now(), {ttl} FROM dump;
            ALTER INDEX IF EXISTS paxtor.{index} RENAME TO absent;
            CREATE PROCEDURE restore() LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO paxtor.paxtor_head TABLE dump ON CONFLICT DO NOTHING;
              ALTER INDEX IF EXISTS paxtor.absent RENAME TO {index};
            END $$;
            ALTER PROCEDURE paxtor.paxtor_open RENAME TO real_open;
            CREATE PROCEDURE paxtor.paxtor_open(bigint, text, bigint, INOUT text) LANGUAGE plpgsql AS $$ BEGIN
              CALL restore();
              CALL paxtor.real_open($1, $2, $3, $4);
            END $$
            """
        );
        await Wait.UntilAsync(async () =>
            Log.Has("An index") || await server.ExecuteAsync(database, "SELECT 1 FROM paxtor.paxtor_head") is not null
        );
        await server.ExecuteAsync(database, "CALL restore()");

        await Wait.UntilAsync(() => Log.Has("which takes") || Log.Has("Created the cluster"));
        Assert.Equal(60, await server.ExecuteAsync(database, "SELECT ttl FROM paxtor.paxtor_leases WHERE id = 0"));
    }

    [Fact]
    public async Task DroppedTables_DoNotRestartANodeInProduction()
    {
        await StartAsync("Production");
        await server.ExecuteAsync(database, "DROP SCHEMA paxtor CASCADE");

        await Wait.UntilAsync(async () => (await LivenessAsync()).Status == HealthStatus.Degraded);
    }

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(Log.ToString());
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    private void Build(string environment = "Production", Func<CancellationToken, Task>? start = null)
    {
        HostApplicationBuilder builder = App.BuilderIn(environment, (App.Own, Address));
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor(static o => o.Patient().StopTimeout = TimeSpan.FromSeconds(1)).UsePaxtorPostgreSql();
        if (start is not null)
            builder.Services.AddHostedService(_ => new Starter(start));
        host = builder.Build();
    }

    private async Task StartAsync(string environment)
    {
        Build(environment);
        await using Notes notes = new(Address);
        await notes.Database.EnsureCreatedAsync();
        await host.StartAsync();
        await Node.PairAsync("k");
        await Wait.UntilAsync(() => Node.Status.HasQuorum);
        await server.UntilConnectedAsync(database);
    }

    private async Task ResetAsync(bool deletes)
    {
        await using Notes notes = new(Address);
        if (deletes)
        {
            await notes.Database.EnsureDeletedAsync();
            Assert.True(await notes.Database.EnsureCreatedAsync());
        }
        else
            await notes.Database.ExecuteSqlRawAsync(
                "TRUNCATE paxtor.paxtor_head, paxtor.paxtor_kv, paxtor.paxtor_leases, paxtor.paxtor_changes"
            );
        Assert.Empty(notes.All);
    }

    private async Task<HealthReportEntry> LivenessAsync() =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["paxtor.live"];

    private sealed record Note(int Id);

    private sealed class Notes(string address) : DbContext
    {
        public DbSet<Note> All => Set<Note>();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseNpgsql(address);
    }

    private sealed class Starter(Func<CancellationToken, Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
