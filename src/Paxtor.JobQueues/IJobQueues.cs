namespace Paxtor.JobQueues;

/// <summary>Inspects and controls all job queues of a cluster, from any node. Thread-safe.</summary>
/// <remarks>
/// <para>Each method throws <see cref="QuorumUnavailableException"/> if the store is unavailable, and
/// <see cref="ArgumentException"/> for a name or id that no queue or job can have. A change throws
/// <see cref="AccessDeniedException"/> unless the node's credential covers the queue's name.</para>
/// <para>After a <see cref="QuorumUnavailableException"/>, a change may have been made. Read the job before you repeat
/// a retry, or the cancellation of a recurring job.</para>
/// </remarks>
public interface IJobQueues
{
    /// <summary>Returns all queues, by name. A queue exists once it has had workers or jobs.</summary>
    Task<IReadOnlyList<JobQueueInfo>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns a queue, or null if there is no such queue.</summary>
    Task<JobQueueInfo?> GetAsync(string queue, CancellationToken cancellationToken = default);

    /// <summary>Lists the jobs in one state, the earliest first. Running jobs are grouped by node.</summary>
    /// <remarks>They are read in pages, so a job that changes meanwhile may be missed or repeated.</remarks>
    IAsyncEnumerable<QueuedJob> ListJobsAsync(
        string queue,
        QueuedJobState state,
        CancellationToken cancellationToken = default
    );

    /// <summary>Lists the recurring jobs that are <see cref="QueuedJob.IsFailing">failing</see>.</summary>
    /// <remarks>They are read in pages, so a job that changes meanwhile may be missed.</remarks>
    IAsyncEnumerable<QueuedJob> ListFailingJobsAsync(string queue, CancellationToken cancellationToken = default);

    /// <summary>Returns a job, or null. One whose id was generated is removed when it completes.</summary>
    Task<QueuedJob?> GetJobAsync(string queue, string id, CancellationToken cancellationToken = default);

    /// <summary>Makes a failed or scheduled job due now. A failed one gets all its retries again.</summary>
    /// <remarks>For a recurring job that waits for its due time, this is an extra run.</remarks>
    /// <returns>False if there is no such job, or it is in another state.</returns>
    Task<bool> RetryAsync(string queue, string id, CancellationToken cancellationToken = default);

    /// <summary>Moves a job to the failed list. A recurring one only skips its current or next run.</summary>
    /// <remarks>
    /// A running job's token is cancelled, and it stays running until its handler returns. A job that was enqueued to
    /// replace it still follows.
    /// </remarks>
    /// <returns>False if there is no such job, or it has already failed or completed.</returns>
    Task<bool> CancelAsync(string queue, string id, CancellationToken cancellationToken = default);

    /// <summary>Removes a job and its schedule, and frees its id.</summary>
    /// <remarks>A running job's token is cancelled, and it stays running until its handler returns.</remarks>
    /// <returns>False if there is no such job.</returns>
    Task<bool> DeleteAsync(string queue, string id, CancellationToken cancellationToken = default);

    /// <summary>Stops all nodes from taking jobs. Running attempts continue, and jobs can still be enqueued.</summary>
    Task PauseAsync(string queue, CancellationToken cancellationToken = default);

    /// <summary>Ends a pause.</summary>
    Task ResumeAsync(string queue, CancellationToken cancellationToken = default);
}
