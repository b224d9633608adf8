using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>Makes the changes to one queue that a node's callers request.</summary>
/// <param name="queue">The queue.</param>
/// <param name="patience">How long a change waits for an unavailable store.</param>
[OnLoop]
internal sealed class QueueClient(QueueStore queue, TimeSpan patience)
{
    private readonly QueueWriter writer = new(queue, queue.Keys.Clients) { Patience = patience };

    public QueueStore Queue => queue;

    public ValueTask<EnqueueResult> EnqueueAsync(NewJob job, long? backlogLimit, CancellationToken cancellationToken)
    {
        LoopCompletion<EnqueueResult> done = new(queue.Loop);
        Submit(job, backlogLimit, null, OnDone, cancellationToken);
        return done.Task;

        void OnDone(ChangeResult result)
        {
            if (result.Error is null)
                done.TrySetResult(new EnqueueResult(result.Job!.Id, IsDuplicate: !result.IsChanged));
            else
                done.TrySetException(result.Error);
        }
    }

    public void Submit(
        NewJob job,
        long? backlogLimit,
        OutboxOrigin? origin,
        Action<ChangeResult> onDone,
        CancellationToken cancellationToken
    )
    {
        StoredJob record = job.Record.Id.Length > 0 ? job.Record : job.Record with { Id = NewId() };
        JobChange? claim = record.Due <= queue.Now && writer.IsIdle ? queue.OfferToWorkers?.Invoke(record.Id) : null;
        writer.Submit(
            new JobChange(record.Id, (old, moment) => JobTransitions.Enqueue(old, record, job.Replaces, moment))
            {
                Expected = job.Replaces ? null : new JobVersion(null, 0),
                Enqueues = true,
                BacklogLimit = backlogLimit,
                Origin = origin,
                Claim = claim?.Transition,
                Cancellation = cancellationToken,
                OnDone = result =>
                {
                    claim?.OnDone(result);
                    if (result.IsChanged)
                        QueueTelemetry.Enqueued(queue.Keys.Name);
                    onDone(result);
                },
            }
        );
    }

    /// <summary>Applies a transition, and returns whether it has changed the job.</summary>
    public async ValueTask<bool> ChangeAsync(
        string id,
        Func<StoredJob?, Moment, StoredJob?> transition,
        CancellationToken cancellationToken
    )
    {
        ChangeResult result = await ChangeAsync(id, transition, null, cancellationToken);
        return result.Error is null ? result.IsChanged : throw result.Error;
    }

    /// <summary>Applies a transition, and makes another write in the same commit.</summary>
    public ValueTask<ChangeResult> ChangeAsync(
        string id,
        Func<StoredJob?, Moment, StoredJob?> transition,
        GuardedWrite? companion,
        CancellationToken cancellationToken
    )
    {
        LoopCompletion<ChangeResult> done = new(queue.Loop);
        writer.Submit(
            new JobChange(id, transition)
            {
                Companion = companion,
                Cancellation = cancellationToken,
                OnDone = result => done.TrySetResult(result),
            }
        );
        return done.Task;
    }

    /// <summary>Writes the record even if it stays the same, so that no late copy of an earlier request can.</summary>
    public async ValueTask<bool> SetPausedAsync(bool isPaused)
    {
        QueueKeys keys = queue.Keys;
        while (true)
        {
            await queue.ReadHeadAsync();
            Operation[] puts =
            [
                .. QueueHead.Write(keys, queue.Head.Revision, isPaused, queue.Head.BacklogLimit),
                Operation.Put(keys.Signal, QueueSignal.Inspect.Encode()),
            ];
            Transaction change = new([Compare.ModIs(keys.Queue, queue.Head.Revision)], puts, []);
            if ((await queue.Store.CommitAsync(change)).Succeeded)
                return true;
        }
    }

    /// <summary>It begins with the time, so the records that are in use lie close together in a large store.</summary>
    private string NewId() => $"{queue.Now:x11}{queue.Loop.Random.NextInt64():x16}";
}
