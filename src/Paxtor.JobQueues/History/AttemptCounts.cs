namespace Paxtor.JobQueues;

/// <summary>How many attempts have ended in each way. Those that were cancelled or postponed are in none.</summary>
/// <param name="Completed">The job, or the run of a recurring one, has completed.</param>
/// <param name="Retried">The attempt has failed or was lost with its node, and another follows.</param>
/// <param name="GivenUp">The same, but it was the last attempt at the job or run.</param>
internal readonly record struct AttemptCounts(long Completed = 0, long Retried = 0, long GivenUp = 0)
{
    public static AttemptCounts operator +(AttemptCounts left, AttemptCounts right) =>
        new(left.Completed + right.Completed, left.Retried + right.Retried, left.GivenUp + right.GivenUp);
}
