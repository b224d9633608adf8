namespace Paxtor.JobQueues;

/// <summary>A job queue at one moment.</summary>
public sealed record JobQueueInfo
{
    /// <summary>The name of the queue.</summary>
    public required string Name { get; init; }

    /// <summary>Whether the queue is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Whether the queue refuses new jobs, because it or the embedded store has reached its limit.</summary>
    /// <remarks>The queue's limit is the <see cref="JobQueueOptions.MaxBacklogBytes"/> of a recent enqueue.</remarks>
    public bool IsFull { get; init; }

    /// <summary>The number of nodes that have workers for it.</summary>
    public int Nodes { get; init; }

    /// <summary>The number of jobs that wait for their due time or a retry.</summary>
    public long Scheduled { get; init; }

    /// <summary>The number of jobs that wait for other jobs of their key.</summary>
    public long Blocked { get; init; }

    /// <summary>The number of jobs that wait for a worker.</summary>
    public long Ready { get; init; }

    /// <summary>The number of running jobs.</summary>
    public long Running { get; init; }

    /// <summary>The number of jobs in the failed list.</summary>
    public long Failed { get; init; }

    /// <summary>The number of recurring jobs that are <see cref="QueuedJob.IsFailing">failing</see>.</summary>
    /// <remarks>Each of them is also counted in its state.</remarks>
    public long Failing { get; init; }

    /// <summary>The longest time that a job has been ready, blocked, or scheduled but overdue.</summary>
    /// <seealso cref="QueuedJob.Since"/>
    public TimeSpan OldestAge { get; init; }

    /// <summary>The size that counts against <see cref="JobQueueOptions.MaxBacklogBytes"/>.</summary>
    public long BacklogBytes { get; init; }

    /// <summary>Whether jobs are due or unfinished, and no node would run them.</summary>
    internal bool LacksWorkers => Nodes == 0 && (Ready + Blocked + Running > 0 || OldestAge > TimeSpan.Zero);
}
