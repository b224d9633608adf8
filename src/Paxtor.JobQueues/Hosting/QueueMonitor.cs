using Microsoft.Extensions.Hosting;
using Paxtor.Hosting;

namespace Paxtor.JobQueues;

/// <summary>Reports the gauges of the cluster's queues for which this node has no workers.</summary>
/// <remarks>
/// Workers report their own queue, so without this a queue would vanish from the metrics just when it has none. It
/// covers queues that this node has not added, since a deployment may have renamed or removed one that still has jobs.
/// </remarks>
/// <param name="hosted">The node.</param>
/// <param name="withWorkers">The names of the queues for which this node has workers.</param>
internal sealed class QueueMonitor(HostedNode hosted, string[] withWorkers) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>How long a job waits without workers before that is logged. A restart takes less.</summary>
    private static readonly TimeSpan LogAfter = TimeSpan.FromMinutes(1);

    private readonly NodeQueues queues = NodeQueues.Of(hosted.Node);

    /// <summary>The queues whose current lack of workers has been logged.</summary>
    private readonly HashSet<string> logged = new(StringComparer.Ordinal);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!hosted.RunsServices)
            return;
        using PeriodicTimer timer = new(Interval, hosted.Node.Time);
        using CancellationTokenRegistration stop = stoppingToken.UnsafeRegister(_ => timer.Dispose(), null);
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false))
        {
            try
            {
                QueueAdmin admin = new(queues);
                Report(await admin.ListExceptAsync(withWorkers, stoppingToken).ConfigureAwait(false));
            }
#pragma warning disable CA1031 // If it left this method, it would stop the host. The node logs an outage itself.
            catch (Exception e)
#pragma warning restore CA1031
            {
                QueueTelemetry.Withdraw(this);
                QueueLog.NotMonitored(queues.Log, e);
            }
        }

        QueueTelemetry.Withdraw(this);
    }

    private void Report(IReadOnlyList<JobQueueInfo> all)
    {
        QueueTelemetry.Publish(this, all);
        foreach (JobQueueInfo queue in all)
        {
            if (!queue.LacksWorkers || queue.IsPaused)
                logged.Remove(queue.Name);
            else if (queue.OldestAge >= LogAfter && logged.Add(queue.Name))
                QueueLog.NoWorkers(queues.Log, queue.Name);
        }
    }
}
