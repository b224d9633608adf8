using System.Text;

namespace Paxtor.JobQueues.Tests;

public sealed class EnqueueTests : QueueCluster
{
    [Fact]
    public async Task Jobs_RunInOrder_EachInItsScope_AndLeaveNothing()
    {
        EnqueueResult[] added = await Task.WhenAll(
            Enumerable.Range(0, 150).Select(i => AddAsync($"{i}", options: new()))
        );
        Assert.Equal(150, await Queues.ListJobsAsync(Name, QueuedJobState.Ready).CountAsync());
        await StartAsync(configure: static o => o.Workers = 1);
        Run? last = null;
        for (int i = 0; i < added.Length; i++)
        {
            Run run = await NextAsync($"{i}");
            Assert.Equal((added[i].Id, 1, Name), (run.Attempt.Id, run.Attempt.Number, run.Attempt.Queue));
            Assert.True(last?.IsDisposed ?? true);
            run.Return();
            last = run;
        }

        await UntilAsync(added[^1].Id, null);
        Assert.Equal(new JobQueueInfo { Name = Name, Nodes = 1 }, Assert.Single(await Queues.ListAsync()));
    }

    [Fact]
    public async Task Id_IsTaken_UntilItsCompletedJobExpires()
    {
        EnqueueResult[] both = await Task.WhenAll(AddAsync("a"), AddAsync("a"));
        Assert.Equal([false, true], both.Select(static r => r.IsDuplicate));
        await StartAsync();
        Run run = await NextAsync();
        Assert.True((await AddAsync("a")).IsDuplicate);
        run.Return();
        await UntilAsync("a", QueuedJobState.Completed);
        Assert.True((await AddAsync("a")).IsDuplicate);

        await Cluster.AdvanceAsync(Hour);
        await UntilAsync("a", null);
        Assert.False((await AddAsync("a")).IsDuplicate);
        await NextAsync("a");
    }

