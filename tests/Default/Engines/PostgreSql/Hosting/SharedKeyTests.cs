using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Tests applications in one cluster whose jobs have the same key.</summary>
[Collection(nameof(EngineServer))]
public sealed class SharedKeyTests(PostgreSqlServer server) : IAsyncDisposable
{
    private const string Remedy = "Paxtor:Cluster";

    private readonly string cluster = EngineServer.NewName("shared");
    private readonly Stack<IHost> hosts = [];

    [Fact]
    public async Task AnotherApplication_IsRefused()
    {
        await StartAsync<ShopCleanup>("Shop");
        Exception refusal = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            StartAsync<BlogCleanup>("Blog")
        );
        Assert.Matches($"cleanup.*'Shop'.*ShopCleanup.*'Blog'.*BlogCleanup.*{Remedy}", refusal.Message);
    }

    [Fact]
    public async Task Replicas_ARenamedClass_ASharedClass_AndPlainLocks_AreNoRivals()
    {
        PaxtorNode first = await StartAsync<FormerCleanup>("Shop");
        await StartAsync<ShopCleanup>("Shop");
        await StartAsync<ShopCleanup>("Shop.Worker");
        await using EngineNodes nodes = new();
        PaxtorNode plain = await nodes.StartAsync("plain", server.ConnectionString, o => o.Cluster = cluster);
        _ = plain.Locks.AcquireAsync("cleanup");
        await UntilQueuedAsync(plain);
        await StartAsync<ShopCleanup>("Shop");
        Assert.Equal(5, (await first.Locks.GetQueueAsync("cleanup")).Count);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in hosts)
            await ((IAsyncDisposable)host).DisposeAsync();
    }

    private static Task UntilQueuedAsync(PaxtorNode node) =>
        Wait.UntilAsync(async () =>
            node.Status.HasQuorum && (await node.Locks.GetQueueAsync("cleanup")).Any(e => e.Pid.Node == node.Name)
        );

    private async Task<PaxtorNode> StartAsync<T>(string application)
        where T : BackgroundService
    {
        HostApplicationBuilder builder = App.Builder(
            (App.Own, server.ConnectionString),
            (Remedy, cluster),
            ("Paxtor:Name", $"n{hosts.Count}@127.0.0.1")
        );
        builder.Environment.ApplicationName = application;
        builder.AddPaxtor(static o => o.Patient()).UsePaxtorPostgreSql();
        builder.Services.AddClusterSingleton<T>("cleanup", Schedule.Every(TimeSpan.FromHours(1)));
        IHost host = builder.Build();
        hosts.Push(host);
        await host.StartAsync();
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        await UntilQueuedAsync(node);
        return node;
    }

    private class ShopCleanup : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class FormerCleanup : ShopCleanup;

    private sealed class BlogCleanup : ShopCleanup;
}
