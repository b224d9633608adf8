using Paxtor.Coordination;
using Paxtor.Sessions;

namespace Paxtor.JobQueues;

/// <summary>The key in which a writer stores the number of its last commit, under its session's lease.</summary>
/// <remarks>
/// A session's first commits write the writer's own key, which stays, since it tells other nodes that the session
/// lives. Later ones move on to further keys, as <see cref="StoreLimits.RewritesPerKey"/> asks.
/// </remarks>
/// <param name="queue">The queue.</param>
/// <param name="keyPrefix">With the session's lease, the writer's own key.</param>
internal sealed class CommitStamp(QueueStore queue, StoreKey keyPrefix)
{
    private LeaseId lease;

    /// <summary>The number of commits under the <see cref="lease"/>.</summary>
    private long commits;

    /// <summary>Returns the operations for the next commit, of which the first is the put.</summary>
    public Operation[] Write(Session session, long number)
    {
        if (session.Lease != lease)
            (lease, commits) = (session.Lease, 0);
        long rewrites = queue.Store.Limits.RewritesPerKey ?? long.MaxValue;
        (long generation, long earlierWrites) = Math.DivRem(commits, rewrites);
        Operation put = Operation.Put(KeyOf(generation), QueueKeys.WriterValue(number), lease);
        return generation > 1 && earlierWrites == 0 ? [put, Operation.Delete(KeyOf(generation - 1))] : [put];
    }

    public void OnCommitted() => commits++;

    private StoreKey KeyOf(long generation)
    {
        StoreKey own = keyPrefix.Append(QueueKeys.Number(lease.Value));
        return generation == 0 ? own : queue.Keys.Stamp(own, generation);
    }
}
