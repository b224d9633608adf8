using System.Buffers.Binary;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>The result of <see cref="OutboxTarget.EnqueueAsync"/>.</summary>
/// <param name="Enqueued">The rows that have a receipt.</param>
/// <param name="Error">Why the others have none. Null if they only need to be read again.</param>
internal sealed record OutboxResult(List<string> Enqueued, Exception? Error);

/// <summary>The store's side of moving outbox rows to a queue exactly once, by any number of relays.</summary>
/// <remarks>
/// <para>A relay reads the revision, then reads rows, enqueues them, and marks them as relayed in its database. Each
/// job is committed with a receipt, which stops a second copy until the mark does.</para>
/// <para>Deleting receipts changes the revision, and rows that were read before are refused. Otherwise a relay could
/// read a row, pause while another relays it and deletes its receipt, and enqueue it again.</para>
/// </remarks>
internal sealed class OutboxTarget(JobQueue queue)
{
    public const int PageSize = 250;

    /// <summary>How long a receipt is kept if no relay finds its row marked, as in a dropped database.</summary>
    private static readonly TimeSpan ReceiptLifetime = TimeSpan.FromDays(30);

    /// <summary>Each deletion invalidates the pages that all relays are reading, so it serves all databases.</summary>
    private static readonly TimeSpan DeletionInterval = TimeSpan.FromSeconds(4);

    private readonly QueueKeys keys = new(queue.Name);

    /// <summary>The rows whose receipts wait for deletion. Its lock also guards <see cref="deletedAt"/>.</summary>
    private readonly List<string> released = [];

    private long? deletedAt;

    public string Name => queue.Name;

    public ILogger Log => queue.Queues.Log;

    public TimeProvider Time => queue.Queues.Node.Time;

    /// <summary>Returns the queues of an application, or none if a tool has started it.</summary>
    public static IEnumerable<OutboxTarget> AllOf(IServiceProvider services) =>
        services
            .GetServices<QueueRegistration>()
            .Where(added => added.NodeOf(services).RunsServices)
            .Select(added => new OutboxTarget(added.Resolve(services)));

    public Task<long> ReadRevisionAsync(CancellationToken cancellationToken)
    {
        return queue.Queues.ChangeAsync(Name, ReadAsync, cancellationToken);

        [OnLoop]
        async ValueTask<long> ReadAsync(QueueClient client)
        {
            TransactionResult read = await client.Queue.ReadAsync(Operation.Get(keys.Relayed));
            return read.Results[0].First?.ModRevision ?? 0;
        }
    }

    /// <summary>Enqueues rows that were read after the revision, in order, up to the first that fails.</summary>
    public Task<OutboxResult> EnqueueAsync(
        IReadOnlyList<(string Row, NewJob Job)> rows,
        long revision,
        CancellationToken cancellationToken
    ) => queue.Queues.ChangeAsync(Name, client => SubmitAsync(client, rows, revision), cancellationToken);

    /// <summary>Notes rows that a database has marked, for <see cref="DeleteReleasedAsync"/>.</summary>
    public void Release(IEnumerable<string> rows)
    {
        lock (released)
            released.AddRange(rows);
    }

    /// <summary>Deletes the receipts that any database has released, unless that was done a moment ago.</summary>
    /// <remarks>After an error, they are left to <see cref="DeleteReceiptsAsync"/>.</remarks>
    public Task DeleteReleasedAsync(CancellationToken cancellationToken)
    {
        string[] rows;
        lock (released)
        {
            if (released.Count == 0 || (deletedAt is { } last && Time.GetElapsedTime(last) < DeletionInterval))
                return Task.CompletedTask;
            deletedAt = Time.GetTimestamp();
            rows = [.. released];
            released.Clear();
        }

        return queue.Queues.RunAsync(node => DeleteAsync(node.Store, rows), cancellationToken);
    }

    /// <summary>Deletes the receipts that are no longer needed, whichever relay has written them.</summary>
    /// <param name="findRelayed">Returns those of some rows that the caller's database has marked.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task DeleteReceiptsAsync(
        Func<string[], CancellationToken, Task<List<string>>> findRelayed,
        CancellationToken cancellationToken
    )
    {
        KeyRange? rest = KeyRange.Prefix(keys.Receipts);
        while (rest is not null)
        {
            KeyRange range = rest.Value;
            StorePage page = await queue
                .Queues.RunAsync(node => StorePage.ReadAsync(node.Store, range, PageSize), cancellationToken)
                .ConfigureAwait(false);
            if (page.Items.Length == 0)
                return;
            List<string> relayed = await findRelayed([.. page.Items.Select(RowOf)], cancellationToken)
                .ConfigureAwait(false);
            string[] obsolete = [.. relayed.Union(page.Items.Where(IsExpired).Select(RowOf))];
            await queue
                .Queues.RunAsync(node => DeleteAsync(node.Store, obsolete), cancellationToken)
                .ConfigureAwait(false);
            rest = page.Rest;
        }
    }

    [OnLoop]
    private async ValueTask<OutboxResult> SubmitAsync(
        QueueClient client,
        IReadOnlyList<(string Row, NewJob Job)> rows,
        long revision
    )
    {
        using CancellationTokenSource laterRows = new();
        LoopCompletion<bool> done = new(client.Queue.Loop);
        List<string> enqueued = [];
        Exception? firstError = null;
        int unanswered = rows.Count;
        foreach ((string row, NewJob job) in rows)
        {
            OutboxOrigin origin = new(ReceiptOf(row), revision);
            client.Submit(job, queue.Options.MaxBacklogBytes, origin, result => OnDone(row, result), laterRows.Token);
        }

        if (rows.Count > 0)
            await done.Task;
        bool isStale = firstError is OperationCanceledException;
        return new OutboxResult(enqueued, isStale ? null : firstError);

        void OnDone(string row, ChangeResult result)
        {
            firstError ??= result.Error;
            if (result.Error is null)
                enqueued.Add(row);
            else
#pragma warning disable VSTHRD103 // The token has no callbacks, and the writer must see it at once.
                laterRows.Cancel(); // Before the writer's next batch, whose rows would overtake this one.
#pragma warning restore VSTHRD103
            unanswered--;
            if (unanswered == 0)
                done.TrySetResult(true);
        }
    }

    [OnLoop]
    private async ValueTask<bool> DeleteAsync(ICoordinationStore store, string[] rows)
    {
        IEnumerable<Operation> deletions = rows.Select(row => Operation.Delete(ReceiptOf(row)));
        foreach (Operation[] chunk in deletions.Chunk(store.Limits.MaxOperations - 1))
        {
            Transaction delete = new([], [.. chunk, Operation.Put(keys.Relayed, default)], []);
            await store.CommitAsync(delete);
        }

        return true;
    }

    private StoreKey ReceiptOf(string row) => keys.Receipts.Append(row);

    private string RowOf(KeyValue receipt) => Encoding.UTF8.GetString(receipt.Key.Span[keys.Receipts.Length..]);

    private bool IsExpired(KeyValue receipt) =>
        Time.GetUtcNow() - StoredTime.Read(BinaryPrimitives.ReadInt64BigEndian(receipt.Value.Span)) > ReceiptLifetime;
}
