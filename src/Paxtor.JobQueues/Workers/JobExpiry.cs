using Paxtor.Foundation.Loop;
using Paxtor.Sessions;

namespace Paxtor.JobQueues;

/// <summary>Deletes the completed and the failed jobs that have been kept for long enough.</summary>
/// <param name="queue">The queue.</param>
/// <param name="writer">The writer of the node's workers.</param>
/// <param name="keepFailed">See <see cref="JobQueueOptions.KeepFailed"/>.</param>
[OnLoop]
internal sealed class JobExpiry(QueueStore queue, QueueWriter writer, TimeSpan? keepFailed)
{
    private readonly IndexSweep completed = new(queue, writer, JobStage.Completed, JobTransitions.Elapse);
    private readonly IndexSweep failed = new(queue, writer, JobStage.Failed, (job, moment) =>
        JobTransitions.ExpireFailed(job, keepFailed!.Value, moment)
    );

    // The times from which the two indexes are yet to be checked.
    private long? completedFrom;
    private long? failedFrom;

    public bool HasWork => completedFrom is not null || failedFrom is not null;

    /// <summary>Begins to check the indexes, unless that is under way.</summary>
    public void Begin()
    {
        if (queue.Head.Total.Completed > 0)
            completedFrom ??= 0;
        if (queue.Head.Total.Failed > 0 && keepFailed is not null)
            failedFrom ??= 0;
    }

    /// <summary>Deletes at most a page of each index.</summary>
    public async ValueTask StepAsync(Session session)
    {
        if (completedFrom is not null)
        {
            long until = queue.Now;
            (long? next, _) = await completed.RunPageAsync(session, completedFrom.Value, until);
            completedFrom = ContinueFrom(next, until);
        }

        if (failedFrom is not null)
        {
            long until = Math.Max(0, queue.Now - (long)keepFailed!.Value.TotalMilliseconds);
            (long? next, int count) = await failed.RunPageAsync(session, failedFrom.Value, until);
            failedFrom = ContinueFrom(next, until);
            if (count > 0)
                QueueLog.FailedJobsExpired(queue.Log, count, queue.Keys.Name, keepFailed.Value);
        }
    }

    /// <summary>Leaves the jobs of the last second to the next check, or a busy queue would never finish one.</summary>
    private static long? ContinueFrom(long? next, long until) => next <= until - 1000 ? next : null;
}
