namespace Paxtor.JobQueues;

/// <summary>Assigns each ready job to one node by a hash, so that nodes rarely race for the same job or key.</summary>
/// <remarks>
/// It is only a preference: an idle node also takes other nodes' jobs. The hash changes with each period, or the jobs
/// of a slow node would fall behind.
/// </remarks>
/// <param name="Rank">This node's position among those with workers.</param>
/// <param name="Nodes">The number of nodes with workers.</param>
internal readonly record struct JobAssignment(int Rank, int Nodes)
{
    public const int PeriodMilliseconds = 500;

    /// <summary>Whether a job is assigned to this node. The jobs of a key are assigned together.</summary>
    public bool IsOwn(string keyOrId, long period)
    {
        // The lowest bits of the hash are its weakest.
        long hash = (long)(Fnv1a.Hash(QueueKeys.Number(period), keyOrId) >> 8);
        return hash % Nodes == Rank;
    }
}
