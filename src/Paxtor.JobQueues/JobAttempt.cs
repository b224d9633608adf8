namespace Paxtor.JobQueues;

/// <summary>One attempt at a queued job. Create one yourself to test a handler.</summary>
public sealed record JobAttempt
{
    /// <summary>The name of the queue.</summary>
    public string Queue { get; init; } = "";

    /// <summary>The id of the job. With <see cref="Due"/>, it identifies a run across its retries.</summary>
    public string Id { get; init; } = "";

    /// <summary>The job's <see cref="EnqueueOptions.Key"/>, or null.</summary>
    public string? Key { get; init; }

    /// <summary>The time at which this run was first due.</summary>
    public DateTimeOffset Due { get; init; }

    /// <summary>The number of the attempt, from 1.</summary>
    /// <remarks>One that was postponed, or cancelled by a graceful shutdown, is not counted.</remarks>
    public int Number { get; init; } = 1;

    /// <summary>Whether the retries are used up, so that no attempt follows if this one fails.</summary>
    public bool IsLast { get; init; }

    /// <summary>
    /// The fencing token. It is greater than that of each earlier attempt at this job and, with a limit of one, at any
    /// job of its key. Other jobs may have the same token.
    /// </summary>
    public long Token { get; init; }

    /// <summary>The token with the key <c>("paxtor.job", Queue, Id)</c>, for guards that take a fence.</summary>
    public LockFence Fence => new(JobFence.KeyOf(Queue, Id), Token);
}
