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
    /// <summary>The time limit of a wait. It is generous, because the machine may be busy.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly string folder = Directory.CreateTempSubdirectory("paxtor-dashboard-").FullName;
    private readonly int port = OwnPorts.Take();
    private readonly Dictionary<string, PaxtorNode> nodes = [];
    private readonly string[] quorum;
    private readonly EtcdOptions? etcd;
    private WebApplication? app;

    private Shop(EtcdOptions? etcd)
    {
        this.etcd = etcd;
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

    public static async Task<Shop> StartAsync(
        Action<IEndpointRouteBuilder> map,
        Action<IServiceCollection>? addServices = null,
        EtcdOptions? etcd = null
    )
    {
        Shop shop = new(etcd);
        await shop.StartWebAsync(map, addServices);
        await shop.StartAsync("web2");
        await shop.StartAsync("web3");
        await using LockHandle formed = await shop.Web.Locks.AcquireAsync("formed").WaitAsync(Limit);
        return shop;
    }

    /// <summary>Starts a node, perhaps again. Any but web1, web2 and web3 does not vote, but can.</summary>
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
        Directory.Delete(folder, recursive: true);
    }

    private async Task StartWebAsync(Action<IEndpointRouteBuilder> map, Action<IServiceCollection>? addServices)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { EnvironmentName = Environments.Production, ContentRootPath = folder }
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
        options.Processes.Add<Cart>().Add<Order>(static o => o.Restart = NameRestart.Permanent);
        if (etcd is not null)
        {
            options.Listen = "127.0.0.1:0";
            options.UseEtcd(etcd);
            return;
        }

        options.DataDirectory = Path.Combine(folder, name);
        options.ElectionTimeout = TimeSpan.FromSeconds(1);
        // A stall and the election after it take longer than the default. The browser logs each 503 as an error.
        options.RequestTimeout = TimeSpan.FromSeconds(30);
        foreach (string voter in quorum)
            options.Quorum.Add(voter);
        if (!quorum.Any(v => v.StartsWith(name + "@", StringComparison.Ordinal)))
            options.Listen = "127.0.0.1:0";
    }
}
