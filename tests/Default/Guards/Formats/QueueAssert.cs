using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Fixtures;
using Paxtor.JobQueues;

namespace Paxtor.Formats.Tests;

/// <summary>Checks that a cluster, on any engine, has the queued jobs of a release, and runs them.</summary>
internal static class QueueAssert
{
    private const string Mail = QueuedJobs.Mail;

    private static readonly string[] Recurring = ["recurring", "recurring-failed", "recurring-retrying"];

    /// <summary>The jobs that wait for a time or an operator.</summary>
    private static readonly string[] Retried = ["scheduled", "retrying", "failed", "cancelled", .. Recurring];

    private static readonly string[] OfAcme = ["running", "blocked-z", "blocked-a", "blocked-m"];
    private static readonly string[] OfGlobex = ["retrying", "behind-retry"];
    private static readonly string[] Others = ["lost", "successor", "ready", "ready-with-key", "ready-without-id"];

    /// <summary>The jobs that a backup or an export makes ready again.</summary>
    private static readonly string[] Interrupted = ["running", "lost"];

    /// <param name="cluster">A cluster without workers.</param>
    /// <param name="observer">One of its nodes.</param>
    /// <param name="fixture">What it was started from.</param>
    /// <param name="isCopy">Whether that is the file of a backup or an export.</param>
    public static async Task ContinuesAsync(Cluster cluster, PaxtorNode observer, Fixture fixture, bool isCopy)
    {
        IJobQueues queues = observer.GetJobQueues();
        await HasJobsAsync(queues, fixture, isCopy);
        await FindsRecurringJobsAsync(observer);
        // Before a worker starts, which in an old fixture would find some of them due.
        foreach (string id in Retried)
            Assert.True(await queues.RetryAsync(Mail, id));
        if ((await queues.GetAsync(Mail))!.Nodes > 0)
            await cluster.EndSessionAsync(QueuedJobs.Worker);

        ConcurrentQueue<string> ran = [];
        using IHost worker = await StartWorkerAsync(cluster, ran);
        await Wait.ForAsync(
            () => queues.GetAsync(Mail),
            q => q is { Ready: 0, Blocked: 0, Running: 0 } && q.Scheduled == Recurring.Length
        );
        Assert.Equal(Retried.Union(OfAcme).Union(OfGlobex).Union(Others).Order(), ran.Order());
        Assert.Equal(OfAcme, ran.Where(job => OfAcme.Contains(job)));
        Assert.Equal(OfGlobex, ran.Where(job => OfGlobex.Contains(job)));
        Assert.Equal(QueuedJobState.Failed, (await queues.GetJobAsync(Mail, "cancelling"))!.State);
        Assert.Null(await queues.GetJobAsync(Mail, "deleting"));
        foreach (string id in Recurring)
            Assert.True(await queues.GetJobAsync(Mail, id) is { State: QueuedJobState.Scheduled, Error: null }, id);

        await queues.ResumeAsync(QueuedJobs.Paused);
        await Wait.UntilAsync(() => ran.Contains("held"));

        // The counts that the release has stored must fit what today's code subtracts.
        foreach (QueuedJob job in await QueuedJobs.AllAsync(queues, Mail))
            await queues.DeleteAsync(Mail, job.Id);
        JobQueueInfo empty = new() { Name = Mail, Nodes = 1 };
        await Wait.ForAsync(() => queues.GetAsync(Mail), info => info == empty);
        await worker.StopAsync();
    }

    private static async Task HasJobsAsync(IJobQueues queues, Fixture fixture, bool isCopy)
    {
        List<string> stored = [.. File.ReadAllLines(fixture["queues.txt"])];
        List<string> listed = await QueuedJobs.ListAsync(queues);
        if (isCopy)
        {
            foreach (string id in Interrupted)
                Assert.Equal(QueuedJobState.Ready, (await queues.GetJobAsync(Mail, id))!.State);
            foreach (string changed in Interrupted.Select(static id => $"job {Mail} {id} ").Append($"queue {Mail} "))
            {
                stored.RemoveAll(line => line.StartsWith(changed, StringComparison.Ordinal));
                listed.RemoveAll(line => line.StartsWith(changed, StringComparison.Ordinal));
            }
        }

        Assert.Equal(stored, listed);
    }

    /// <summary>Their indexes must agree with the records, although no worker has run yet.</summary>
    private static async Task FindsRecurringJobsAsync(PaxtorNode observer)
    {
        IJobQueues queues = observer.GetJobQueues();
        List<QueuedJob> all = await QueuedJobs.AllAsync(queues, Mail);
        JobPage recurring = await new JobSearch(observer, Mail).ListRecurringAsync(null, JobSearch.MaxCount, default);
        List<QueuedJob> failing = await queues.ListFailingJobsAsync(Mail).ToListAsync();

        Assert.Equal(IdsOf(all.Where(static job => job.Schedule is not null)), IdsOf(recurring.Jobs));
        Assert.Equal(IdsOf(all.Where(static job => job.IsFailing)), IdsOf(failing));
        Assert.Contains("recurring-retrying", IdsOf(failing));
        Assert.Equal(failing.Count, (await queues.GetAsync(Mail))!.Failing);

        static string[] IdsOf(IEnumerable<QueuedJob> jobs) => [.. jobs.Select(static job => job.Id).Order()];
    }

    private static async Task<IHost> StartWorkerAsync(Cluster cluster, ConcurrentQueue<string> ran)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPaxtor(options => cluster.Configure(options, "next-worker"));
        builder.Services.AddSingleton(ran);
        builder.Services.AddJobQueue<Basket, Recorder>(Mail, static options => options.BackOff = TimeSpan.Zero);
        builder.Services.AddJobQueue<Basket, Recorder>(QueuedJobs.Paused);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
