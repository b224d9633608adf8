using Microsoft.Extensions.Logging;

namespace Paxtor.Names;

/// <summary>The log messages about names.</summary>
internal static partial class NameLogMessages
{
    [LoggerMessage(
        EventId = 340,
        Level = LogLevel.Debug,
        Message = "The actor {Key} is claimed for {Pid} (token {Token})."
    )]
    public static partial void Claimed(ILogger log, LockKey key, Pid pid, long token);

    [LoggerMessage(
        EventId = 341,
        Level = LogLevel.Warning,
        Message = "The permanent actor {Key} is not running. It failed to start {Failures} times, and is retried in "
            + "{Pause}. {Reason}"
    )]
    public static partial void NotRestarted(ILogger log, LockKey key, int failures, TimeSpan pause, string reason);

    [LoggerMessage(
        EventId = 343,
        Level = LogLevel.Warning,
        Message = "The permanent actor {Key} has exited shortly after starting {Times} times in a row. It is restarted "
            + "in {Pause}."
    )]
    public static partial void EndsSoon(ILogger log, LockKey key, int times, TimeSpan pause);

    [LoggerMessage(EventId = 344, Level = LogLevel.Debug, Message = "The actor {Key} has moved to {Pid}.")]
    public static partial void Moved(ILogger log, LockKey key, Pid pid);

    [LoggerMessage(
        EventId = 345,
        Level = LogLevel.Debug,
        Message = "The actor {Key} was not taken over by {Node}: {Reason}"
    )]
    public static partial void NotMoved(ILogger log, LockKey key, string node, string reason);

    [LoggerMessage(
        EventId = 346,
        Level = LogLevel.Warning,
        Message = "The actor {Key} was lost with the session, and was terminated because there was no time to stop and "
            + "dispose it. Only the first such actor of a session is logged."
    )]
    public static partial void EndedWithoutCode(ILogger log, LockKey key);

    [LoggerMessage(
        EventId = 347,
        Level = LogLevel.Warning,
        Message = "The activation {Pid} of the actor {Key} is exiting, because saving its state did not succeed: "
            + "{Reason}. The next activation reads the saved state."
    )]
    public static partial void SaveEnds(ILogger log, LockKey key, Pid pid, ExitReason reason);

    [LoggerMessage(
        EventId = 348,
        Level = LogLevel.Warning,
        Message = "The actor {Key} has a reminder, but did not start. The next attempt is in {Pause}: {Reason}"
    )]
    public static partial void NotWoken(ILogger log, LockKey key, TimeSpan pause, string reason);

    [LoggerMessage(
        EventId = 349,
        Level = LogLevel.Warning,
        Message = "The reminder '{Reminder}' of {Key} was handled, but this is not recorded yet. Recording is retried: "
            + "{Reason}"
    )]
    public static partial void NotMarked(ILogger log, LockKey key, string reminder, string? reason);

    [LoggerMessage(
        EventId = 644,
        Level = LogLevel.Information,
        Message = "The reminder '{Reminder}' of {Key} was cancelled, because its actor is moving or was lost. Unless a "
            + "save has marked it as handled, the next activation gets it again."
    )]
    public static partial void ReminderInterrupted(ILogger log, LockKey key, string reminder);

    [LoggerMessage(
        EventId = 640,
        Level = LogLevel.Error,
        Message = "The reminder '{Reminder}' of {Key} failed, so its actor exits. Unless a save has marked it as "
            + "handled, it is retried in {Pause}."
    )]
    public static partial void ReminderFailed(
        ILogger log,
        Exception error,
        LockKey key,
        string reminder,
        TimeSpan pause
    );

    [LoggerMessage(
        EventId = 680,
        Level = LogLevel.Error,
        Message = "The reminder '{Reminder}' of {Key} failed in its last allowed attempt, so its actor exits."
    )]
    public static partial void ReminderFailedLast(ILogger log, Exception error, LockKey key, string reminder);

