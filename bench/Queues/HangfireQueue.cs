using Hangfire;
using Hangfire.PostgreSql;
using Paxtor.Bench.Queues;

namespace Paxtor.Bench.QueuePeers;

/// <summary>
/// Hangfire.PostgreSql, with the shortest polling interval that it calls safe instead of its default of 15 s.
/// <c>EnableLongPolling</c> is no faster with this many workers, each of which then listens on a second connection.
/// </summary>
internal sealed class HangfireQueue : IBenchQueue
{
    private readonly string connectionString;
    private readonly BackgroundJobClient client;

    public HangfireQueue(string connectionString, int workers)
    {
        this.connectionString = connectionString;
        PostgreSqlStorageOptions options = new()
        {
            PrepareSchemaIfNecessary = workers == 0,
            QueuePollInterval = TimeSpan.FromMilliseconds(50),
        };
        // The serializer settings are those of Hangfire's guide for new applications.
        GlobalConfiguration
            .Configuration.SetDataCompatibilityLevel(CompatibilityLevel.Version_180)
            .UseSimpleAssemblyNameTypeSerializer()
            .UseRecommendedSerializerSettings()
            .UsePostgreSqlStorage(storage => storage.UseNpgsqlConnection(connectionString), options);
        client = new BackgroundJobClient();
        if (workers > 0)
        {
            _ = new BackgroundJobServer(new BackgroundJobServerOptions { WorkerCount = workers });
        }
        else
        {
            // Enqueueing blocks, so each concurrent caller needs a thread.
            ThreadPool.SetMinThreads(100, 100);
        }
    }

    /// <summary>Synchronous, which is cheaper on Hangfire's dedicated threads.</summary>
    public static void Run(BenchJob job) => JobTally.RunAsync(job).GetAwaiter().GetResult();

    public Task EnqueueAsync(BenchJob job)
    {
        client.Enqueue(() => Run(job));
        return Task.CompletedTask;
    }

    public Task<long> CountUnfinishedAsync() => Tables.CountRowsAsync(connectionString, "hangfire.jobqueue");
}
