using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.JobQueues.Tests;

/// <summary>How many jobs a node runs, of which queues, and on which threads.</summary>
public sealed class NodeWorkerTests : QueueCluster
{
    [Theory]
    [InlineData(1, 3)]
    [InlineData(4, 4)]
    [InlineData(6, 3)]
    [InlineData(5, 15)]
    public async Task Limit_HoldsForAllQueuesTogether_AndEachGetsItsShare(int limit, int queues)
    {
        const int JobsPerQueue = 12;
        IHost host = await StartAsync(add: services => AddQueues(services, queues, limit));

        // The first queue takes all workers before the others have jobs.
        await FillAsync(0);
        Queue<Run> running = [];
        for (int i = 0; i < limit; i++)
            running.Enqueue(await NextAsync());
        await Task.WhenAll(Enumerable.Range(1, queues - 1).Select(FillAsync));

        List<string> order = [];
        for (int left = (queues * JobsPerQueue) - limit; left > 0; left--)
        {
            Assert.Equal(limit, await CountRunningAsync());
            running.Dequeue().Return();
            Run next = await NextAsync();
            running.Enqueue(next);
            order.Add(next.Attempt.Queue);
        }

        Assert.Equal(queues - 1, order.Take(queues + limit).Where(queue => queue != NameOf(0)).Distinct().Count());

        Task FillAsync(int queue) =>
            Task.WhenAll(
                Enumerable
                    .Range(0, JobsPerQueue)
                    .Select(_ => host.Services.GetRequiredKeyedService<IJobQueue<Work>>(NameOf(queue)))
                    .Select(static jobs => jobs.EnqueueAsync(new("job")))
            );

        // The end of the last job and the next claim are commits of different queues, so the store may lag.
        async Task<long> CountRunningAsync()
        {
            var all = await Wait.ForAsync(() => Queues.ListAsync(), list => list.Sum(static q => q.Running) <= limit);
            return all.Sum(static queue => queue.Running);
        }
    }

    [Theory]
    [InlineData(15, 10, 20)]
    [InlineData(3, 50, 60)]
    public async Task WithoutASetting_ANodeRunsTwentyJobs_PlusTheWorkersThatAQueueAsksFor(
        int queues,
        int first,
        int all
    )
    {
        IHost host = await StartAsync(add: services =>
        {
            AddQueues(services, queues, limit: null);
            services.Configure<JobQueueOptions>(NameOf(0), options => options.Workers = first);
        });
        // Each queue has a job running, so that none gets a spare worker.
        for (int queue = 0; queue < queues; queue++)
            await FillAsync(host, queue, jobs: 1, started: 1);
        for (int queue = 0; queue < queues; queue++)
            await FillAsync(host, queue, jobs: 2 * (queue == 0 ? first : 10), started: 0);
        for (int i = queues; i < all; i++)
            await NextAsync();

        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(all, (await Queues.ListAsync()).Sum(static queue => queue.Running));
    }

    [Fact]
    public async Task WithoutASetting_SlowJobsOfTwoQueues_LeaveOneWorkerEachToTenOthers()
    {
        IHost host = await StartAsync(add: services => AddQueues(services, 14, limit: null));
        await FillAsync(host, 0, jobs: 10, started: 10);
        await FillAsync(host, 1, jobs: 10, started: 10);
        for (int queue = 2; queue < 14; queue++)
            await FillAsync(host, queue, jobs: 2, started: queue < 12 ? 1 : 0);

        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(30, (await Queues.ListAsync()).Sum(static queue => queue.Running));
    }

    [Fact]
    public async Task LimitOfZero_StopsTheStart_WithTheRemedy()
    {
        Exception e = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(add: s => AddQueues(s, 0, limit: 0)));
        Assert.Contains("Paxtor:TakesWork", e.Message);
    }

    [Fact]
    public async Task Handler_RunsOffThePool_EvenAfterAFilterThatHasLeftItsThread()
    {
        await StartAsync(add: static services => services.AddSingleton<IQueuedJobFilter, YieldingFilter>());
        PaxtorRequestContext.Set("tenant", "acme");
        await AddAsync("a");

        Run run = await NextAsync();
        Assert.Equal((false, "acme"), (run.IsOnThreadPool, run.Tenant));
        run.End.SetException(new FailJobException("Its exception arrives."));
        await UntilAsync("a", QueuedJobState.Failed);
    }

    [Fact]
    public async Task NodeThatTakesNoWork_Enqueues_ButRunsAndDeclaresNothing()
    {
        IHost tool = await StartAsync(
            "tool",
            static o => o.AddRecurringJob("nightly", Schedule.Cron("@daily"), new Work("nightly")),
            static services => services.Configure<PaxtorOptions>(static o => o.TakesWork = false)
        );
        await tool.Services.GetRequiredService<IJobQueue<Work>>().EnqueueAsync(new("a"), new() { Id = "a" });
        await Cluster.AdvanceAsync(Hour);
        JobQueueInfo info = await InfoAsync();
        Assert.Equal((0, 1, 0), (info.Nodes, info.Ready, info.Scheduled));

        await StartAsync("worker");
        Assert.Equal("worker@test", (await NextAsync("a")).Node);
    }

    private string NameOf(int queue) => $"{Name}.{queue}";

    private async Task FillAsync(IHost host, int queue, int jobs, int started)
    {
        IJobQueue<Work> target = host.Services.GetRequiredKeyedService<IJobQueue<Work>>(NameOf(queue));
        await Task.WhenAll(Enumerable.Range(0, jobs).Select(_ => target.EnqueueAsync(new("job"))));
        for (int i = 0; i < started; i++)
            await NextAsync();
    }

    private void AddQueues(IServiceCollection services, int count, int? limit)
    {
        services.Configure<PaxtorOptions>(options => options.MaxQueueWorkers = limit);
        for (int i = 0; i < count; i++)
            services.AddJobQueue<Work, Handler>(NameOf(i));
    }

    private sealed class YieldingFilter : IQueuedJobFilter
    {
        public async ValueTask InvokeAsync(QueuedJobContext context)
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            await context.InvokeAsync();
        }
    }
}
