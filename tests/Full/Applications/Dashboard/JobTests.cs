using System.Text.RegularExpressions;
using Microsoft.Extensions.Hosting;
using Microsoft.Playwright;

namespace Paxtor.Dashboard.Tests;

/// <summary>The page lists scheduled jobs with their history, and lets a member operate them.</summary>
[Collection(nameof(Site))]
public sealed class JobTests(Site site)
{
    [Fact]
    public Task RunNow_ShowsEachAttempt_AndIsAuditedOnce() =>
        site.VisitAsync(
            "services",
            async page =>
            {
                ILocator row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "export" });
                await Assertions.Expect(row).ToContainTextAsync("every ");
                await Assertions.Expect(row).ToContainTextAsync(new Regex("Never.*in 99 days"));
                await row.GetByRole(AriaRole.Link).First.ClickAsync();
                await ActionTests.DoAsync(page, "Run now");
                ILocator runs = page.GetByRole(AriaRole.Complementary).GetByRole(AriaRole.Listitem);
                await Assertions
                    .Expect(runs)
                    .ToContainTextAsync([
                        new Regex(
                            @"^Failed .* took \d.*On request, on web1, attempt 2, no retries left.*<b>No disk</b>"
                        ),
                        new Regex(@"^Failed .* took \d.*On request, on web1\w.*<b>No disk</b>"),
                    ]);
                // The list is read apart from the history, and may still show an attempt as running.
                await Assertions.Expect(row).ToContainTextAsync(new Regex("Failed.*in 99 days"));
                Assert.True(await LiveTests.IsRedAsync(row));
                await AccessibilityTests.CheckAsync(page);
                Assert.Equal(1, await CountEventsAsync("A dashboard user requests a run of the job \"export\"."));
                await page.EvaluateAsync("() => { location.hash = 'overview'; }");
                await Assertions
                    .Expect(page.Locator(".alert").Filter(new() { HasText = "1 failing job" }))
                    .ToContainTextAsync(new Regex("export: Failed.*<b>No disk</b>"));
            },
            DashboardRole.Member
        );

    [Fact]
    public Task PausedJob_StillRunsOnRequest_AndIsResumed() =>
        site.VisitAsync("services?job_=%22report%22", async page =>
        {
            ILocator row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "report" });
            await ActionTests.DoAsync(page, "Pause");
            await Assertions.Expect(row).ToContainTextAsync("Paused");
            Assert.True((await site.Shop["web2"].Jobs.GetAsync("report")).IsPaused);
            await ActionTests.DoAsync(page, "Run now");
            await Assertions.Expect(row).ToContainTextAsync("Succeeded");
            await ActionTests.DoAsync(page, "Resume");
            await Assertions.Expect(row).ToContainTextAsync("in 99 days");
            await Assertions.Expect(row.Locator(".warn, .bad")).ToHaveCountAsync(0);
            Assert.Equal(1, await CountEventsAsync("A dashboard user pauses the job \"report\"."));
        });

    [Fact]
    public Task CancelledRun_IsRedUntilItReturns() =>
        site.VisitAsync(
            "services?job_=%22crawl%22",
            async page =>
            {
                ILocator row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "crawl" });
                await ActionTests.DoAsync(page, "Run now");
                await ActionTests.DoAsync(page, "Cancel run");
                await Assertions.Expect(row).ToContainTextAsync("Told to stop, still running");
                Assert.True(await LiveTests.IsRedAsync(row));
                await AccessibilityTests.CheckAsync(page);
                Crawl.CleanedUp.SetResult();
                await Assertions.Expect(row).ToContainTextAsync(new Regex("Cancelled.*in 99 days"));
                await Assertions
                    .Expect(page.GetByRole(AriaRole.Button, new() { Name = "Cancel run" }))
                    .ToBeHiddenAsync();
                Assert.Equal(1, await CountEventsAsync("A dashboard user cancels the run for "));
            },
            DashboardRole.Member
        );

    [Fact]
    public Task Viewer_SeesTheHistory_AndNoActions() =>
        site.VisitAsync(
            "services?job_=%22report%22",
            async page =>
            {
                await Assertions.Expect(page.GetByText("Latest runs")).ToBeVisibleAsync();
                await Assertions.Expect(page.GetByRole(AriaRole.Button)).ToHaveAccessibleNameAsync("Close");
                await page.EvaluateAsync("() => { location.hash = 'services?job_=1'; }");
                await Assertions.Expect(page.GetByText("No such job")).ToBeVisibleAsync();
            },
            DashboardRole.Viewer
        );

    private async Task<int> CountEventsAsync(string text) =>
        await Wait.ForAsync(
            async () =>
                (await site.Shop.Web.Admin.GetReportAsync(CancellationToken.None)).Events.Count(e =>
                    e.Text.Contains(text, StringComparison.Ordinal)
                ),
            static count => count > 0
        );

    /// <summary>A job that always fails.</summary>
    internal sealed class Export : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            throw new IOException("<b>No disk</b>");
    }

    /// <summary>A job that runs until it is cancelled, and is slow to stop.</summary>
    internal sealed class Crawl : BackgroundService
    {
        public static TaskCompletionSource CleanedUp { get; } = new();

        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            Task.WhenAll(new TaskCompletionSource().Task.WaitAsync(stoppingToken), CleanedUp.Task);
    }
}
