namespace Paxtor.JobQueues;

/// <summary>Runs the jobs of a queue. Each attempt gets a handler in a new dependency injection scope.</summary>
/// <typeparam name="TJob">The type of the jobs' arguments.</typeparam>
public interface IJobHandler<in TJob>
{
    /// <summary>Runs one attempt. Return to complete the job, or throw to have it retried.</summary>
    /// <param name="job">The arguments.</param>
    /// <param name="attempt">The job's id, the number of the attempt, and its fencing token.</param>
    /// <param name="cancellationToken">
    /// Cancelled when the node loses its session, <see cref="JobQueueOptions.RunTimeout"/> passes, the job is cancelled
    /// or deleted, or the host's shutdown can wait no longer. From then on the attempt cannot complete the job, even if
    /// it returns normally.
    /// </param>
    /// <remarks>
    /// <para>A job can run more than once, so make it idempotent. If it has a key or recurs, and goes on after its
    /// node has lost the session, <see cref="PaxtorOptions.OnLost"/> applies.</para>
    /// <para>The handler may block: it runs on a thread of its queue, and returns to one after each await.</para>
    /// </remarks>
    Task RunAsync(TJob job, JobAttempt attempt, CancellationToken cancellationToken);
}
