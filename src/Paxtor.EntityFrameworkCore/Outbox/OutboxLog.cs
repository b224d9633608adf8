using Microsoft.Extensions.Logging;

namespace Paxtor.EntityFrameworkCore;

/// <summary>The log entries of the job outbox. A database is given by <see cref="OutboxAddress.Name"/>.</summary>
internal static partial class OutboxLog
{
    [LoggerMessage(
        EventId = 720,
        EventName = "LogTableFailed",
        Level = LogLevel.Error,
        Message = "The job outbox of {Context} ({Database}) cannot be used; the node keeps trying. Check that the "
            + "database is reachable, that a migration has created the table of modelBuilder.AddJobOutbox(), and that "
            + "the user may select, update and delete its rows."
    )]
    public static partial void TableFailed(ILogger log, Exception error, string context, string database);

    [LoggerMessage(
        EventId = 721,
        EventName = "LogQueueFailed",
        Level = LogLevel.Warning,
        Message = "The job outbox of {Context} ({Database}) cannot be relayed to the queue {Queue}. Its jobs wait in "
            + "the table, and the node keeps trying."
    )]
    public static partial void QueueFailed(ILogger log, Exception error, string context, string database, string queue);

    [LoggerMessage(
        EventId = 722,
        EventName = "LogUnknownQueue",
        Level = LogLevel.Warning,
        Message = "The job outbox of {Context} ({Database}) has jobs for the queue {Queue}, which this node lacks. "
            + "They wait for a node that calls both AddJobOutbox and AddJobQueue with that name."
    )]
    public static partial void UnknownQueue(ILogger log, string context, string database, string queue);

    [LoggerMessage(
        EventId = 723,
        EventName = "LogUnreadable",
        Level = LogLevel.Error,
        Message = "The row {Row} in the job outbox of {Context} ({Database}), for the queue {Queue}, is damaged and is "
            + "skipped. Delete it, or repair it and change its column 'relayed' from -1 to 0."
    )]
    public static partial void Unreadable(
        ILogger log,
        Exception error,
        string row,
        string context,
        string database,
        string queue
    );

    [LoggerMessage(
        EventId = 724,
        Level = LogLevel.Warning,
        Message = "A job was saved in the job outbox of {Context} ({Database}), which this node does not relay. Unless "
            + "a node relays that database, perhaps under another name, its jobs wait in the table. List its tenant "
            + "with AddJobOutbox(listTenants, createContext)."
    )]
    public static partial void Unlisted(ILogger log, string context, string database);

    [LoggerMessage(
        EventId = 725,
        Level = LogLevel.Information,
        Message = "The job outbox of {Context} ({Database}) is now listed, and its waiting jobs are relayed."
    )]
    public static partial void Listed(ILogger log, string context, string database);

    [LoggerMessage(
        EventId = 726,
        Level = LogLevel.Information,
        Message = "The job outbox of {Context} ({Database}) is no longer listed. Any jobs in it wait until it is "
            + "listed again."
    )]
    public static partial void Removed(ILogger log, string context, string database);

    [LoggerMessage(
        EventId = 727,
        Level = LogLevel.Error,
        Message = "The function listTenants of the job outbox of {Context} has failed. The node keeps trying, and "
            + "until then relays only the databases that were listed before."
    )]
    public static partial void ListFailed(ILogger log, Exception error, string context);

    [LoggerMessage(
        EventId = 728,
        Level = LogLevel.Error,
        Message = "The function listTenants of the job outbox of {Context} has returned more than {Limit} tenants, and "
            + "the rest are not relayed. List only one tenant of each database."
    )]
    public static partial void ListTooLong(ILogger log, string context, int limit);

    [LoggerMessage(
        EventId = 729,
        Level = LogLevel.Error,
        Message = "The job outbox cannot create a {Context} for the tenant at index {Index} of the list, so its jobs "
            + "are not relayed. The node keeps trying. Check the function createContext, and that tenant's settings."
    )]
    public static partial void ContextFailed(ILogger log, Exception error, string context, int index);

    [LoggerMessage(
        EventId = 730,
        Level = LogLevel.Warning,
        Message = "Several tenants have the same job outbox of {Context} ({Database}), so it is relayed once. If the "
            + "context's connection interceptor selects a database or schema, only one tenant's jobs run: select it "
            + "in the connection string or the model instead. Otherwise, list only one of these tenants."
    )]
    public static partial void SharedWithInterceptor(ILogger log, string context, string database);

    [LoggerMessage(
        EventId = 731,
        Level = LogLevel.Warning,
        Message = "The job outbox of {Context} ({Database}) cannot be polled without its connection pool, as with a "
            + "data source. Each of the {Count} databases may keep a connection open. Set Pooling=false for the "
            + "contexts that AddJobOutbox creates."
    )]
    public static partial void BoundToPool(ILogger log, string context, string database, int count);
}
