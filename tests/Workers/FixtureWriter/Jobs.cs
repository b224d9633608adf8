using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.Fixtures;

/// <summary>
/// Scheduled jobs, each named after the condition in which a release leaves it. None has a recurring schedule, so they
/// continue in the same way however old the fixture is.
/// </summary>
public static class Jobs
{
    private static readonly Schedule Past = Schedule.At(new DateTimeOffset(2020, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private static readonly Schedule Future = Schedule.At(new DateTimeOffset(2100, 1, 2, 3, 4, 5, TimeSpan.Zero));

    /// <summary>Starts a node that runs the jobs.</summary>
    /// <param name="configure">Configures the node.</param>
    /// <param name="isRepaired">Whether every run succeeds, and no retry has to wait.</param>
    public static Task<IHost> StartAsync(Action<PaxtorOptions> configure, bool isRepaired) =>
        StartHostAsync(configure, services =>
        {
            TimeSpan brief = TimeSpan.FromMilliseconds(10);
            services.AddClusterSingleton<Succeeding>("paused", Future, static o => o.RunAtStart = true);
            Add<Failing>("exhausted", brief);
            Add<Failing>("retrying", isRepaired ? brief : TimeSpan.FromDays(1));
            Add<Endless>("interrupted", brief);

            void Add<T>(string key, TimeSpan backOff)
                where T : BackgroundService
            {
                if (isRepaired)
                    services.AddClusterSingleton<Succeeding>(key, Past, RetryOnce);
                else
                    services.AddClusterSingleton<T>(key, Past, RetryOnce);

                void RetryOnce(ClusterSingletonOptions o) =>
                    (o.MaxRetries, o.BackOff, o.MaxBackOff) = (1, backOff, backOff);
            }
        });

    /// <summary>Returns a line for each job and each of its attempts, with all that the API shows.</summary>
    public static async Task<List<string>> ListAsync(PaxtorNode node)
    {
        List<string> lines = [];
        foreach (ScheduledJobInfo job in await node.Jobs.ListAsync())
        {
            lines.Add(
                $"job {job.Key} [{job.Schedule}] paused={job.IsPaused} requested={job.IsRunRequested}"
                    + $" next={job.NextDue:O} retry={job.NextRetry:O} leader={job.Leader} runs={job.RunningOn}"
            );
            lines.AddRange(
                job.Runs.Select(static run =>
                    $"  {run.Trigger} #{run.Attempt} {run.Outcome} on {run.Node} due={run.Due:O}"
                    + $" started={run.Started:O} took={run.Duration} exhausted={run.RetriesExhausted} error={run.Error}"
                )
            );
        }

        return lines;
    }

    /// <summary>Starts a node with the singleton "leader", which has no schedule and never completes.</summary>
    internal static Task<IHost> StartLeaderAsync(Action<PaxtorOptions> configure) =>
        StartHostAsync(configure, static services => services.AddClusterSingleton<Endless>("leader"));

    /// <summary>Starts a node with a job that is due, and runs until it is cancelled.</summary>
    internal static Task<IHost> StartEndlessAsync(Action<PaxtorOptions> configure, string key) =>
        StartHostAsync(configure, services => services.AddClusterSingleton<Endless>(key, Past));

    private static async Task<IHost> StartHostAsync(Action<PaxtorOptions> configure, Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPaxtor(configure);
        add(builder.Services);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Succeeding : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class Failing : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            Task.FromException(new InvalidOperationException("Out of paper."));
    }

    private sealed class Endless : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            new TaskCompletionSource().Task.WaitAsync(stoppingToken);
    }
}
