using System.Runtime.CompilerServices;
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

public sealed class TopicShutdownTests() : StreamShutdownFixture(hasLogger: true);

/// <summary>Without a logger, ASP.NET Core creates no activity for a request unless somebody listens.</summary>
public sealed class SilentTopicShutdownTests() : StreamShutdownFixture(hasLogger: false);

[ProcessContract("ticker")]
public interface ITicker
{
    [CallTimeout("infinite")]
    IAsyncEnumerable<string> ReadAsync(bool ends, CancellationToken cancellationToken = default);
}

/// <summary>Sends one item, and ends when the shutdown begins or never.</summary>
[Process("ticker")]
public sealed class Ticker(IHostApplicationLifetime lifetime) : ITicker
{
    public async IAsyncEnumerable<string> ReadAsync(
        bool ends,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        yield return "first";
        await new TaskCompletionSource()
            .Task.WaitAsync(ends ? lifetime.ApplicationStopping : cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        yield return "last";
    }
}

/// <summary>A web server with no shutdown timeout, and a second node that hosts its topics.</summary>
public abstract class StreamShutdownFixture(bool hasLogger) : IAsyncLifetime
{
    private readonly TestCluster cluster = new();
    private readonly TestLog log = new(LogLevel.Warning);
    private readonly HttpClient http = new();
    private readonly Channel<string> heard = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource requested = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<PaxtorTopicMessage<Push>>? background;
    private PaxtorNode host = null!;
    private WebApplication app = null!;

    private IPaxtorTopic<Push> Topic => host.Names.GetTopic<Push>("all");

    public async ValueTask InitializeAsync()
    {
        host = await cluster.StartNodeAsync("host", static o => o.Processes.AddPaxtorTopic<Push>("push.v1"));
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        if (hasLogger)
            builder.Services.AddSingleton<ILoggerFactory>(log);
        builder.Services.Configure<HostOptions>(static o => o.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.AddPaxtor();
        builder.Services.AddTestCluster(cluster, "web");
        builder.Services.AddPaxtorTopic<Push>("push.v1", hostsTopics: false).AddSignalR();
        builder.Services.AddSingleton(heard.Writer).AddHostedService<Listener>();
        builder.Services.AddProcess<Ticker>();
        app = builder.Build();
        app.MapHub<ChatHub>("/hub");
        app.MapGet("/events", async (INames names, CancellationToken aborted) =>
        {
            requested.TrySetResult();
            return Results.ServerSentEvents(await names.GetTopic<Push>("all").SubscribeAsync(aborted));
        });
        app.MapGet("/ticks", static (bool ends, IProcesses processes, CancellationToken aborted) =>
            Results.ServerSentEvents(ReadTicksAsync(processes, ends, aborted))
        );
        app.MapGet("/resubscribe", async (INames names, CancellationToken aborted) =>
        {
            requested.TrySetResult();
            while (!aborted.IsCancellationRequested)
                await (await names.GetTopic<Push>("all").SubscribeAsync(aborted)).CountAsync(aborted);
        });
        app.MapGet("/slow", () =>
        {
            requested.TrySetResult();
            return answered.Task;
        });
        app.MapGet("/start-loop", async (INames names) =>
        {
            var messages = await names.GetTopic<Push>("all").SubscribeAsync();
            background = messages.FirstAsync().AsTask();
        });
        await app.StartAsync();
        http.BaseAddress = new Uri(app.Urls.Single());
        Assert.Equal("subscribed", await HearAsync());
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        http.Dispose();
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task ServerSentEvents_CompleteWhenTheShutdownBegins()
    {
        Task<Stream> response = http.GetStreamAsync("/events");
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
        Task<HttpResponseMessage> pending = http.GetAsync("/events");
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

        Assert.DoesNotContain(log.Entries, static e => e.Level >= LogLevel.Warning);
    }

    [Fact]
    public async Task SubscriptionsOutsideOfOpenRequests_KeepDelivering_WhileTheLastRequestsFinish()
    {
        await http.GetStringAsync("/start-loop");
        Task slow = http.GetStringAsync("/slow");
        await requested.Task.WaitAsync(Wait.Limit);
        Task stopped = app.StopAsync();
        await Wait.UntilAsync(() => app.Lifetime.ApplicationStopping.IsCancellationRequested);

        await Topic.PublishAsync(new("lobby", "late"));

        Assert.Equal("late", await HearAsync());
        Assert.Equal("late", (await background!.WaitAsync(Wait.Limit)).Value!.Text);
        answered.SetResult();
        await Task.WhenAll(slow, stopped).WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task RequestThatKeepsResubscribing_Fails()
    {
        Task<HttpResponseMessage> pending = http.GetAsync("/resubscribe");
        await requested.Task.WaitAsync(Wait.Limit);

        await app.StopAsync().WaitAsync(Wait.Limit);

        using HttpResponseMessage response = await pending;
        Assert.Equal(System.Net.HttpStatusCode.InternalServerError, response.StatusCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task StreamOfAnActor_EndsWithItsLastItem_OrWithAnAbortedResponse(bool ends)
    {
        using StreamReader events = new(await http.GetStreamAsync($"/ticks?ends={ends}"));
        Assert.Equal("data: first", await events.ReadLineAsync());

        await app.StopAsync().WaitAsync(Wait.Limit);

        if (ends)
            Assert.Contains("data: last", await events.ReadToEndAsync(), StringComparison.Ordinal);
        else
            await Assert.ThrowsAnyAsync<IOException>(events.ReadToEndAsync);
    }

    [Fact]
    public async Task TheCallersTokens_StillCancel()
    {
        using CancellationTokenSource ofCall = new();
        using CancellationTokenSource ofLoop = new();
        Task first = (await Topic.SubscribeAsync(ofCall.Token)).CountAsync().AsTask();
        Task second = (await Topic.SubscribeAsync()).CountAsync(ofLoop.Token).AsTask();

        await ofCall.CancelAsync();
        await ofLoop.CancelAsync();

        await AssertCancelledAsync(first, ofCall.Token);
        await AssertCancelledAsync(second, ofLoop.Token);
        await AssertCancelledAsync(Topic.SubscribeAsync(ofCall.Token), ofCall.Token);

        static async Task AssertCancelledAsync(Task task, CancellationToken by)
        {
            var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => task.WaitAsync(Wait.Limit));
            Assert.Equal(by, error.CancellationToken);
        }
    }

    private static async IAsyncEnumerable<string> ReadTicksAsync(
        IProcesses processes,
        bool ends,
        [EnumeratorCancellation] CancellationToken aborted
    )
    {
        Pid ticker = await processes.StartAsync(ProcessSpec.For<Ticker>(), cancellationToken: aborted);
        await foreach (string tick in processes.Get<ITicker>(ticker).ReadAsync(ends, aborted))
            yield return tick;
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
