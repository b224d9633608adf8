using System.Net.Http.Json;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.Testing;

namespace Samples.Tests;

public sealed class CartsTests
{
    [Fact]
    public async Task ACart_OutlivesItsInstance()
    {
        await using TestCluster cluster = new();
        await using WebApplicationFactory<Cart> web1 = Start(cluster, "web1");
        await using WebApplicationFactory<Cart> web2 = Start(cluster, "web2");
        using HttpClient client1 = web1.CreateClient();
        using HttpClient client2 = web2.CreateClient();
        using HttpResponseMessage added = await client1.PostAsync("/carts/ada/apples?count=3", null);
        CartView? cart = await client2.GetFromJsonAsync<CartView>("/carts/ada");

        cluster.Kill(cart!.Node);

        HttpClient survivor = cart.Node == "web1@test" ? client2 : client1;
        CartView? after = await survivor.GetFromJsonAsync<CartView>("/carts/ada");
        Assert.Equal(3, after!.Items["apples"]);
        Assert.NotEqual(cart.Node, after.Node);
    }

    private static WebApplicationFactory<Cart> Start(TestCluster cluster, string name) =>
        new WebApplicationFactory<Cart>().WithWebHostBuilder(web =>
            web.ConfigureServices(services => services.AddTestCluster(cluster, name))
        );
}
