using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.AspNetCore.Tests.SignalR;

/// <summary>A real client is asked for results, by its own instance and by a worker, and is sent away.</summary>
public sealed class HubConnectionTests : BackplaneCluster
{
    public interface IBuyer
    {
        Task<Offer?> Bid(Offer asked);

        Task Heard(string text);

        Task<int> Count(CancellationToken cancellationToken);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task ResultsErrorsCancellationAndDisconnects_ReachTheCaller(bool isRemote, bool isMessagePack)
    {
        WebApplication web = await StartWebAsync();
        IHost caller = isRemote ? await StartAsync("worker", static s => s.AddMessagePackProtocol()) : web;
        await using HubConnection client = Client(web, isMessagePack);
        SemaphoreSlim asked = new(0);
        client.On<Offer, Offer?>("Bid", static offer => offer.Price switch
            {
                < 0 => throw new InvalidOperationException("No debts."),
                0 => null,
                _ => offer with { Price = offer.Price + 1 },
            });
        client.On("Count", () =>
        {
            asked.Release();
            return new TaskCompletionSource<int>().Task;
        });
        client.On("Name", static () => "ada");
        await client.StartAsync();
        string id = await client.InvokeAsync<string>(nameof(AuctionHub.GetId));
        IBuyer buyer = caller.Services.GetRequiredService<IHubContext<AuctionHub, IBuyer>>().Clients.Client(id);
        IHubClients untyped = caller.Services.GetRequiredService<IHubContext<AuctionHub>>().Clients;

        Assert.Equal(new Offer("vase é", 8), await buyer.Bid(new("vase é", 7)).WaitAsync(Wait.Limit));
        Assert.Null(await buyer.Bid(new("vase", 0)).WaitAsync(Wait.Limit));
        await FailsAsync<HubException>("No debts.", buyer.Bid(new("vase", -1)));
        await FailsAsync<HubException>("Int32", untyped.Client(id).InvokeAsync<int>("Name", CancellationToken.None));
        await FailsAsync<IOException>("does not exist", untyped.Client("x").InvokeAsync<int>("Name", default));

        using CancellationTokenSource cancel = new();
        Task<int> cancelled = buyer.Count(cancel.Token);
        Assert.True(await asked.WaitAsync(Wait.Limit));
        await cancel.CancelAsync();
        await FailsAsync<HubException>("canceled", cancelled);

        Task<int> abandoned = buyer.Count(CancellationToken.None);
        Assert.True(await asked.WaitAsync(Wait.Limit));
        await client.StopAsync();
        await FailsAsync<Exception>("disconnected", abandoned);
    }

    [Fact]
    public async Task ABroadcastOfAHubMethod_ReachesItsCaller_BeforeAnAbort()
    {
        WebApplication web = await StartWebAsync();
        await using HubConnection client = Client(web, isMessagePack: false);
        Channel<string> heard = Channel.CreateUnbounded<string>();
        client.On<string>("Heard", text => heard.Writer.WriteAsync(text).AsTask());
        await client.StartAsync();

        await client.SendAsync(nameof(AuctionHub.CloseAsync), 100);

        string[] expected = [.. Enumerable.Range(1, 100).Select(static n => $"{n}")];
        Assert.Equal(
            expected,
            await heard.Reader.ReadAllAsync().Take(100).ToArrayAsync().AsTask().WaitAsync(Wait.Limit)
        );
    }

    private static async Task FailsAsync<T>(string text, Task call)
        where T : Exception
    {
        T error = await Assert.ThrowsAnyAsync<T>(() => call.WaitAsync(Wait.Limit));
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
    }

    private static HubConnection Client(WebApplication web, bool isMessagePack)
    {
        IHubConnectionBuilder builder = new HubConnectionBuilder().WithUrl(
            "http://localhost/hub",
            HttpTransportType.LongPolling,
            options => options.HttpMessageHandlerFactory = _ => web.GetTestServer().CreateHandler()
        );
        return (isMessagePack ? builder.AddMessagePackProtocol() : builder).Build();
    }

    private async Task<WebApplication> StartWebAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        // The backplane may come before the node and the protocols.
        builder.Services.AddSignalR().AddPaxtorBackplane().AddMessagePackProtocol();
        builder.AddPaxtor(static options => options.Patient());
        builder.Services.AddTestCluster(Cluster, "web");
        WebApplication web = Own(builder.Build());
        web.MapHub<AuctionHub>("/hub");
        await web.StartAsync();
        return web;
    }

    [MessagePack.MessagePackObject(keyAsPropertyName: true)]
    public sealed record Offer(string Item, int Price);

    public sealed class AuctionHub : Hub<IBuyer>
    {
        public string GetId() => Context.ConnectionId;

        public async Task CloseAsync(int notices)
        {
            for (int notice = 1; notice <= notices; notice++)
                await Clients.All.Heard($"{notice}");
            Context.Abort();
        }
    }
}
