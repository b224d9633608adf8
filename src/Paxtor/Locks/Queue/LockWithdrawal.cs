using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Removes the entries of requests that wait no longer, on condition that the entries which exclude them still exist.
/// So an entry whose turn has come in the store gets the lock, and whoever it has kept out was refused by an owner.
/// </summary>
/// <remarks>
/// <para>Counter-example without the condition: callers try in a loop with a time-out of 1 ms. Each finds the entry of
/// the one before, which has just timed out, and times out itself. The lock stays free for ever.</para>
/// <para>The acquisition must not take its turn while a withdrawal is on its way, or after one whose outcome is
/// unknown: the entries may be gone. A late copy does no harm, because it compares their create revision.</para>
/// </remarks>
[OnLoop]
internal static class LockWithdrawal
{
    /// <summary>
    /// The most entries that a withdrawal compares, since a transaction has at most 128 conditions. Of a larger
    /// semaphore it misses a place that one of the other owners frees at that moment.
    /// </summary>
    public const int MaxBlockers = 100;

    /// <summary>
    /// Refuses the requests of a queued acquisition that do not wait, and withdraws its entries unless another request
    /// waits. If their turn has come in the store, it does neither, and the acquisition goes on to take its turn.
    /// </summary>
    public static async ValueTask<Withdrawal> RunAsync(
        LockQueueProtocol acquisition,
        ICoordinationStore store,
        LoopAutoResetEvent wake
    )
    {
        for (int attempt = 0; ; attempt++)
        {
            Operation? nearest = attempt % 2 == 1 ? ReadNearest(acquisition) : null;
            Transaction reads = acquisition.ReadBlockers();
            long askedAt = store.Loop.Time.GetTimestamp();
            TransactionResult? read;
            try
            {
                read = await StoreRetry.CommitAsync(
                    store,
                    nearest is { } also ? Transaction.Of([.. reads.Then, also]) : reads,
                    acquisition,
                    static a => a.AnyoneTries && !a.IsLost,
                    wake,
                    StoreRetry.ThrowDenial
                );
            }
            catch (InvalidStoreRequestException e)
            {
                acquisition.Refused(e);
                return Withdrawal.None;
            }

            if (read is null || !acquisition.AnyoneTries)
                return Withdrawal.None;
            OperationResult[] results = nearest is null ? read.Results : read.Results[..^1];
            if (acquisition.FindBlockers(results) is not { } blockers)
                continue;
            if (blockers.Length == 0)
                return Withdrawal.None;
            Withdrawal outcome = Withdrawal.None;
            if (!acquisition.AnyoneWaits)
            {
                KeyValue[] guards = read.Results[^1].Items.Length == nearest?.Limit ? read.Results[^1].Items : blockers;
                outcome = await CommitAsync(store, acquisition, guards);
                if (outcome == Withdrawal.None)
                    continue;
            }

            acquisition.AnswerBusy(new LockRivals(blockers[0], results), askedAt);
            return outcome;
        }
    }

    /// <summary>
    /// Reads as many entries directly before an acquisition's as exclude it, or returns null if its mode has no such
    /// number. In a queue that moves quickly, its first entries are gone before each withdrawal arrives, while these
    /// stay longest. But they may be withdrawing themselves, so the attempts alternate.
    /// </summary>
    private static Operation? ReadNearest(LockAcquisition acquisition)
    {
        int count = acquisition.Mode.Kind == LockKind.Exclusive ? 1 : acquisition.Mode.Limit;
        if (count is 0 or > MaxBlockers)
            return null;
        KeyRange queue = LockQueueKeys.QueueOf(acquisition.Keys[0]);
        return Operation.Get(
            acquisition.Mode.IsShared ? LockQueueKeys.PartOf(queue, shared: true) : queue,
            SortTarget.CreateRevision,
            descending: true,
            limit: count,
            maxCreateRevision: acquisition.CreateRevision - 1
        ) with
        {
            IgnoresCount = true,
        };
    }

    private static async ValueTask<Withdrawal> CommitAsync(
        ICoordinationStore store,
        LockAcquisition acquisition,
        KeyValue[] blockers
    )
    {
        StoreKey[] entries = acquisition.Entries;
        Transaction transaction = new(
            [
                Compare.CreateIs(entries[0], acquisition.CreateRevision),
                .. blockers.Select(static b => Compare.ModIs(b.Key, b.ModRevision)),
            ],
            Array.ConvertAll(entries, static e => Operation.Delete(e)),
            [Operation.Get(entries[0])]
        );
        try
        {
            TransactionResult result = await store.CommitAsync(transaction);
            return result.Succeeded ? Withdrawal.Done
                : result.Results[0].First is null ? Withdrawal.Failed
                : Withdrawal.None;
        }
        catch (StoreException e)
            when (e is NoQuorumException or OutcomeUnknownException or InvalidStoreRequestException)
        {
            return Withdrawal.Failed;
        }
    }
}

/// <summary>The outcome of <see cref="LockWithdrawal.RunAsync"/>.</summary>
internal enum Withdrawal : byte
{
    /// <summary>The entries are in their queues.</summary>
    None,

    /// <summary>The entries are removed.</summary>
    Done,

    /// <summary>The entries may be removed or not. They must be removed without a condition.</summary>
    Failed,
}
