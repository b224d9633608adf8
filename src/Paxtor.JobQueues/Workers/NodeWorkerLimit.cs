using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>Shares <see cref="PaxtorOptions.MaxQueueWorkers"/> among a node's queues.</summary>
/// <remarks>A free worker is offered to the queues in the order of their running jobs, the fewest first.</remarks>
/// <param name="limit">The number of jobs that the node runs at a time.</param>
/// <param name="spare">Further workers, each for a queue that runs no job.</param>
[OnLoop]
internal sealed class NodeWorkerLimit(int limit, int spare = 0)
{
    /// <summary>With the spare workers, three instances fit the 100 connections of PostgreSQL's default.</summary>
    private const int DefaultLimit = 20;
    private const int DefaultSpare = 10;

    /// <summary>In the order of their last turns, which decides between queues that are equally busy.</summary>
    private readonly List<QueueWorkers> queues = [];

    /// <summary>The queues that may yet take a worker in the current <see cref="Dispatch"/>.</summary>
    private readonly List<QueueWorkers> candidates = [];

    private int Room => limit - queues.Sum(static queue => queue.Busy);

    /// <summary>Returns the limit for a node's queues, or null if their workers cannot reach it. Any thread.</summary>
    /// <param name="chosen">See <see cref="PaxtorOptions.MaxQueueWorkers"/>.</param>
    /// <param name="workers">The workers of each queue.</param>
    public static NodeWorkerLimit? For(int? chosen, int[] workers)
    {
        // A queue that asks for more workers than usual gets them.
        int limit = chosen ?? DefaultLimit + workers.Sum(static w => Math.Max(0, w - JobQueueOptions.DefaultWorkers));
        return workers.Sum() > limit ? new NodeWorkerLimit(limit, chosen is null ? DefaultSpare : 0) : null;
    }

    /// <summary>Whether a queue may claim a job now.</summary>
    public bool HasRoomFor(QueueWorkers queue) => Fits(queue, Room);

    public void Add(QueueWorkers queue) => queues.Add(queue);

    /// <summary>Claims jobs for the free workers of all queues.</summary>
    public void Dispatch()
    {
        int room = Room;
        candidates.Clear();
        candidates.AddRange(queues);
        while (candidates.MinBy(static queue => queue.Busy) is { } next && Fits(next, room))
        {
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

    private bool Fits(QueueWorkers queue, int room) => room + (queue.Busy == 0 ? spare : 0) > 0;
}
