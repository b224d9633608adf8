using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Sessions;

namespace Paxtor.JobQueues;

/// <summary>Applies a transition to the jobs of one stage whose time has come, a page at a time.</summary>
/// <param name="queue">The queue.</param>
/// <param name="writer">The writer of the node's workers.</param>
/// <param name="stage">The stage.</param>
/// <param name="transition">Checks the job again, since it may have changed after its entry was read.</param>
[OnLoop]
internal sealed class IndexSweep(
    QueueStore queue,
    QueueWriter writer,
    JobStage stage,
    Func<StoredJob?, Moment, StoredJob?> transition
)
{
    private const int PageSize = 240;

    /// <summary>Changes the first jobs whose <see cref="StoredJob.At"/> lies between two times, inclusive.</summary>
    /// <returns>The time of the next job in the index, if any, and the number of jobs that it has changed.</returns>
    public async ValueTask<(long? Next, int Changed)> RunPageAsync(Session session, long from, long until)
    {
        QueueKeys keys = queue.Keys;
        StoreKey later = keys.Index(stage, until + 1);
        Operation readDue = QueueStore.First(KeyRange.Between(keys.Index(stage, from), later), PageSize + 1);
        Operation readNext = QueueStore.First(KeyRange.Between(later, KeyRange.Prefix(keys.Index(stage)).End), 1);
        TransactionResult read = await queue.ReadAsync(readDue, readNext);
        KeyValue[] due = read.Results[0].Items;

        int changed = 0;
        LoopCompletion<bool>? last = null;
        foreach (KeyValue entry in due.Take(PageSize))
        {
            LoopCompletion<bool> done = new(queue.Loop);
            writer.Submit(
                new JobChange(QueueKeys.IdOf(entry), transition)
                {
                    Session = session,
                    OnDone = result =>
                    {
                        changed += result.IsChanged ? 1 : 0;
                        done.TrySetResult(true);
                    },
                }
            );
            last = done;
        }

        // The writer answers in order.
        if (last is not null)
            await last.Task;
        KeyValue? next = due.Length > PageSize ? due[^1] : read.Results[1].First;
        return (next is null ? null : keys.NumberOf(next, stage), changed);
    }
}
