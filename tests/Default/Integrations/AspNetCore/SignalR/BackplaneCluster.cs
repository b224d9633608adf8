using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests.SignalR;

/// <summary>Hosts with a backplane and without a web server, in a test cluster.</summary>
public abstract class BackplaneCluster : IAsyncDisposable
{
    private readonly List<IHost> hosts = [];
    private readonly Dictionary<FakeConnection, IHost> clients = [];
    private readonly TempFolder folder = new();
    private PaxtorNode? voter;

    protected TestCluster Cluster { get; } = new();

    /// <summary>The warnings of all hosts.</summary>
    protected TestLog Log { get; } = new(LogLevel.Warning);

    /// <summary>Those of the backplane, without the nodes' remarks on their long timeouts.</summary>
    protected IEnumerable<string> Warnings =>
        Log.Lines.Where(static line => line.Contains("SignalR", StringComparison.Ordinal));

    public virtual async ValueTask DisposeAsync()
    {
        foreach (IHost host in hosts)
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }

        await Cluster.DisposeAsync();
        if (voter is not null)
            await voter.DisposeAsync();
        folder.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static HubLifetimeManager<Hub> HubOf(IHost host) =>
        host.Services.GetRequiredService<HubLifetimeManager<Hub>>();

    protected static PaxtorNode NodeOf(IHost host) => host.Services.GetRequiredService<PaxtorNode>();

    protected static async Task<HealthReportEntry> HealthOfAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["paxtor.ready"];

    /// <summary>
    /// Waits until the other instances have handled all that a host has sent, since each answers this.
    /// </summary>
    protected static Task UntilHandledAsync(IHost host) =>
        HubOf(host).RemoveFromGroupAsync("nobody", "none").WaitAsync(Wait.Limit);

    /// <summary>
    /// Waits until all clients have all that a host has sent, since a send to a local one waits its turn.
    /// </summary>
    protected async Task DrainAsync(IHost host)
    {
        await UntilHandledAsync(host);
        foreach ((FakeConnection client, IHost owner) in clients)
            await HubOf(owner)
                .SendConnectionAsync(client.ConnectionId, FakeConnection.Marker, [])
                .WaitAsync(Wait.Limit);
    }

    private protected async Task<FakeConnection> ConnectAsync(IHost host, FakeConnection connection)
    {
        await HubOf(host).OnConnectedAsync(connection).WaitAsync(Wait.Limit);
        clients.Add(connection, host);
        return connection;
    }

    private protected Task<FakeConnection> ConnectAsync(IHost host, string id) =>
        ConnectAsync(host, new FakeConnection(id));

    private protected Task DisconnectAsync(FakeConnection connection)
    {
        Assert.True(clients.Remove(connection, out IHost? host));
        return HubOf(host).OnDisconnectedAsync(connection);
    }

    /// <summary>Lets seconds pass one by one, until something holds.</summary>
    protected Task AdvanceUntilAsync(Func<bool> holds) =>
        Wait.UntilAsync(async () =>
        {
            await Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
            return holds();
        });

    /// <summary>Returns the sum of the logged drops whose entries contain a text.</summary>
    protected long LoggedDrops(string part) =>
        Log
            .Entries.Where(e => e.Event == "LogDropped" && e.Line.Contains(part, StringComparison.Ordinal))
            .Sum(static e => e.Values.OfType<long>().Single());

    protected IHost Build(string node, Action<ISignalRServerBuilder>? configure = null, string backplane = "signalr")
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor(static options => options.Patient().StopTimeout = Wait.Limit);
        builder.Services.AddTestCluster(Cluster, node).AddSingleton<ILoggerFactory>(Log);
        ISignalRServerBuilder signalR = builder.Services.AddSignalR().AddPaxtorBackplane(backplane);
        configure?.Invoke(signalR);
        return Own(builder.Build());
    }

    protected async Task<IHost> StartAsync(
        string node,
        Action<ISignalRServerBuilder>? configure = null,
        string backplane = "signalr"
    )
    {
        IHost host = Build(node, configure, backplane);
        await host.StartAsync();
        return host;
    }

    /// <summary>Starts a client of a real voter instead, with a real network and the default timeouts.</summary>
    protected async Task<IHost> StartOnTcpAsync(string node, Action<PaxtorOptions> configure)
    {
        voter ??= await PaxtorNode.StartAsync(
            new PaxtorOptions
            {
                Name = "voter@127.0.0.1",
                Quorum = { PaxtorOptions.SingleQuorum },
                DataDirectory = folder.Path,
                Listen = "127.0.0.1:0",
            }.Patient()
        );
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks().AddPaxtor();
        builder.AddPaxtor(options =>
        {
            options.Name = $"{node}@127.0.0.1";
            options.Quorum.Add($"voter@{voter.LocalEndPoint}");
            configure(options);
        });
        builder.Services.AddSingleton<ILoggerFactory>(Log).AddSignalR().AddPaxtorBackplane();
        IHost host = Own(builder.Build());
        await host.StartAsync();
        return host;
    }

    protected T Own<T>(T host)
        where T : IHost
    {
        hosts.Add(host);
        return host;
    }

    /// <summary>Disposes a host without stopping it, as a tool that has never started it does.</summary>
    protected ValueTask DiscardAsync(IHost host)
    {
        hosts.Remove(host);
        return ((IAsyncDisposable)host).DisposeAsync();
    }
}
