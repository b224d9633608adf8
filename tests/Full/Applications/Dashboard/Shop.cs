using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Etcd;

namespace Paxtor.Dashboard.Tests;

/// <summary>
/// A cluster of three voters, connected over loopback, or of three nodes that use etcd. The first is the node of a web
/// application, which has the dashboard.
/// </summary>
public sealed class Shop : IAsyncDisposable
{
    private readonly TempFolder folder = new();
    private readonly int port = OwnPorts.Take();
    private readonly Dictionary<string, PaxtorNode> nodes = [];
    private readonly string[] quorum;
    private readonly EtcdOptions? etcd;
    private readonly string? victim;
    private WebApplication? app;

    private Shop(EtcdOptions? etcd, string? victim)
    {
        this.etcd = etcd;
        this.victim = victim;
        quorum = [.. OwnPorts.Take(3).Select(static (p, i) => $"web{i + 1}@127.0.0.1:{p}")];
    }

    /// <summary>The address of the application, without a path.</summary>
    public string Address => $"http://127.0.0.1:{port}";

    /// <summary>The same application by another name. To a browser, this is another site.</summary>
    public string OtherSite => $"http://localhost:{port}";

    /// <summary>The node of the web application.</summary>
    public PaxtorNode Web => this["web1"];

    /// <summary>A node by the first part of its name.</summary>
    public PaxtorNode this[string name] => nodes[name];

    /// <summary>Only the session of <paramref name="victim"/> expires soon after a kill.</summary>
    public static async Task<Shop> StartAsync(
        Action<IEndpointRouteBuilder> map,
        Action<IServiceCollection>? addServices = null,
        EtcdOptions? etcd = null,
        string? victim = null
    )
    {
        Shop shop = new(etcd, victim);
        await shop.StartWebAsync(map, addServices);
        await shop.StartAsync("web2");
        await shop.StartAsync("web3");
        await using LockHandle formed = await shop.Web.Locks.AcquireAsync("formed").WaitAsync(Wait.Limit);
        return shop;
    }

    /// <summary>Starts a node, perhaps again. Any but web1, web2 and web3 does not vote, but can.</summary>
    /// <remarks>With etcd, the node "client" does not listen.</remarks>
    public async Task<PaxtorNode> StartAsync(string name)
    {
        PaxtorOptions options = new();
        Configure(options, name);
        return nodes[name] = await PaxtorNode.StartAsync(options);
    }

    public async Task KillAsync(string name)
    {
        await nodes[name].KillAsync();
        nodes.Remove(name);
    }

    public async Task StopAsync(string name)
    {
        nodes.Remove(name, out PaxtorNode? node);
        await node!.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        nodes.Remove("web1");
        foreach (PaxtorNode node in nodes.Values)
            await node.DisposeAsync();
        if (app is not null)
            await app.DisposeAsync();
        folder.Dispose();
    }

    private async Task StartWebAsync(Action<IEndpointRouteBuilder> map, Action<IServiceCollection>? addServices)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { EnvironmentName = Environments.Production, ContentRootPath = folder.Path }
        );
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(Address);
        builder.AddPaxtor(o => Configure(o, "web1"));
        addServices?.Invoke(builder.Services);
        app = builder.Build();
        map(app);
        await app.StartAsync();
        nodes["web1"] = app.Services.GetRequiredService<PaxtorNode>();
    }

    private void Configure(PaxtorOptions options, string name)
    {
        options.Name = $"{name}@127.0.0.1";
        options.Processes.CallTimeout = TestOptions.RequestTimeout;
        options.RequestTimeout = TestOptions.RequestTimeout;
        if (name != victim)
            options.SessionTimeToLive = TestOptions.SessionTimeToLive;
        options.Processes.Add<Cart>().Add<WishList>().Add<Order>(static o => o.Restart = NameRestart.Permanent);
        if (etcd is not null)
        {
            options.Listen = name == "client" ? null : "127.0.0.1:0";
            options.UseEtcd(etcd);
            return;
        }

        options.DataDirectory = folder[name];
        options.ElectionTimeout = TimeSpan.FromSeconds(1);
        foreach (string voter in quorum)
            options.Quorum.Add(voter);
        if (!quorum.Any(v => v.StartsWith(name + "@", StringComparison.Ordinal)))
            options.Listen = "127.0.0.1:0";
    }
}
