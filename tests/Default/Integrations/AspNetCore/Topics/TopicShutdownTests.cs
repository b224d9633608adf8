using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests.Topics;

/// <summary>A web server with no shutdown timeout, and a second node that hosts its topics.</summary>
public sealed class TopicShutdownTests : IAsyncLifetime
{
    private const string Remedy = "SubscribeUntilShutdownAsync";

    private readonly TestCluster cluster = new();
    private readonly TestLog log = new(LogLevel.Warning);
    private readonly HttpClient http = new();
    private readonly Channel<string> heard = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource requested = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PaxtorNode host = null!;
    private WebApplication app = null!;

    private IPaxtorTopic<Push> Topic => host.Names.GetTopic<Push>("all");

    public async ValueTask InitializeAsync()
    {
        host = await cluster.StartNodeAsync("host", static o => o.Processes.AddPaxtorTopic<Push>("push.v1"));
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<ILoggerFactory>(log);
        builder.Services.Configure<HostOptions>(static o => o.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.AddPaxtor();
        builder.Services.AddTestCluster(cluster, "web");
        builder.Services.AddPaxtorTopic<Push>("push.v1", hostsTopics: false).AddSignalR();
        builder.Services.AddSingleton(heard.Writer).AddHostedService<Listener>();
        app = builder.Build();
        app.MapHub<ChatHub>("/hub");
        app.MapGet("/until-shutdown", async (INames names, CancellationToken aborted) =>
        {
            requested.TrySetResult();
            return Results.ServerSentEvents(await names.GetTopic<Push>("all").SubscribeUntilShutdownAsync(aborted));
        });
        app.MapGet("/endless", static async (INames names, CancellationToken aborted) =>
            Results.ServerSentEvents(await ChatHub.SubscribeAsync(names, aborted))
        );
        app.MapGet("/start-loop", static async (INames names, IHostApplicationLifetime lifetime) =>
        {
            var messages = await names.GetTopic<Push>("other").SubscribeAsync(lifetime.ApplicationStopped);
            _ = messages.CountAsync().AsTask().ContinueWith(static t => t.Exception, TaskScheduler.Default);
        });
        await app.StartAsync();
        http.BaseAddress = new Uri(app.Urls.Single());
        Assert.Equal("subscribed", await HearAsync());
    }

    public async ValueTask DisposeAsync()
    {
        http.Dispose();
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task ServerSentEvents_CompleteWhenTheShutdownBegins()
    {
        Task<Stream> response = http.GetStreamAsync("/until-shutdown");
        await Wait.UntilAsync(async () =>
        {
            await Topic.PublishAsync(new("lobby", "Hello"));
            return response.IsCompleted;
        });
        using StreamReader events = new(await response);

        await app.StopAsync().WaitAsync(Wait.Limit);

        Assert.Contains("Hello", await events.ReadToEndAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain(log.Entries, static e => e.Level >= LogLevel.Warning);
    }

    /// <summary>A browser reconnects after an empty event stream, but not after an error status.</summary>
    [Fact]
    public async Task ARequestThatWaitsForItsTopic_GetsAnEmptyStream()
    {
        cluster.Kill("host");
        Task<HttpResponseMessage> pending = http.GetAsync("/until-shutdown");
        await requested.Task.WaitAsync(Wait.Limit);

        await app.StopAsync().WaitAsync(Wait.Limit);

        using HttpResponseMessage response = (await pending).EnsureSuccessStatusCode();
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        Assert.Empty(await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.ServerSentEvents)]
    [InlineData(HttpTransportType.LongPolling)]
    public async Task AnEndlessStreamOfAHub_DoesNotDelayTheShutdown(HttpTransportType transport)
    {
        await using HubConnection client = new HubConnectionBuilder()
            .WithUrl(new Uri(http.BaseAddress!, "/hub"), transport)
            .Build();
        await client.StartAsync();
        var stream = await client.StreamAsChannelAsync<PaxtorTopicMessage<Push>>(nameof(ChatHub.ListenAsync));
        await stream.ReadAsync().AsTask().WaitAsync(Wait.Limit);

        await app.StopAsync().WaitAsync(Wait.Limit);

        Assert.False(log.Has(Remedy), log.ToString());
    }

    [Fact]
    public async Task EndlessSubscriptions_KeepDelivering_AndOnlyThoseOfOpenRequestsAreReported()
    {
        await http.GetStringAsync("/start-loop");
        Task stopped;
        using (StreamReader events = new(await http.GetStreamAsync("/endless")))
        {
            Assert.Equal("joined", await HearAsync());
            stopped = app.StopAsync();
            await log.UntilAsync(Remedy);

            await Topic.PublishAsync(new("lobby", "late"));
            Assert.Equal("late", await HearAsync());
            await Wait.UntilAsync(async () =>
                (await events.ReadLineAsync())!.Contains("late", StringComparison.Ordinal)
            );
        }

        await stopped.WaitAsync(Wait.Limit);
        TestLog.Entry warning = Assert.Single(log.Entries, static e => e.Event == "DelaysShutdown");
        Assert.Equal([LockKey.Tuple("push.v1", "topic", "all"), 1], warning.Values.Take(2));
    }

    [Fact]
    public async Task WithoutAHost_ASubscriptionCompletesWhenTheNodeStops()
    {
        var messages = await Topic.SubscribeUntilShutdownAsync();
        Task<int> count = messages.CountAsync().AsTask();

        await host.DisposeAsync();

        Assert.Equal(0, await count.WaitAsync(Wait.Limit));
        Assert.Equal(0, await messages.CountAsync());
        Assert.Equal(0, await (await Topic.SubscribeUntilShutdownAsync()).CountAsync());
    }

    [Fact]
    public async Task TheCallersTokens_StillCancel()
    {
        using CancellationTokenSource ofCall = new();
        using CancellationTokenSource ofLoop = new();
        Task first = (await Topic.SubscribeUntilShutdownAsync(ofCall.Token)).CountAsync().AsTask();
        Task second = (await Topic.SubscribeUntilShutdownAsync()).CountAsync(ofLoop.Token).AsTask();

        await ofCall.CancelAsync();
        await ofLoop.CancelAsync();

        await AssertCancelledAsync(first, ofCall.Token);
        await AssertCancelledAsync(second, ofLoop.Token);
        await AssertCancelledAsync(Topic.SubscribeUntilShutdownAsync(ofCall.Token), ofCall.Token);

        static async Task AssertCancelledAsync(Task task, CancellationToken by)
        {
            var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => task.WaitAsync(Wait.Limit));
            Assert.Equal(by, error.CancellationToken);
        }
    }

    private Task<string> HearAsync() => heard.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit);

    private sealed class Listener(INames names, ChannelWriter<string> heard) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            var messages = await names.GetTopic<Push>("all").SubscribeAsync(stoppingToken);
            await heard.WriteAsync("subscribed", stoppingToken);
            await foreach (PaxtorTopicMessage<Push> message in messages)
                await heard.WriteAsync(message.IsGap ? "gap" : message.Value.Text, stoppingToken);
        }
    }
}
