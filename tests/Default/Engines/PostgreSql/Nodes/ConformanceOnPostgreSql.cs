using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.Tests.Locks;
using Paxtor.Tests.Names;
using Paxtor.Tests.PostgreSql;
using Paxtor.Tests.Singletons;

namespace Paxtor.PostgreSql.Tests.Nodes;

/// <summary>Tests locks in all modes on PostgreSQL.</summary>
[Collection(nameof(EngineServer))]
public sealed class PostgreSqlLockTests(PostgreSqlServer server) : LockConformance
{
    private readonly string cluster = EngineServer.NewName("locks");

    protected override void Configure(PaxtorOptions options, string name) =>
        options.UsePostgreSql(server.ConnectionString).Cluster = cluster;
}

/// <summary>Tests names on PostgreSQL. They wait for sessions to expire, so they run beside the others.</summary>
public sealed class PostgreSqlNameTests(PostgreSqlServer server) : NameConformance, IClassFixture<PostgreSqlServer>
{
    private readonly string cluster = EngineServer.NewName("names");

    protected override void Configure(PaxtorOptions options, string name) =>
        options.UsePostgreSql(server.ConnectionString).Cluster = cluster;
}

/// <summary>Tests hosted singletons on PostgreSQL.</summary>
[Collection(nameof(EngineServer))]
[Trait("Run", "Full")]
public sealed class PostgreSqlSingletonTests(PostgreSqlServer server) : SingletonConformance
{
    private readonly string cluster = EngineServer.NewName("singletons");

    protected override void Configure(PaxtorOptions options) =>
        options.UsePostgreSql(server.ConnectionString).Cluster = cluster;
}

/// <summary>Tests locks in all modes through PgBouncer in transaction mode, where watches poll.</summary>
[Trait("Run", "Long")]
public sealed class PgBouncerLockTests(PostgreSqlServer server) : LockConformance, IClassFixture<PostgreSqlServer>
{
    private readonly string cluster = EngineServer.NewName("locks");
    private readonly PgBouncer pooler = new(server.Port);

    public override async ValueTask InitializeAsync()
    {
        await pooler.StartAsync();
        await base.InitializeAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await pooler.DisposeAsync();
    }

    protected override void Configure(PaxtorOptions options, string name) =>
        options.UsePostgreSql(pooler.ConnectionString).Cluster = cluster;
}
