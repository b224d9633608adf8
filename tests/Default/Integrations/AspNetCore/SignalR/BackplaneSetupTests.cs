using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Paxtor.AspNetCore.SignalR;

namespace Paxtor.AspNetCore.Tests.SignalR;

/// <summary>The registration, what separates applications and hubs, and the telemetry.</summary>
public sealed class BackplaneSetupTests : BackplaneCluster
{
    [Fact]
    public async Task OnlyTheSameHub_OfTheSameBackplane_GetsAMessage()
    {
        (IHost shop1, IHost shop2) = (await StartAsync("shop1", null, "shop"), await StartAsync("shop2", null, "shop"));
        IHost blog = await StartAsync("blog", null, "blog");
        await using PaxtorNode withoutBackplane = await Cluster.StartNodeAsync("plain");
        FakeConnection ofOtherHub = new("other hub");
        await shop2.Services.GetRequiredService<HubLifetimeManager<OtherHub>>().OnConnectedAsync(ofOtherHub);
        (FakeConnection ofShop, FakeConnection ofBlog) = (
            await ConnectAsync(shop2, "s"),
            await ConnectAsync(blog, "b")
        );

        await HubOf(shop1).SendAllAsync("for the hub", []);
        await shop1.Services.GetRequiredService<IHubContext<OtherHub>>().Clients.All.SendAsync("for the other");
        await ofOtherHub.UntilAsync("for the other");
        await DrainAsync(shop1);

        Assert.Equal(["for the hub"], ofShop.Methods);
        Assert.Equal(["for the other"], ofOtherHub.Methods);
        Assert.Empty(ofBlog.Methods);
        await Assert.ThrowsAsync<IOException>(() => HubOf(shop1).InvokeConnectionAsync<int>("b", "ask", [], default));
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task ANullUser_IsNobody()
    {
        (IHost sender, IHost receiver) = (await StartAsync("a"), await StartAsync("b"));
        FakeConnection[] anonymous = [await ConnectAsync(sender, "one"), await ConnectAsync(receiver, "two")];
        await HubOf(sender).SendUserAsync(null!, "secret", []);
        await HubOf(sender).SendUsersAsync([null!, ""], "secret", []);
        await DrainAsync(sender);
        Assert.All(anonymous, static client => Assert.Empty(client.Methods));
    }

    [Fact]
    public async Task OnlyTheClientThatWasAsked_CanAnswer_AndACancelledInvocationIsForgotten()
    {
        (IHost caller, IHost owner) = (await StartAsync("a"), await StartAsync("b"));
        FakeConnection client = await ConnectAsync(owner, "client");
        using CancellationTokenSource cancel = new();
        Task<int> result = HubOf(caller).InvokeConnectionAsync<int>("client", "ask", [], cancel.Token);
        await client.UntilAsync("ask");
        string id = client.Received.Single().InvocationId!;
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            HubOf(owner).SetConnectionResultAsync("another", CompletionMessage.WithResult(id, 1))
        );
        Assert.True(HubOf(owner).TryGetReturnType(id, out _));

        await cancel.CancelAsync();

        await Assert.ThrowsAsync<HubException>(() => result);
        await Wait.UntilAsync(() => !HubOf(owner).TryGetReturnType(id, out _));
    }

    [Fact]
    public void WithoutANode_AHubCannotBeCreated_AndTheErrorNamesTheMissingCall()
    {
        ServiceCollection services = [];
        services.AddLogging().AddSignalR().AddPaxtorBackplane(cluster: "orders");
        using ServiceProvider provider = services.BuildServiceProvider();
        InvalidOperationException error = Assert.Throws<InvalidOperationException>(
            provider.GetRequiredService<IHubContext<OtherHub>>
        );
        Assert.Contains("builder.AddPaxtor(\"orders\")", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void ASecondCall_MustAgreeWithTheFirst_AndANameMustBeValid()
    {
        ISignalRServerBuilder signalR = new ServiceCollection().AddSignalR().AddPaxtorBackplane();
        int registered = signalR.Services.Count;
        Assert.Equal(registered, signalR.AddPaxtorBackplane().Services.Count);
        Assert.Throws<InvalidOperationException>(() => signalR.AddPaxtorBackplane("another"));
        Assert.Throws<ArgumentException>(() => signalR.AddPaxtorBackplane(""));
        Assert.Throws<ArgumentException>(() => signalR.AddPaxtorBackplane("localhost:6379"));
    }

    [Fact]
    public async Task SendsAndDrops_AreCounted_AndADeliveryContinuesTheSendersTrace()
    {
        (IHost sender, IHost receiver) = (await StartAsync("a"), await StartAsync("b"));
        await ConnectAsync(receiver, new FakeConnection("packed", null, new MessagePackHubProtocol()));
        ConcurrentDictionary<string, long> counted = [];
        using MeterListener meters = new();
        meters.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name.StartsWith("paxtor.signalr.", StringComparison.Ordinal))
                listener.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) =>
                counted.AddOrUpdate($"{instrument.Name} {(tags is [var tag] ? tag.Value : "")}", value, (_, n) =>
                    n + value
                )
        );
        meters.Start();
        using Activity request = new Activity("request").Start();
        ConcurrentQueue<Activity> spans = [];
        using ActivityListener traces = new()
        {
            ShouldListenTo = static source => source.Name == "Paxtor",
            Sample = (ref options) =>
                options.TraceId == request.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(traces);

        await HubOf(sender).SendAllAsync("hello", []);

        await Wait.UntilAsync(() =>
            counted.GetValueOrDefault("paxtor.signalr.sent ") > 0
            && counted.GetValueOrDefault("paxtor.signalr.dropped missing_protocol") > 0
            && spans.Any(span => span.OperationName == "paxtor.signalr.deliver" && span.ParentSpanId == request.SpanId)
        );
        string guide = Tree.Read("docs/reference/metrics.md");
        string[] names = ["paxtor.signalr.sent", "paxtor.signalr.dropped", .. DropReason.All.Select(static r => r.Tag)];
        Assert.All(names, name => Assert.Contains($"`{name}`", guide, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task InstancesThatCannotReachEachOther_AreDegraded_WithTheAddress()
    {
        int[] closed = OwnPorts.Take(2);
        List<IHost> hosts = [];
        foreach (int port in closed)
            hosts.Add(
                await StartOnTcpAsync($"web{port}", o => (o.Listen, o.Advertise) = ("127.0.0.1:0", $"127.0.0.1:{port}"))
            );

        foreach ((IHost host, int port) in hosts.Zip([closed[1], closed[0]]))
        {
            HealthReportEntry degraded = await Wait.ForAsync(
                () => HealthOfAsync(host),
                health => health.Status == HealthStatus.Degraded && health.Description!.Contains($"127.0.0.1:{port}")
            );
            Assert.Contains("Paxtor:Listen and Paxtor:SecretFile", degraded.Description, StringComparison.Ordinal);
        }
    }

    private sealed class OtherHub : Hub;
}
