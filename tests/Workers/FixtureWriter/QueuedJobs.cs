using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.JobQueues;

namespace Paxtor.Fixtures;

/// <summary>The job queues of the fixtures. Each job is named after the condition in which a release leaves it.</summary>
public static class QueuedJobs
{
    public const string Mail = "mail";
    public const string Paused = "paused";

    /// <summary>The node that was killed while it ran jobs.</summary>
    public const string Worker = "worker";

    /// <summary>Returns a line for each queue and each job, with all that the API shows of the stored values.</summary>
    public static async Task<List<string>> ListAsync(IJobQueues queues)
    {
        List<string> lines = [];
        foreach (JobQueueInfo queue in await queues.ListAsync())
        {
            lines.Add(
                $"queue {queue.Name} paused={queue.IsPaused} scheduled={queue.Scheduled} blocked={queue.Blocked}"
                    + $" ready={queue.Ready} running={queue.Running} failed={queue.Failed} bytes={queue.BacklogBytes}"
            );
            lines.AddRange((await AllAsync(queues, queue.Name)).Select(job => $"job {queue.Name} {Describe(job)}"));
        }

        lines.Sort(StringComparer.Ordinal);
        return lines;
    }

    /// <summary>Returns the jobs of a queue, in all states.</summary>
    public static async Task<List<QueuedJob>> AllAsync(IJobQueues queues, string queue)
    {
        List<QueuedJob> jobs = [];
        foreach (QueuedJobState state in Enum.GetValues<QueuedJobState>())
            jobs.AddRange(await queues.ListJobsAsync(queue, state).ToListAsync());
        return jobs;
    }

    /// <summary>Runs the worker of <see cref="Mail"/>, until its process is killed or its input closes.</summary>
    internal static async Task WorkAsync(Action<PaxtorOptions> configure)
    {
        TimeSpan longest = TimeSpan.FromDays(45);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPaxtor(configure);
        builder.Services.AddJobQueue<Basket, Troubled>(Mail, options =>
        {
            // As many as there are endless jobs, so that later ones stay ready.
            options.Workers = 5;
            options.MaxRetries = 1;
            options.BackOff = longest;
            options.MaxBackOff = longest;
            options.KeepCompleted = longest;
        });
        await builder.Build().StartAsync();
        await Console.In.ReadToEndAsync();
    }

    private static string Describe(QueuedJob job) =>
        $"{job.Id} {job.State} key={job.Key} {Encoding.UTF8.GetString(job.Arguments.Span)} [{job.Schedule}]"
        + $" enqueued={job.EnqueuedAt:O} next={job.NextAttemptAt:O} since={job.Since:O} attempts={job.Attempts}"
        + $" node={job.Node} stopping={job.IsStopping} error={job.Error?.ReplaceLineEndings(" ")}";

    private sealed class Troubled : IJobHandler<Basket>
    {
        public Task RunAsync(Basket job, JobAttempt attempt, CancellationToken cancellationToken) =>
            job.Item switch
            {
                "completed" => Task.CompletedTask,
                "failed" or "retrying" or "recurring-failed" or "recurring-retrying" => throw new OutOfPaperException(),
                // Even if it is cancelled.
                _ => new TaskCompletionSource().Task,
            };
    }

    /// <summary>Its stack trace would put the paths of the machine into the fixtures.</summary>
    internal sealed class OutOfPaperException : Exception
    {
        public override string ToString() => "Out of paper.";
    }
}
