using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Actors;

/// <summary>One silo, called from within itself, or by a client through its gateway.</summary>
internal sealed class OrleansFramework(int port, int gateway) : IFramework
{
    private const string Cluster = "bench";
    private IHost? host;
    private long keys;

    public Task HostAsync() => SiloAsync();

    public async Task<Func<Lap, Task>> LocalAsync() => CallerOf(await SiloAsync());

    public async Task<Func<Lap, Task>> RemoteAsync() => CallerOf(await ClientAsync());

    /// <summary>Returns a caller that activates a new grain of the host with each call.</summary>
    public async Task<Func<Lap, Task>> FirstAsync()
    {
        IGrainFactory grains = await ClientAsync();
        return IFramework.Repeat(() => grains.GetGrain<ICounterGrain>(Interlocked.Increment(ref keys)).AddAsync(1));
    }

    private static Func<Lap, Task> CallerOf(IGrainFactory grains)
    {
        ICounterGrain one = grains.GetGrain<ICounterGrain>(0);
        return IFramework.Repeat(() => one.AddAsync(1));
    }

    private Task<IGrainFactory> SiloAsync() =>
        StartAsync(builder =>
            builder.UseOrleans(silo =>
                silo.UseLocalhostClustering(port, gateway, new IPEndPoint(IPAddress.Loopback, port), Cluster, Cluster)
            )
        );

    private Task<IGrainFactory> ClientAsync() =>
        StartAsync(builder => builder.UseOrleansClient(c => c.UseLocalhostClustering(gateway, Cluster, Cluster)));

    private async Task<IGrainFactory> StartAsync(Action<HostApplicationBuilder> configure)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        configure(builder);
        host = builder.Build();
        await host.StartAsync();
        return host.Services.GetRequiredService<IGrainFactory>();
    }
}

/// <summary>The contract of the measured grains.</summary>
public interface ICounterGrain : IGrainWithIntegerKey
{
    ValueTask<int> AddAsync(int amount);
}

/// <summary>The measured grain.</summary>
public sealed class CounterGrain : Grain, ICounterGrain
{
    private int sum;

    public ValueTask<int> AddAsync(int amount) => new(sum += amount);
}
