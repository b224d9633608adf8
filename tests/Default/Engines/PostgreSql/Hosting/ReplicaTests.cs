using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Paxtor.Tests.PostgreSql;
using Paxtor.Transport;
using static Paxtor.PostgreSql.Tests.Hosting.App;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Applications with identical settings on a real server.</summary>
[Collection(nameof(PostgreSqlServer))]
public sealed class ReplicaTests(PostgreSqlServer server)
{
    [Theory]
    [InlineData("postgres://postgres@127.0.0.1:PORT/postgres?sslmode=disable")]
    [InlineData("Host=127.0.0.1:PORT;Username=postgres;Maximum Pool Size=1;Target Session Attributes=primary")]
    [InlineData("Host=127.0.0.1:PORT,localhost:PORT;Username=postgres;Password=unused")]
    public async Task OneSetting_GivesSharedLocks_WithoutPortOrSecret(string text)
    {
        string cluster = Guid.NewGuid().ToString("N");
        using IHost first = await StartAsync(text.Replace("PORT", $"{server.Port}"), cluster);
        using IHost second = await StartAsync(server.ConnectionString, cluster);
        PaxtorNode[] nodes = [NodeOf(first), NodeOf(second)];
        Assert.NotEqual(nodes[0].Name, nodes[1].Name);
        Assert.All(nodes, static node => Assert.Null(node.LocalEndPoint));

        await using (await nodes[0].Locks.AcquireAsync("a").WaitAsync(Wait.Limit))
            Assert.Null(await nodes[1].Locks.TryAcquireAsync("a"));
        await Wait.UntilAsync(async () => (await ReadyAsync(first)).Status == HealthStatus.Healthy);
        Assert.True(LogOf(first).Has($"/postgres (schema paxtor), from {Own}."), $"{LogOf(first)}");
        Assert.False(LogOf(first).Has("ignores"));
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
    }

    [Fact]
    public async Task Replicas_CallEachOthersActors()
    {
        using IHost first = await StartAsync(server.ConnectionString, "actors", static s => s.AddProcess<Replicated>());
        using IHost second = await StartAsync(server.ConnectionString, "actors", static s =>
            s.AddProcess<Replicated>()
        );
        CallOptions patient = new() { Timeout = Wait.Limit };
        Pid[] seen = await Task.WhenAll(
            new[] { first, second }.Select(host =>
                NodeOf(host).Names.Get<IReplicated>("one", patient).WhoAsync().AsTask()
            )
        );
        Assert.Equal(seen[0], seen[1]);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
    }

    /// <summary>As it is for a database on another machine, which a test must not look up.</summary>
    [Fact]
    public void Actors_OnAnAddressThatOthersReach_NeedASecret()
    {
        HostApplicationBuilder builder = Builder((Own, Shop)).AddPaxtor(static o => o.FreePort = "192.0.2.1:0");
        builder.UsePaxtorPostgreSql().Services.AddProcess<Replicated>();
        Assert.Matches(
            "listens for calls of its actors.*Paxtor:SecretFile.*Paxtor:Listen=127.0.0.1:0",
            builder.Error()
        );
    }

    /// <summary>The database is on the loopback address, as with a proxy in each pod.</summary>
    [Fact]
    public void Actors_WithASecret_ListenBeyondThisMachine()
    {
        HostApplicationBuilder builder = Builder((Own, Shop), ("Paxtor:Secret", ClusterSecret.New().Reveal()));
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor().UsePaxtorPostgreSql().Services.AddProcess<Replicated>();
        bool hasNetwork = System.Net.NetworkInformation.NetworkInterface.GetIsNetworkAvailable();
        Assert.Equal(hasNetwork, !IPAddress.IsLoopback(IPEndPoint.Parse(builder.Settings().Listen!).Address));
    }

    [Fact]
    public async Task RegisteredDataSource_IsUsed_AndNotDisposed()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create($"{server.ConnectionString};Maximum Pool Size=3");
        using (IHost host = await StartAsync(null, "source", s => s.AddSingleton(source)))
        {
            await (await NodeOf(host).Locks.AcquireAsync("a").WaitAsync(Wait.Limit)).DisposeAsync();
            await host.StopAsync();
        }

        await using NpgsqlCommand command = source.CreateCommand("SELECT 1");
        Assert.Equal(1, await command.ExecuteScalarAsync());
    }

    [Fact]
    public async Task MissingDatabase_IsNamedByTheHealthCheck()
    {
        using IHost host = await StartAsync($"{server.ConnectionString};Database=absent", "absent");
        HealthReportEntry ready = await Wait.ForAsync(
            () => ReadyAsync(host),
            static r => r.Description!.Contains("\"absent\"")
        );
        Assert.Equal(HealthStatus.Unhealthy, ready.Status);
        await host.StopAsync();
    }

    private static async Task<IHost> StartAsync(string? text, string cluster, Action<IServiceCollection>? add = null)
    {
        HostApplicationBuilder builder = Builder(
            (Own, text),
            ("Paxtor:Cluster", cluster),
            ("Paxtor:RequestTimeout", $"{TestOptions.RequestTimeout}"),
            ("Paxtor:Processes:CallTimeout", $"{TestOptions.RequestTimeout}"),
            ("Paxtor:SessionTimeToLive", $"{TestOptions.SessionTimeToLive}")
        );
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor().UsePaxtorPostgreSql();
        add?.Invoke(builder.Services);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private static PaxtorNode NodeOf(IHost host) => host.Services.GetRequiredService<PaxtorNode>();

    private static TestLog LogOf(IHost host) => host.Services.GetRequiredService<TestLog>();

    private static async Task<HealthReportEntry> ReadyAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["paxtor.ready"];
}

[ProcessContract("replicated")]
public interface IReplicated
{
    ValueTask<Pid> WhoAsync();
}

[Process("replicated")]
public sealed class Replicated(ProcessContext context) : IReplicated
{
    public ValueTask<Pid> WhoAsync() => new(context.Self);
}
