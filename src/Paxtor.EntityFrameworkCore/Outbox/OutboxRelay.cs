using Microsoft.Extensions.Logging;
using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Moves a database's rows to the queues, as <see cref="OutboxTarget"/> describes. Not thread-safe.</summary>
internal sealed partial class OutboxRelay(OutboxDatabase database, OutboxTarget[] targets)
{
    /// <summary>Far longer than an execution strategy retries, which by default is about a minute.</summary>
    private static readonly TimeSpan KeepRelayed = TimeSpan.FromHours(1);

    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    /// <summary>The queues that are skipped until the next poll, so that they do not slow the others.</summary>
    private readonly HashSet<string> failing = new(StringComparer.Ordinal);

    /// <summary>When an error was last logged, by queue; the empty name stands for the table.</summary>
    private readonly Dictionary<string, long> reportedAt = new(StringComparer.Ordinal);

    private TimeProvider Time => targets[0].Time;

    /// <summary>Relays a page of each queue, and returns whether more rows are ready. Errors are logged.</summary>
    /// <param name="isPoll">
    /// Whether to retry failing queues, and to clean up. Deleting receipts after each page would keep invalidating the
    /// pages of a slower database.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<bool> RunOnceAsync(bool isPoll, CancellationToken cancellationToken)
    {
        if (isPoll)
            failing.Clear();
        bool hasMore = false;
        try
        {
            await database
                .UseAsync(async table =>
                {
                    hasMore = await RelayQueuesAsync(table, cancellationToken).ConfigureAwait(false);
                    if (isPoll)
                        await CleanUpAsync(table, cancellationToken).ConfigureAwait(false);
                })
                .ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            Report(null, e);
        }

        return hasMore;
    }

    private async Task<bool> RelayQueuesAsync(OutboxTable table, CancellationToken cancellationToken)
    {
        bool hasMore = false;
        string? queue = await table.NextQueueAsync("", cancellationToken).ConfigureAwait(false);
        while (queue is not null)
        {
            try
            {
                if (!failing.Contains(queue))
                    hasMore |= await RelayPageAsync(table, queue, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                failing.Add(queue);
                Report(queue, e);
            }

            queue = await table.NextQueueAsync(queue, cancellationToken).ConfigureAwait(false);
        }

        return hasMore;
    }

    private async Task<bool> RelayPageAsync(OutboxTable table, string queue, CancellationToken cancellationToken)
    {
        OutboxTarget? target = Array.Find(targets, own => own.Name == queue);
        if (target is null)
        {
            // Once, because it is normal where different applications share the table.
            bool isFirst = reportedAt.TryAdd(queue, Time.GetTimestamp());
            if (isFirst)
                LogUnknownQueue(targets[0].Log, database.ContextType.Name, queue);
            return false;
        }

        long revision = await target.ReadRevisionAsync(cancellationToken).ConfigureAwait(false);
        List<WaitingRow> rows = await table.ReadAsync(queue, cancellationToken).ConfigureAwait(false);
        List<string> copies = [];
        List<(string, NewJob)> jobs = [];
        foreach ((OutboxRow row, bool isCopy) in rows)
        {
            try
            {
                if (isCopy)
                    copies.Add(row.Id);
                else
                    jobs.Add((row.Id, row.Decode()));
            }
            catch (InvalidDataException e)
            {
                await table.MarkAsync([row.Id], OutboxTable.Unreadable, cancellationToken).ConfigureAwait(false);
                LogUnreadable(target.Log, e, row.Id, database.ContextType.Name, queue);
            }
        }

        OutboxResult result = await target.EnqueueAsync(jobs, revision, cancellationToken).ConfigureAwait(false);
        long now = Time.GetUtcNow().ToUnixTimeMilliseconds();
        await table.MarkAsync([.. copies, .. result.Enqueued], now, cancellationToken).ConfigureAwait(false);
        if (result.Error is not null)
            throw result.Error;
        return rows.Count == OutboxTarget.PageSize || result.Enqueued.Count < jobs.Count;
    }

    private async Task CleanUpAsync(OutboxTable table, CancellationToken cancellationToken)
    {
        foreach (OutboxTarget target in targets)
        {
            try
            {
                await target.DeleteReceiptsAsync(table.FindRelayedAsync, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is PaxtorException or ObjectDisposedException)
            {
                Report(target.Name, e);
                return; // The marks are needed to delete the receipts.
            }
        }

        long before = (Time.GetUtcNow() - KeepRelayed).ToUnixTimeMilliseconds();
        await table.DeleteAsync(before, cancellationToken).ConfigureAwait(false);
    }

    private void Report(string? queue, Exception error)
    {
        if (reportedAt.TryGetValue(queue ?? "", out long last) && Time.GetElapsedTime(last) < ReportInterval)
            return;
        reportedAt[queue ?? ""] = Time.GetTimestamp();
        if (queue is null)
            LogTableFailed(targets[0].Log, error, database.ContextType.Name);
        else
            LogQueueFailed(targets[0].Log, error, database.ContextType.Name, queue);
    }

    [LoggerMessage(
        EventId = 720,
        Level = LogLevel.Error,
        Message = "The job outbox of {Context} cannot be used; the node keeps trying. Check that the database is "
            + "reachable, that a migration has created the table of modelBuilder.AddJobOutbox(), and that the user "
            + "may select, update and delete its rows."
    )]
    private static partial void LogTableFailed(ILogger log, Exception error, string context);

    [LoggerMessage(
        EventId = 721,
        Level = LogLevel.Warning,
        Message = "The job outbox of {Context} cannot be relayed to the queue {Queue}. Its jobs wait in the table, "
            + "and the node keeps trying."
    )]
    private static partial void LogQueueFailed(ILogger log, Exception error, string context, string queue);

    [LoggerMessage(
        EventId = 722,
        Level = LogLevel.Warning,
        Message = "The job outbox of {Context} has jobs for the queue {Queue}, which this node lacks. They wait for a "
            + "node that calls both AddJobOutbox and AddJobQueue with that name."
    )]
    private static partial void LogUnknownQueue(ILogger log, string context, string queue);

    [LoggerMessage(
        EventId = 723,
        Level = LogLevel.Error,
        Message = "The row {Row} in the job outbox of {Context}, for the queue {Queue}, is damaged and is skipped. "
            + "Delete it, or repair it and change its column 'relayed' from -1 to 0."
    )]
    private static partial void LogUnreadable(ILogger log, Exception error, string row, string context, string queue);
}