    [Fact]
    public async Task DelayedJobs_WaitForTheirTime_AlsoMoreThanAPage()
    {
        await StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 300).Select(i => AddAsync($"{i}", "key", Schedule.At(Noon + Hour))));
        await AddAsync("never", schedule: Schedule.At(DateTimeOffset.MaxValue));
        await AddAsync("past", schedule: Schedule.At(DateTimeOffset.MinValue));
        await NextAsync("past");
        Assert.Equal(301, (await InfoAsync()).Scheduled);

        await Cluster.AdvanceAsync(Hour);
        Assert.Equal(Noon + Hour, (await NextAsync("0")).Attempt.Due);
        await UntilAsync("299", QueuedJobState.Blocked);
        Assert.Equal(1, (await InfoAsync()).Scheduled);
    }

    [Fact]
    public async Task RecurringJob_RunsOnceForMissedTimes_AndCanBeReplacedAndRemoved()
    {
        EnqueueOptions hourly = new()
        {
            Id = "r",
            Schedule = Schedule.Cron("0 * * * *"),
            Replace = true,
        };
        await AddAsync("old", hourly);
        await Cluster.AdvanceAsync(3 * Hour);
        await AddAsync("new", hourly with { Schedule = Schedule.Cron("0 * * * *") });
        await StartAsync();
        Run run = await NextAsync("new");
        Assert.Equal(Noon + (3 * Hour), run.Attempt.Due);
        run.Return();
        Assert.Equal(Noon + (4 * Hour), (await UntilAsync("r", QueuedJobState.Scheduled)).NextAttemptAt);

        await Cluster.AdvanceAsync(Hour);
        run = await NextAsync("new");
        await AddAsync("daily", hourly with { Schedule = Schedule.Cron("0 0 * * *") });
        await Client.Locks.ThrowIfStaleAsync(run.Attempt.Fence);
        run.Return();
        Assert.Equal(Noon + (12 * Hour), (await UntilAsync("r", QueuedJobState.Scheduled)).NextAttemptAt);
        Assert.True(await Queues.CancelAsync(Name, "r"));
        Assert.Equal(Noon + (36 * Hour), (await JobAsync("r")).NextAttemptAt);
        Assert.True(await Queues.DeleteAsync(Name, "r"));
        Assert.Equal(0, (await InfoAsync()).BacklogBytes);
    }

    [Fact]
    public async Task Node_IgnoresQueuesThatItLacks()
    {
        await StartAsync();
        await Client.GetJobQueue<Work>(Name + "2").EnqueueAsync(new Work("other"));
        await AddAsync("own");
        await NextAsync("own");
        Assert.Equal(1, (await Queues.GetAsync(Name + "2"))!.Ready);
        Assert.False(await Queues.DeleteAsync("unknown", "a"));
        Assert.Null(await Queues.GetAsync("unknown"));
    }

    [Fact]
    public async Task FullQueue_Refuses_AnswersResends_AndDrains()
    {
        IJobQueue<Work> small = Client.GetJobQueue<Work>(Name, new() { MaxBacklogBytes = 1000 });
        await small.EnqueueAsync(new("a"), new() { Id = "a" });
        await small.EnqueueAsync(new("b"));
        Exception full = await Assert.ThrowsAsync<LimitReachedException>(() => small.EnqueueAsync(new("c")));
        Assert.Contains("raise MaxBacklogBytes", full.Message);
        Assert.True((await small.EnqueueAsync(new("a"), new() { Id = "a" })).IsDuplicate);

        await StartAsync(configure: static o => (o.MaxBacklogBytes, o.Workers) = (1000, 1));
        (await NextAsync("a")).Throw(new string('x', 5000));
        Run second = await NextAsync("b");
        Assert.Equal(100, (await JobAsync("a")).Error!.Length);
        second.Return();
        await UntilAsync(second.Attempt.Id, null);
        await small.EnqueueAsync(new("c"));
        await NextAsync("c");
    }

    [Fact]
    public async Task LargestJobs_AreSplitOverCommits_AndLargerOnesRefused()
    {
        string text = new('x', (64 << 10) - """{"Text":""}""".Length);
        await Task.WhenAll(Enumerable.Range(0, 70).Select(_ => AddAsync(text, options: new())));
        Exception error = await Assert.ThrowsAsync<LimitReachedException>(() => AddAsync(text + "x", options: new()));
        Assert.Contains("65,536 bytes", error.Message);
        await StartAsync(configure: static o => o.Workers = 70);
        for (int i = 0; i < 70; i++)
            await NextAsync(text);
    }

    [Fact]
    public async Task IdsAndKeys_AreAnyText_WithinTheirLimit()
    {
        string[] texts = ["a", "A", "a/", "a/b", " a", "\"<b>\n", "😀", new('語', 200)];
        await StartAsync();
        foreach (string text in texts)
        {
            await AddAsync(text, key: text);
            JobAttempt attempt = (await NextAsync(text)).Attempt;
            Assert.Equal((text, text), (attempt.Id, attempt.Key));
            await Client.Locks.ThrowIfStaleAsync(LockFence.Parse(attempt.Fence.ToString()));
        }

        EnqueueOptions[] invalid =
        [
            new() { Id = "" },
            new() { Key = "" },
            new() { Id = new string('a', 201) },
            new() { Id = "\ud800" },
            new() { Key = "a\0" },
            new() { Replace = true },
            new() { Schedule = Schedule.Every(Hour) },
        ];
        foreach (EnqueueOptions options in invalid)
            await Assert.ThrowsAsync<ArgumentException>(() => AddAsync("a", options));
        Assert.Throws<ArgumentException>(() => Client.GetJobQueue<Work>("a/b"));
    }

    [Fact]
    public async Task Arguments_MayBePlainValues_ButMustSurviveSerialization()
    {
        Assert.Equal("\"a\"", await StoredAsync("a"));
        Assert.Equal("0", await StoredAsync(0));
        Assert.Equal("\"AQ==\"", await StoredAsync(new byte[] { 1 }));
        Assert.Equal($"\"{Guid.Empty}\"", await StoredAsync(Guid.Empty));
        await Assert.ThrowsAsync<ContractException>(() => StoredAsync<Action>(static () => { }));
        await Assert.ThrowsAsync<ContractException>(() => StoredAsync<Mail>(new Invoice("to", 1)));

        async Task<string> StoredAsync<T>(T value)
        {
            EnqueueResult added = await Client.GetJobQueue<T>(Name).EnqueueAsync(value);
            return Encoding.UTF8.GetString((await JobAsync(added.Id)).Arguments.Span);
        }
    }

    [Fact]
    public async Task WithoutAStore_EnqueueFails_AndACancelledOneIsWithdrawn()
    {
        await AddAsync("before");
        Cluster.CutOff("client");
        await Wait.UntilAsync(() => !Client.Status.SessionValid);
        Task late = AddAsync("late");
        await Cluster.AdvanceAsync(Hour);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => late);

        using CancellationTokenSource impatient = new();
        Task withdrawn = Client.GetJobQueue<Work>(Name).EnqueueAsync(new("withdrawn"), null, impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => withdrawn);
        Task patient = AddAsync("patient");
        Cluster.Heal();
        await patient;
        Assert.Equal(2, (await InfoAsync()).Ready);

        Cluster.CutOff("client");
        await Wait.UntilAsync(() => !Client.Status.SessionValid);
        Task orphan = AddAsync("orphan");
        Cluster.Kill("client");
        await Assert.ThrowsAsync<ObjectDisposedException>(() => orphan);
    }

    public record Mail(string To);

    public sealed record Invoice(string To, int Number) : Mail(To);
}
