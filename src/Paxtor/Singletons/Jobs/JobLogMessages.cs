using Microsoft.Extensions.Logging;

namespace Paxtor.Hosting;

internal static partial class JobLogMessages
{
    // The id of any singleton's failure, on which users have alerts.
    [LoggerMessage(
        263,
        LogLevel.Error,
        "The singleton {Key} ({Service}, token {Token}) failed on this node in attempt {Attempt} of its run for "
            + "{Due:u}, and was released. The next owner retries it in {Pause}, unless the next due time comes first."
    )]
    public static partial void Retried(
        ILogger log,
        Exception? error,
        LockKey key,
        string service,
        long token,
        int attempt,
        DateTimeOffset due,
        TimeSpan pause
    );

    [LoggerMessage(
        661,
        LogLevel.Error,
        "The singleton {Key} ({Service}, token {Token}) failed on this node in attempt {Attempt} of its run for "
            + "{Due:u}."
    )]
    public static partial void Failed(
        ILogger log,
        Exception? error,
        LockKey key,
        string service,
        long token,
        int attempt,
        DateTimeOffset due
    );

    [LoggerMessage(
        662,
        LogLevel.Error,
        "The singleton {Key} ({Service}) gave up its run for {Due:u} after {Attempts} attempt(s), because MaxRetries "
            + "is {MaxRetries}. The next due time runs normally. To run it sooner: paxtor jobs run"
    )]
    public static partial void GaveUp(
        ILogger log,
        LockKey key,
        string service,
        DateTimeOffset due,
        int attempts,
        int? maxRetries
    );

    [LoggerMessage(
        663,
        LogLevel.Warning,
        "The history of the singleton {Key} ({Service}) cannot be saved: {Problem} The singleton still runs, but each "
            + "node counts its own retries. Free space in the store, or give the node access to the key."
    )]
    public static partial void NoRecord(ILogger log, LockKey key, string service, string problem);

    [LoggerMessage(
        664,
        LogLevel.Information,
        "The singleton {Key} ({Service}) is paused. To resume it: paxtor jobs resume"
    )]
    public static partial void Paused(ILogger log, LockKey key, string service);

    [LoggerMessage(665, LogLevel.Information, "The singleton {Key} ({Service}) was resumed.")]
    public static partial void Resumed(ILogger log, LockKey key, string service);

    [LoggerMessage(
        666,
        LogLevel.Information,
        "The singleton {Key} ({Service}) skips the due times within its pause, up to {Due:u}."
    )]
    public static partial void Skipped(ILogger log, LockKey key, string service, DateTimeOffset due);

    [LoggerMessage(
        667,
        LogLevel.Warning,
        "The singleton {Key} ({Service}) is stopping its run for {Due:u}, which {Cause}."
    )]
    public static partial void Stops(ILogger log, LockKey key, string service, DateTimeOffset due, string cause);

    [LoggerMessage(
        668,
        LogLevel.Information,
        "The singleton {Key} ({Service}) stopped its cancelled run for {Due:u} after {Took}. It is not retried."
    )]
    public static partial void Cancelled(ILogger log, LockKey key, string service, DateTimeOffset due, TimeSpan took);

    [LoggerMessage(
        669,
        LogLevel.Warning,
        "The singleton {Key} ({Service}) is still in its run for {Due:u} after {Age}, and later runs wait for it. To "
            + "limit runs, set RunTimeout. To cancel this one: paxtor jobs cancel"
    )]
    public static partial void RunsLong(ILogger log, LockKey key, string service, DateTimeOffset due, TimeSpan age);

    [LoggerMessage(
        670,
        LogLevel.Error,
        "The singleton {Key} ({Service}) ignores its stopping token: its run for {Due:u} {Cause}, but is still running "
            + "after {Age}. No other run starts until it returns or this node is restarted. Pass the token to "
            + "everything that the job awaits."
    )]
    public static partial void DoesNotStop(
        ILogger log,
        LockKey key,
        string service,
        DateTimeOffset due,
        string cause,
        TimeSpan age
    );

    [LoggerMessage(671, LogLevel.Error, "The singleton {Key} ({Service}) cannot read its record. Its run continues.")]
    public static partial void NoOrders(ILogger log, Exception error, LockKey key, string service);
}
