using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Commits changes to jobs in order, each at most once, and as many at a time as fit.</summary>
/// <remarks>
/// <para>It is optimistic: if another writer has changed what a batch has read, the batch is computed again.</para>
/// <para>Each commit stores its number in a key of this writer. After an unknown outcome, the session's fence stops
/// late copies of the request, and the stored number then says whether it was committed.</para>
/// <para>A node's workers and its callers have a writer each, so completions never wait behind enqueues.</para>
/// </remarks>
/// <param name="queue">The queue.</param>
/// <param name="keyPrefix">The prefix of the key of its <see cref="CommitStamp"/>.</param>
[OnLoop]
internal sealed class QueueWriter(QueueStore queue, StoreKey keyPrefix)
{
    /// <summary>The most operations that a transaction has apart from those of its changes.</summary>
    private const int FixedOperations = 8;

    /// <summary>The longest time that a batch waits to reach the <see cref="expectedBatchSize"/>.</summary>
    private static readonly TimeSpan MaxBatchWait = TimeSpan.FromMilliseconds(2);

    private readonly Queue<JobChange> pending = [];
    private readonly LoopAutoResetEvent pause = new(queue.Loop);
    private readonly LoopAutoResetEvent batchFilled = new(queue.Loop);
    private readonly CommitStamp stamp = new(queue, keyPrefix);
    private bool isWriting;

    /// <summary>The counter to which this writer adds, until another writer has used it too.</summary>
    private StoreKey counter = QueueCounter.RandomName(queue);

    /// <summary>The revision of this writer's last commit.</summary>
    private long lastRevision;

    /// <summary>The next <see cref="StoredJob.Order"/>. It grows with each batch, so it also numbers commits.</summary>
    private long order;

    /// <summary>
    /// The size of the next batch if each caller that the last one answered comes back at once, as busy ones do.
    /// Without waiting for them, the fastest would get a commit to itself, and the others would wait for two.
    /// </summary>
    private int expectedBatchSize;
    private bool isWaitingForBatch;

    /// <summary>The most changes in the next batch. A retry takes no new ones, which could conflict in turn.</summary>
    private int batchLimit = int.MaxValue;

    /// <summary>The retries of the next batch. From the first on, the queue's head is newer than its changes.</summary>
    private int retries;

    /// <summary>How long a change that has no <see cref="JobChange.Session"/> waits for an unavailable store.</summary>
    public TimeSpan Patience { get; init; }

    public bool IsIdle => pending.Count == 0;

    /// <summary>A change takes at least two operations: for the record and its index entry.</summary>
    private int MaxChanges => Math.Clamp((queue.Store.Limits.MaxOperations - FixedOperations) / 2, 1, batchLimit);

    public void Submit(JobChange change)
    {
        change.SubmittedAt = queue.Loop.Time.GetTimestamp();
        pending.Enqueue(change);
        if (isWaitingForBatch && pending.Count == expectedBatchSize)
            batchFilled.Set();
        if (isWriting)
            return;
        isWriting = true;
        // Posted, so that the changes of this turn of the loop share a commit.
        queue.Loop.Post(static writer => writer.Start(), this);
    }

    private void Start() => LoopTasks.Run(queue.Loop, RunAsync());

    private async ValueTask RunAsync()
    {
        RetryBackoff backoff = new(queue.Loop.Random);
        while (pending.Count > 0)
        {
            await WaitForBatchAsync();
            JobChange[] changes = NextChanges();
            try
            {
                if (changes.Length == 0)
                    Fail(1, new OperationCanceledException(pending.Peek().Cancellation));
                else
                    await TryCommitAsync(changes);
                backoff = new RetryBackoff(queue.Loop.Random);
            }
            catch (InvalidStoreRequestException e) when (changes.Length > 1 && e is not PermissionDeniedException)
            {
                batchLimit = changes.Length / 2; // Their arguments may be too large for one request.
            }
            catch (InvalidStoreRequestException e) when (changes[0].Session is null)
            {
                Fail(
                    1,
                    e is PermissionDeniedException ? StoreErrors.ToPublic(e) : new LimitReachedException(e.Message)
                );
            }
            catch (InvalidStoreRequestException)
                when (changes[0].BacklogLimit is not null && !changes[0].FindsStoreFull)
            {
                changes[0].FindsStoreFull = true; // A full store takes the end of an attempt only with a short error.
            }
#pragma warning disable CA1031 // It is reported. If it left this method, it would end the node.
            catch (Exception e)
#pragma warning restore CA1031
            {
                queue.Report(e);
                FailOverdue(e);
                await pause.WaitAsync(backoff.Next());
            }
        }

        isWriting = false;
    }

    private async ValueTask WaitForBatchAsync()
    {
        isWaitingForBatch = pending.Count < expectedBatchSize;
        if (isWaitingForBatch)
            await batchFilled.WaitAsync(MaxBatchWait);
        isWaitingForBatch = false;
        expectedBatchSize = 0;
    }

