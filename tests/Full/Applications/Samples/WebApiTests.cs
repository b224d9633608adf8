using System.Net;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Paxtor;
using Paxtor.Testing;

namespace Samples.Tests;

public sealed class WebApiTests
{
    private readonly SeatStore database = new();

    [Fact]
    public async Task OfTwoBuyers_OnTwoInstances_OneGetsTheSeat()
    {
        await using TestCluster cluster = new();
        await using WebApplicationFactory<SeatStore> web1 = Start(cluster, "web1");
        await using WebApplicationFactory<SeatStore> web2 = Start(cluster, "web2");

        HttpStatusCode[] answers = await Task.WhenAll(BuyAsync(web1, "ada"), BuyAsync(web2, "bob"));

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.Conflict], answers.Order());
    }

    [Fact]
    public async Task AnInstanceThatWasPaused_CannotSellTheSeatAgain()
    {
        await using TestCluster cluster = new();
        await using WebApplicationFactory<SeatStore> web1 = Start(cluster, "web1");
        await using WebApplicationFactory<SeatStore> web2 = Start(cluster, "web2");
        await using LockHandle old = await web1.Services.GetRequiredService<ILocks>().AcquireAsync(("seat", "A1"));

        cluster.Pause("web1");
        Assert.Equal(HttpStatusCode.OK, await BuyAsync(web2, "bob"));

        Assert.True(old.IsHeld); // web1 has not noticed it yet
        Assert.False(database.TrySell("A1", "ada", old.Token, out _));
    }

    private static async Task<HttpStatusCode> BuyAsync(WebApplicationFactory<SeatStore> web, string buyer)
    {
        using HttpClient client = web.CreateClient();
        using HttpResponseMessage answer = await client.PostAsync($"/seats/A1?buyer={buyer}", null);
        return answer.StatusCode;
    }

    private WebApplicationFactory<SeatStore> Start(TestCluster cluster, string name) =>
        new WebApplicationFactory<SeatStore>().WithWebHostBuilder(web =>
            web.ConfigureServices(services => services.AddTestCluster(cluster, name).AddSingleton(database))
        );
}
