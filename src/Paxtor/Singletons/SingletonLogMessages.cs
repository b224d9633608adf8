using Microsoft.Extensions.Logging;

namespace Paxtor.Hosting;

internal static partial class SingletonLogMessages
{
    [LoggerMessage(260, LogLevel.Information, "The singleton {Key} is running on this node: {Service}, token {Token}.")]
    public static partial void Begins(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        261,
        LogLevel.Information,
        "The singleton {Key} ({Service}, token {Token}) was stopped on this node and released. The next waiting node "
            + "takes over."
    )]
    public static partial void Stopped(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        262,
        LogLevel.Warning,
        "The singleton {Key} ({Service}, token {Token}) was lost with this node's session and has stopped. Another "
            + "node may take over. This node is waiting to acquire it again. If this happens often, the node is being "
            + "paused, short of CPU or partitioned, or Paxtor:SessionTimeToLive is too short."
    )]
    public static partial void Lost(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        263,
        LogLevel.Error,
        "The singleton {Key} ({Service}, token {Token}) failed on this node, {Faults} time(s) in a row, and was "
            + "released. Another node may take over. This node tries to acquire it again in {Pause}."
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
        "The singleton {Key} ({Service}, token {Token}) completed. This node keeps ownership until it shuts down, so "
            + "that no other node runs the service again."
    )]
    public static partial void Rests(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        265,
        LogLevel.Information,
        "The singleton {Key} ({Service}, token {Token}) completed and was released. The next waiting node runs it "
            + "again."
    )]
    public static partial void HandsOver(ILogger log, LockKey key, string service, long token);

    [LoggerMessage(
        266,
        LogLevel.Warning,
        "The singleton {Key} ({Service}, token {Token}) threw an exception after its stopping token was cancelled."
    )]
    public static partial void EndedBadly(ILogger log, Exception error, LockKey key, string service, long token);

    [LoggerMessage(
        267,
        LogLevel.Error,
        "The singleton {Key} ({Service}) is still running after its host's shutdown timeout. Another node takes over "
            + "once this process has exited, or its session has expired. Observe the stopping token, or raise "
            + "HostOptions.ShutdownTimeout."
    )]
    public static partial void OutlastsHost(ILogger log, LockKey key, string service);

    [LoggerMessage(
        269,
        LogLevel.Information,
        "The singleton {Key} is running on this node for the due time {Due:u}: {Service}, token {Token}."
    )]
    public static partial void BeginsDue(ILogger log, LockKey key, string service, long token, DateTimeOffset due);

    [LoggerMessage(
        270,
        LogLevel.Information,
        "The singleton {Key} ({Service}, token {Token}) completed its run for {Due:u} in {Took}."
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
        "The singleton {Key} ({Service}) missed the run due at {Due:u} and is waiting for the next due time, because "
            + "WhenMissed is Skip."
    )]
    public static partial void Missed(ILogger log, LockKey key, string service, DateTimeOffset due);

    [LoggerMessage(
        273,
        LogLevel.Error,
        "The clock of this node is more than {MaxSetBack} behind the last run of the singleton {Key} ({Service}), so "
            + "either this clock or the one that recorded the run is wrong. Due times are counted from now. Check the "
            + "clocks of the nodes."
    )]
    public static partial void ClockSetBack(ILogger log, LockKey key, string service, TimeSpan maxSetBack);

    [LoggerMessage(
        274,
        LogLevel.Warning,
        "A run of the singleton {Key} ({Service}) cannot be recorded right now: {Problem}. The singleton does not run "
            + "until the run is recorded."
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
        "The singleton {Key} ({Service}) will not run again: its only run, due {Schedule}, completed at {Ended:u}."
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
        "The singleton {Key} ({Service}) will not run for its schedule '{Schedule}': that time was skipped or "
            + "interrupted, or is before its last run. To run it, schedule a later time."
    )]
    public static partial void NeverDue(ILogger log, LockKey key, string service, Schedule schedule);

    [LoggerMessage(772, LogLevel.Warning, "The singleton {Key} ({Service}) is passed on: the thread pool is starved.")]
    public static partial void PassedOn(ILogger log, LockKey key, string service);

    [LoggerMessage(268, LogLevel.Error, "The singleton {Key} ({Service}) cannot be acquired right now.")]
    public static partial void NotAsked(ILogger log, Exception error, LockKey key, string service);
}
