using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Paxtor.Dashboard.Tests.JobQueues;
using Paxtor.JobQueues;
using Warehouse;

namespace Paxtor.Dashboard.Tests;

/// <summary>A cluster with its dashboard, and a browser to look at it. They serve one test after the other.</summary>
[CollectionDefinition(nameof(Site))]
public sealed class Site : IAsyncLifetime, ICollectionFixture<Site>
{
    private Browser? browser;
    private Shop? shop;
    private Goods? goods;

    public Shop Shop
    {
        get
        {
            Installed.Require(Browser.Programs);
            return shop!;
        }
    }

    /// <summary>The address of the dashboard as a user with this role sees it.</summary>
    public string For(DashboardRole role, Shop? of = null) =>
        $"{(of ?? Shop).Address}/{role.ToString().ToLowerInvariant()}/";

    /// <summary>Opens a view of the dashboard, runs a test with it, and checks that the page had no error.</summary>
    public async Task VisitAsync(
        string view,
        Func<IPage, Task> test,
        DashboardRole role = DashboardRole.Operator,
        Look? look = null,
        Shop? shop = null
    )
    {
        await using IBrowserContext context = await NewContextAsync(look);
        IPage page = await context.NewPageAsync();
        PageProblems problems = new(page, (shop ?? Shop).Address);
        try
        {
            await page.GotoAsync($"{For(role, shop)}#{view}");
            await await Task.WhenAny(test(page), problems.Broken);
        }
        catch (Exception) when (problems.Tell())
        {
            throw;
        }

        Assert.Empty(problems.All);
    }

    /// <summary>Makes a window with its own cookies and storage, without a page.</summary>
    public async Task<IBrowserContext> NewContextAsync(Look? look = null)
    {
        Installed.Require(Browser.Programs);
        IBrowserContext context = await browser!.NewContextAsync((look ?? Look.Desktop).Options);
        context.SetDefaultTimeout((float)Wait.Limit.TotalMilliseconds);
        return context;
    }

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        if (!Installed.Has(Browser.Programs))
            return;
        Assertions.SetDefaultExpectTimeout((float)Wait.Limit.TotalMilliseconds);
        Task<Shop> cluster = Shop.StartAsync(Map, static services =>
            services
                .AddJobQueue<string, QueueTests.Mailer>("mail", static o => o.MaxRetries = 0)
                .AddClusterSingleton<NightlyReport>("report", Schedule.Every(TimeSpan.FromDays(99.5)))
                .AddClusterSingleton<JobTests.Crawl>("crawl", Schedule.Every(TimeSpan.FromDays(99.5)))
                .AddClusterSingleton<JobTests.Export>("export", Schedule.Every(TimeSpan.FromDays(99.5)), static o =>
                    (o.MaxRetries, o.BackOff) = (1, TimeSpan.FromMilliseconds(10))
                )
        );
        browser = await Browser.StartAsync();
        shop = await cluster;
        goods = await Goods.MakeAsync(shop["web1"], shop["web2"], shop["web3"]);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (browser is not null)
            await browser.DisposeAsync();
        if (goods is not null)
            await goods.DisposeAsync();
        if (shop is not null)
            await shop.DisposeAsync();
    }

    internal static void Map(IEndpointRouteBuilder app)
    {
        foreach (DashboardRole role in Enum.GetValues<DashboardRole>())
            app.MapPaxtorDashboard($"/{role.ToString().ToLowerInvariant()}", o =>
            {
                o.RoleOf = _ => role;
                o.CanReadState = _ => role == DashboardRole.Operator;
            });
        app.MapGet("/empty", static () => Results.Content("<!doctype html><title>Empty</title>", "text/html"));
    }
}
