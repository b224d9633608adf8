using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Paxtor.Hosting;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>A node is killed while no other one runs.</summary>
[Trait("Run", "Full")]
public sealed class CrashedPredecessorTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>, IAsyncLifetime
{
    private const string LongOverdue = "UPDATE paxtor.paxtor_leases SET ttl = 900, renewed_at = '2020-01-01'";

    private readonly EngineNodes nodes = new();
    private string database = "";

    public async ValueTask InitializeAsync() => database = await server.CreateDatabaseAsync();

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    [Theory]
    [InlineData("- interval '1 hour'")]
    [InlineData("+ interval '1 hour'")]
    public async Task NextRun_GetsTheLockWithItsFirstTry_WhereverTheClockIs(string shift)
    {
        await CrashAsync();
        await RunAsync($"UPDATE paxtor.paxtor_leases SET ttl = 2, renewed_at = now() {shift}");

        Assert.NotNull(await (await StartAsync("next")).Locks.TryAcquireAsync("k"));
    }

    [Fact]
    public async Task NextRun_GetsTheLockWithItsFirstTry_AfterARestore()
    {
        await CrashAsync();
        await RunAsync("UPDATE paxtor.paxtor_leases SET ttl = 2; UPDATE paxtor.paxtor_head SET longest_ttl = 2");

        PaxtorNode next = await StartAsync("next");
        Assert.Null(await RunAsync("SELECT ttl FROM paxtor.paxtor_leases WHERE id = 0"));
        Assert.NotNull(await next.Locks.TryAcquireAsync("k"));
    }

    [Fact]
    public async Task NextRun_GetsTheLockWithItsFirstTry_FromAServerThatIsSlowToConnect()
    {
        await CrashAsync();
        await RunAsync("UPDATE paxtor.paxtor_leases SET ttl = 2, renewed_at = now() - interval '1 hour'");

        string slow = $"{EngineServer.At(server.Port, database)};Timeout=60;Options=-c post_auth_delay=3";
        PaxtorNode next = await nodes.StartAsync("next", slow);
        Assert.True(await next.OnStoreAsync<bool>(static store => new(store.HasQuorum)));
        Assert.NotNull(await next.Locks.TryAcquireAsync("k"));
    }

    /// <summary>The lease is too long for a start to wait, and for the test to outlast it.</summary>
    [Fact]
    public async Task ShortRuns_AddUpWhatTheyHaveSeen_UntilTheNextRenewal()
    {
        const string Notes = "paxtor.paxtor_kv WHERE length(key) = 8";
        const string Enough = "UPDATE paxtor.paxtor_kv SET version = 7200000 WHERE length(key) = 8";
        await CrashAsync();
        await RunAsync("UPDATE paxtor.paxtor_leases SET ttl = 7200, renewed_at = now() - interval '1 day'");
        await WatchAsync($"SELECT version > 500 FROM {Notes}");

        await RunAsync($"{Enough}; UPDATE paxtor.paxtor_leases SET renewal = 1");
        await WatchAsync($"SELECT created = 1 AND version BETWEEN 500 AND 1000000 FROM {Notes}");

        await RunAsync(Enough);
        await (await StartAsync("last")).PairAsync("k");

        async Task WatchAsync(string until)
        {
            await using PaxtorNode run = await StartAsync("run");
            await Wait.UntilAsync(async () => await RunAsync(until) is true);
            Assert.Null(await run.Locks.TryAcquireAsync("k"));
        }
    }

