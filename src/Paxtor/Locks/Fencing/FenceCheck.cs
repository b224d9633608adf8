using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.JobQueues;
using Paxtor.Sessions;

namespace Paxtor.Locks;

/// <summary>
/// Checks whether the sender of a fence holds its locks. It reads a few entries of each queue, however long that is.
/// </summary>
internal static class FenceCheck
{
    /// <summary>The number of entries that are read to tell a waiter from an owner that is not exclusive.</summary>
    private const int ReadEntries = 8;

    /// <summary>Throws unless all locks of a fence are held exclusively with its token.</summary>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    [OnLoop]
    public static async ValueTask<bool> RunAsync(ICoordinationStore store, LockFence fence)
    {
        foreach (LockKey key in fence.Keys)
        {
            LockMode? mode = await FindModeAsync(store, key, fence.Token);
            if (mode is null && await JobFence.IsHeldAsync(store, key, fence.Token))
                mode = LockMode.Exclusive;
            ThrowUnlessExclusive(key, fence.Token, mode);
        }

        return true;
    }

    /// <param name="key">The lock.</param>
    /// <param name="token">The token of the fence.</param>
    /// <param name="mode">The mode in which the lock is held with the token. Null if it is not.</param>
    public static void ThrowUnlessExclusive(LockKey key, long token, LockMode? mode)
    {
        if (mode is null)
            throw new StaleTokenException(
                $"The lock {key} is no longer held with token {token}: it has another owner, or none.",
                token
            );
        if (mode != LockMode.Exclusive)
            throw new ArgumentException(
                $"The lock {key} is held in {mode} mode, so other owners may be using the data. Acquire it "
                    + "exclusively, or upgrade it."
            );
    }

    [OnLoop]
    private static async ValueTask<LockMode?> FindModeAsync(ICoordinationStore store, LockKey key, long token)
    {
        KeyRange queue = LockQueueKeys.QueueOf(key);
        TransactionResult head = await store.CommitAsync(
            Transaction.Of(
                Operation.Get(WellKnownKeys.TokenBase),
                Operation.Get(queue, SortTarget.CreateRevision, limit: 1)
            )
        );
        long revision = token - SessionFactory.TokenBaseOf(head.Results[0].First);
        if (head.Results[1].First is not { } first || revision < first.CreateRevision || revision > head.Revision)
            return null;
        return revision == first.CreateRevision
            ? ModeOf(first)
            : await FindModeBehindAsync(store, queue, first, revision);
    }

    /// <summary>Finds the mode of an owner whose entry is not the first of the queue.</summary>
    [OnLoop]
    private static async ValueTask<LockMode?> FindModeBehindAsync(
        ICoordinationStore store,
        KeyRange queue,
        KeyValue first,
        long revision
    )
    {
        KeyRange session = KeyRange.Prefix(StoreKey.Copy(first.Key.Span[..^sizeof(long)]));
        TransactionResult result = await store.CommitAsync(
            Transaction.Of(
                Operation.Get(queue, SortTarget.CreateRevision, descending: true, 1, maxCreateRevision: revision),
                Oldest(LockQueueKeys.PartOf(queue, shared: false), ReadEntries, revision - 1),
                Oldest(KeyRange.Between(queue.Start, session.Start), 1, revision),
                Oldest(KeyRange.Between(session.End, queue.End), 1, revision)
            )
        );
        if (result.Results[0].First is not { } entry || entry.CreateRevision != revision)
            return null;
        LockQueueRecord record = LockQueueRecord.Decode(entry);
        if (record.Upgrade == UpgradeStage.Exclusive)
            return LockMode.Exclusive;
        // Within a session, an exclusive lock goes to the next owner before the entry of the first is removed.
        if (record.Mode == LockMode.Exclusive)
            return
                LockQueueRecord.Decode(first).Mode == LockMode.Exclusive
                && result.Results[2].First is null
                && result.Results[3].First is null
                ? LockMode.Exclusive
                : null;

        // The fence is refused either way. Readers are not counted, so a waiter of a semaphore is refused for its mode.
        LockQueueScan scan = new();
        foreach (KeyValue before in result.Results[1].Items)
        {
            LockQueueRecord its = LockQueueRecord.Decode(before);
            scan.Pass(its.Mode, its.Upgrade, before.ModRevision);
        }

        return scan.Admits(record.Mode, revision) ? record.Mode : null;
    }

    private static Operation Oldest(KeyRange range, int limit, long upTo) =>
        Operation.Get(range, SortTarget.CreateRevision, limit: limit, maxCreateRevision: upTo);

    private static LockMode ModeOf(KeyValue entry)
    {
        LockQueueRecord record = LockQueueRecord.Decode(entry);
        return record.Upgrade == UpgradeStage.Exclusive ? LockMode.Exclusive : record.Mode;
    }
}
