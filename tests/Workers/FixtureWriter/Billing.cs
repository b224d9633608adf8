using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.JobQueues;

namespace Paxtor.Fixtures;

/// <summary>An application that declares recurring jobs, and enqueues jobs with a request context.</summary>
public static class Billing
{
    public const string Queue = "billing";

    /// <summary>Not due, however old the fixture is.</summary>
    private static readonly Schedule Rarely = Schedule.Every(TimeSpan.FromDays(36_500));

    /// <summary>Starts the next version, which declares "changed" with other arguments, and lacks "dropped".</summary>
    /// <param name="configure">Configures the node.</param>
    /// <param name="ran">Gets a line for each job that runs, with its request context.</param>
    public static Task<IHost> StartNextVersionAsync(Action<PaxtorOptions> configure, ConcurrentQueue<string> ran) =>
        StartAsync<ContextRecorder>(configure, ran, static options =>
            options.AddRecurringJob("changed", Rarely, new Basket("changed", 2))
        );

    /// <summary>Sets the request context of the calling method.</summary>
    internal static void ActFor(string tenant)
    {
        PaxtorRequestContext.Set("tenant", tenant);
        PaxtorRequestContext.Set("user", "Zoë €");
    }

    /// <summary>Runs the first version for a while, and then enqueues jobs that find no worker.</summary>
    internal static async Task WriteAsync(PaxtorNode client, Action<PaxtorOptions> configure)
    {
        IJobQueues queues = client.GetJobQueues();
        IJobQueue<Basket> billing = client.GetJobQueue<Basket>(Queue);
        ConcurrentQueue<string> ran = [];
        using IHost first = await StartAsync<Troubled>(configure, ran, static options =>
        {
            options.AddRecurringJob("changed", Rarely, new Basket("changed", 1));
            options.AddRecurringJob("dropped", Rarely, new Basket("dropped", 1), key: "acme");
        });
        await ClusterWriter.UntilAsync(async () => await queues.GetAsync(Queue) is { Scheduled: 4 });

        await queues.RetryAsync(Queue, "kept");
        await queues.RetryAsync(Queue, "failing");
        await billing.EnqueueAsync(new Basket("anonymous", 1), new() { Id = "anonymous", Schedule = Rarely });
        ActFor("globex");
        await billing.EnqueueAsync(new Basket("postponed", 1), new() { Id = "postponed" });
        await ClusterWriter.UntilAsync(async () =>
            ran.Count == 3 && await queues.GetAsync(Queue) is { Scheduled: 6, Failing: 1 }
        );
        await first.StopAsync();

        ActFor("acme");
        await billing.EnqueueAsync(new Basket("ready", 1), new() { Id = "ready" });
        await billing.EnqueueAsync(new Basket("recurring", 1), new() { Id = "recurring", Schedule = Rarely });
    }

    private static async Task<IHost> StartAsync<THandler>(
        Action<PaxtorOptions> configure,
        ConcurrentQueue<string> ran,
        Action<JobQueueOptions> declare
    )
        where THandler : class, IJobHandler<Basket>
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "Billing" });
        builder.Services.AddPaxtor(configure);
        builder.Services.AddSingleton(ran);
        builder.Services.AddJobQueue<Basket, THandler>(Queue, options =>
        {
            options.BackOff = TimeSpan.FromDays(45);
            options.AddRecurringJob("kept", Rarely, new Basket("kept", 1));
            options.AddRecurringJob("failing", Rarely, new Basket("failing", 1));
            declare(options);
        });
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Troubled(ConcurrentQueue<string> ran) : IJobHandler<Basket>
    {
        public Task RunAsync(Basket job, JobAttempt attempt, CancellationToken cancellationToken)
        {
            ran.Enqueue(job.Item);
            return job.Item switch
            {
                "failing" => throw new QueuedJobs.OutOfPaperException(),
                "postponed" => throw new PostponeJobException(TimeSpan.FromDays(45)),
                _ => Task.CompletedTask,
            };
        }
    }
}

/// <summary>Completes each job, and records it with its request context.</summary>
public sealed class ContextRecorder(ConcurrentQueue<string> ran) : IJobHandler<Basket>
{
    public Task RunAsync(Basket job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        IEnumerable<string> context = PaxtorRequestContext.Entries.Select(static e => $"{e.Key}={e.Value}").Order();
        ran.Enqueue(string.Join(' ', context.Prepend($"{job.Item} {job.Count}")));
        return Task.CompletedTask;
    }
}
