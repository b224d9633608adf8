namespace Paxtor.Bench.Queues;

/// <summary>The argument of each job.</summary>
/// <param name="Id">Counts from 0.</param>
/// <param name="EnqueuedAt">The timestamp before the enqueue call. All processes of a machine share that clock.</param>
public sealed record BenchJob(long Id, long EnqueuedAt)
{
    /// <summary>A plain sum of ids would not change if jobs 1 and 4 were lost, and jobs 2 and 3 repeated.</summary>
    public static long ChecksumOf(long id) => unchecked(id * id * id);
}
