using Paxtor.Coordination;

namespace Paxtor.JobQueues;

/// <summary>The progress of one scan through the ready index.</summary>
/// <remarks>
/// <code>
/// index → IdsToRead → Jobs → a worker
///   ↓        ↑ when this node has no jobs of its own
///   OtherNodesIds
/// </code>
/// </remarks>
/// <param name="period">The period whose <see cref="JobAssignment"/> it follows.</param>
internal sealed class ReadyScan(long period)
{
    public long Period => period;

    /// <summary>The time of its first job.</summary>
    public long? From { get; set; }

    /// <summary>The start of the next page of the index; null after the last.</summary>
    public StoreKey? NextPage { get; set; }

    /// <summary>The jobs whose records are to be read.</summary>
    public Queue<string> IdsToRead { get; } = [];

    /// <summary>The oldest jobs that are assigned to other nodes.</summary>
    public Queue<string> OtherNodesIds { get; } = [];

    /// <summary>The jobs that workers can claim.</summary>
    public Queue<JobVersion> Jobs { get; } = [];

    /// <summary>Whether a worker has taken one of its jobs.</summary>
    public bool HasDelivered { get; set; }

    public bool HasMoreToRead => NextPage is not null || IdsToRead.Count > 0;

    /// <summary>Fills <see cref="IdsToRead"/> up to a number with jobs of other nodes.</summary>
    public void TakeFromOtherNodes(int count)
    {
        while (IdsToRead.Count < count && OtherNodesIds.Count > 0)
            IdsToRead.Enqueue(OtherNodesIds.Dequeue());
    }
}
