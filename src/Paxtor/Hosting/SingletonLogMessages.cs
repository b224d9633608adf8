using Microsoft.Extensions.Logging;

namespace Paxtor.Hosting;

internal static partial class SingletonLogMessages
{
    [LoggerMessage(260, LogLevel.Information, "The singleton {Key} runs on this node: {Service}, token {Token}.")]
    public static partial void Begins(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        261,
        LogLevel.Information,
        "The singleton {Key} ({Service}, token {Token}) was stopped here and is released. The next waiting node runs it."
    )]
    public static partial void Stopped(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        262,
        LogLevel.Warning,
        "The singleton {Key} ({Service}, token {Token}) was lost with this node's session and has stopped. Another node may run it. This node waits for it again. "
            + "If this happens often, the node is paused, short of CPU or cut off, or Paxtor:SessionTimeToLive is too short."
    )]
    public static partial void Lost(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        263,
        LogLevel.Error,
        "The singleton {Key} ({Service}, token {Token}) failed on this node, {Faults} time(s) in a row, and is released. Another node may run it. This node waits for it again in {Pause}."
    )]
    public static partial void Faulted(
        ILogger log,
        Exception? error,
        LockKey key,
        string service,
        long token,
        int faults,
        TimeSpan pause
    );

    [LoggerMessage(
        264,
        LogLevel.Information,
        "The singleton {Key} ({Service}, token {Token}) has returned. This node keeps the ownership until it stops, so that no other node runs the service again."
    )]
    public static partial void Rests(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        265,
        LogLevel.Information,
        "The singleton {Key} ({Service}, token {Token}) has returned and is released. The next waiting node runs it again."
    )]
    public static partial void HandsOver(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        266,
        LogLevel.Warning,
        "The singleton {Key} ({Service}, token {Token}) threw after its stopping token was cancelled."
    )]
    public static partial void EndedBadly(ILogger log, Exception error, LockKey key, string service, long token);

    [LoggerMessage(
        267,
        LogLevel.Error,
        "The singleton {Key} ({Service}, token {Token}) still runs after its stopping token was cancelled. Its ownership is released, because OnLost is Fence. Now only fencing tokens protect its resources."
    )]
    public static partial void Abandoned(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        269,
        LogLevel.Information,
        "The singleton {Key} runs on this node for {Due:u}: {Service}, token {Token}."
    )]
    public static partial void BeginsDue(ILogger log, LockKey key, string service, long token, DateTimeOffset due);

    [LoggerMessage(
        270,
        LogLevel.Information,
        "The singleton {Key} ({Service}, token {Token}) has returned from its run for {Due:u} after {Took}."
    )]
    public static partial void Returned(
        ILogger log,
        LockKey key,
        string service,
        long token,
        DateTimeOffset due,
        TimeSpan took
    );

    [LoggerMessage(
        271,
        LogLevel.Information,
        "The singleton {Key} ({Service}) has a new schedule: {Schedule}. Due times are counted from now."
    )]
    public static partial void NewSchedule(ILogger log, LockKey key, string service, Schedule schedule);

    [LoggerMessage(
        272,
        LogLevel.Warning,
        "The singleton {Key} ({Service}) has missed {Due:u} and waits for the next due time, because WhenMissed is Skip."
    )]
    public static partial void Missed(ILogger log, LockKey key, string service, DateTimeOffset due);

    [LoggerMessage(
        273,
        LogLevel.Error,
        "The clock of this node is more than {MaxSetBack} behind the last run of the singleton {Key} ({Service}), so one of two clocks is wrong. "
            + "Due times are counted from now. Check the clocks of the nodes."
    )]
    public static partial void ClockSetBack(ILogger log, LockKey key, string service, TimeSpan maxSetBack);

    [LoggerMessage(
        274,
        LogLevel.Warning,
        "A run of the singleton {Key} ({Service}) cannot be recorded now: {Problem}. Until it is, the singleton does not run."
    )]
    public static partial void NotRecorded(ILogger log, LockKey key, string service, string problem);

    [LoggerMessage(
        275,
        LogLevel.Error,
        "A run of the singleton {Key} ({Service}, token {Token}) failed. It waits for the next due time, because WhenInterrupted is Skip."
    )]
    public static partial void NotRepeated(ILogger log, Exception? error, LockKey key, string service, long token);

    [LoggerMessage(
        650,
        LogLevel.Information,
        "The singleton {Key} ({Service}) does not run again: its only run, due {Schedule}, completed at {Ended:u}."
    )]
    public static partial void RanOnce(
        ILogger log,
        LockKey key,
        string service,
        Schedule schedule,
        DateTimeOffset ended
    );

    [LoggerMessage(
        651,
        LogLevel.Warning,
        "The singleton {Key} ({Service}) does not run for its schedule '{Schedule}': "
            + "that time was skipped or interrupted, or is before its last run. To run it, give it a later time."
    )]
    public static partial void NeverDue(ILogger log, LockKey key, string service, Schedule schedule);

    [LoggerMessage(268, LogLevel.Error, "The singleton {Key} ({Service}) cannot be acquired now.")]
    public static partial void NotAsked(ILogger log, Exception error, LockKey key, string service);
}
