using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Bench.Queues;
using Quartz;

namespace Paxtor.Bench.QueuePeers;

/// <summary>
/// Quartz with its clustered ADO.NET job store, and its API for one-off jobs: one durable job, and a trigger for each
/// run. Its defaults already acquire as many triggers at once as it has workers.
/// </summary>
internal sealed class QuartzQueue(IScheduler scheduler, string connectionString) : IBenchQueue
{
    /// <summary>A job that a crash interrupts runs again, as in the other systems.</summary>
    private static readonly OneOffJobOptions Recoverable = new() { RequestRecovery = true };

    public static async Task<QuartzQueue> StartAsync(string connectionString, int workers)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddConsole(static c => c.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        builder.Services.AddQuartz(quartz =>
        {
            quartz.ConfigureScheduler(static options =>
            {
                options.GenerateInstanceId = true;
                // The shortest that it allows. It finds another process's jobs only by polling.
                options.IdleWaitTime = TimeSpan.FromSeconds(1);
            });
            quartz.UseDefaultThreadPool(Math.Max(1, workers));
            quartz.UsePersistentStore(store =>
            {
                store.UsePostgres(connectionString);
                store.UseClustering();
                store.ProvisionSchema();
                // Its advice for faster enqueues, which otherwise take the cluster-wide lock.
                store.ConfigureStore(static options => options.LockOnInsert = false);
            });
        });
        IScheduler scheduler = await builder.Build().Services.GetRequiredService<ISchedulerFactory>().GetScheduler();
        if (workers > 0)
            await scheduler.Start();
        return new QuartzQueue(scheduler, connectionString);
    }

    public async Task EnqueueAsync(BenchJob job) =>
        await scheduler.ScheduleJob<Handler, BenchJob>(job, TimeSpan.Zero, Recoverable);

    public Task<long> CountUnfinishedAsync() => Tables.CountRowsAsync(connectionString, "qrtz_triggers");

    public sealed class Handler : IJob<BenchJob>
    {
        public ValueTask Execute(IJobExecutionContext context, BenchJob input, CancellationToken cancellationToken) =>
            new(JobTally.RunAsync(input));
    }
}
