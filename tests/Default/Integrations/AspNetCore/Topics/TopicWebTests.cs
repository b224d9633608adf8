using System.Net.ServerSentEvents;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests.Topics;

/// <summary>A web instance whose topics run on another node, which the tests kill.</summary>
public sealed class TopicWebTests : IAsyncLifetime
{
    private readonly TestCluster cluster = new();
    private WebApplication app = null!;
    private PaxtorNode host = null!;

    public async ValueTask InitializeAsync()
    {
        await StartHostAsync("first");
        await StartInstanceAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task ASubscriptionReturnedByAHub_ContinuesAfterAGap()
    {
        await using HubConnection client = await ConnectAsync(app);
        var stream = await client.StreamAsChannelAsync<PaxtorTopicMessage<Push>>(nameof(ChatHub.ListenAsync));
        await using var messages = stream.ReadAllAsync().GetAsyncEnumerator();
        Assert.Equal("joined", (await NextAsync(messages)).Value!.Text);
        await CrashAsync();
        await PushAsync("lobby", "after");
        Assert.True((await NextAsync(messages)).IsGap);
        Assert.Equal("after", (await NextAsync(messages)).Value!.Text);
    }

    [Fact]
    public async Task ASubscriptionAsServerSentEvents_ContinuesAfterAGap()
    {
        using HttpClient client = app.GetTestClient();
        await using Stream body = await client.GetStreamAsync("/events");
        await using var events = SseParser.Create(body).EnumerateAsync().GetAsyncEnumerator();
        Assert.EndsWith(
            ""","isGap":false,"value":{"group":"","text":"joined"}}""",
            (await NextAsync(events)).Data,
            StringComparison.Ordinal
        );
        await CrashAsync();
        await PushAsync("lobby", "after");
        Assert.EndsWith(""","isGap":true,"value":null}""", (await NextAsync(events)).Data, StringComparison.Ordinal);
        Assert.Contains("after", (await NextAsync(events)).Data, StringComparison.Ordinal);
    }

    [Fact]
    public void AGap_IsWrittenByGeneratedCode_AndStillHasNoValue()
    {
        PaxtorTopicMessage<JsonElement> gap = new(key: 1);
        string json = JsonSerializer.Serialize(gap, GapJson.Default.PaxtorTopicMessageJsonElement);
        Assert.EndsWith(""","IsGap":true,"Value":null}""", json, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => gap.Value);
        Assert.True(JsonSerializer.Deserialize(json, GapJson.Default.PaxtorTopicMessageJsonElement)!.IsGap);
    }

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> items)
    {
        Assert.True(await items.MoveNextAsync().AsTask().WaitAsync(Wait.Limit));
        return items.Current;
    }

    private static async Task<HubConnection> ConnectAsync(WebApplication app)
    {
        HubConnection client = new HubConnectionBuilder()
            .WithUrl("http://localhost/hub", HttpTransportType.LongPolling, o =>
                o.HttpMessageHandlerFactory = _ => app.GetTestServer().CreateHandler()
            )
            .Build();
        await client.StartAsync();
        return client;
    }

    private ValueTask PushAsync(string group, string text) =>
        host.Names.GetTopic<Push>("all").PublishAsync(new(group, text));

    private async Task CrashAsync()
    {
        await StartHostAsync("second");
        cluster.Kill("first");
    }

    private async Task StartHostAsync(string name) =>
        host = await cluster.StartNodeAsync(name, static o => o.Processes.AddPaxtorTopic<Push>("push.v1"));

    private async Task StartInstanceAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.AddPaxtor();
        builder.Services.AddTestCluster(cluster, "web");
        builder.Services.AddPaxtorTopic<Push>("push.v1", hostsTopics: false).AddSignalR();
        app = builder.Build();
        app.MapHub<ChatHub>("/hub");
        app.MapGet("/events", static async (INames names, CancellationToken aborted) =>
            Results.ServerSentEvents(await ChatHub.SubscribeAsync(names, aborted))
        );
        await app.StartAsync();
    }
}

public sealed record Push(string Group, string Text);

public sealed class ChatHub(INames names) : Hub
{
    public Task<IAsyncEnumerable<PaxtorTopicMessage<Push>>> ListenAsync(CancellationToken cancellationToken) =>
        SubscribeAsync(names, cancellationToken);

    /// <summary>Its first message tells the client that it has subscribed.</summary>
    internal static async Task<IAsyncEnumerable<PaxtorTopicMessage<Push>>> SubscribeAsync(
        INames names,
        CancellationToken cancellationToken
    )
    {
        var messages = await names.GetTopic<Push>("all").SubscribeAsync(cancellationToken);
        await names.GetTopic<Push>("all").PublishAsync(new("", "joined"), cancellationToken);
        return messages;
    }
}

[JsonSerializable(typeof(PaxtorTopicMessage<JsonElement>))]
internal sealed partial class GapJson : JsonSerializerContext;
