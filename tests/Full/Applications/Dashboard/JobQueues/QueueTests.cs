using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Paxtor.JobQueues;

namespace Paxtor.Dashboard.Tests.JobQueues;

/// <summary>The page shows job queues and their jobs, and lets a member operate them.</summary>
[Collection(nameof(Site))]
public sealed class QueueTests(Site site)
{
    private const string Markup = "<img src=x><b>/?a=1&b#%41</b>";

    private IJobQueues Queues => site.Shop.Web.GetJobQueues();

    [Fact]
    public async Task FailedJob_ShowsMarkupAsText_AndItsArgumentsOnlyWithCanReadState()
    {
        string id = $"id {Markup}\u202e";
        PaxtorRequestContext.Set($"name {Markup}", $"tenant {Markup}");
        await EnqueueAsync("mail", $"private {Markup}", new() { Id = id, Key = $"key {Markup}" });
        await site.VisitAsync("queues", async page =>
        {
            await Row(page, "mail").Locator("a.bad").ClickAsync();
            await Assertions
                .Expect(Row(page, "id <").Locator("code"))
                .ToContainTextAsync([$"id {Markup}\\u202e", $"key {Markup}", $"error {Markup}"]);
            await Row(page, "id <").GetByRole(AriaRole.Link).ClickAsync();
            await page.GetByText("Show arguments").ClickAsync();
            await Assertions.Expect(page.Locator("pre")).ToContainTextAsync([$"private {Markup}", $"error {Markup}"]);
            await Assertions
                .Expect(page.Locator(".context code"))
                .ToHaveTextAsync([$"name {Markup}", $"tenant {Markup}"]);
            await AccessibilityTests.CheckAsync(page);
            await ActionTests.DoAsync(page, "Retry");
            await Assertions.Expect(page.Locator(".done")).ToContainTextAsync($"Requeued id {Markup}");
            await Assertions.Expect(page.Locator(".page img, dialog img, .done img")).ToHaveCountAsync(0);
        });

        string path = Uri.EscapeDataString($"mail/{id}");
        await site.VisitAsync(
            $"queues?queue=mail&state=failed&queued_={path}",
            async page =>
            {
                await Assertions.Expect(page.GetByText("CanReadState")).ToBeVisibleAsync();
                await Assertions.Expect(page.GetByRole(AriaRole.Button)).ToHaveTextAsync(["Find", "×"]);
                string api = $"{site.For(DashboardRole.Viewer)}api";
                Assert.Equal(403, (await page.APIRequest.GetAsync($"{api}/arguments?key={path}")).Status);
                await page.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();
                await Assertions.Expect(Row(page, "id <")).ToBeVisibleAsync();
                await AccessibilityTests.CheckAsync(page);
                Assert.False(await page.Locator("main").EvaluateAsync<bool>("e => e.scrollWidth > e.clientWidth"));
            },
            DashboardRole.Viewer,
            Look.Phone
        );
        await Queues.DeleteAsync("mail", id);
    }

    [Fact]
    public async Task RunningJob_IsCancelled_ThenDeleted()
    {
        await EnqueueAsync("mail", "hang", new() { Id = "slow" });
        await site.VisitAsync(
            "queues?queue=mail&state=running",
            async page =>
            {
                ILocator details = page.GetByRole(AriaRole.Complementary);
                await Row(page, "slow").GetByRole(AriaRole.Link).ClickAsync();
                await Assertions.Expect(details).ToContainTextAsync(new Regex("Running for .*web1"));
                await ActionTests.DoAsync(page, "Cancel job");
                await Assertions.Expect(details).ToContainTextAsync("The job was cancelled.");
                await ActionTests.DoAsync(page, "Delete");
                await Assertions.Expect(details).ToContainTextAsync("No such job");
                await page.GetByRole(AriaRole.Link, new() { Name = "Events" }).ClickAsync();
                await Assertions
                    .Expect(page.GetByText("A dashboard user cancels the job \"slow\" in the queue mail."))
                    .ToHaveCountAsync(1);
            },
            DashboardRole.Member
        );
    }

    [Fact]
    public async Task Queue_IsPaused_AndAllItsFailedJobsAreRetriedOrDeleted()
    {
        EnqueueResult[] jobs = await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => EnqueueAsync("idle", "")));
        await Task.WhenAll(jobs.Select(job => FailAsync(job.Id)));
        await site.VisitAsync(
            "queues",
            async page =>
            {
                ILocator main = page.GetByRole(AriaRole.Main);
                await Assertions.Expect(Row(page, "idle")).ToHaveTextAsync("idleNo workers60");
                await Assertions.Expect(page.GetByRole(AriaRole.Navigation)).ToContainTextAsync("60 failed");
                await AccessibilityTests.CheckAsync(page);
                await Row(page, "idle").GetByRole(AriaRole.Link).First.ClickAsync();
                await Assertions.Expect(Row(page, "broken")).ToHaveCountAsync(50);
                await Assertions.Expect(main).ToContainTextAsync("Next page");
                await ActionTests.DoAsync(page, "Pause", within: main);
                await ActionTests.DoAsync(page, "Retry all failed", within: main);
                await Assertions.Expect(main).ToContainTextAsync(new Regex(@"Paused.*60ready.*None\."));
                await Queues.CancelAsync("idle", jobs[0].Id);
                await ActionTests.DoAsync(page, "Delete all failed", within: main);
                await ActionTests.DoAsync(page, "Resume", within: main);
            },
            DashboardRole.Member
        );
        JobQueueInfo left = (await Queues.GetAsync("idle"))!;
        Assert.Equal((false, 59, 0), (left.IsPaused, left.Ready, left.Failed));
    }

    [Fact]
    public async Task FailingRecurringJob_ShowsOnTheOverview_AndInItsOwnList()
    {
        await EnqueueAsync("mail", "weekly", new() { Id = "digest", Schedule = Schedule.Every(TimeSpan.FromDays(7)) });
        await Queues.RetryAsync("mail", "digest");
        await site.VisitAsync("", async page =>
        {
            ILocator failing = page.GetByRole(AriaRole.Link, new() { Name = "1 recurring job failing" });
            await Assertions.Expect(failing).ToBeVisibleAsync();
            await AccessibilityTests.CheckAsync(page);
            await failing.ClickAsync();
            await Assertions.Expect(Row(page, "digest")).ToContainTextAsync(new Regex(@"Failing\. Due .*IOException"));
        });
        await Queues.DeleteAsync("mail", "digest");
    }

    private static ILocator Row(IPage page, string text) =>
        page.GetByRole(AriaRole.Row).Filter(new() { HasText = text });

    private Task<EnqueueResult> EnqueueAsync(string queue, string job, EnqueueOptions? options = null) =>
        site.Shop.Web.GetJobQueue<string>(queue).EnqueueAsync(job, options);

    private Task<bool> FailAsync(string id) =>
        NodeQueues
            .Of(site.Shop.Web)
            .ChangeAsync(
                "idle",
                client =>
                    client.ChangeAsync(
                        id,
                        static (job, _) => job! with { Stage = JobStage.Failed, Error = "broken" },
                        default
                    ),
                default
            );

    /// <summary>Fails, or runs until it is cancelled.</summary>
    internal sealed class Mailer : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) =>
            job == "hang"
                ? new TaskCompletionSource().Task.WaitAsync(cancellationToken)
                : throw new IOException($"error {Markup}");
    }
}
