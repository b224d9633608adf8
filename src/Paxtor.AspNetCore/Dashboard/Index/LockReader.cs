using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Sessions;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>Reads the queues of some locks as they are now, and makes rows of them.</summary>
internal static class LockReader
{
    /// <summary>The number of queues that are read in one transaction.</summary>
    private const int PartKeys = 100;

    /// <summary>Reads the queues of locks.</summary>
    /// <param name="store">The store.</param>
    /// <param name="keys">The keys of the locks.</param>
    /// <param name="limit">The number of entries to read of each queue, from its head.</param>
    /// <returns>Each queue, and the number of all its entries: 0 for a lock that has no owner.</returns>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    [OnLoop]
    public static async ValueTask<List<(LockQueue Queue, int Count)>> ReadAsync(
        ICoordinationStore store,
        IReadOnlyCollection<LockKey> keys,
        int limit
    )
    {
        List<(LockQueue, int)> queues = [];
        foreach (LockKey[] part in keys.Chunk(PartKeys))
        {
            TransactionResult? read = null;
            while (read is null)
            {
                try
                {
                    Operation[] queries =
                    [
                        Operation.Get(WellKnownKeys.TokenBase),
                        .. part.Select(k =>
                            Operation.Get(LockQueueKeys.QueueOf(k), SortTarget.CreateRevision, limit: limit)
                        ),
                    ];
                    read = await store.CommitAsync(Transaction.Of(queries));
                }
                catch (InvalidStoreRequestException e) when (limit > 1 && e is not PermissionDeniedException)
                {
                    // The answer would be too large.
                    limit /= 2;
                }
            }

            long tokenBase = SessionFactory.TokenBaseOf(read.Results[0].First);
            for (int i = 0; i < part.Length; i++)
                queues.Add(ReadQueue(part[i], read.Results[i + 1], tokenBase));
        }

        return queues;
    }

    /// <summary>Makes the row of a lock.</summary>
    /// <param name="queue">The first entries of its queue.</param>
    /// <param name="count">The number of all entries.</param>
    /// <param name="graph">The locks for which others wait.</param>
    /// <param name="shown">The number of owners, and that of waiting requests, to put into the row.</param>
    public static LockRow Row(LockQueue queue, int count, LockGraph graph, int shown)
    {
        LockQueueEntry[] holders = [.. queue.Entries.Where(static e => e.IsHolder)];
        LockQueueEntry[] waiters = [.. queue.Entries.Where(static e => !e.IsHolder)];
        // The entries that were not read are like the last one. Only of a semaphore, the number of owners is limited.
        int owners = holders.Length;
        if (count > queue.Entries.Count && queue.Entries is [.., { IsHolder: true } last])
            owners = last.Mode.Limit > 0 ? Math.Min(last.Mode.Limit, count) : count - waiters.Length;
        return new LockRow(
            queue.Key.ToString(),
            [.. holders.Take(shown).Select(Holder)],
            owners,
            [.. waiters.Take(shown).Select(e => Waiter(e, graph))],
            count - owners,
            queue.Entries.Any(e => graph.IsStuck(e.Pid))
        )
        {
            StandbyCount = waiters is [.., { IsStandby: true }]
                ? count - owners - waiters.Count(static e => !e.IsStandby)
                : waiters.Count(static e => e.IsStandby),
        };
    }

    /// <summary>Makes the row of a deadlock.</summary>
    public static DeadlockRow Row(LockDeadlock deadlock) =>
        new(
            [
                .. deadlock.Members.Select(static m => new DeadlockMember(
                    m.Waits.Entry.Pid.ToString(),
                    m.Waits.Entry.Pid.Node,
                    m.Has.Key.ToString(),
                    m.Waits.Key.ToString(),
                    m.Waits.Entry.Call,
                    m.ToString()
                )),
            ],
            deadlock.Remedy
        );

    private static (LockQueue Queue, int Count) ReadQueue(LockKey key, OperationResult read, long tokenBase)
    {
        try
        {
            return (new LockQueue(key, LockListing.Entries(read.Items, tokenBase)), (int)read.Count);
        }
        catch (ForeignValueException)
        {
            // Those who use the lock log it.
            return (new LockQueue(key, []), 0);
        }
    }

    private static OwnerRow Holder(LockQueueEntry entry) =>
        new(
            entry.Pid.ToString(),
            entry.Pid.Node,
            entry.Token,
            entry.Mode.ToString(),
            entry.OwnsSince,
            entry.IsUpgrading
        );

    private static WaiterRow Waiter(LockQueueEntry entry, LockGraph graph) =>
        new(
            entry.Pid.ToString(),
            entry.Pid.Node,
            entry.Token,
            entry.Mode.ToString(),
            entry.AskedAt,
            entry.Call,
            [.. graph.HeldByCallerOf(entry).Select(static p => p.Key.ToString())]
        )
        {
            IsStandby = entry.IsStandby,
        };
}
