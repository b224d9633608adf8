namespace Paxtor;

/// <summary>
/// Inspects and controls scheduled jobs: the singletons that <c>AddClusterSingleton</c> registers with a
/// <see cref="Schedule"/>. Thread-safe.
/// </summary>
/// <remarks>
/// <para>Inject it, or use <see cref="PaxtorNode.Jobs"/>, on any node, even one that registers no job. Viewers can
/// read. Changes require the member role with key prefixes that cover the job, and are written to the audit log
/// first.</para>
/// <para>Pauses, requests and the history survive restarts and are part of a backup, but not of a state export. Nodes
/// of a release without this interface ignore pauses and leave requests waiting.</para>
/// </remarks>
/// <example>
/// <code>
/// app.MapPost("/report/run", (IScheduledJobs jobs) =&gt; jobs.RunNowAsync("report"));
/// app.MapGet("/report/status", async (IScheduledJobs jobs) =&gt;
/// {
///     ScheduledJobInfo job = await jobs.GetAsync("report");
///     return job.IsPaused ? "Paused" : $"Next run: {job.NextDue}";
/// });
/// </code>
/// </example>
public interface IScheduledJobs
{
    /// <summary>
    /// Lists the jobs with their histories, ordered by key. An unreadable one is logged and left out.
    /// </summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<IReadOnlyList<ScheduledJobInfo>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns a job with its history.</summary>
    /// <param name="key">The key passed to <c>AddClusterSingleton</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ScheduledJobNotFoundException">There is no such job.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<ScheduledJobInfo> GetAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Requests an extra run of a job, and returns once the request is durable.</summary>
    /// <param name="key">The key passed to <c>AddClusterSingleton</c>.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still take effect.</param>
    /// <returns>The <see cref="ScheduledJobRun.Due"/> of that run, which is the time of the request.</returns>
    /// <exception cref="ScheduledJobNotFoundException">There is no such job.</exception>
    /// <exception cref="AccessDeniedException">The node's credential does not allow it.</exception>
    /// <exception cref="LimitReachedException">The store is full.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. If it was lost during the call, the change may have been made.
    /// </exception>
    /// <remarks>
    /// The job's leader starts the run as soon as no other is in progress, even while the job is paused. Waiting
    /// requests share one run, and scheduled due times do not shift. A failed run is retried like any other, until a
    /// newer request replaces it. If the store is full, the run may start a minute late.
    /// </remarks>
    Task<DateTimeOffset> RunNowAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Pauses a job until <see cref="ResumeAsync"/> is called, even across restarts.</summary>
    /// <inheritdoc cref="RunNowAsync" path="/param|/exception"/>
    /// <remarks>
    /// A run in progress continues, but no scheduled run or retry starts. Pausing a paused job has no effect.
    /// </remarks>
    Task PauseAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Resumes a paused job. It has no effect if the job is not paused.</summary>
    /// <inheritdoc cref="RunNowAsync" path="/param|/exception"/>
    /// <remarks>Due times that passed during the pause are skipped, except that of <see cref="Schedule.At"/>.</remarks>
    Task ResumeAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Cancels the run in progress through its stopping token, and returns once the request is durable.
    /// </summary>
    /// <returns>
    /// False if no run is in progress. A run that is waiting to start or to be retried does not count.
    /// </returns>
    /// <inheritdoc cref="RunNowAsync" path="/param|/exception"/>
    /// <exception cref="ContractException">The job's leader cannot save its history, and would ignore it.</exception>
    /// <remarks>The run is not retried. After it returns, later due times and waiting requests run normally.</remarks>
    Task<bool> CancelAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Cancels the run in progress only if it has the given due time.</summary>
    /// <param name="key">The key passed to <c>AddClusterSingleton</c>.</param>
    /// <param name="due">The run's <see cref="ScheduledJobRun.Due"/>, which <see cref="RunNowAsync"/> returns.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still take effect.</param>
    /// <returns>False if that run is not in progress.</returns>
    /// <inheritdoc cref="RunNowAsync" path="/exception"/>
    Task<bool> CancelAsync(LockKey key, DateTimeOffset due, CancellationToken cancellationToken = default);
}
