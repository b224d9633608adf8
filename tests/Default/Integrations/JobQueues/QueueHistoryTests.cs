using Microsoft.Extensions.Hosting;

namespace Paxtor.JobQueues.Tests;

/// <summary>What a queue's history counts, and what it keeps.</summary>
public sealed class QueueHistoryTests : QueueCluster
{
    private static readonly long Start = Noon.ToUnixTimeMilliseconds();

    [Fact]
    public async Task Attempts_AreCountedByTheirEnd_AcrossNodes()
    {
        IHost first = await StartAsync("a", static options => options.MaxRetries = 1);
        await AddAsync("good");
        (await NextAsync()).Return();
        await AddAsync("bad");
        (await NextAsync()).Throw("once");
        await UntilAsync("bad", QueuedJobState.Scheduled);
        await UntilCountedAsync(new AttemptCounts(Completed: 1, Retried: 1));
        await first.StopAsync();

        await StartAsync("b", static options => options.MaxRetries = 1);
        await Queues.RetryAsync(Name, "bad");
        (await NextAsync()).Throw("twice");
        await AddAsync("cancelled");
        Run cancelled = await NextAsync();
        await Queues.CancelAsync(Name, "cancelled");
        await cancelled.CancelledAsync();
        cancelled.Return();
        await UntilAsync("cancelled", QueuedJobState.Failed);
        await AddAsync("last");
        (await NextAsync()).Return();
        await UntilCountedAsync(new AttemptCounts(Completed: 2, Retried: 1, GivenUp: 1));
    }

    [Fact]
    public async Task PostponedAttempt_IsNotCounted_AndAHopelessOneIsGivenUp()
    {
        await StartAsync();
        await AddAsync("later");
        (await NextAsync()).End.SetException(new PostponeJobException(8 * Hour));
        await UntilAsync("later", QueuedJobState.Scheduled);
        await AddAsync("never");
        (await NextAsync()).End.SetException(new FailJobException("It is hopeless."));
        await UntilCountedAsync(new AttemptCounts(GivenUp: 1));
    }

    [Fact]
    public async Task AttemptOfACrashedNode_CountsAsRetried()
    {
        await StartAsync("a");
        await AddAsync("job");
        await NextAsync();
        await StartAsync("b");
        Cluster.CutOff("a");
        (await NextAsync()).Return();
        await UntilCountedAsync(new AttemptCounts(Completed: 1, Retried: 1));
    }

    [Fact]
    public void BusyMonth_LeavesTheLastHourAndWeek_InAFewKilobytes()
    {
        QueueHistory history = new();
        long now = Start;
        for (int minute = 0; minute < 30 * 24 * 60; minute++)
        {
            now = Start + (minute * 60_000L);
            history.Add(new AttemptCounts(1000, 2, 1), now);
        }

        byte[] stored = history.Encode();
        Assert.InRange(stored.Length, 1, 3300);
        QueueHistory read = QueueHistory.Decode(stored);
        Assert.Equal(Enumerable.Repeat(new AttemptCounts(1000, 2, 1), 60), read.Minutes.Until(now).Counts);
        Assert.Equal(Enumerable.Repeat(new AttemptCounts(60_000, 120, 60), 168), read.Hours.Until(now).Counts);
        Assert.Equal(Noon.AddDays(23), read.Hours.Until(now).Start);
    }

    [Theory]
    [InlineData(-365)]
    [InlineData(365)]
    public void WrongClock_NeitherErasesNorCrowdsOutTheRest(int days)
    {
        long wrong = Noon.AddDays(days).ToUnixTimeMilliseconds();
        QueueHistory history = new();
        history.Add(new AttemptCounts(Completed: 7), Start);
        for (int minute = 0; minute < 120; minute++)
            history.Add(new AttemptCounts(Completed: 1), wrong + (minute * 60_000));
        history.Add(new AttemptCounts(Completed: 1), Start);
        Assert.Equal(8, history.Hours.Until(Start).Counts[^1].Completed);
        Assert.Equal(1, history.Minutes.Until(Start).Counts[^1].Completed);
    }

    [Fact]
    public void StoredForm_NeverChanges()
    {
        QueueHistory history = new();
        history.Add(new AttemptCounts(Completed: 3, Retried: 4, GivenUp: 5), now: 2 * 3_600_000);
        Assert.Equal("0A080878100318042005" + "12080802100318042005", Convert.ToHexString(history.Encode()));
        Assert.Equal("paxtor/wake/q/mail/history"u8, new QueueKeys("mail").History.Span);
    }

    private Task UntilCountedAsync(AttemptCounts expected) =>
        Wait.UntilAsync(
            async () =>
            {
                await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
                QueueHistory history = (await QueueHistory.ReadAsync(Client, [Name], default))[0];
                AttemptCounts[] hours = history.Hours.Until(Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds()).Counts;
                return hours.Aggregate(static (sum, hour) => sum + hour) == expected;
            },
            $"the history has {expected}"
        );
}
