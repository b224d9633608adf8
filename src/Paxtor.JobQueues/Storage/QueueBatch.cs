using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Sessions;

namespace Paxtor.JobQueues;

/// <summary>Turns some changes into one transaction, and its outcome into their results.</summary>
[OnLoop]
internal sealed class QueueBatch(QueueStore queue, Session session, BatchReads reads, JobChange[] changes)
{
    private readonly QueueEdit edit = new(queue.Keys, reads);
    private readonly ChangeResult[] results = new ChangeResult[changes.Length];
    private readonly HashSet<StoreKey> receipts = [];
    private QueueSignal signal = QueueSignal.None;
    private QueueCounter? counter;
    private bool readsHead;
    private bool replacesLimit;

    public int Count => changes.Length;

    public bool Writes => edit.Operations.Count > 0;

    /// <summary>Whether it refuses a job because the queue is full.</summary>
    public bool Refuses { get; private set; }

    /// <summary>Reads what the changes need, and applies them in memory.</summary>
    /// <param name="order">The first of a new <see cref="StoredJob.Order"/> for each change.</param>
    public async ValueTask PrepareAsync(long order)
    {
        await LoadAsync();
        QueueHead head = queue.Head;
        long headRevision = head.Revision;
        long? storedLimit = head.BacklogLimit;
        Moment moment = new(queue.Now, order, head.IsPaused, IsFull: false);
        for (int i = 0; i < changes.Length; i++)
        {
            bool isFull = changes[i].FindsStoreFull || head.Total.Size + edit.Growth.Size >= changes[i].BacklogLimit;
            results[i] = Apply(changes[i], moment with { Order = order + i, IsFull = isFull });
        }

        await KeyAdmission.RunAsync(queue, reads, edit, session.TokenBase);
        for (int i = 0; i < changes.Length; i++)
        {
            JobChange change = changes[i];
            if (change.Claim is not null && results[i].IsChanged)
                edit.Set(change.Id, change.Claim(edit.Find(change.Id), moment));
        }

        signal = edit.WriteJobs();
        if (receipts.Count > 0)
            edit.Conditions.Add(Compare.ModIs(queue.Keys.Relayed, reads.Revisions[queue.Keys.Relayed]));

        // So no job is claimed after a pause.
        edit.Conditions.Add(Compare.ModIs(queue.Keys.Queue, headRevision));
        long? limit = LimitToStore(storedLimit);
        replacesLimit = storedLimit is not null && limit != storedLimit;
        bool writesQueue = limit != storedLimit || (Writes && headRevision == 0);
        if (writesQueue)
            edit.Operations.AddRange(QueueHead.Write(queue.Keys, headRevision, moment.IsPaused, limit));
        readsHead = writesQueue || headRevision == 0 || edit.Growth.Size > 0;
    }

    /// <param name="stored">The counter to which it adds its changes of the queue's counts.</param>
    /// <param name="stamp">The operations by which the writer can recognize this commit.</param>
    public Transaction ToTransaction(QueueCounter stored, Operation[] stamp)
    {
        List<Operation> writes = [.. edit.Operations, .. stamp];
        counter = stored.Add(edit.Growth, queue.Store.Limits, writes);
        // PostgreSQL runs neighbours of one kind with one statement.
        List<Operation> operations = [.. writes.OrderBy(static write => write.Kind)];
        IEnumerable<Compare> conditions = edit
            .Conditions.Append(stored.IsUnchanged)
            .OrderBy(static condition => !condition.Range.IsSingle);

        // The lease tells this node's watch that the signal is its own, and keeps the key out of backups.
        if (signal != QueueSignal.None)
            operations.Add(
                Operation.Put(queue.Keys.Signal, signal.Encode(), session.Lease) with
                {
                    IsOnlyWatched = true,
                }
            );
        if (readsHead)
            operations.AddRange(queue.Head.Reads);
        return new Transaction(
            [session.Fence.Compare, .. conditions],
            [.. operations],
            [.. session.ReadKey, .. queue.Head.Reads]
        );
    }