    /// <summary>Returns the first changes, up to one that is no longer wanted.</summary>
    private JobChange[] NextChanges()
    {
        return [.. pending.Take(MaxChanges).TakeWhile(IsWanted)];

        static bool IsWanted(JobChange change) =>
            !change.Cancellation.IsCancellationRequested && change.Session?.IsValid != false;
    }

    private async ValueTask TryCommitAsync(JobChange[] changes)
    {
        SessionManager sessions = queue.Node.Sessions;
        Session session = changes[0].Session
            ?? sessions.Valid
            ?? throw (sessions.Denial as StoreException ?? new NoQuorumException("The node has no session."));
        (QueueBatch batch, Transaction transaction) = await BuildAsync(session, changes);
        if (batch.Refuses && retries == 0)
        {
            await queue.ReadHeadAsync(); // The queue may have drained since this node looked.
            PrepareRetry(batch);
            return;
        }

        if (!batch.Writes)
        {
            Complete(batch, revision: 0, null);
            return;
        }

        // A read that this writer's last commit has overtaken can have left an older counter in the head.
        long seenUpTo = Math.Max(queue.Head.GetCounter(counter).Revision, lastRevision);
        FencedResult sent = await session.Fence.CommitAsync(queue.Store, transaction);
        switch (sent.Outcome)
        {
            case FencedOutcome.Committed:
                Complete(batch, sent.Result!.Revision, sent.Result);
                break;
            case FencedOutcome.Refused:
                queue.Head.Update(sent.Result!);
                if (queue.Head.GetCounter(counter).Revision > seenUpTo)
                    counter = QueueCounter.RandomName(queue);
                PrepareRetry(batch);
                break;
            case FencedOutcome.Settled or FencedOutcome.SessionOver:
                await FindOutcomeAsync(session, batch);
                break;
            case FencedOutcome.NoQuorum:
                throw new NoQuorumException("There is no quorum.");
        }
    }

    /// <summary>Builds the transaction for as many of the changes as fit one.</summary>
    private async ValueTask<(QueueBatch, Transaction)> BuildAsync(Session session, JobChange[] changes)
    {
        BatchReads reads = new(queue) { Retries = retries };
        int room = queue.Store.Limits.MaxOperations;
        while (true)
        {
            QueueBatch batch = new(queue, session, reads, changes);
            await batch.PrepareAsync(order);
            order += changes.Length;
            Transaction transaction = batch.ToTransaction(queue.Head.GetCounter(counter), stamp.Write(session, order));
            int size = Math.Max(transaction.Compares.Length, transaction.Then.Length);
            if (size <= room || changes.Length == 1)
                return (batch, transaction);
            changes = changes[..Math.Max(1, changes.Length * (room - FixedOperations) / size)];
        }
    }

    private async ValueTask FindOutcomeAsync(Session session, QueueBatch batch)
    {
        Operation put = stamp.Write(session, order)[0];
        Transaction read = Transaction.Of(Operation.Get(put.Range), Operation.Get(session.Key));
        TransactionResult? found = await StoreRetry.CommitAsync(queue.Store, read, session, static s => s.IsValid);
        KeyValue? stored = found?.Results[0].First;
        if (stored is not null && stored.Value.Span.SequenceEqual(put.Value.Span))
        {
            Complete(batch, stored.ModRevision, null);
        }
        else if (found?.Results[1].First is null || !session.IsValid)
        {
            // The number is deleted with the session, so its absence proves nothing. A worker's changes may be dropped
            // only together with its session.
            queue.Node.Sessions.Lose(session);
            Fail(
                batch.Count,
                new QuorumUnavailableException(
                    $"The node lost its session while it changed the queue '{queue.Keys.Name}', so the change may or "
                        + "may not have been made. An enqueue with an Id and without Replace is safe to repeat; "
                        + "otherwise read the job first."
                )
            );
        }
    }

    private void PrepareRetry(QueueBatch batch)
    {
        retries++;
        batchLimit = batch.Count;
        foreach (JobChange change in pending.Take(batch.Count))
            change.Expected = null;
    }

    private void Complete(QueueBatch batch, long revision, TransactionResult? response)
    {
        for (int i = 0; i < batch.Count; i++)
            Dequeue();
        if (batch.Writes)
        {
            stamp.OnCommitted();
            lastRevision = revision;
        }

        expectedBatchSize = Math.Min(pending.Count + batch.Count, MaxChanges);
        batch.Complete(revision, response);
    }

    private void FailOverdue(Exception cause)
    {
        TimeProvider time = queue.Loop.Time;
        int overdue = pending
            .TakeWhile(c => c.Session is null && time.GetElapsedTime(c.SubmittedAt) >= Patience)
            .Count();
        string message = $"The queue '{queue.Keys.Name}' was not changed, because the store is unavailable.";
        Fail(overdue, new QuorumUnavailableException($"{message} {cause.Message} Retry later.", cause));
    }

    private void Fail(int count, Exception error)
    {
        for (int i = 0; i < count; i++)
            Dequeue().OnDone(ChangeResult.Failed((error as PaxtorException)?.Copy() ?? error));
    }

    private JobChange Dequeue()
    {
        retries = 0;
        batchLimit = int.MaxValue;
        return pending.Dequeue();
    }
}
