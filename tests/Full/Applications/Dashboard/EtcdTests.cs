using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>With etcd, the page shows its members besides the nodes, and what this node has seen.</summary>
[Collection(nameof(Site))]
public sealed class EtcdTests(Site site)
{
    [Fact]
    public async Task KilledMember_AndKilledNode_TurnRed()
    {
        using EtcdCluster etcd = new(3);
        await using Shop shop = await Shop.StartAsync(
            Site.Map,
            etcd: new() { Prefix = "test/", Endpoints = { etcd.Members[0].ClientUrl } },
            victim: "web3"
        );
        await ChartTests.WorkAsync(shop["web2"]);
        await site.VisitAsync(
            "overview",
            async page =>
            {
                ILocator heading = page.GetByRole(AriaRole.Heading, new() { Level = 1 });
                await Assertions.Expect(heading).ToHaveTextAsync("3 of 3 etcd members healthy");
                await ChartTests.ExpectWorkAsync(page);
                await shop.StartAsync("client");
                await Assertions.Expect(page.GetByText("No recent data from client. With etcd")).ToBeVisibleAsync();
                ILocator member = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "m2" });
                await Assertions.Expect(member).ToContainTextAsync("Healthy");
                etcd.Members[1].Kill();
                await Assertions.Expect(member).ToContainTextAsync("Unreachable");
                Assert.True(await LiveTests.IsRedAsync(member));
                await Assertions.Expect(heading).ToHaveTextAsync("2 of 3 etcd members healthy");
                await Assertions
                    .Expect(page.GetByText("Any failure now loses the quorum. Start or replace m2."))
                    .ToBeVisibleAsync();

                ILocator node = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "web3" });
                await Assertions.Expect(node).ToContainTextAsync("Healthy");
                await shop.KillAsync("web3");
                await Assertions.Expect(node).ToContainTextAsync("Lost");
                Assert.True(await LiveTests.IsRedAsync(node));
                await Assertions.Expect(EventOf(page, "web3", "was lost.")).ToBeVisibleAsync();
                await shop.StopAsync("web2");
                await Assertions.Expect(EventOf(page, "web2", "ended its session.")).ToBeVisibleAsync();
                await Assertions
                    .Expect(page.GetByRole(AriaRole.Row).Filter(new() { HasText = "web2" }))
                    .ToHaveCountAsync(0);
            },
            shop: shop
        );
    }

    /// <summary>An event. It has the full name of a node that is gone.</summary>
    private static ILocator EventOf(IPage page, string node, string what) =>
        page.GetByRole(AriaRole.Listitem).Filter(new() { HasText = node }).Filter(new() { HasText = what });
}
