using Paxtor.Foundation;

namespace Paxtor;

/// <summary>
/// Inspects and controls the scheduled jobs of a cluster: the singletons that <c>AddClusterSingleton</c> has added with
/// a <see cref="Schedule"/>. Inject it, or use <see cref="PaxtorNode.Jobs"/>. It works on every node, also on one that
/// registers no job. Thread-safe.
/// </summary>
/// <remarks>
/// A viewer may read. Changes need the role of a member whose key prefixes cover the job, and are written to the audit
/// log first. Nodes of a release without this interface ignore pauses and leave requests waiting.
/// </remarks>
public interface IScheduledJobs
{
    /// <summary>
    /// Lists the jobs with their histories, ordered by key. An unreadable one is logged and left out.
    /// </summary>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<IReadOnlyList<ScheduledJobInfo>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads one job with its history.</summary>
    /// <param name="key">The key that was given to <c>AddClusterSingleton</c>.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="ScheduledJobNotFoundException">There is no such job.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<ScheduledJobInfo> GetAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Requests an extra run, and returns once the request is durable. The job's leader starts it as soon as no run is
    /// in progress, even while the job is paused. Requests that wait at the same time share one run. The due times of
    /// the schedule stay as they are.
    /// </summary>
    /// <param name="key">The key that was given to <c>AddClusterSingleton</c>.</param>
    /// <param name="cancellationToken">Ends the wait. The change may be made nevertheless.</param>
    /// <returns>The <see cref="ScheduledJobRun.Due"/> of that run, which is the time of the request.</returns>
    /// <exception cref="ScheduledJobNotFoundException">There is no such job.</exception>
    /// <exception cref="AccessDeniedException">The node's credential does not allow it.</exception>
    /// <exception cref="ContractException">The job's leader runs an older release, and would ignore it.</exception>
    /// <exception cref="LimitReachedException">The store is full.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. If it was lost during the call, the change may have been made.
    /// </exception>
    Task<DateTimeOffset> RunNowAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Pauses a job until <see cref="ResumeAsync"/>, across restarts. A run in progress continues, but no scheduled run
    /// or retry starts. Does nothing if the job is paused.
    /// </summary>
    /// <inheritdoc cref="RunNowAsync" path="/param|/exception"/>
    Task PauseAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Resumes a paused job. Due times within the pause are skipped, except that of <see cref="Schedule.At"/>. Does
    /// nothing if the job is not paused.
    /// </summary>
    /// <inheritdoc cref="RunNowAsync" path="/param|/exception"/>
    Task ResumeAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Cancels the stopping token of the run in progress, and returns once that order is durable. The run is not
    /// retried. Later due times and waiting requests run normally, once it has returned.
    /// </summary>
    /// <returns>False if no run is in progress, which includes one that waits for its start or a retry.</returns>
    /// <inheritdoc cref="RunNowAsync" path="/param|/exception"/>
    Task<bool> CancelAsync(LockKey key, CancellationToken cancellationToken = default) =>
        throw DefaultMember.NotSupported(this, nameof(CancelAsync));

    /// <summary>Cancels the run in progress only if it is a certain one, such as one that a user has seen.</summary>
    /// <param name="key">The key that was given to <c>AddClusterSingleton</c>.</param>
    /// <param name="due">The run's <see cref="ScheduledJobRun.Due"/>, which <see cref="RunNowAsync"/> returns.</param>
    /// <param name="cancellationToken">Ends the wait. The change may be made nevertheless.</param>
    /// <returns>False if that run is not in progress.</returns>
    /// <inheritdoc cref="RunNowAsync" path="/exception"/>
    Task<bool> CancelAsync(LockKey key, DateTimeOffset due, CancellationToken cancellationToken = default) =>
        throw DefaultMember.NotSupported(this, nameof(CancelAsync));
}
