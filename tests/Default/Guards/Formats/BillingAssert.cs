using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Paxtor.Fixtures;
using Paxtor.JobQueues;

namespace Paxtor.Formats.Tests;

/// <summary>Checks that the next version of <see cref="Billing"/> continues on the jobs of a release.</summary>
internal static class BillingAssert
{
    private const string Queue = Billing.Queue;

    public static async Task ContinuesAsync(Cluster cluster, PaxtorNode observer)
    {
        IJobQueues queues = observer.GetJobQueues();
        Assert.Equal("failing", Assert.Single(await queues.ListFailingJobsAsync(Queue).ToListAsync()).Id);
        QueuedJob kept = (await queues.GetJobAsync(Queue, "kept"))!;
        // Before a worker starts, which in an old fixture would find them due.
        Assert.True(await queues.RetryAsync(Queue, "postponed"));
        Assert.True(await queues.RetryAsync(Queue, "failing"));
        ConcurrentQueue<string> ran = [];

        using IHost next = await Billing.StartNextVersionAsync(o => cluster.Configure(o, "next-biller"), ran);

        await Wait.ForAsync(() => queues.GetJobAsync(Queue, "dropped"), static job => job is null);
        await Wait.ForAsync(
            () => queues.GetJobAsync(Queue, "changed"),
            static job => job!.Arguments.Span.EndsWith("\"Count\":2}"u8)
        );
        foreach (string id in (string[])["changed", "recurring", "anonymous"])
            Assert.True(await queues.RetryAsync(Queue, id));
        await Wait.ForAsync(() => queues.GetAsync(Queue), static q => q is { Ready: 0, Running: 0, Failing: 0 });
        Assert.Equal(
            [
                "anonymous 1",
                "changed 2",
                "failing 1",
                "postponed 1 tenant=globex user=Zoë €",
                "ready 1 tenant=acme user=Zoë €",
                "recurring 1 tenant=acme user=Zoë €",
            ],
            ran.Order()
        );
        Assert.Equal(kept.NextAttemptAt, (await queues.GetJobAsync(Queue, "kept"))!.NextAttemptAt);
        await next.StopAsync();
    }
}
