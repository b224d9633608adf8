using Paxtor.Foundation.Time;

namespace Paxtor.Pool.Jobs;

/// <summary>The starts of one job. After each that had no result, it decides whether there is another one.</summary>
/// <param name="jobs">Starts the job.</param>
/// <param name="options">The options of the job.</param>
internal sealed class JobTries(JobDispatcher jobs, JobOptions options)
{
    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(1);

    public JobOptions Options => options;

    /// <summary>How often the job was started.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Whether a worker was lost while it may have been running the job. The job may be the reason, so the master and
    /// attached nodes do not get it any more.
    /// </summary>
    public bool WasLost { get; private set; }

    /// <summary>
    /// Whether no other job may run beside it. This holds for the last start of a job that was lost before. So no job
    /// fails because another one has ended its workers.
    /// </summary>
    public bool IsAlone { get; private set; }

    /// <summary>
    /// Whether a member may give the job back while it waits there. It does so if others are idle, and only once.
    /// </summary>
    public bool MayBeGivenBack { get; private set; } = options.Node is null;

    /// <summary>Records a start.</summary>
    public void Begin()
    {
        IsAlone = WasLost && Count >= options.MaxAttempts - 1;
        Count++;
    }

    /// <summary>Records that the last start did not happen.</summary>
    /// <param name="error">The reason.</param>
    /// <param name="wasBatched">Whether it came back with a batch. It may yet land behind another caller's job.</param>
    public void TakeBack(Exception error, bool wasBatched = false)
    {
        Count--;
        if (error is JobGivenBackException && !wasBatched)
            MayBeGivenBack = false;
    }

    /// <summary>Decides whether the job starts again. Called once after each start that had no result.</summary>
    /// <param name="node">The member on which it ran.</param>
    /// <param name="error">The error.</param>
    public bool ShallRepeat(string node, Exception error)
    {
        if (error is JobLostException { WasWaiting: true })
            Count--;
        return Count < options.MaxAttempts
            && error switch
            {
                JobLostException => options.RunAgainWhenLost && jobs.MayRunAgain(node),
                // Where it was given up, and is not ended with its worker, it may never end.
                JobTimeoutException { Running: > 0 } => options.RunAgainWhenFailed && jobs.MayRunAgain(node),
                JobFaultedException or JobTimeoutException => options.RunAgainWhenFailed,
                _ => false,
            };
    }

    /// <summary>Waits until the job may start again. A lost job must certainly have ended before.</summary>
    /// <exception cref="PoolException">It is not known when the job ends.</exception>
    public async Task WaitAsync(string node, Exception error, CancellationToken cancellationToken)
    {
        if (error is JobLostException lost)
        {
            WasLost |= !lost.WasWaiting;
            await jobs.WhenEndedAsync(node, lost.Number, cancellationToken).ConfigureAwait(false);
            return;
        }

        // It was given up, and its worker may not have ended.
        if (error is JobTimeoutException { Running: > 0 and var running })
            await jobs.WhenEndedAsync(node, running, cancellationToken).ConfigureAwait(false);
        TimeSpan delay = DelayAfter(Count, options.RetryDelay);
        await Task.Delay(delay, TimeProvider.System, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the pause after a failed start.</summary>
    /// <param name="starts">How often the job was started.</param>
    /// <param name="first">The pause after the first start. It may be longer than the limit of the others.</param>
    internal static TimeSpan DelayAfter(int starts, TimeSpan first) =>
        first >= DelayMax ? first : new Backoff(first, DelayMax).Delay(starts - 1);
}

/// <summary>
/// A member has given a job back that waited there, because other members are idle. It did not begin.
/// </summary>
/// <param name="node">The member.</param>
internal sealed class JobGivenBackException(string node) : PoolException($"{node} has handed the job back.");
