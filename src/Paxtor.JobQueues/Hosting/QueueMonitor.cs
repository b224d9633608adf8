using Microsoft.Extensions.Hosting;
using Paxtor.Hosting;

namespace Paxtor.JobQueues;

/// <summary>Reports the gauges of the queues to which a host only enqueues, and of any queue without workers.</summary>
/// <remarks>
/// Workers report their own queue, so without this a queue would vanish from the metrics just when it has none. It
/// covers queues that this host has not added, since a deployment may have renamed or removed one that still has jobs.
/// </remarks>
/// <param name="hosted">The node.</param>
/// <param name="withoutWorkers">The queues that the host has added to this node without workers.</param>
/// <param name="ignored">The host's other queues, which its workers or the monitor of another cluster report.</param>
internal sealed class QueueMonitor(HostedNode hosted, string[] withoutWorkers, string[] ignored) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>How long jobs lack workers before that is logged. A restart takes less.</summary>
    private static readonly TimeSpan LogAfter = TimeSpan.FromMinutes(1);

    private readonly NodeQueues queues = NodeQueues.Of(hosted.Node);

    /// <summary>The timestamp since which each queue lacks workers; null once that has been logged.</summary>
    private readonly Dictionary<string, long?> lackingSince = new(StringComparer.Ordinal);
    private bool hasLoggedError;

    private TimeProvider Time => hosted.Node.Time;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!hosted.RunsServices)
            return;
        using PeriodicTimer timer = new(Interval, Time);
        using CancellationTokenRegistration stop = stoppingToken.UnsafeRegister(_ => timer.Dispose(), null);
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false))
        {
            try
            {
                QueueTelemetry.Publish(this, await ReadAsync(stoppingToken).ConfigureAwait(false));
                hasLoggedError = false;
            }
#pragma warning disable CA1031 // It is reported. If it left this method, it would stop the host.
            catch (Exception e)
#pragma warning restore CA1031
            {
                QueueTelemetry.Withdraw(this);
                Report(e);
            }
        }

        QueueTelemetry.Withdraw(this);
    }

    /// <summary>Reads one queue at a time, so that a cluster with many does not delay this node's locks.</summary>
    private async Task<List<JobQueueInfo>> ReadAsync(CancellationToken cancellationToken)
    {
        QueueAdmin admin = new(queues);
        IEnumerable<string> names = await admin.ListNamesAsync(cancellationToken).ConfigureAwait(false);
        List<JobQueueInfo> reported = [];
        foreach (string name in names.Except(ignored, StringComparer.Ordinal))
        {
            JobQueueInfo? queue = await admin.GetAsync(name, cancellationToken).ConfigureAwait(false);
            if (queue is null)
                continue;
            CheckWorkers(queue);
            if (queue.Nodes == 0 || withoutWorkers.Contains(name, StringComparer.Ordinal))
                reported.Add(queue);
        }

        return reported;
    }

    private void CheckWorkers(JobQueueInfo queue)
    {
        if (!queue.LacksWorkers || queue.IsPaused)
        {
            lackingSince.Remove(queue.Name);
            return;
        }

        lackingSince.TryAdd(queue.Name, Time.GetTimestamp());
        long? since = lackingSince[queue.Name];
        if (since is null || Time.GetElapsedTime(since.Value) < LogAfter)
            return;
        lackingSince[queue.Name] = null;
        QueueLog.NoWorkers(queues.Log, queue.Name);
    }

    /// <summary>Logs a lasting error once. The node itself logs an outage, and a shutdown is no error.</summary>
    private void Report(Exception error)
    {
        if (error is QuorumUnavailableException or OperationCanceledException or ObjectDisposedException)
            return;
        if (!hasLoggedError)
            QueueLog.NotMonitored(queues.Log, error);
        hasLoggedError = true;
    }
}
