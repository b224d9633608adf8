using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Paxtor;
using Paxtor.Testing;

namespace App._1.Tests;

/// <summary>Each test runs two instances of the application in an in-memory cluster, without ports or files.</summary>
public sealed class AppTests : IAsyncDisposable
{
    private readonly TestCluster cluster = new();
    private readonly WebApplicationFactory<Program> web1;
    private readonly WebApplicationFactory<Program> web2;

    public AppTests()
    {
        web1 = Instance("web1");
        web2 = Instance("web2");
    }

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await web1.DisposeAsync();
        await web2.DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task EachCustomer_HasOneCart()
    {
        await CartOf("ada", web1).AddAsync("apple", 2, Cancelled);
        await CartOf("ada", web2).AddAsync("apple", 1, Cancelled);
        Assert.Equal(3, (await CartOf("ada", web1).ViewAsync()).Items["apple"]);
        Assert.Empty((await CartOf("bob", web1).ViewAsync()).Items);
    }

    [Fact]
    public async Task ACart_SurvivesTheLossOfItsNode()
    {
        // An instance starts when it is first used, so the cart can only be on web1.
        using HttpClient client1 = web1.CreateClient();
        using HttpResponseMessage added = await client1.PostAsync("/carts/ada/apple", null, Cancelled);
        added.EnsureSuccessStatusCode();

        cluster.Kill("web1");

        using HttpClient client2 = web2.CreateClient();
        CartView? cart = await client2.GetFromJsonAsync<CartView>("/carts/ada", Cancelled);
        Assert.Equal(1, cart!.Items["apple"]);
    }

    [Fact]
    public async Task WhileAnotherInstanceWritesTheReport_TheAnswerIsConflict()
    {
        await using LockHandle held = await web1
            .Services.GetRequiredService<ILocks>()
            .AcquireAsync("report", cancellationToken: Cancelled);
        using HttpClient client = web2.CreateClient();
        using HttpResponseMessage response = await client.PostAsync("/report", null, Cancelled);
        Assert.Equal(HttpStatusCode.Conflict, response.StatusCode);
    }

    private static ICart CartOf(string customer, WebApplicationFactory<Program> instance) =>
        instance.Services.GetRequiredService<INames>().Get<ICart>(customer);

    private WebApplicationFactory<Program> Instance(string name) =>
        new WebApplicationFactory<Program>().WithWebHostBuilder(web =>
            web.ConfigureServices(services => services.AddTestCluster(cluster, name))
        );
}
