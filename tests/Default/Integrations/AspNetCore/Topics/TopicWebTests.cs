using System.Net.ServerSentEvents;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests.Topics;

/// <summary>Two web instances, whose topics run on a third node that the tests kill.</summary>
public sealed class TopicWebTests : IAsyncLifetime
{
    private readonly TestCluster cluster = new();
    private readonly List<WebApplication> instances = [];
    private PaxtorNode host = null!;

    public async ValueTask InitializeAsync()
    {
        await StartHostAsync("first");
        await StartInstanceAsync("web1");
        await StartInstanceAsync("web2");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (WebApplication instance in instances)
        {
            await instance.StopAsync();
            await instance.DisposeAsync();
        }

        await cluster.DisposeAsync();
    }

    [Fact]
    public void TheRecipes_AreThoseOfTheGuide()
    {
        string guide = Tree.Read("docs/guides/topics.md");
        string[] types = Tree.Read("tests/Default/Integrations/AspNetCore/Topics/Recipes.cs").Split("\npublic ")[1..];
        Assert.Equal(4, types.Length);
        Assert.All(types, type => Assert.Contains(type, guide, StringComparison.Ordinal));
    }

    [Fact]
    public async Task TheCacheRecipe_RemovesAKeyEverywhere_AndAllKeysAtAGap()
    {
        List<MemoryCache> caches = instances.ConvertAll(CacheOf);
        await Wait.UntilAsync(() => caches.TrueForAll(static c => c.Get("before the subscription") is null));
        foreach (MemoryCache cache in caches)
        {
            cache.Set("changed", 1);
            cache.Set("other", 2);
        }

        await host.Names.GetTopic<Stale>("all").PublishAsync(new("changed"));
        await Wait.UntilAsync(() => caches.TrueForAll(static c => c.Get("changed") is null));
        Assert.All(caches, static c => Assert.Equal(2, c.Get("other")));

        await CrashAsync();
        await Wait.UntilAsync(() => caches.TrueForAll(static c => c.Count == 0));
    }

    [Fact]
    public async Task TheBackplaneRecipe_ReachesAGroupOnAllInstances_AndTellsOfAGap()
    {
        await using HubConnection first = await ConnectAsync(instances[0]);
        await using HubConnection second = await ConnectAsync(instances[1]);
        ChannelReader<string>[] clients = [await JoinAsync(first), await JoinAsync(second)];
        // The services subscribe in the background.
        await Wait.UntilAsync(async () =>
        {
            await PushAsync("lobby", "probe");
            return Array.TrueForAll(clients, static c => c.Count > 0);
        });

        // A client that was there first has been told to reload, instead of getting a probe.
        foreach (ChannelReader<string> client in clients)
            await client.ReadAsync();
        await PushAsync("elsewhere", "secret");
        await PushAsync("lobby", "one");
        await ExpectAsync("one");
        await CrashAsync();
        await PushAsync("lobby", "two");
        await ExpectAsync("reload");
        await ExpectAsync("two");

        async Task ExpectAsync(string text)
        {
            foreach (ChannelReader<string> client in clients)
                Assert.Equal(
                    text,
                    await client.ReadAllAsync().FirstAsync(static t => t != "probe").AsTask().WaitAsync(Wait.Limit)
                );
        }
    }

    [Fact]
    public async Task ASubscriptionReturnedByAHub_ContinuesAfterAGap()
    {
        await using HubConnection client = await ConnectAsync(instances[0]);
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
        using HttpClient client = instances[0].GetTestClient();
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

    private static MemoryCache CacheOf(WebApplication app) =>
        (MemoryCache)app.Services.GetRequiredService<IMemoryCache>();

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

    private static async Task<ChannelReader<string>> JoinAsync(HubConnection client)
    {
        Channel<string> got = Channel.CreateUnbounded<string>();
        client.On<string>("line", text => got.Writer.WriteAsync(text).AsTask());
        client.On("reload", () => got.Writer.WriteAsync("reload").AsTask());
        await client.InvokeAsync(nameof(ChatHub.JoinAsync), "lobby");
        return got.Reader;
    }

    private ValueTask PushAsync(string group, string text) =>
        host.Names.GetTopic<Push>("all").PublishAsync(new(group, text));

    private async Task CrashAsync()
    {
        await StartHostAsync("second");
        cluster.Kill("first");
    }

    private async Task StartHostAsync(string name) =>
        host = await cluster.StartNodeAsync(name, static o =>
            o.Processes.AddPaxtorTopic<Stale>("cache.v1").AddPaxtorTopic<Push>("push.v1")
        );

    private async Task StartInstanceAsync(string name)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.AddPaxtor();
        builder.Services.AddTestCluster(cluster, name);
        builder
            .Services.AddMemoryCache()
            .AddPaxtorTopic<Stale>("cache.v1", hostsTopics: false)
            .AddHostedService<CacheInvalidator>();
        builder.Services.AddPaxtorTopic<Push>("push.v1", hostsTopics: false).AddHostedService<Backplane>().AddSignalR();
        WebApplication app = builder.Build();
        app.MapHub<ChatHub>("/hub");
        app.MapGet("/events", static async (INames names, CancellationToken aborted) =>
            Results.ServerSentEvents(await ChatHub.SubscribeAsync(names, aborted))
        );
        CacheOf(app).Set("before the subscription", 0);
        instances.Add(app);
        await app.StartAsync();
    }
}

public sealed class ChatHub(INames names) : Hub
{
    public Task JoinAsync(string group) => Groups.AddToGroupAsync(Context.ConnectionId, group);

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
