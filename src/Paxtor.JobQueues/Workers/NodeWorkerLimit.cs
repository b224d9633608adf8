using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>Shares <see cref="PaxtorOptions.MaxQueueWorkers"/> among a node's queues.</summary>
/// <remarks>A free worker is offered to the queues in the order of their running jobs, the fewest first.</remarks>
[OnLoop]
internal sealed class NodeWorkerLimit(int limit)
{
    /// <summary>In the order of their last turns, which decides between queues that are equally busy.</summary>
    private readonly List<QueueWorkers> queues = [];

    /// <summary>The queues that may yet take a worker in the current <see cref="Dispatch"/>.</summary>
    private readonly List<QueueWorkers> candidates = [];

    /// <summary>The number of jobs that the node may claim now.</summary>
    public int Room => limit - queues.Sum(static queue => queue.Busy);

    public void Add(QueueWorkers queue) => queues.Add(queue);

    /// <summary>Claims jobs for the free workers of all queues.</summary>
    public void Dispatch()
    {
        int room = Room;
        candidates.Clear();
        candidates.AddRange(queues);
        while (room > 0 && candidates.Count > 0)
        {
            QueueWorkers next = candidates.MinBy(static queue => queue.Busy)!;
            candidates.Remove(next);
            if (next.TryClaim())
            {
                room--;
                candidates.Add(next);
                queues.Remove(next);
                queues.Add(next);
            }
            else if (next.IsLookingForJobs)
            {
                // It keeps its turn until the read ends, or a queue whose jobs are at hand would get every worker.
                room--;
            }
        }
    }
}
