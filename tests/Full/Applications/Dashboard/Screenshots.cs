using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Warehouse;

namespace Paxtor.Dashboard.Tests;

/// <summary>
/// Writes the pictures of the dashboard in the documentation. Runs only when it is asked for:
/// <c>./test.sh Dashboard -explicit only -class '*Screenshots'</c>.
/// </summary>
[Collection(nameof(Site))]
public sealed class Screenshots(Site site)
{
    [Fact(Explicit = true)]
    public async Task Write()
    {
        await using Shop shop = await Shop.StartAsync(
            Site.Map,
            static services =>
                services
                    .AddClusterSingleton<NightlyReport>("nightly-report", Schedule.Cron("0 2 * * *", "Europe/Berlin"))
                    .AddClusterSingleton<NightlyReport>("newsletter", Schedule.Cron("0 8 * * 1", "Europe/Berlin")),
            victim: "jobs2"
        );
        PaxtorNode[] nodes =
        [
            shop.Web,
            shop["web2"],
            shop["web3"],
            await shop.StartAsync("jobs1"),
            await shop.StartAsync("jobs2"),
        ];
        await using Goods goods = await Goods.MakeAsync(nodes);
        await using WorkerPool pool = await WorkerPool.StartAsync(
            new PoolOptions { Name = "routes", Hosts = [new PoolHost("localhost") { Workers = 3 }] }
        );
        foreach (string van in (string[])["van 1", "van 2"])
            _ = pool.RunAsync(() => Routes.PlanAsync(van, 180));
        for (int i = 0; i < 20; i++)
            await pool.RunAsync(() => Routes.PlanAsync("van 3", 12));
        await Assert.ThrowsAnyAsync<Exception>(() => pool.RunAsync(() => Routes.PlanAsync("van 4", 0)));
        // Two minutes of changing load, for the charts.
        await Wait.UntilAsync(async () =>
        {
            int steps = (await shop.Web.Admin.GetActivityAsync(CancellationToken.None)).Locks.Count(static l =>
                l is not null
            );
            for (int i = 0; i <= steps % 7; i++)
                await ChartTests.WorkAsync(nodes[i % 3]);
            return steps >= 24;
        });
        await shop.KillAsync("jobs2");

        string images = Path.Combine(Tree.Root, "docs", "images");
        Look desktop = new(1080, 860);
        Look phone = Look.Phone with { Density = 2 };
        await SaveAsync(shop, "overview", desktop, Path.Combine(images, "dashboard-light.png"));
        Look dark = desktop with { Colors = ColorScheme.Dark };
        await SaveAsync(shop, "overview", dark, Path.Combine(images, "dashboard-dark.png"));
        await SaveAsync(
            shop,
            "locks?lock_=%22invoices%2F2026-12%22",
            desktop,
            Path.Combine(images, "dashboard-locks.png")
        );
        await SaveAsync(shop, "overview", phone, Path.Combine(images, "dashboard-phone.png"));
    }

    private Task SaveAsync(Shop shop, string view, Look look, string file) =>
        site.VisitAsync(
            view,
            async page =>
            {
                await Assertions
                    .Expect(page.GetByText("lost").Or(page.GetByText("3 waiting")).First)
                    .ToBeVisibleAsync();
                await Assertions.Expect(page.GetByText("No data")).ToHaveCountAsync(0);
                await page.ScreenshotAsync(new() { Path = file });
                Assert.InRange(new FileInfo(file).Length, 1_000, 150_000);
            },
            look: look,
            shop: shop
        );
}
