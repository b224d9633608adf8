using System.Diagnostics.CodeAnalysis;

namespace Paxtor.JobQueues;

/// <summary>Adds jobs to a durable queue. Thread-safe. <see cref="IJobQueues"/> inspects and removes them.</summary>
/// <typeparam name="TJob">The type of the jobs' arguments.</typeparam>
[SuppressMessage("Naming", "CA1711", Justification = "It is a queue, although not a collection.")]
public interface IJobQueue<in TJob>
{
    /// <summary>The name of the queue.</summary>
    string Name { get; }

    /// <summary>Adds a job, and returns once it is durable. Concurrent calls share their commits.</summary>
    /// <param name="job">The arguments, up to 64 KiB when serialized.</param>
    /// <param name="options">The job's id, key and schedule.</param>
    /// <param name="cancellationToken">Cancels the wait. The job may be enqueued nevertheless.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="ContractException">The arguments would not survive serialization.</exception>
    /// <exception cref="LimitReachedException">The arguments are too large, or the queue is full.</exception>
    /// <exception cref="AccessDeniedException">The node's credential does not cover the queue's name.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// The store was unavailable for about a session's TTL. The job may have been enqueued; with an
    /// <see cref="EnqueueOptions.Id"/> and without <see cref="EnqueueOptions.Replace"/>, it is safe to send it again.
    /// </exception>
    Task<EnqueueResult> EnqueueAsync(
        TJob job,
        EnqueueOptions? options = null,
        CancellationToken cancellationToken = default
    );
}
