using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Bench.Reporting;
using Paxtor.JobQueues;

namespace Paxtor.Bench.Queues;

/// <summary>A process with Paxtor's queue: <c>queue-node KIND ADDRESS WORKERS</c>.</summary>
internal sealed class PaxtorQueue(IServiceProvider services) : IBenchQueue
{
    public const string Verb = "queue-node";
    public const int Keys = 100;
    public const int LimitPerKey = 3;
    private const string Name = "bench";
    private static readonly TimeSpan LockInterval = TimeSpan.FromMilliseconds(5);

    private readonly IJobQueue<BenchJob> queue = services.GetRequiredService<IJobQueue<BenchJob>>();
    private readonly IJobQueues queues = services.GetRequiredService<IJobQueues>();
    private readonly PaxtorNode node = services.GetRequiredService<PaxtorNode>();

    public static async Task<int> RunAsync(string[] args)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddPaxtor(options =>
        {
            options.Name = $"queue{Environment.ProcessId}@127.0.0.1";
            new Target("", args[1], args[2]).UseEngine(options, secret: null);
        });
        AddQueue(builder.Services, int.Parse(args[3]));
        using IHost host = builder.Build();
        await host.StartAsync();
        await new QueueLoop(new PaxtorQueue(host.Services)).RunAsync();
        return 0;
    }

    public Task EnqueueAsync(BenchJob job) => queue.EnqueueAsync(job);

    public Task EnqueueWithKeyAsync(BenchJob job) =>
        queue.EnqueueAsync(job, new EnqueueOptions { Key = $"tenant{job.Id % Keys}" });

    public async Task<long> CountUnfinishedAsync()
    {
        JobQueueInfo info = (await queues.GetAsync(Name))!;
        return info.Scheduled + info.Blocked + info.Ready + info.Running + info.Failed;
    }

    /// <summary>Begins each lock on time, even if earlier ones are not done, so that a stall delays many.</summary>
    public async Task<Latencies> MeasureLocksAsync(TimeSpan time)
    {
        Latencies times = new();
        List<Task> pairs = [];
        using PeriodicTimer timer = new(LockInterval);
        long begun = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(begun) < time)
        {
            await timer.WaitForNextTickAsync();
            pairs.Add(AcquireAndReleaseAsync($"unrelated{pairs.Count}", times));
        }

        await Task.WhenAll(pairs);
        return times;
    }

    private static void AddQueue(IServiceCollection services, int workers)
    {
        if (workers == 0)
        {
            services.AddJobQueue<BenchJob>(Name);
            return;
        }

        services.AddJobQueue<BenchJob, Handler>(Name, options =>
        {
            options.Workers = workers;
            options.LimitPerKey = LimitPerKey;
        });
    }

    private async Task AcquireAndReleaseAsync(string key, Latencies times)
    {
        long begun = Stopwatch.GetTimestamp();
        LockHandle handle = await node.Locks.AcquireAsync(key);
        await handle.DisposeAsync();
        times.Add(Stopwatch.GetTimestamp() - begun);
    }

    internal sealed class Handler : IJobHandler<BenchJob>
    {
        public Task RunAsync(BenchJob job, JobAttempt attempt, CancellationToken cancellationToken) =>
            JobTally.RunAsync(job);
    }
}
