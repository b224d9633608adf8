using Paxtor.Coordination;
using Paxtor.Store;

namespace Paxtor.JobQueues.Tests;

/// <summary>The pages in which the command and the dashboard list jobs.</summary>
public sealed class JobSearchTests : QueueCluster
{
    private static readonly Schedule Yearly = Schedule.Cron("0 0 1 1 *");

    private JobSearch Search => new(Client, Name);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3_600_000)]
    public async Task FailedJobs_ComeNewestFirst_OnEveryPage(long millisecondsApart)
    {
        // The last ones are far ahead of the others, and of the clock.
        string[] ids = await StoreAsync(1_700, i => new()
            {
                Id = $"{i}",
                Stage = JobStage.Failed,
                At = StoredTime.Write(Noon) + (i * millisecondsApart) + (i > 1_100 ? 1L << 40 : 0),
                Order = i,
            });

        List<JobPage> pages = await PagesAsync(after =>
            Search.FindAsync(QueuedJobState.Failed, null, after, 170, default)
        );

        Assert.Equal(Enumerable.Reverse(ids), IdsOf(pages));
        Assert.Equal(10, pages.Count);
        Assert.Equal("0", (await Queues.ListJobsAsync(Name, QueuedJobState.Failed).FirstAsync()).Id);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(50)]
    public async Task Key_IsFoundInEveryState_FailedFirst(int count)
    {
        await StartAsync(configure: static o => o.LimitPerKey = 1);
        await AddAsync("completed", "acme");
        (await NextAsync("completed")).Return();
        await AddAsync("running", "acme");
        await NextAsync("running");
        await Queues.PauseAsync(Name);
        foreach (string id in (string[])["failed", "blocked 1", "blocked 2"])
            await AddAsync(id, "acme");
        await AddAsync("scheduled", "acme", Schedule.In(Hour));
        await Queues.CancelAsync(Name, "failed");
        await AddAsync("acme");
        await AddAsync("ready", "acme2");

        List<JobPage> pages = await PagesAsync(after => Search.FindAsync(null, "acme", after, count, default));

        Assert.Equal(["failed", "running", "blocked 1", "blocked 2", "scheduled", "completed"], IdsOf(pages));
        Assert.All(pages, page => Assert.InRange(page.Jobs.Count, 1, count));
        Assert.Equal(["ready"], IdsOf([await Search.FindAsync(null, "acme2", null, count, default)]));
    }

    [Fact]
    public async Task RareKey_TakesSeveralCalls_SinceEachIsBounded()
    {
        await StoreAsync(5_300, static i => new()
            {
                Id = $"{i}",
                Stage = JobStage.Failed,
                At = i,
                Key = i == 7 ? "rare" : "common",
            });

        List<JobPage> pages = await PagesAsync(after => Search.FindAsync(null, "rare", after, 50, default));

        Assert.Empty(pages[0].Jobs);
        Assert.Equal(["7"], IdsOf(pages));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a b+/")]
    [InlineData("BQE")] // too short for an entry
    [InlineData("Aw")] // of the ready jobs
    [InlineData("_w")] // of no state
    public async Task CursorOfNoSuchList_IsRefused(string after)
    {
        var error = await Assert.ThrowsAsync<ArgumentException>(() =>
            Search.FindAsync(QueuedJobState.Failed, null, after, 1, default)
        );
        Assert.Contains("Start again at the first page", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OtherInput_IsCheckedToo()
    {
        string tooLong = new('A', 4_000);
        await Assert.ThrowsAsync<ArgumentException>(() => Search.ListRecurringAsync(tooLong, 1, default));
        await Assert.ThrowsAsync<ArgumentException>(() => Search.FindAsync(null, tooLong, null, 1, default));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Search.FindAsync(null, null, null, 501, default));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Search.FindAsync(0, null, null, 1, default));
    }

    [Fact]
    public async Task RecurringJob_IsListedInEveryState_WithItsLastResultAndContext()
    {
        PaxtorRequestContext.Set("tenant", "acme");
        await AddAsync("once", schedule: Schedule.In(Hour));
        await AddAsync("b", schedule: Yearly);
        await AddAsync("a", schedule: Yearly);
        await Queues.RetryAsync(Name, "b");
        Assert.Equal(["a", "b"], await RecurringAsync(count: 1));

        await StartAsync();
        (await NextAsync("b")).Return();
        await UntilAsync("b", QueuedJobState.Scheduled);
        await Queues.DeleteAsync(Name, "a");

        QueuedJob listed = Assert.Single((await Search.ListRecurringAsync(null, 50, default)).Jobs);
        Assert.Equal(RunResult.Completed, listed.LastRun?.Result);
        Assert.Equal("acme", listed.Context["tenant"]);
        Assert.Equal(["b"], await IndexedAsync());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task RecurringJobs_AreListedOnce_InPagesOfAnySize(int count)
    {
        string[] ids = ["a", "aa", "b", "c"];
        foreach (string id in ids)
            await AddAsync(id, schedule: Yearly);

        Assert.Equal(ids, await RecurringAsync(count));
    }

    private static IEnumerable<string> IdsOf(List<JobPage> pages) =>
        pages.SelectMany(static page => page.Jobs).Select(static job => job.Id);

    private static async Task<List<JobPage>> PagesAsync(Func<string?, Task<JobPage>> read)
    {
        List<JobPage> pages = [await read(null)];
        while (pages[^1].Next is string next)
        {
            Assert.Equal(next, Uri.EscapeDataString(next));
            pages.Add(await read(next));
        }

        return pages;
    }

    private async Task<string[]> RecurringAsync(int count) =>
        [.. IdsOf(await PagesAsync(after => Search.ListRecurringAsync(after, count, default)))];

    private async Task<string[]> IndexedAsync()
    {
        TransactionResult read = await CommitAsync([Operation.Get(KeyRange.Prefix(new QueueKeys(Name).Recurring))]);
        return [.. read.Results[0].Items.Select(QueueKeys.IdOf)];
    }

    private Task<TransactionResult> CommitAsync(Operation[] operations) =>
        NodeQueues.Of(Client).ReadAsync(Name, queue => queue.Store.CommitAsync(Transaction.Of(operations)), default);

    private async Task<string[]> StoreAsync(int count, Func<int, StoredJob> create)
    {
        StoredJob[] jobs = [.. Enumerable.Range(0, count).Select(create)];
        await Task.WhenAll(
            jobs.Select(job =>
                NodeQueues.Of(Client).ChangeAsync(Name, c => c.ChangeAsync(job.Id, (_, _) => job, default), default)
            )
        );
        return [.. jobs.Select(static job => job.Id)];
    }
}
