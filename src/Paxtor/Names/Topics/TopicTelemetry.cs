using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Names;

/// <summary>The metrics and log messages of topics, with event ids from 390.</summary>
internal static partial class TopicTelemetry
{
    private static readonly Meter Meter = PaxtorTelemetry.Meter;

    public static readonly Metric Published = Meter.Counter(
        "paxtor.topic.published",
        "{message}",
        "Messages that this node has published."
    );

    public static readonly Metric Gaps = Meter.Counter(
        "paxtor.topic.gaps",
        "{gap}",
        "Gaps reported to subscribers on this node."
    );

    public static void AddZeros()
    {
        Published.Add(0);
        Gaps.Add(0);
    }

    [LoggerMessage(
        EventId = 390,
        Level = LogLevel.Warning,
        Message = "The topic {Topic} has not reached {Subscriber} in {Attempts} attempts, which continue: {Reason} "
            + "Interrupted subscriptions on this node: {Count}."
    )]
    public static partial void Retries(
        ILogger log,
        LockKey topic,
        object subscriber,
        int attempts,
        string reason,
        int count
    );

    [LoggerMessage(
        EventId = 391,
        Level = LogLevel.Warning,
        Message = "Subscribers of topics such as {Topic} were told of {Count} gaps: a node has failed, a handler has "
            + "not finished, or they are too slow."
    )]
    public static partial void Missed(ILogger log, LockKey topic, int count);

    [LoggerMessage(
        EventId = 392,
        Level = LogLevel.Error,
        Message = "A message of the topic {Topic} cannot be read as {Type}, so its subscribers get a gap. Use "
            + "compatible types on all nodes."
    )]
    public static partial void Unreadable(ILogger log, Exception error, LockKey topic, Type type);

    [LoggerMessage(EventId = 393, Level = LogLevel.Debug, Message = "The topic {Topic} could not withdraw its offers.")]
    public static partial void NotWithdrawn(ILogger log, Exception error, LockKey topic);

    [LoggerMessage(EventId = 394, Level = LogLevel.Debug, Message = "The topic {Topic} could not save its positions.")]
    public static partial void NotSaved(ILogger log, Exception error, LockKey topic);
}
