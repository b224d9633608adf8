using Microsoft.Extensions.Logging;

namespace Paxtor.JobQueues;

/// <summary>The messages of the category <c>Paxtor.JobQueues</c>.</summary>
internal static partial class QueueLog
{
    public const string Category = "Paxtor.JobQueues";

    /// <summary>Begins the scope of all that is logged during an attempt, in any category.</summary>
    public static Func<ILogger, string, string, int, IDisposable?> AttemptScope { get; } =
        LoggerMessage.DefineScope<string, string, int>("Queue {JobQueue}, job {JobId}, attempt {JobAttempt}");

    [LoggerMessage(
        EventId = 700,
        Level = LogLevel.Warning,
        Message = "Attempt {Attempt} at the job {Job} of the queue {Queue} failed; the next is at {Next:u}. {Reason}"
    )]
    public static partial void Retrying(
        ILogger log,
        Exception? error,
        int attempt,
        string job,
        string queue,
        DateTimeOffset next,
        string reason
    );

    [LoggerMessage(
        EventId = 701,
        Level = LogLevel.Error,
        Message = "The job {Job} of the queue {Queue} failed, and this run is not retried. To run it again, pass "
            + "its queue and id to 'paxtor queues retry'. {Reason}"
    )]
    public static partial void GivenUp(ILogger log, Exception? error, string job, string queue, string reason);

    [LoggerMessage(
        EventId = 702,
        Level = LogLevel.Warning,
        Message = "The node lost its session during an attempt at the job {Job} of the queue {Queue}, so the job may "
            + "run again."
    )]
    public static partial void Stale(ILogger log, Exception? error, string job, string queue);

    [LoggerMessage(
        EventId = 703,
        Level = LogLevel.Warning,
        Message = "The job {Job} of the queue {Queue} has exceeded its RunTimeout of {Timeout}, and is cancelled. It "
            + "occupies its worker until the handler returns."
    )]
    public static partial void TimedOut(ILogger log, string job, string queue, TimeSpan timeout);

    [LoggerMessage(
        EventId = 704,
        Level = LogLevel.Warning,
        Message = "The job {Job} of the queue {Queue} threw an exception after it was cancelled or replaced."
    )]
    public static partial void ThrewWhenCancelled(ILogger log, Exception error, string job, string queue);

    [LoggerMessage(
        EventId = 705,
        Level = LogLevel.Error,
        Message = "The queue {Queue} cannot be read or changed; the node keeps trying."
    )]
    public static partial void StoreFailed(ILogger log, Exception error, string queue);

    [LoggerMessage(
        EventId = 706,
        Level = LogLevel.Warning,
        Message = "The host has stopped before all attempts of the queue {Queue} had ended. Their jobs restart when "
            + "this node's session ends. Make the handler observe its token, or raise HostOptions.ShutdownTimeout."
    )]
    public static partial void OutlastsHost(ILogger log, string queue);

    [LoggerMessage(
        EventId = 707,
        Level = LogLevel.Warning,
        Message = "A job of the queue {Queue}, and perhaps others, has {Members}, which its type does not read. The "
            + "job runs without that data. If a property was renamed, give it its stored name with [JsonPropertyName]."
    )]
    public static partial void UnreadArguments(ILogger log, string queue, string members);

    [LoggerMessage(
        EventId = 708,
        Level = LogLevel.Information,
        Message = "Deleted {Count} failed jobs of the queue {Queue}, which had been kept for KeepFailed, {KeepFailed}."
    )]
    public static partial void FailedJobsExpired(ILogger log, int count, string queue, TimeSpan keepFailed);

    [LoggerMessage(
        EventId = 709,
        Level = LogLevel.Warning,
        Message = "The queue {Queue} has due jobs, but no node has workers for it. Start an instance that adds it with "
            + "a handler. If it is no longer used, delete its jobs with 'paxtor queues delete'."
    )]
    public static partial void NoWorkers(ILogger log, string queue);

    [LoggerMessage(
        EventId = 710,
        Level = LogLevel.Warning,
        Message = "The job queues cannot be read, so this node reports no gauges of those for which it has no workers. "
            + "It keeps trying."
    )]
    public static partial void NotMonitored(ILogger log, Exception error);

    [LoggerMessage(
        EventId = 711,
        Level = LogLevel.Information,
        Message = "The job {Job} of the queue {Queue} is postponed by {Delay}. {Reason}"
    )]
    public static partial void Postponed(ILogger log, string job, string queue, TimeSpan delay, string reason);

    [LoggerMessage(
        EventId = 717,
        Level = LogLevel.Information,
        Message = "Applied the declaration of the recurring job {Job} of the queue {Queue}: {Schedule}."
    )]
    public static partial void DeclarationApplied(ILogger log, string job, string queue, Schedule schedule);

    [LoggerMessage(
        EventId = 718,
        Level = LogLevel.Information,
        Message = "Deleted the recurring job {Job} of the queue {Queue}, which no running instance declares."
    )]
    public static partial void DeclarationRemoved(ILogger log, string job, string queue);

    [LoggerMessage(
        EventId = 732,
        Level = LogLevel.Debug,
        Message = "The service {Service} cannot be built without a job, so the start has checked only part of its "
            + "filters or decorators."
    )]
    public static partial void NotBuiltAtStart(ILogger log, Exception error, string service);

    [LoggerMessage(
        EventId = 733,
        Level = LogLevel.Information,
        Message = "This node cannot migrate the indexes of the queue {Queue}, so it may list too few recurring and "
            + "failing jobs until another node has. {Reason}"
    )]
    public static partial void NotMigrated(ILogger log, string queue, string reason);
}