    [Theory]
    [InlineData("crashed")]
    [InlineData("another")]
    public async Task NextHost_IsReady_WhenItsActorsAnswer(string name)
    {
        PaxtorNode crashed = await StartAsync("crashed", Hosts);
        await crashed.Names.Get<IReplicated>("one").WhoAsync();
        await crashed.KillAsync();
        object? lease = await RunAsync("SELECT id FROM paxtor.paxtor_leases");
        PaxtorNode next = await StartAsync(name, Hosts);
        await next.UntilSessionAsync();

        HealthCheckResult early = await Wait.ForAsync(
            () => ReadyAsync(next),
            static r => r.Status == HealthStatus.Healthy || r.Description!.Contains("does not answer")
        );
        Assert.Equal(HealthStatus.Unhealthy, early.Status);

        await RunAsync($"UPDATE paxtor.paxtor_leases SET ttl = 0 WHERE id = {lease}");
        await Wait.UntilAsync(async () => (await ReadyAsync(next)).Status == HealthStatus.Healthy);
        Assert.Equal(next.Name, (await next.Names.Get<IReplicated>("one").WhoAsync()).Node);

        PaxtorNode replica = await StartAsync("replica", Hosts);
        await Wait.UntilAsync(() => replica.Status.HasQuorum && replica.Processes.Members.Count == 2);
        await replica.UntilSessionAsync();
        Assert.Equal(HealthStatus.Healthy, (await ReadyAsync(replica)).Status);

        static void Hosts(PaxtorOptions options) => options.Processes.Add<Replicated>();
    }

    [Fact]
    public async Task HostOfOtherClasses_DelaysNoReadiness()
    {
        PaxtorNode crashed = await StartAsync("crashed", static options => options.Processes.Add<Unrelated>());
        await crashed.UntilSessionAsync();
        await crashed.KillAsync();
        PaxtorNode next = await StartAsync("next", static options => options.Processes.Add<Replicated>());
        await Wait.UntilAsync(() => next.Processes.Members.Count == 2);

        Assert.Null(await next.Predecessors!.CheckAsync(default));
    }

    [Fact]
    public async Task TokenOfTheStart_EndsOnlyTheWait()
    {
        await CrashAsync();
        await RunAsync(LongOverdue);
        using CancellationTokenSource limit = new();
        PaxtorOptions options = new PaxtorOptions().Patient().UsePostgreSql(EngineServer.At(server.Port, database));
        Task<PaxtorNode> start = PaxtorNode.StartAsync(options, new TestLog(), limit.Token);
        // The wait has begun once the node has watched the session for a while.
        await Wait.UntilAsync(async () =>
            await RunAsync("SELECT version > 500 FROM paxtor.paxtor_kv WHERE length(key) = 8") is true
        );
        await limit.CancelAsync();

        await using PaxtorNode node = await start;
        Assert.Equal(true, await RunAsync("SELECT version < 28000 FROM paxtor.paxtor_kv WHERE length(key) = 8"));
        Assert.NotNull(await node.Locks.TryAcquireAsync("other"));
    }

    [Fact]
    public async Task HostWithAStartupTimeout_Starts()
    {
        await CrashAsync();
        await RunAsync(LongOverdue);
        HostApplicationBuilder builder = App.Builder((App.Own, EngineServer.At(server.Port, database)));
        builder.AddPaxtor(static o => o.Patient()).UsePaxtorPostgreSql();
        builder.Services.Configure<HostOptions>(static o => o.StartupTimeout = TimeSpan.FromSeconds(28));
        using IHost host = builder.Build();

        await host.StartAsync();
        Assert.NotNull(await host.Services.GetRequiredService<ILocks>().TryAcquireAsync("other"));
        await host.StopAsync();
    }

    private static Task<HealthCheckResult> ReadyAsync(PaxtorNode node)
    {
        ReadyCheck check = new(node);
        return check.CheckHealthAsync(new() { Registration = new("ready", check, HealthStatus.Unhealthy, null) });
    }

    private Task<object?> RunAsync(string sql) => server.ExecuteAsync(database, sql);

    private Task<PaxtorNode> StartAsync(string name, Action<PaxtorOptions>? change = null) =>
        nodes.StartAsync(name, EngineServer.At(server.Port, database), change);

    private async Task CrashAsync()
    {
        PaxtorNode crashed = await StartAsync("crashed");
        LockHandle held = await crashed.Locks.AcquireAsync("k", Wait.Limit);
        await crashed.KillAsync();
        GC.KeepAlive(held);
    }

    public sealed class Unrelated(ProcessContext context) : IReplicated
    {
        public ValueTask<Pid> WhoAsync() => new(context.Self);
    }
}
