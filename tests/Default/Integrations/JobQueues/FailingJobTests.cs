namespace Paxtor.JobQueues.Tests;

/// <summary>A recurring job that fails is counted and listed until a run completes.</summary>
public sealed class FailingJobTests : QueueCluster
{
    private static readonly Schedule Hourly = Schedule.Cron("0 * * * *");

    [Fact]
    public async Task RecurringJob_IsFailing_ThroughRetriesAndSkippedRuns_UntilARunCompletes()
    {
        await StartAsync(configure: static o => o.MaxRetries = 1);
        await AddAsync("once");
        (await NextAsync("once")).Throw("It is among the failed jobs, or will be.");
        await Queues.DeleteAsync(Name, (await UntilAsync("once", QueuedJobState.Scheduled)).Id);
        await AddAsync("a", schedule: Hourly);
        await ExpectFailingAsync();

        for (int attempt = 0; attempt < 3; attempt++)
        {
            await Cluster.AdvanceAsync(Hour);
            (await NextAsync("a")).Throw("broken");
            await UntilAsync("a", QueuedJobState.Scheduled);
            await ExpectFailingAsync("a");
        }

        await Queues.CancelAsync(Name, "a");
        await AddAsync(
            "a",
            options: new()
            {
                Id = "a",
                Schedule = Hourly,
                Replace = true,
            }
        );
        Assert.Contains("broken", (await JobAsync("a")).Error);
        await Queues.RetryAsync(Name, "a");
        Run run = await NextAsync("a");
        await ExpectFailingAsync("a");
        run.Return();
        await UntilAsync("a", QueuedJobState.Scheduled);
        await ExpectFailingAsync();
    }

    [Fact]
    public async Task SkippedRunOfAHealthyJob_IsNoFailure()
    {
        await AddAsync("a", schedule: Hourly);
        await Queues.CancelAsync(Name, "a");
        await ExpectFailingAsync();
    }

    private async Task ExpectFailingAsync(params string[] ids)
    {
        QueuedJob[] listed = await Queues.ListFailingJobsAsync(Name).ToArrayAsync();
        Assert.Equal(ids, listed.Select(static job => job.Id));
        Assert.All(listed, static job => Assert.True(job.IsFailing));
        Assert.Equal(ids.Length, (await InfoAsync()).Failing);
    }
}
