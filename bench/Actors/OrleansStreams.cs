using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Placement;
using Orleans.Streams;
using Paxtor.Bench.Topics;

namespace Paxtor.Bench.Actors;

/// <summary>A silo that runs a <see cref="TopicLoop"/> on a memory stream: <c>streams PORT PRIMARY-PORT</c>.</summary>
internal static class OrleansStreams
{
    public const string Provider = "memory";

    public static StreamId Id { get; } = StreamId.Create("bench", "posts");

    public static async Task<int> RunAsync(string[] args)
    {
        int[] ports = [.. args[1..].Select(static port => int.Parse(port, CultureInfo.InvariantCulture))];
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleans(silo =>
            silo.UseLocalhostClustering(ports[0], gatewayPort: 0, new IPEndPoint(IPAddress.Loopback, ports[1]))
                // On a slow machine, a publish waits behind the deliveries for longer than the default.
                .Configure<SiloMessagingOptions>(static o => o.ResponseTimeout = TimeSpan.FromMinutes(2))
                .AddMemoryGrainStorage("PubSubStore")
                .AddMemoryStreams(Provider, static streams =>
                {
                    // A stream uses one queue, and polling the others would only take processor time.
                    streams.ConfigurePartitioning(1);
                    // By default, each delivery is a grain call of its own.
                    streams.ConfigurePullingAgent(static agent =>
                        agent.Configure(static o => o.BatchContainerBatchSize = 100)
                    );
                })
        );
        using IHost host = builder.Build();
        await host.StartAsync();
        IClusterClient client = host.Services.GetRequiredService<IClusterClient>();
        ISiloStatusOracle silos = host.Services.GetRequiredService<ISiloStatusOracle>();
        IAsyncStream<Post> stream = client.GetStreamProvider(Provider).GetStream<Post>(Id);
        await TopicLoop.RunAsync(
            () => silos.GetApproximateSiloStatuses(onlyActive: true).Count,
            key => client.GetGrain<IListenerGrain>(key).SubscribeAsync(),
            number => stream.OnNextAsync(new Post(number, TopicLoop.Text))
        );
        return 0;
    }
}

/// <summary>The published message.</summary>
[GenerateSerializer, Immutable]
public sealed record Post(int Number, string Text);

/// <summary>The contract of the subscribers.</summary>
public interface IListenerGrain : IGrainWithIntegerKey
{
    Task SubscribeAsync();
}

/// <summary>A subscriber. It stays on the silo that calls it first, so each silo has a third of them.</summary>
[PreferLocalPlacement]
public sealed class ListenerGrain : Grain, IListenerGrain
{
    private readonly Tally tally = new();

    public Task SubscribeAsync() =>
        this.GetStreamProvider(OrleansStreams.Provider)
            .GetStream<Post>(OrleansStreams.Id)
            .SubscribeAsync(ReceiveAsync, FailAsync);

    private static Task FailAsync(Exception error)
    {
        Tally.Fail($"A subscription failed: {error}");
        return Task.CompletedTask;
    }

    private Task ReceiveAsync(IList<SequentialItem<Post>> posts)
    {
        foreach (SequentialItem<Post> post in posts)
            tally.Add(post.Item.Number);
        return Task.CompletedTask;
    }
}