    /// <summary>Answers the changes, after the commit or if there is nothing to write.</summary>
    /// <param name="revision">The revision of the commit.</param>
    /// <param name="response">The store's response, unless it was lost.</param>
    public void Complete(long revision, TransactionResult? response)
    {
        if (replacesLimit)
            queue.OnLimitReplaced();
        if (readsHead && response is not null)
            queue.Head.Update(response);
        else if (Writes)
            queue.Head.SetCounter(counter! with { Revision = revision });

        for (int i = 0; i < changes.Length; i++)
        {
            string id = changes[i].Id;
            JobVersion stored = edit.IsChanged(id) ? new JobVersion(edit.Find(id), revision) : reads.Jobs[id];
            changes[i].OnDone(results[i] with { Stored = stored });
        }

        if (signal != QueueSignal.None)
            queue.OnSignal?.Invoke(signal, revision);
    }

    /// <summary>Returns the limit of this batch's enqueues, or the stored one if that must stay.</summary>
    private long? LimitToStore(long? stored)
    {
        long? own = Array.Find(changes, static change => change.Enqueues)?.BacklogLimit;
        bool mayWrite = stored is null || queue.MayReplaceLimit;
        return own is not null && mayWrite ? own : stored;
    }

    private async ValueTask LoadAsync()
    {
        // A change that does nothing adds no condition, so it must not be judged by another change's expectation.
        IEnumerable<string> unknown = changes.Where(static c => c.Expected is null).Select(static c => c.Id);
        await reads.LoadJobsAsync(unknown);
        foreach (JobChange change in changes)
            reads.Jobs.TryAdd(change.Id, change.Expected.GetValueOrDefault());

        StoreKey[] rows = [.. changes.Where(static c => c.Origin is not null).Select(static c => c.Origin!.Receipt)];
        if (rows.Length > 0)
            await reads.LoadRevisionsAsync([queue.Keys.Relayed, .. rows]);
        StoreKey[] guarded =
        [
            .. changes.Where(static c => c.Companion is not null).Select(static c => c.Companion!.Key),
        ];
        if (guarded.Length > 0)
            await reads.LoadRevisionsAsync(guarded);
    }

    private ChangeResult Apply(JobChange change, Moment moment)
    {
        StoredJob? before = edit.Find(change.Id);
        OutboxOrigin? origin = change.Origin;
        if (origin is not null && origin.Relayed != reads.Revisions[queue.Keys.Relayed])
            return ChangeResult.Failed(new OperationCanceledException("Another node has relayed outbox rows."));
        if (origin is not null && (reads.Revisions[origin.Receipt] != 0 || receipts.Contains(origin.Receipt)))
            return new ChangeResult(IsChanged: false, before);
        GuardedWrite? companion = change.Companion;
        if (companion is not null && companion.Revision != reads.Revisions[companion.Key])
            return ChangeResult.Failed(new OperationCanceledException("Another node has made a change first."));

        StoredJob? after = change.Transition(before, moment);
        bool grows = after?.Size > (before?.Size ?? 0);
        // After one refusal all are refused, or a later job of the same key could overtake the one that is resent.
        // Of outbox rows even a replacement that fits, which the resent row would undo.
        bool overtakes = Refuses && (grows || origin is not null);
        if (change.Enqueues && ((grows && moment.IsFull) || overtakes))
        {
            Refuses = true;
            return ChangeResult.Failed(Full(change));
        }

        bool isChanged = !ReferenceEquals(before, after);
        if (isChanged)
            edit.Set(change.Id, after);
        if (origin is not null)
        {
            receipts.Add(origin.Receipt);
            edit.Conditions.Add(Compare.CreateIs(origin.Receipt, 0));
            edit.Operations.Add(Operation.Put(origin.Receipt, QueueKeys.Number(moment.Now)));
        }

        if (companion is not null)
        {
            edit.Conditions.Add(Compare.ModIs(companion.Key, companion.Revision));
            edit.Operations.Add(companion.Write);
        }

        return new ChangeResult(isChanged, after);
    }

    private LimitReachedException Full(JobChange change) =>
        new(
            $"The job was not enqueued, because the queue '{queue.Keys.Name}' has reached its limit of "
                + $"{change.BacklogLimit:N0} bytes. Let it drain, delete failed jobs, set "
                + "JobQueueOptions.KeepFailed, shorten KeepCompleted, or raise MaxBacklogBytes."
        );
}
