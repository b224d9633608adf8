namespace Paxtor.JobQueues.Tests;

public sealed class AttemptTests : QueueCluster
{
    [Fact]
    public async Task FailingJob_BacksOff_IsGivenUp_AndCanBeRetried()
    {
        await StartAsync(configure: static o => o.MaxRetries = 2);
        await AddAsync("a");
        for (int attempt = 1; attempt <= 2; attempt++)
        {
            (await NextAsync()).Throw("broken");
            QueuedJob waiting = await UntilAsync("a", QueuedJobState.Scheduled);
            Assert.InRange(
                waiting.NextAttemptAt!.Value - Cluster.Time.GetUtcNow(),
                0.6 * attempt * Hour,
                attempt * Hour
            );
            await Cluster.AdvanceAsync(attempt * Hour);
        }

        (await NextAsync()).Throw("still broken \ud800" + new string('x', 5000));
        await UntilAsync("a", QueuedJobState.Failed);
        QueuedJob failed = await Queues.ListJobsAsync(Name, QueuedJobState.Failed).SingleAsync();
        Assert.StartsWith("System.InvalidOperationException: still broken", failed.Error);
        Assert.Equal((3, 2000, "a@test"), (failed.Attempts, failed.Error!.Length, failed.Node));
        await Log.UntilAsync("paxtor queues retry");

        Assert.True(await Queues.RetryAsync(Name, "a"));
        Assert.Equal(1, (await NextAsync()).Attempt.Number);
        Assert.False(await Queues.RetryAsync(Name, "a"));
    }

    [Fact]
    public async Task RecurringJobThatIsGivenUp_KeepsItsErrorAndSchedule()
    {
        await StartAsync(configure: static o => o.MaxRetries = 0);
        await AddAsync("a", schedule: Schedule.Cron("0 0 * * *"));
        await Queues.RetryAsync(Name, "a");
        (await NextAsync()).Throw("broken");
        QueuedJob job = await UntilAsync("a", QueuedJobState.Scheduled);
        Assert.Equal(Noon + (12 * Hour), job.NextAttemptAt);
        Assert.Contains("broken", job.Error);
    }

    [Fact]
    public async Task ExtraRunAndCancellation_KeepTheRhythmOfARecurringJob()
    {
        await StartAsync();
        await AddAsync("a", schedule: Schedule.Every(2 * Hour));
        DateTimeOffset? regular = (await JobAsync("a")).NextAttemptAt;
        await Cluster.AdvanceAsync(Hour);
        await Queues.RetryAsync(Name, "a");
        (await NextAsync()).Return();
        Assert.Equal(regular, (await UntilAsync("a", QueuedJobState.Scheduled)).NextAttemptAt);

        await Queues.PauseAsync(Name);
        await Cluster.AdvanceAsync(10 * Hour);
        await Queues.CancelAsync(Name, "a");
        Assert.Equal(regular + (10 * Hour), (await JobAsync("a")).NextAttemptAt);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(5, false)]
    [InlineData(5, true)]
    public async Task OverdueRunThatFailsOrIsCancelled_IsFollowedAtTheNextDueTime(int retries, bool isCancelled)
    {
        await StartAsync(configure: o => (o.MaxRetries, o.BackOff) = (retries, 8 * Hour));
        await AddAsync("a", schedule: Schedule.Cron("0 1-23/2 * * *"));
        await Cluster.AdvanceAsync(Hour);
        Run run = await NextAsync();
        await Cluster.AdvanceAsync(5 * Hour);
        await Queues.PauseAsync(Name);
        if (isCancelled)
            await Queues.CancelAsync(Name, "a");
        run.Throw("broken");
        await Wait.UntilAsync(async () => (await InfoAsync()).Running == 0);
        Assert.Equal(Noon + (7 * Hour), (await JobAsync("a")).NextAttemptAt);
    }

    [Fact]
    public async Task InterruptedRun_IsRepeatedUnderANewSchedule()
    {
        await StartAsync("old");
        await AddAsync("a", schedule: Schedule.Cron("0 13 * * *"));
        await Cluster.AdvanceAsync(Hour);
        Run interrupted = await NextAsync();
        await AddAsync(
            "new",
            options: new()
            {
                Id = "a",
                Replace = true,
                Schedule = Schedule.Cron("0 20 * * *"),
            }
        );
        await StartAsync("new");
        Cluster.Kill("old");
        Run repeated = await NextAsync("new");
        Assert.Equal(interrupted.Attempt.Due, repeated.Attempt.Due);
        repeated.Return();
        Assert.Equal(Noon + (8 * Hour), (await UntilAsync("a", QueuedJobState.Scheduled)).NextAttemptAt);
    }

    [Fact]
    public async Task ErrorOfAReplacedJob_IsLogged()
    {
        await StartAsync();
        await AddAsync("a");
        Run run = await NextAsync();
        await AddAsync("next", options: new() { Id = "a", Replace = true });
        run.Throw("broken");
        await NextAsync("next");
        await Log.UntilAsync("broken");
    }

