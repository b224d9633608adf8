using Paxtor.JobQueues;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>A job to enqueue, and what its handler does.</summary>
internal sealed record JobPlan(EnqueueOptions Options)
{
    public TimeSpan Length { get; init; }

    /// <summary>The number of attempts that throw.</summary>
    public int Failures { get; init; }

    public bool IgnoresToken { get; init; }

    public bool IsUnreadable { get; init; }
}
