using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Paxtor.JobQueues;
using static Microsoft.Playwright.Assertions;

namespace Paxtor.Dashboard.Tests.JobQueues;

/// <summary>What an operator sees in the morning of an application that only uses queues.</summary>
[Collection(nameof(Site))]
public sealed class QueueWorkTests(Site site)
{
    private const string Markup = "<img src=x>/?a=1&b#%41";

    [Fact]
    public async Task Overview_LeadsWithTheWork_AndEachQueueHasItsOwnHistory()
    {
        await using Shop shop = await Office.StartAsync("exports", "mail", "webhooks");
        await Task.WhenAll(Enumerable.Range(0, 60).Select(i => shop.EnqueueAsync(i < 45 ? "mail" : "webhooks", "")));
        await shop.EnqueueAsync("mail", "broken");
        await shop.EnqueueAsync("webhooks", "broken");
        await shop.UntilFailedAsync("exports", 0);
        await site.VisitAsync(
            "overview",
            async page =>
            {
                ILocator totals = page.Locator(".history b");
                await Expect(page.Locator(".figures a").First).ToHaveTextAsync("60jobs completed in 24 h");
                await Expect(totals).ToHaveTextAsync(["60", "2", "1"]);
                await Expect(page.Locator(".figures")).Not.ToContainTextAsync("actors");
                await AccessibilityTests.CheckAsync(page);

                await page.Link("2 failed").ClickAsync();
                await Expect(page.GetByRole(AriaRole.Rowheader)).ToHaveTextAsync(["mail", "webhooks"]);
                ILocator mail = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "mail" });
                await Expect(mail.GetByRole(AriaRole.Cell).Last).ToHaveTextAsync("45");
                await page.Link("mail").ClickAsync();
                foreach (string period in (string[])["Hour", "7 days", "24 hours"])
                {
                    await page.Link(period).ClickAsync();
                    await Expect(page.GetByText($"Jobs in the last {period.ToLowerInvariant()}")).ToBeVisibleAsync();
                    await Expect(totals).ToHaveTextAsync(["45", "1", "0"]);
                }

                ILocator chart = page.GetByRole(AriaRole.Img, new() { Name = "Jobs failed and given up: peak 1" });
                await chart.HoverAsync();
                await Expect(page.Locator(".history figcaption").First).ToContainTextAsync("0 at ");
            },
            DashboardRole.Viewer,
            shop: shop
        );
    }

    [Fact]
    public async Task TonightsFailure_ComesFirst_AndOlderOnesArePagedOrFound()
    {
        await using Shop shop = await Office.StartAsync("mail", "webhooks");
        await shop.EnqueueAsync("mail", "broken", new() { Id = $"oldest {Markup}", Key = $"tenant {Markup}" });
        await shop.UntilFailedAsync("mail", 1);
        await Task.WhenAll(Enumerable.Range(0, 110).Select(_ => shop.EnqueueAsync("mail", "broken")));
        await shop.UntilFailedAsync("mail", 111);
        await shop.EnqueueAsync("mail", "broken", new() { Id = "tonight" });
        await shop.UntilFailedAsync("mail", 112);
        EnqueueOptions later = new()
        {
            Id = "later",
            Key = $"tenant {Markup}",
            Schedule = Schedule.In(TimeSpan.FromDays(1)),
        };
        await shop.EnqueueAsync("webhooks", "", later);
        await site.VisitAsync(
            "queues?queue=mail&state=failed",
            async page =>
            {
                ILocator ids = page.GetByRole(AriaRole.Rowheader).GetByRole(AriaRole.Link);
                await Expect(ids.First).ToHaveTextAsync("tonight");
                await page.Link("Next page").ClickAsync();
                await Expect(page.Link("First page")).ToBeVisibleAsync();
                await page.Link("Next page").ClickAsync();
                await Expect(ids).ToHaveCountAsync(12);
                await Expect(ids.Last).ToHaveTextAsync($"oldest {Markup}");
                await Expect(page.Link("Next page")).ToHaveCountAsync(0);
                await page.Link("Previous page").ClickAsync();
                await Expect(ids).ToHaveCountAsync(50);
                await page.Link("First page").ClickAsync();
                await Expect(ids.First).ToHaveTextAsync("tonight");

                await FindAsync(page, $"oldest {Markup}");
                await Expect(ids).ToHaveTextAsync([$"oldest {Markup}"]);
                await FindAsync(page, "later");
                await Expect(page.GetByText("must match exactly")).ToBeVisibleAsync();
                await page.Locator("nav a[aria-current]").ClickAsync();
                await Expect(ids).ToHaveTextAsync(["mail", "webhooks"]);
                await FindAsync(page, $"tenant {Markup}");
                await Expect(ids).ToHaveTextAsync([$"oldest {Markup}", "later"]);
                await AccessibilityTests.CheckAsync(page);
                await page.Link("later").ClickAsync();
                await Expect(page.GetByRole(AriaRole.Complementary)).ToContainTextAsync("Due in 2");
                await Expect(page.Locator(".page img")).ToHaveCountAsync(0);
            },
            DashboardRole.Viewer,
            shop: shop
        );

        static async Task FindAsync(IPage page, string text)
        {
            await page.GetByRole(AriaRole.Searchbox).FillAsync(text);
            await page.Keyboard.PressAsync("Enter");
        }
    }

    [Fact]
    public async Task RecurringJobsOfAllQueues_AreInOneList_WhereAMemberRunsThem()
    {
        string[] queues = [.. Enumerable.Range(10, 42).Select(static i => $"task-{i}")];
        await using Shop shop = await Office.StartAsync(queues);
        Schedule rarely = Schedule.Cron($"0 0 1 {DateTime.UtcNow.AddMonths(6).Month} *");
        foreach (string queue in queues)
            await shop.EnqueueAsync(queue, queue == "task-51" ? "broken" : "", new() { Id = "run", Schedule = rarely });
        QueuedJob before = (await shop.Web.GetJobQueues().GetJobAsync("task-10", "run"))!;
        await site.VisitAsync(
            "services",
            async page =>
            {
                ILocator rows = page.Locator("tbody tr");
                await Expect(rows).ToHaveCountAsync(42);
                await Expect(rows.First).ToContainTextAsync(new Regex(@"task-10.*0 0 1.*None recordedin \d+ days"));
                await ActionTests.DoAsync(page, "Run now", within: rows.First);
                await Expect(rows.First).ToContainTextAsync(new Regex(@"Completed .* ago, took .*in \d+ days"));
                await ActionTests.DoAsync(page, "Run now", within: rows.Last);
                await Expect(rows.Last).ToContainTextAsync(new Regex(@"Failed .* ago, took .*in \d+ days"));
                await AccessibilityTests.CheckAsync(page);
                await page.Link("Events").ClickAsync();
                await Expect(page.GetByText("of the job \"run\" in the queue task-10.")).ToHaveCountAsync(1);
            },
            DashboardRole.Member,
            shop: shop
        );
        Assert.Equal(
            before.NextAttemptAt,
            (await shop.Web.GetJobQueues().GetJobAsync("task-10", "run"))!.NextAttemptAt
        );

        await site.VisitAsync(
            "services",
            async page =>
            {
                await Expect(page.Locator("tbody tr")).ToHaveCountAsync(42);
                await Expect(page.Locator("button")).ToHaveCountAsync(0);
                Assert.False(await page.Locator("main").EvaluateAsync<bool>("e => e.scrollWidth > e.clientWidth"));
            },
            DashboardRole.Viewer,
            Look.Phone,
            shop
        );
    }
}
