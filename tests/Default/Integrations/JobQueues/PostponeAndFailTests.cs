namespace Paxtor.JobQueues.Tests;

/// <summary>A handler says "later" or "never".</summary>
public sealed class PostponeAndFailTests : QueueCluster
{
    [Fact]
    public async Task Postponed_WaitsAsLongAsAsked_KeepsItsPlace_AndUsesNoRetry()
    {
        await StartAsync(configure: static o => o.MaxRetries = 0);
        await AddAsync("created", "order");
        await AddAsync("paid", "order");
        for (int i = 0; i < 3; i++)
        {
            Run run = await NextAsync("created");
            Assert.Equal((1, true), (run.Attempt.Number, run.Attempt.IsLast));
            DateTimeOffset before = Cluster.Time.GetUtcNow();
            run.End.SetException(new PostponeJobException(20 * Hour));
            QueuedJob job = await UntilAsync("created", QueuedJobState.Scheduled);
            Assert.InRange(job.NextAttemptAt!.Value, before.AddHours(20).AddMilliseconds(-1), before.AddHours(21));
            Assert.Null(job.Error);
            Assert.Equal(QueuedJobState.Blocked, (await JobAsync("paid")).State);
            await Cluster.AdvanceAsync(21 * Hour);
        }

        (await NextAsync("created")).Return();
        await NextAsync("paid");
        Assert.False(Log.Has(Name), Log.ToString());
    }

    [Fact]
    public async Task PostponedRunOfARecurringJob_KeepsItsDueTime_AndSkipsThoseThatPass()
    {
        await StartAsync();
        await AddAsync("hourly", schedule: Schedule.Every(Hour));
        await Cluster.AdvanceAsync(Hour);
        Run first = await NextAsync();
        first.End.SetException(new PostponeJobException(5 * Hour));
        await UntilAsync("hourly", QueuedJobState.Scheduled);
        await Cluster.AdvanceAsync(5.5 * Hour);

        Run second = await NextAsync();
        Assert.Equal(first.Attempt.Due, second.Attempt.Due);
        second.Return();
        QueuedJob job = await UntilAsync("hourly", QueuedJobState.Scheduled);
        Assert.Equal(first.Attempt.Due + (6 * Hour), job.NextAttemptAt);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Hopeless_FailsAtOnceWithItsError_AndFreesItsKey(bool isWrapped)
    {
        await StartAsync();
        await AddAsync("created", "order");
        await AddAsync("paid", "order");
        Exception error = new FailJobException("No such endpoint.", new IOException("HTTP 410"));
        (await NextAsync("created")).End.SetException(isWrapped ? new AggregateException(error) : error);

        await NextAsync("paid");
        QueuedJob job = await JobAsync("created");
        Assert.Equal((QueuedJobState.Failed, 1), (job.State, job.Attempts));
        Assert.Contains("No such endpoint.", job.Error);
        Assert.Contains("HTTP 410", job.Error);
        await Log.UntilAsync("is not retried");
    }

    [Fact]
    public void AnyDelay_IsUsable()
    {
        Assert.Equal(TimeSpan.FromSeconds(1), new PostponeJobException(TimeSpan.Zero).Delay);
        Assert.Equal(TimeSpan.FromSeconds(1), new PostponeJobException(-Hour).Delay);
        Assert.Equal(TimeSpan.FromDays(3653), new PostponeJobException(TimeSpan.MaxValue).Delay);
    }

    [Fact]
    public void LongBackOff_RaisesTheDefaultMaximum_ButNotAChosenOne()
    {
        Assert.Equal(
            2 * Hour,
            new JobQueueOptions { BackOff = 2 * Hour }
                .Resolve("mail", 1)
                .MaxBackOff
        );
        JobQueueOptions both = new() { BackOff = 2 * Hour, MaxBackOff = Hour };
        Assert.Contains("'mail'", Assert.Throws<PaxtorConfigurationException>(() => both.Resolve("mail", 1)).Message);
    }
}