    [LoggerMessage(
        EventId = 681,
        Level = LogLevel.Error,
        Message = "The reminder '{Reminder}' of {Key} is given up for its due time {Due:u}, because it failed "
            + "{Attempts} times and MaxReminderRetries allows no further retry. Later due times are not affected."
    )]
    public static partial void ReminderAbandoned(
        ILogger log,
        LockKey key,
        string reminder,
        DateTimeOffset due,
        long attempts
    );

    [LoggerMessage(
        EventId = 682,
        Level = LogLevel.Warning,
        Message = "The failure of the reminder '{Reminder}' of {Key} could not be recorded, so it may be retried "
            + "earlier and more often than its options allow: {Reason}"
    )]
    public static partial void FailureNotCounted(ILogger log, LockKey key, string reminder, string reason);

    [LoggerMessage(
        EventId = 641,
        Level = LogLevel.Error,
        Message = "The reminder '{Reminder}' of {Key} is kept, but not delivered on this node, which cannot compute "
            + "the due times of {Schedule}: {Problem} Update the node's time zones, or set the reminder again with "
            + "another schedule."
    )]
    public static partial void ReminderUnusable(
        ILogger log,
        LockKey key,
        string reminder,
        Schedule schedule,
        string problem
    );

    [LoggerMessage(
        EventId = 642,
        Level = LogLevel.Error,
        Message = "The reminder '{Reminder}' of {Key} is due, but its actor failed to start. The start will be "
            + "retried: {Reason}"
    )]
    public static partial void ReminderNotStarted(ILogger log, LockKey key, string reminder, ExitReason reason);

    [LoggerMessage(
        EventId = 643,
        Level = LogLevel.Debug,
        Message = "The actor {Key} was not restarted for its next reminder, and is left to the scan for due reminders: "
            + "{Reason}"
    )]
    public static partial void LeftToWaker(ILogger log, LockKey key, string reason);

    [LoggerMessage(
        EventId = 360,
        Level = LogLevel.Information,
        Message = "This node has {Names} virtual actors, and the average across {Nodes} nodes is {Mean:F0}. Idle "
            + "actors are moving to nodes with fewer."
    )]
    public static partial void Balances(ILogger log, int names, int nodes, double mean);

    [LoggerMessage(
        EventId = 361,
        Level = LogLevel.Information,
        Message = "{Moved} virtual actors have moved to other nodes. This node has {Names}."
    )]
    public static partial void Balanced(ILogger log, int moved, int names);

    [LoggerMessage(
        EventId = 368,
        Level = LogLevel.Warning,
        Message = "The store has reached {Percent}% of its limit for actors, at which no actor can start. In the "
            + "embedded engine, states stop growing at 67%. This node has {Names} actors of the class {Class}, which "
            + "has no IdleTimeout, so each key that was used keeps its actor. Set one, for example with "
            + "AddProcess<…>(o => o.IdleTimeout = TimeSpan.FromMinutes(15))."
    )]
    public static partial void RoomIsLow(ILogger log, int percent, int names, string @class);

    [LoggerMessage(
        EventId = 369,
        Level = LogLevel.Warning,
        Message = "The store has reached {Percent}% of its limit for actors. To keep room for new states and actors, "
            + "this node deactivates the least recently used actors with durable state, beginning with one of the "
            + "class {Class}. Set or shorten IdleTimeout to deactivate them in time. This is logged at most once an "
            + "hour."
    )]
    public static partial void MakesRoom(ILogger log, int percent, string @class);

    [LoggerMessage(
        EventId = 364,
        Level = LogLevel.Information,
        Message = "An operator is moving the {Names} virtual actors of this node to other nodes. It accepts no new "
            + "ones until it restarts or an operator allows it."
    )]
    public static partial void KeepsOut(ILogger log, int names);

    [LoggerMessage(EventId = 365, Level = LogLevel.Information, Message = "This node accepts virtual actors again.")]
    public static partial void TakesAgain(ILogger log);
}
