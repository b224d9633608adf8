using Paxtor.Coordination;

namespace Paxtor.JobQueues.Tests;

/// <summary>Any node sees that a queue is full, and <c>KeepFailed</c> makes room in it.</summary>
public sealed class FullQueueTests : QueueCluster
{
    [Fact]
    public async Task Queue_IsFullExactlyWhileItRefusesJobs_AlsoThroughAPause()
    {
        IJobQueue<Work> small = WithLimit(1000);
        await small.EnqueueAsync(new("a"), new() { Id = "a" });
        Assert.False((await InfoAsync()).IsFull);
        await small.EnqueueAsync(new("b"));
        await Queues.PauseAsync(Name);
        Assert.True((await InfoAsync()).IsFull);
        await Assert.ThrowsAsync<LimitReachedException>(() => small.EnqueueAsync(new("c")));

        await Queues.DeleteAsync(Name, "a");
        Assert.False((await InfoAsync()).IsFull);
        await small.EnqueueAsync(new("c"));
    }

    [Fact]
    public async Task ChangedLimit_CountsFromTheNextEnqueue_AndEndsNoPause()
    {
        await Queues.PauseAsync(Name);
        await AddAsync("a");
        await Assert.ThrowsAsync<LimitReachedException>(() => WithLimit(1).EnqueueAsync(new("b")));
        Assert.True(await InfoAsync() is { IsFull: true, IsPaused: true });
        await Cluster.AdvanceAsync(Hour);
        await AddAsync("c");
        Assert.True(await InfoAsync() is { IsFull: false, IsPaused: true });
    }

    [Fact]
    public async Task DifferentLimits_DoNotRewriteTheQueueAtEachEnqueue_WhichWouldMakeAllWritersRetry()
    {
        const int Rounds = 50;
        PaxtorNode other = await Cluster.StartNodeAsync("other", static o => o.Patient());
        IJobQueue<Work> small = other.GetJobQueue<Work>(Name, new() { MaxBacklogBytes = 1 });
        long start = Cluster.Time.GetTimestamp();
        for (int i = 0; i < Rounds; i++)
        {
            await AddAsync($"{i}");
            await Assert.ThrowsAsync<LimitReachedException>(() => small.EnqueueAsync(new("refused")));
        }

        TransactionResult record = await NodeQueues
            .Of(Client)
            .ReadAsync(Name, static queue => queue.ReadAsync(Operation.Get(queue.Keys.Queue)), default);
        int periods = 1 + (int)(Cluster.Time.GetElapsedTime(start).TotalSeconds / 15);
        Assert.InRange(record.Results[0].First!.Version, 2, 1 + (2 * periods));
    }

    [Fact]
    public async Task KeepFailed_ExpiresOnlyOldFailures_AndFreesTheirIdsAndSpace()
    {
        // More than a page.
        string[] old = [.. Enumerable.Range(0, 300).Select(static i => $"old{i}")];
        await Task.WhenAll(old.Select(id => AddAsync(id)));
        await Task.WhenAll(old.Select(id => Queues.CancelAsync(Name, id)));
        await StartAsync(configure: static o => (o.MaxRetries, o.KeepFailed) = (0, 24 * Hour));
        await Cluster.AdvanceAsync(23 * Hour);
        await AddAsync("recent");
        (await NextAsync("recent")).Throw("broken");
        await UntilAsync("recent", QueuedJobState.Failed);
        Assert.Equal(301, (await InfoAsync()).Failed);

        await AdvanceUntilFailedAsync(2 * Hour, 1);
        Assert.True((await AddAsync("recent")).IsDuplicate);
        await AdvanceUntilFailedAsync(23 * Hour, 0);
        Assert.Equal(0, (await InfoAsync()).BacklogBytes);
        Assert.False((await AddAsync("old0")).IsDuplicate);
    }

    [Fact]
    public async Task ByDefault_FailedJobsStay()
    {
        await AddAsync("failed");
        await Queues.CancelAsync(Name, "failed");
        await StartAsync();
        await AddAsync("completed");
        (await NextAsync()).Return();
        await UntilAsync("completed", QueuedJobState.Completed);
        await Cluster.AdvanceAsync(1000 * Hour);
        await UntilAsync("completed", null);
        Assert.Equal(1, (await InfoAsync()).Failed);
    }

    [Fact]
    public async Task NegativeKeepFailed_FailsTheStart()
    {
        Exception error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() =>
            StartAsync(configure: static o => o.KeepFailed = -Hour)
        );
        Assert.Contains("KeepFailed", error.Message);
    }

    private IJobQueue<Work> WithLimit(long bytes) => Client.GetJobQueue<Work>(Name, new() { MaxBacklogBytes = bytes });

    private async Task AdvanceUntilFailedAsync(TimeSpan time, int failed)
    {
        await Cluster.AdvanceAsync(time);
        await Wait.UntilAsync(async () => (await InfoAsync()).Failed == failed);
    }
}
