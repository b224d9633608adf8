using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Paxtor.JobQueues;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.EntityFrameworkCore.Tests.Outbox;

[Collection(nameof(PostgreSqlServer))]
public sealed class PostgreSqlTenantOutboxTests(PostgreSqlServer server) : TenantOutboxTests
{
    private readonly string prefix = $"tenant{Guid.NewGuid():N}";
    private readonly List<string> created = [];

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        if (!PostgreSqlServer.IsInstalled)
            return; // A test that is skipped twice fails.
        foreach (string database in created)
            await server.ExecuteAsync($"DROP DATABASE {prefix}{database} WITH (FORCE)");
    }

    [Fact, Trait("Run", "Full")]
    public async Task IdleDatabases_WithOneCallEach_KeepNoConnections()
    {
        string[] tenants = await CreateSchemasAsync(30);
        await SaveAndCrashAsync(tenants);
        await CloseConnectionsAsync();
        OutboxApp app = await StartAsync(s => Array.ForEach(tenants, name => s.AddJobOutbox(_ => Open(name))));
        await AssertRelayedWithoutConnectionsAsync(app, tenants);
    }

    [Theory, Trait("Run", "Full")]
    [InlineData("with a password")]
    [InlineData("without a password")]
    [InlineData("pooled contexts")]
    public async Task IdleTenants_KeepNoConnections(string kind)
    {
        Catalog = await CreateSchemasAsync(30);
        await SaveAndCrashAsync(Catalog);
        await CloseConnectionsAsync();
        PooledDbContextFactory<PostOffice> pool = new(new DbContextOptionsBuilder<PostOffice>().UseNpgsql().Options);
        OutboxApp app = await StartAsync(s => s.AddJobOutbox(ListAsync, Create));
        await AssertRelayedWithoutConnectionsAsync(app, Catalog);
        await app.Host.StopAsync();
        await using PostOffice next = await pool.CreateDbContextAsync();
        Assert.DoesNotContain("Pooling", next.Database.GetDbConnection().ConnectionString, StringComparison.Ordinal);

        PostOffice Create(IServiceProvider scope, string tenant)
        {
            string text = ConnectionStringOf(tenant);
            if (kind == "with a password")
                return Resolve(scope, tenant);
            if (kind == "without a password")
                return new(new DbContextOptionsBuilder<PostOffice>().UseNpgsql(WithoutPassword(text)).Options);
            PostOffice db = pool.CreateDbContext();
            db.Database.SetConnectionString(text);
            return db;
        }
    }

    [Fact, Trait("Run", "Full")]
    public async Task ContextWithADataSource_KeepsIt_AndItsPoolIsReported()
    {
        Catalog = await CreateSchemasAsync(11);
        await SaveAndCrashAsync(Catalog);
        int connections = 0;
        OutboxApp app = await StartAsync(s => s.AddJobOutbox(ListAsync, (_, tenant) => Create(tenant)));
        foreach (string _ in Catalog)
            await app.NextAsync();
        Assert.InRange(connections, 11, int.MaxValue);
        await app.Log.UntilAsync("Set Pooling=false");
        Assert.Equal(1, app.Log.CountOf("Set Pooling=false"));

        PostOffice Create(string tenant)
        {
            // As the data source would write it, so that only its identity tells it from the data source's string.
            string text = WithoutPassword(ConnectionStringOf(tenant));
            DbContextOptionsBuilder<PostOffice> options = new();
            options.UseNpgsql(text, o => o.ConfigureDataSource(CountConnections));
            return new PostOffice(options.Options);
        }

        void CountConnections(NpgsqlDataSourceBuilder source) =>
            source.UsePhysicalConnectionInitializer(
                _ => Interlocked.Increment(ref connections),
                _ => Task.FromResult(Interlocked.Increment(ref connections))
            );
    }

    [Fact, Trait("Run", "Full")]
    public async Task SchemaPerTenant_InTheModelOrTheSearchPath_IsRelayedOrReportedSeparately()
    {
        await CreateSchemasAsync(4);
        Catalog = ["main.s0", "s1"];
        OutboxApp app = await StartAsync(s => s.AddJobOutbox(ListAsync, (_, tenant) => Create(tenant)));
        foreach (string tenant in (string[])["main.s0", "s1", "main.s2", "s3"])
        {
            await using DbContext db = Create(tenant);
            db.Enqueue(app.Queue, new Mail(tenant));
            await db.SaveChangesAsync();
        }

        string[] runs = [(await app.NextAsync()).Text, (await app.NextAsync()).Text];
        Assert.Equal(Catalog, runs.Order(StringComparer.Ordinal));
        await UntilAsync(app, new OutboxCounts(Relayed: 2, Failing: 0, Unlisted: 2));
        Assert.True(app.Log.Has("search path 's2'") && app.Log.Has("table s3.paxtor_outbox"), app.Log.ToString());

        DbContext Create(string tenant) =>
            tenant.StartsWith('s') ? new SchemaOffice(ConnectionStringOf("main"), tenant) : Open(tenant);
    }

    [Fact, Trait("Run", "Full")]
    public async Task SchemaPerLogin_IsRelayedOrReportedSeparately()
    {
        await CreateAsync("main");
        string[] users = [.. Enumerable.Range(0, 3).Select(i => $"{prefix}u{i}")];
        await using PostOffice owner = Open("main");
        foreach (string user in users)
        {
            string sql =
                $"CREATE ROLE {user} LOGIN SUPERUSER; CREATE SCHEMA {user}; "
                + $"CREATE TABLE {user}.paxtor_outbox (LIKE public.paxtor_outbox INCLUDING ALL)";
            await owner.Database.ExecuteSqlRawAsync(sql);
        }

        Catalog = users[..2];
        OutboxApp app = await StartAsync(s => s.AddJobOutbox(ListAsync, (_, user) => Create(user)));
        foreach (string user in users[1..])
        {
            await using PostOffice db = Create(user);
            db.Enqueue(app.Queue, new Mail(user));
            await db.SaveChangesAsync();
        }

        Assert.Equal(users[1], (await app.NextAsync()).Text);
        await UntilAsync(app, new OutboxCounts(Relayed: 2, Failing: 0, Unlisted: 1));
        await app.Log.UntilAsync($"user '{users[2]}'");

        PostOffice Create(string user)
        {
            string text = ConnectionStringOf("main").Replace("ID=postgres", $"ID={user}", StringComparison.Ordinal);
            return new PostOffice(new DbContextOptionsBuilder<PostOffice>().UseNpgsql(text).Options);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Context_IsDisposedOnce_WhetherItsScopeOrTheRelayOwnsIt(bool isScoped)
    {
        CountedOffice context = new(ConnectionStringOf("main"));
        await using ServiceProvider services = new ServiceCollection().AddScoped(_ => context).BuildServiceProvider();
        await OutboxDatabase
            .Of(services, s => isScoped ? s.GetRequiredService<CountedOffice>() : context)
            .LocateAsync();
        Assert.Equal(1, context.Disposals);
    }

    [Fact, Trait("Run", "Full")]
    public async Task PasswordAfterAWrongSeparator_IsNotInTheName()
    {
        DbContextOptionsBuilder<PostOffice> options = new();
        await using PostOffice db = new(options.UseNpgsql($"Host=127.0.0.1;Database=a,Password={Password}").Options);
        string name = OutboxAddress.Of(db).Name;
        Assert.Contains("database 'a,", name, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, name, StringComparison.Ordinal);
    }

    protected override void Use(DbContextOptionsBuilder options, string database) =>
        options.UseNpgsql(ConnectionStringOf(database));

    protected override Task CreateAsync(params string[] databases)
    {
        created.AddRange(databases);
        return base.CreateAsync(databases);
    }

    private static string WithoutPassword(string connectionString) =>
        new NpgsqlConnectionStringBuilder(connectionString) { Password = null }.ConnectionString;

    private Task<IEnumerable<string>> ListAsync(IServiceProvider scope, CancellationToken cancellationToken) =>
        Task.FromResult<IEnumerable<string>>(Catalog);

    /// <summary>"main.s1" is a schema. It has its own pool, like a database, and is faster to create.</summary>
    private string ConnectionStringOf(string database)
    {
        string[] parts = database.Split('.');
        string searchPath = parts.Length > 1 ? $";Search Path={parts[1]}" : "";
        return $"Server=127.0.0.1;Port={server.Port};User ID=postgres;Password={Password};"
            + $"Database={prefix}{parts[0]}{searchPath}";
    }

    private async Task<string[]> CreateSchemasAsync(int count)
    {
        await CreateAsync("main");
        await using PostOffice db = Open("main");
        for (int i = 0; i < count; i++)
        {
            string sql = $"CREATE SCHEMA s{i}; CREATE TABLE s{i}.paxtor_outbox (LIKE paxtor_outbox INCLUDING ALL)";
            await db.Database.ExecuteSqlRawAsync(sql);
        }

        return [.. Enumerable.Range(0, count).Select(static i => $"main.s{i}")];
    }

    private async Task CloseConnectionsAsync()
    {
        NpgsqlConnection.ClearAllPools();
        await Wait.ForAsync(CountConnectionsAsync, static count => count == 0);
    }

    private async Task<long> CountConnectionsAsync()
    {
        string sql = $"SELECT count(*) FROM pg_stat_activity WHERE datname LIKE '{prefix}%' AND usename IS NOT NULL";
        return (long)(await server.ExecuteAsync(sql))!;
    }

    private async Task AssertRelayedWithoutConnectionsAsync(OutboxApp app, string[] tenants)
    {
        List<string> runs = [];
        while (runs.Count < tenants.Length)
            runs.Add((await app.NextAsync()).Text);
        Assert.Equal(tenants.Order(), runs.Order());
        await Wait.ForAsync(CountConnectionsAsync, static count => count == 0);
        Assert.False(app.Log.Has("Error") || app.Log.Has("job outbox"), app.Log.ToString());
    }

    private sealed class SchemaOffice(string connectionString, string schema) : DbContext
    {
        public string Schema => schema;

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseNpgsql(connectionString).ReplaceService<IModelCacheKeyFactory, ModelPerSchema>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.HasDefaultSchema(schema).AddJobOutbox();
    }

    private sealed class CountedOffice(string connectionString) : DbContext
    {
        public int Disposals { get; private set; }

        public override ValueTask DisposeAsync()
        {
            Disposals++;
            return base.DisposeAsync();
        }

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseNpgsql(connectionString);

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddJobOutbox();
    }

    private sealed class ModelPerSchema : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (((SchemaOffice)context).Schema, designTime);
    }
}
