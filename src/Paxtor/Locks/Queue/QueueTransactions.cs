using System.Diagnostics;
using System.Runtime.InteropServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.ObjectPools;
using Paxtor.Foundation.Wire;
using Paxtor.Sessions;

namespace Paxtor.Locks;

/// <summary>
/// Makes the two transactions that every exclusive lock needs. If the engine allows it, they are used again. On the
/// loop.
/// </summary>
internal sealed class QueueTransactions(ICoordinationStore engine)
{
    private const int IdleMax = 512;

    private readonly bool reuses = engine is IKeepsNoTransaction;
    private readonly ObjectPool<Transaction> enters = new(IdleMax);
    private readonly ObjectPool<Transaction> removals = new(IdleMax);
    private readonly ObjectPool<LoopCompletion<bool>> completions = new(IdleMax);
    private readonly ProtoWriter scratch = new(128);

    /// <summary>Reads the first or the last entry of a queue.</summary>
    public static Operation ReadEnd(KeyRange queue, bool last, long upTo = 0) =>
        Operation.Get(queue, SortTarget.CreateRevision, last, limit: 1, maxCreateRevision: upTo) with
        {
            IgnoresCount = true,
        };

    /// <summary>Reads the last entry of a queue, and puts one behind it, if the session's fence holds.</summary>
    public Transaction EnterLast(
        Session session,
        KeyRange queue,
        StoreKey entry,
        LockQueueRecord record,
        Activity? trace
    )
    {
        if (enters.Rent() is not { } enter || !ReferenceEquals(enter.Else, session.ReadKey))
            enter = new Transaction(new Compare[2], new Operation[2], session.ReadKey);
        enter.Compares[0] = session.Fence.Compare;
        enter.Compares[1] = Compare.CreateIs(entry, 0);
        enter.Then[0] = ReadEnd(queue, last: true);
        ReadOnlySpan<byte> value = record.Write(scratch);
        if (
            !MemoryMarshal.TryGetArray(enter.Then[1].Value, out ArraySegment<byte> used)
            || used.Array!.Length < value.Length
        )
            used = new byte[value.Length];
        value.CopyTo(used.Array);
        enter.Then[1] = Operation.Put(entry, used.Array.AsMemory(0, value.Length), session.Lease);
        return enter.Reuse(trace, ordered: null, queue.Start);
    }

    /// <summary>Removes an entry, and then reads the first one of its queue if asked to.</summary>
    public Transaction Remove(
        KeyRange queue,
        StoreKey entry,
        bool readsFirst,
        Activity? trace,
        LoopCompletion<bool>? ordered
    )
    {
        if (readsFirst || removals.Rent() is not { } removal)
            removal = new Transaction([], new Operation[readsFirst ? 2 : 1], []);
        removal.Then[0] = Operation.Delete(entry);
        if (readsFirst)
            removal.Then[1] = ReadEnd(queue, last: false);
        return removal.Reuse(trace, ordered, ordered is null ? default : queue.Start);
    }

    /// <summary>Returns a completion for <see cref="Transaction.Ordered"/>.</summary>
    public LoopCompletion<bool> RentOrdered() => completions.Rent() ?? new LoopCompletion<bool>(engine.Loop);

    /// <summary>Takes back a completion whose transactions have all ended.</summary>
    public void Return(LoopCompletion<bool> ordered)
    {
        if (reuses && ordered.TryReset())
            completions.Return(ordered);
    }

    /// <summary>Takes back a transaction of this class that has its result.</summary>
    public void Return(Transaction transaction)
    {
        ObjectPool<Transaction>? idle =
            transaction.Compares.Length > 0 ? enters
            : transaction.Then.Length == 1 ? removals
            : null;
        if (reuses)
            idle?.Return(transaction.Reuse(trace: null, ordered: null, lazyUnderPrefix: default));
    }
}
