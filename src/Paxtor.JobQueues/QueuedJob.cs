using Paxtor.Processes;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>The state of a queued job.</summary>
#pragma warning disable CA1008 // A job always has a state.
public enum QueuedJobState
#pragma warning restore CA1008
{
    /// <summary>It waits for its due time or a retry.</summary>
    Scheduled = JobStage.Scheduled,

    /// <summary>It is due, but its key is at its limit.</summary>
    Blocked = JobStage.Blocked,

    /// <summary>It waits for a worker.</summary>
    Ready = JobStage.Ready,

    /// <summary>An attempt is running, or its node has crashed and no worker has noticed yet.</summary>
    Running = JobStage.Running,

    /// <summary>It was given up or cancelled, and stays until it is retried, deleted or expires.</summary>
    Failed = JobStage.Failed,

    /// <summary>It has completed, and its id stays taken for <see cref="JobQueueOptions.KeepCompleted"/>.</summary>
    Completed = JobStage.Completed,
}

/// <summary>A queued job at one moment.</summary>
public sealed record QueuedJob
{
    /// <summary>The id of the job.</summary>
    public required string Id { get; init; }

    /// <summary>The state of the job.</summary>
    public required QueuedJobState State { get; init; }

    /// <summary>The job's <see cref="EnqueueOptions.Key"/>, or null.</summary>
    public string? Key { get; init; }

    /// <summary>The serialized arguments, by default JSON in UTF-8. Empty once the job has completed.</summary>
    public ReadOnlyMemory<byte> Arguments { get; init; }

    /// <summary>The schedule of a recurring job, or null.</summary>
    public Schedule? Schedule { get; init; }

    /// <summary>The time at which it was enqueued.</summary>
    public DateTimeOffset EnqueuedAt { get; init; }

    /// <summary>The time of a scheduled job's next attempt; otherwise null.</summary>
    public DateTimeOffset? NextAttemptAt { get; init; }

    /// <summary>The time at which a blocked, ready, running or failed job entered that state; otherwise null.</summary>
    /// <remarks>A job that a crash or shutdown has interrupted counts as ready since it was due.</remarks>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The number of attempts at the current run, including a running one.</summary>
    public int Attempts { get; init; }

    /// <summary>The node of the latest attempt, or null.</summary>
    public string? Node { get; init; }

    /// <summary>Whether it was cancelled or deleted, and its handler has not returned yet.</summary>
    public bool IsStopping { get; init; }

    /// <summary>Whether it recurs, and no run has completed since an attempt failed.</summary>
    /// <remarks>Such a job keeps its schedule, so its <see cref="State"/> does not show the failure.</remarks>
    public bool IsFailing { get; init; }

    /// <summary>The last error with its stack trace, or null.</summary>
    /// <remarks>
    /// An error of more than 2,000 characters keeps its messages and the application's stack frames first. A full queue
    /// keeps only 100 characters of the innermost message. The log has the whole exception.
    /// </remarks>
    public string? Error { get; init; }

    /// <summary>The latest result of a recurring job; null if it has not run, or that is unknown.</summary>
    internal LastRun? LastRun { get; init; }

    /// <summary>The request context of its enqueue; empty if it had none, or that is unknown.</summary>
    /// <remarks>It is decoded here, so that a malformed one does not keep the job from being listed.</remarks>
    internal IReadOnlyDictionary<string, string> Context =>
        (EncodedContext is null or [] ? CallContext.Empty : CallContext.Read(EncodedContext)).Values;

    private byte[]? EncodedContext { get; init; }

    /// <summary>Returns it without its arguments and context, for a long list.</summary>
    internal QueuedJob WithoutContents() => this with { Arguments = default, EncodedContext = null };

    /// <exception cref="ArgumentOutOfRangeException">It is no state.</exception>
    internal static JobStage StageOf(QueuedJobState state) =>
        Enum.IsDefined(state)
            ? (JobStage)state
            : throw new ArgumentOutOfRangeException(nameof(state), $"{state} is not a {nameof(QueuedJobState)}.");

    internal static QueuedJob Of(StoredJob job) =>
        new()
        {
            Id = job.Id,
            State = (QueuedJobState)job.Stage,
            Key = job.Key.Length == 0 ? null : job.Key,
            Arguments = job.Arguments,
            Schedule = job.Recurrence,
            EnqueuedAt = StoredTime.Read(job.Enqueued),
            NextAttemptAt = job.Stage == JobStage.Scheduled ? StoredTime.Read(job.At) : null,
            Since = job.Stage is JobStage.Scheduled or JobStage.Completed ? null : StoredTime.Read(job.At),
            Attempts = job.Attempts,
            Node = job.Node.Length == 0 ? null : job.Node,
            IsStopping = job.Stop != JobStop.None,
            IsFailing = job.IsFailing,
            Error = job.Error.Length == 0 ? null : job.Error,
            LastRun = job.LastRun,
            EncodedContext = job.Context is [] ? null : job.Context,
        };
}