    [Fact]
    public async Task TimedOutAttempt_IsCancelled_AndNoOtherStartsUntilItReturns()
    {
        await StartAsync("a", static o => o.RunTimeout = Hour);
        await AddAsync("a");
        Run run = await NextAsync();
        run.Token.Register(static () => throw new InvalidOperationException("from a callback"));
        await StartAsync("b");
        await Cluster.AdvanceAsync(1000 * Hour);
        await Log.UntilAsync("threw an exception after it was cancelled");
        await Client.Locks.ThrowIfStaleAsync(run.Attempt.Fence);

        run.Return();
        Assert.Contains("RunTimeout", (await UntilAsync("a", QueuedJobState.Scheduled)).Error);
        await Assert.ThrowsAsync<StaleTokenException>(() => Client.Locks.ThrowIfStaleAsync(run.Attempt.Fence));
    }

    [Fact]
    public async Task StaleAttempt_IsCancelled_AndCannotCompleteItsJob()
    {
        await StartAsync("a");
        await AddAsync("a");
        Run stale = await NextAsync();
        await StartAsync("b");
        Cluster.Pause("a");
        Run next = await NextAsync();
        Assert.Equal(("b@test", 2), (next.Node, next.Attempt.Number));
        Assert.True(next.Attempt.Token > stale.Attempt.Token);
        await Assert.ThrowsAsync<StaleTokenException>(() => Client.Locks.ThrowIfStaleAsync(stale.Attempt.Fence));

        Cluster.Heal();
        await stale.CancelledAsync();
        stale.Return();
        await Log.UntilAsync("lost its session during an attempt");
        await Client.Locks.ThrowIfStaleAsync(next.Attempt.Fence);
    }

    [Fact]
    public async Task Crashes_CountAsAttempts_AndBackOffFromTheSecond()
    {
        foreach (string node in new[] { "a", "b", "c", "d" })
            await StartAsync(node, static o => o.MaxRetries = 2);
        await AddAsync("poison");
        Cluster.Kill((await NextAsync()).Node);
        Cluster.Kill((await NextAsync()).Node);
        await UntilAsync("poison", QueuedJobState.Scheduled);
        await Cluster.AdvanceAsync(2 * Hour);
        Run last = await NextAsync();
        Cluster.Kill(last.Node);
        Assert.Contains($"{last.Node} crashed", (await UntilAsync("poison", QueuedJobState.Failed)).Error);
    }

    [Fact]
    public async Task CancelledOrDeletedJob_RunsUntilItsHandlerReturns()
    {
        await StartAsync();
        await AddAsync("a");
        Run run = await NextAsync();
        Assert.True(await Queues.CancelAsync(Name, "a"));
        await run.CancelledAsync();
        Assert.True((await JobAsync("a")).IsStopping);
        run.Return();
        await UntilAsync("a", QueuedJobState.Failed);

        await Queues.RetryAsync(Name, "a");
        run = await NextAsync();
        Assert.True(await Queues.DeleteAsync(Name, "a"));
        await run.CancelledAsync();
        Assert.False((await AddAsync("again", options: new() { Id = "a" })).IsDuplicate);
        Assert.True((await JobAsync("a")).IsStopping);
        run.Return();
        await NextAsync("again");
    }

    [Fact]
    public async Task PausedQueue_FinishesItsAttempts_AndStartsNone()
    {
        await StartAsync();
        await AddAsync("a");
        Run run = await NextAsync();
        await Queues.PauseAsync(Name);
        await AddAsync("b");
        run.Return();
        await UntilAsync("a", QueuedJobState.Completed);
        await Cluster.AdvanceAsync(Hour);
        JobQueueInfo info = await InfoAsync();
        Assert.Equal((true, 1, 0, 1), (info.IsPaused, info.Ready, info.Running, info.OldestAge.Hours));
        await Queues.ResumeAsync(Name);
        await NextAsync("b");
    }

    [Fact]
    public async Task LimitPerKey_HoldsAcrossNodes_AndBlockedJobsOccupyNoWorker()
    {
        int jobs = TestOptions.Scale(500, 100_000);
        foreach (int[] part in Enumerable.Range(0, jobs).Chunk(500))
            await Task.WhenAll(part.Select(i => AddAsync($"{i}", "large")));
        await StartAsync("a", static o => (o.Workers, o.LimitPerKey) = (2, 3));
        await StartAsync("b", static o => (o.Workers, o.LimitPerKey) = (2, 3));
        Run[] runs = [await NextAsync(), await NextAsync(), await NextAsync()];
        Assert.Equal(["0", "1", "2"], runs.Select(static r => r.Text).Order());
        await AddAsync("other", "small");
        await NextAsync("other");
        Assert.Equal(jobs - 3, (await InfoAsync()).Blocked);

        runs[0].Throw("Its retry does not count against the limit.");
        await NextAsync("3");
    }

    [Fact]
    public async Task LimitOfOne_KeepsTheOrderThroughARetry_AndAFailedJobFreesItsKey()
    {
        await StartAsync(configure: static o => o.MaxRetries = 1);
        foreach (string id in new[] { "z", "deleted", "a" })
            await AddAsync(id, "key");
        (await NextAsync("z")).Throw("first");
        await UntilAsync("z", QueuedJobState.Scheduled);
        await Queues.DeleteAsync(Name, "deleted");
        await Cluster.AdvanceAsync(Hour);
        (await NextAsync("z")).Throw("second");
        await NextAsync("a");
    }
}
