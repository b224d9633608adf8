using Microsoft.Extensions.Logging;
using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Moves a database's rows to the queues, as <see cref="OutboxTarget"/> describes. Not thread-safe.</summary>
internal sealed class OutboxRelay(OutboxDatabase database, OutboxTarget[] targets)
{
    /// <summary>Far longer than an execution strategy retries, which by default is about a minute.</summary>
    private static readonly TimeSpan KeepRelayed = TimeSpan.FromHours(1);

    /// <summary>
    /// How often to search for the receipts that a stopped relay has left. That reads those of all databases, and
    /// needs the marks, so it must be shorter than <see cref="KeepRelayed"/>.
    /// </summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMinutes(30);

    /// <summary>The queues that are skipped until the next poll, so that they do not slow the others.</summary>
    private readonly HashSet<string> failing = new(StringComparer.Ordinal);

    private readonly HashSet<string> unknownQueues = new(StringComparer.Ordinal);

    /// <summary>The rows that this relay has marked since its last poll.</summary>
    private readonly List<(OutboxTarget Target, string Row)> marked = [];

    /// <summary>By queue; the empty name stands for the table.</summary>
    private readonly LogThrottle errors = new(TimeSpan.FromMinutes(1));

    private long? searchedAt;
    private bool hasFailed;

    /// <summary>Any thread can replace it with a newer way to the same table, such as another password.</summary>
    public OutboxDatabase Database { get; set; } = database;

    /// <summary>Whether the next round should leave no connection in a pool.</summary>
    public bool AvoidsPool { get; set; }

    /// <summary>Whether the latest poll, or a round since, had an error. Any thread can read it.</summary>
    public bool IsFailing { get; private set; }

    private TimeProvider Time => targets[0].Time;

    private ILogger Log => targets[0].Log;

    private string Context => Database.ContextType.Name;

    /// <summary>Relays a page of each queue, and returns whether more rows are ready. Errors are logged.</summary>
    /// <param name="isPoll">
    /// Whether to retry failing queues, and to clean up. Deleting receipts after each page would keep invalidating the
    /// pages of a slower database.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<bool> RunOnceAsync(bool isPoll, CancellationToken cancellationToken)
    {
        if (isPoll)
        {
            failing.Clear();
            hasFailed = false;
        }

        bool hasMore = false;
        try
        {
            await Database.UseAsync(RunAsync, AvoidsPool, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            Report(null, e);
        }

        IsFailing = hasFailed;
        return hasMore;

        async Task RunAsync(OutboxTable table)
        {
            hasMore = await RelayQueuesAsync(table, cancellationToken).ConfigureAwait(false);
            if (isPoll)
                await CleanUpAsync(table, cancellationToken).ConfigureAwait(false);
        }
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
            if (unknownQueues.Add(queue))
                OutboxLog.UnknownQueue(Log, Context, Database.Name, queue);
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
                OutboxLog.Unreadable(Log, e, row.Id, Context, Database.Name, queue);
            }
        }

        OutboxResult result = await target.EnqueueAsync(jobs, revision, cancellationToken).ConfigureAwait(false);
        long now = Time.GetUtcNow().ToUnixTimeMilliseconds();
        await table.MarkAsync([.. copies, .. result.Enqueued], now, cancellationToken).ConfigureAwait(false);
        marked.AddRange(result.Enqueued.Select(row => (target, row)));
        if (result.Error is not null)
            throw result.Error;
        return rows.Count == OutboxTarget.PageSize || result.Enqueued.Count < jobs.Count;
    }

    private async Task CleanUpAsync(OutboxTable table, CancellationToken cancellationToken)
    {
        await ReleaseReceiptsAsync(table, cancellationToken).ConfigureAwait(false);
        bool searches = searchedAt is null || Time.GetElapsedTime(searchedAt.Value) >= SearchInterval;
        foreach (OutboxTarget target in targets)
        {
            try
            {
                await target.DeleteReleasedAsync(cancellationToken).ConfigureAwait(false);

                // The search also deletes old receipts, which the rows of a failing queue may still need.
                if (searches && !failing.Contains(target.Name))
                    await target.DeleteReceiptsAsync(table.FindRelayedAsync, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is PaxtorException or ObjectDisposedException)
            {
                Report(target.Name, e);
                return; // The marks are needed to delete the receipts.
            }
        }

        if (searches)
            searchedAt = Time.GetTimestamp();
        long before = (Time.GetUtcNow() - KeepRelayed).ToUnixTimeMilliseconds();
        await table.DeleteAsync(before, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the marks back, because a row-level policy can make an update do nothing.</summary>
    private async Task ReleaseReceiptsAsync(OutboxTable table, CancellationToken cancellationToken)
    {
        (OutboxTarget Target, string Row)[] rows = [.. marked];
        marked.Clear();
        foreach (IGrouping<OutboxTarget, string> queue in rows.GroupBy(static r => r.Target, static r => r.Row))
        {
            foreach (string[] ids in queue.Chunk(OutboxTarget.PageSize))
                queue.Key.Release(await table.FindRelayedAsync(ids, cancellationToken).ConfigureAwait(false));
        }
    }

    private void Report(string? queue, Exception error)
    {
        hasFailed = true;
        if (!errors.Allows(queue ?? "", Time))
            return;
        if (queue is null)
            OutboxLog.TableFailed(Log, error, Context, Database.Name);
        else
            OutboxLog.QueueFailed(Log, error, Context, Database.Name, queue);
    }
}
