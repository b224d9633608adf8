namespace Paxtor.JobQueues;

/// <summary>What an attempt means for its job.</summary>
public enum QueuedJobOutcome
{
    /// <summary>The job has completed.</summary>
    Completed,

    /// <summary>The attempt threw or timed out, and a retry follows.</summary>
    Retrying,

    /// <summary>The last attempt has failed, or <see cref="FailJobException"/> was thrown. No retry follows.</summary>
    Failed,

    /// <summary><see cref="PostponeJobException"/> was thrown.</summary>
    Postponed,

    /// <summary>The job was cancelled or deleted, or its node shuts down or has lost its session.</summary>
    Cancelled,
}

/// <summary>An attempt at a queued job, as an <see cref="IQueuedJobFilter"/> sees it.</summary>
public sealed class QueuedJobContext
{
    private readonly RunningAttempt running;
    private readonly Func<Task> next;

    internal QueuedJobContext(object job, RunningAttempt running, IServiceProvider services, Func<Task> next)
    {
        Job = job;
        Services = services;
        this.running = running;
        this.next = next;
    }

    /// <summary>The job's arguments.</summary>
    public object Job { get; }

    /// <summary>The queue, the job's id, and whether this attempt is the last.</summary>
    public JobAttempt Attempt => running.Info;

    /// <summary>The attempt's service scope, from which the handler will be built.</summary>
    public IServiceProvider Services { get; }

    /// <summary>The token that the handler gets.</summary>
    public CancellationToken CancellationToken => running.Token;

    /// <summary>The outcome of <see cref="InvokeAsync"/> once that has returned or thrown; null before.</summary>
    public QueuedJobOutcome? Outcome { get; private set; }

    /// <summary>Runs the remaining filters and the handler, and throws what they throw.</summary>
    /// <exception cref="OperationCanceledException">
    /// The handler has returned, but too late to complete the job, since the attempt was cancelled.
    /// </exception>
    public async ValueTask InvokeAsync()
    {
        Outcome = null;
        try
        {
            await next().ConfigureAwait(OwnContext.IsCurrent);
            if (running.IsCutShort)
                throw new OperationCanceledException(CancellationToken);
            Outcome = QueuedJobOutcome.Completed;
        }
        catch (Exception e)
        {
            Outcome = OutcomeOf(running.EndAfter(e));
            throw;
        }
    }

    private QueuedJobOutcome OutcomeOf(AttemptEnd end) =>
        end switch
        {
            AttemptEnd.Failed when !Attempt.IsLast => QueuedJobOutcome.Retrying,
            AttemptEnd.Failed or AttemptEnd.Abandoned => QueuedJobOutcome.Failed,
            AttemptEnd.Postponed => QueuedJobOutcome.Postponed,
            _ => QueuedJobOutcome.Cancelled,
        };
}
