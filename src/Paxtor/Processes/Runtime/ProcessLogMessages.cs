using Microsoft.Extensions.Logging;

namespace Paxtor.Processes;

/// <summary>Log messages about processes, with event ids from 300.</summary>
internal static partial class ProcessLogMessages
{
    [LoggerMessage(
        EventId = 300,
        Level = LogLevel.Error,
        Message = "The actor {Pid} ({Kind}) crashed with an exception."
    )]
    public static partial void EndedByError(ILogger log, Exception error, Pid pid, string kind);

    [LoggerMessage(
        EventId = 301,
        Level = LogLevel.Error,
        Message = "The actor {Pid} ({Kind}) threw an exception while being stopped or disposed. It has exited anyway."
    )]
    public static partial void EndThrew(ILogger log, Exception error, Pid pid, string kind);

    [LoggerMessage(
        EventId = 302,
        Level = LogLevel.Warning,
        Message = "An actor of class {Kind} received the message {Method}, which is not in its contracts. "
            + "The message was dropped."
    )]
    public static partial void NotUnderstood(ILogger log, string kind, string? method);

    [LoggerMessage(
        EventId = 303,
        Level = LogLevel.Error,
        Message = "A cancellation token callback threw an exception."
    )]
    public static partial void CallbackThrew(ILogger log, Exception error);

    [LoggerMessage(
        EventId = 304,
        Level = LogLevel.Warning,
        Message = "{Count} actors did not exit when asked to, and are being killed."
    )]
    public static partial void Killing(ILogger log, int count);

    [LoggerMessage(
        EventId = 305,
        Level = LogLevel.Warning,
        Message = "{Count} one-way messages to {Whom} were not delivered and are lost: {Reason}."
    )]
    public static partial void NotDelivered(ILogger log, long count, string whom, string reason);

    [LoggerMessage(
        EventId = 306,
        Level = LogLevel.Warning,
        Message = "A handler of {Whom} has not returned for over {Seconds} s: {Method}. Messages that wait for the "
            + "actor: {Waiting}. Slow handlers on this node: {Count}. Look for a wait that has no timeout."
    )]
    public static partial void HandlerIsSlow(
        ILogger log,
        string whom,
        string method,
        long seconds,
        int waiting,
        int count
    );

    [LoggerMessage(
        EventId = 309,
        Level = LogLevel.Debug,
        Message = "{Part} was left out of a {Type} that passed between nodes."
    )]
    public static partial void LeftOutOfException(ILogger log, Exception error, string part, Type type);

    [LoggerMessage(
        EventId = 380,
        Level = LogLevel.Warning,
        Message = "A call failed with a CallCycleException, because these actors await each other: {Cycle}."
    )]
    public static partial void CycleBroken(ILogger log, string cycle);

    [LoggerMessage(
        EventId = 382,
        Level = LogLevel.Warning,
        Message = "These actors have unanswered calls to each other, which is a deadlock if they await them: {Cycle}."
    )]
    public static partial void CycleGuessed(ILogger log, string cycle);

    [LoggerMessage(
        EventId = 383,
        Level = LogLevel.Warning,
        Message = "The exit of {Whom} has waited {Time} for its methods. It takes no more messages or timers, so a "
            + "method that waits for one must observe ProcessContext.Stopping."
    )]
    public static partial void ExitWaits(ILogger log, string whom, TimeSpan time);

    [LoggerMessage(EventId = 381, Level = LogLevel.Debug, Message = "A slow call could not be checked for a cycle.")]
    public static partial void ProbeFailed(ILogger log, Exception error);

    [LoggerMessage(
        EventId = 333,
        EventName = "LogMessageLost",
        Level = LogLevel.Warning,
        Message = "{Count} one-way messages from other nodes to {Whom} were dropped: {Reason}."
    )]
    public static partial void NotAccepted(ILogger log, long count, string whom, string reason);

    [LoggerMessage(
        EventId = 600,
        Level = LogLevel.Warning,
        Message = "{Count} one-way messages to {Whom} are lost: {Reason}."
    )]
    public static partial void Lost(ILogger log, long count, string whom, string reason);
}
