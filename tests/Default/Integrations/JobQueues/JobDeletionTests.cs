namespace Paxtor.JobQueues.Tests;

/// <summary>An operator deletes all jobs of some states.</summary>
public sealed class JobDeletionTests : QueueCluster
{
    private static readonly Schedule Yearly = Schedule.Cron("0 0 1 1 *");

    [Fact]
    public async Task ReadyAndBlockedJobs_AreAllDeleted_AndTheirKeysAreFree()
    {
        await Task.WhenAll(Enumerable.Range(0, 1_300).Select(i => AddAsync($"{i}", $"key {i % 7}")));
        QueueOperator ada = await OperatorAsync();

        JobSelection all = await ada.SelectAsync([QueuedJobState.Ready, QueuedJobState.Blocked], null, default);

        Assert.Equal(new DeletedJobs(1_300, 0), await ada.DeleteAllAsync(all, default));
        Assert.Equal(new JobQueueInfo { Name = Name }, await InfoAsync());
        await AddAsync("next", "key 0");
        Assert.Equal(QueuedJobState.Ready, (await JobAsync("next")).State);
    }

    [Fact]
    public async Task OtherKeysAndStates_Stay()
    {
        await AddAsync("wrong", "acme");
        await AddAsync("blocked", "acme");
        await AddAsync("other", "acme2");
        await AddAsync("acme");
        QueueOperator ada = await OperatorAsync();

        Assert.Equal(new DeletedJobs(1, 0), await DeleteAsync(ada, QueuedJobState.Ready, "acme"));

        Assert.Null(await JobAsync("wrong"));
        Assert.Equal(3, (await InfoAsync()).Ready);
    }

    [Fact]
    public async Task RecurringJobs_KeepTheirSchedules_InEveryState()
    {
        await AddAsync("once", schedule: Schedule.In(Hour));
        await AddAsync("scheduled", schedule: Yearly);
        await AddAsync("ready", schedule: Yearly);
        await Queues.RetryAsync(Name, "ready");
        QueueOperator ada = await OperatorAsync();

        JobSelection all = await ada.SelectAsync(Enum.GetValues<QueuedJobState>(), null, default);

        Assert.Equal(new DeletedJobs(1, 2), await ada.DeleteAllAsync(all, default));
        Assert.Null(await JobAsync("once"));
    }

    [Fact]
    public async Task JobThatArrivesAfterTheSelection_Stays_ButNotOneThatOnlyChangesItsState()
    {
        await AddAsync("moved", schedule: Schedule.In(Hour));
        QueueOperator ada = await OperatorAsync();
        JobSelection confirmed = await ada.SelectAsync([QueuedJobState.Ready], null, default);
        await Queues.RetryAsync(Name, "moved");
        await AddAsync("later");

        Assert.Equal(new DeletedJobs(1, 0), await ada.DeleteAllAsync(confirmed, default));
        Assert.NotNull(await JobAsync("later"));
    }

    [Fact]
    public async Task JobThatIsReplacedAfterTheSelection_Stays_EvenIfItsPredecessorRuns()
    {
        await StartAsync(configure: static o => o.Workers = 1);
        await AddAsync("running");
        await NextAsync();
        await AddAsync("ready");
        QueueOperator ada = await OperatorAsync();
        JobSelection confirmed = await ada.SelectAsync([QueuedJobState.Ready, QueuedJobState.Running], null, default);
        await Cluster.AdvanceAsync(Hour);
        await AddAsync("corrected", new EnqueueOptions { Id = "running", Replace = true });
        await AddAsync("corrected", new EnqueueOptions { Id = "ready", Replace = true });

        Assert.Equal(new DeletedJobs(0, 0), await ada.DeleteAllAsync(confirmed, default));
    }

    [Fact]
    public async Task BlockedJob_StaysUnlessItIsSelected_AlthoughItBecomesReady()
    {
        await StartAsync();
        await AddAsync("retried", "acme");
        await AddAsync("blocked", "acme");
        (await NextAsync("retried")).Throw("Not yet.");
        await UntilAsync("retried", QueuedJobState.Scheduled);
        await Queues.PauseAsync(Name);
        QueueOperator ada = await OperatorAsync();

        JobSelection both = await ada.SelectAsync([QueuedJobState.Scheduled, QueuedJobState.Ready], null, default);

        Assert.Equal(new DeletedJobs(1, 0), await ada.DeleteAllAsync(both, default));
        Assert.Equal(QueuedJobState.Ready, (await JobAsync("blocked")).State);
    }

    [Fact]
    public async Task RunningJob_IsToldToStop_AndCountedOnce()
    {
        await StartAsync();
        await AddAsync("a");
        Run run = await NextAsync("a");
        QueueOperator ada = await OperatorAsync();

        Assert.Equal(1, (await DeleteAsync(ada, QueuedJobState.Running, null)).Count);
        Assert.Equal(0, (await DeleteAsync(ada, QueuedJobState.Running, null)).Count);

        await run.CancelledAsync();
        run.Return();
        await UntilAsync("a", null);
    }

    private async Task<QueueOperator> OperatorAsync() => new(Client, await InfoAsync(), "ada");

    private static async Task<DeletedJobs> DeleteAsync(QueueOperator user, QueuedJobState state, string? key) =>
        await user.DeleteAllAsync(await user.SelectAsync([state], key, default), default);
}
