using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Sessions;

namespace Paxtor.Locks;

/// <summary>
/// Acquires one lock in any mode, or several at once. One transaction puts all entries, so they have the same create
/// revision.
/// </summary>
/// <remarks>
/// <para>The transaction that puts the entries also reads what can exclude them. If that is nothing, the locks are
/// owned at once. Otherwise the acquisition waits for its turn in each queue, as <see cref="LockQueueView"/> reports
/// it.
/// </para>
/// <para>No deadlock can arise among such acquisitions: each waits only for entries with a smaller create revision than
/// its own, in every queue. Upgrades are the exception, because the owner of an upgradeable lock waits for shared
/// entries behind its own. These never wait for it, and not for an owner of the same lock that does. So only one lock
/// can be acquired with <see cref="LockMode.Upgradeable"/> at once.</para>
/// </remarks>
[OnLoop]
internal sealed class LockSetAcquisition(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey[] keys,
    LockMode mode
) : LockQueueProtocol(service, owner, pid, LockKeySet.NameOf(keys))
{
    /// <summary>
    /// The number of entries that are read of those which are not shared. If they do not show whether the lock is free,
    /// the request enters the queue to find out.
    /// </summary>
    public const int ReadEntries = 8;

    /// <summary>As <see cref="ReadEntries"/>, if those were too few for a try that is in the queue.</summary>
    private const int ReadEntriesAgain = 1_000;

    private readonly KeyRange[] queues = Array.ConvertAll(keys, LockQueueKeys.QueueOf);
    private readonly StoreKey[] entries = new StoreKey[keys.Length];
    private readonly long[] slots = new long[keys.Length];
    private readonly LockQueueView?[] views = new LockQueueView?[keys.Length];
    private int readLimit = ReadEntries;

    /// <summary>The number of queues in which its turn has not come yet.</summary>
    private int turnsLeft;

    /// <summary>The value with which its entries are put.</summary>
    private LockQueueRecord record;

    /// <summary>Null until the entries of the held lock must change, which is rare.</summary>
    private LockUpgrader? upgrader;

    public override ReadOnlySpan<LockKey> Keys => keys;

    public override LockMode Mode => upgrader is { IsUpgraded: true } ? LockMode.Exclusive : mode;

    public override Compare Fence => Compare.CreateIs(entries[0], CreateRevision);

    public override StoreKey[] Entries => entries;

    private LockUpgrader Upgrader => upgrader ??= new(this, record);

    /// <summary>
    /// Called when the turn of an entry has come. While an upgrade waits, called for each change of the queue, and
    /// perhaps once more after the lock was released or lost.
    /// </summary>
    public void TurnHasCome(LockQueueView view)
    {
        if (!IsPending)
        {
            upgrader?.Wake();
            return;
        }

        int i = Array.IndexOf(views, view);
        Leave(i);
        if (--turnsLeft == 0)
            WakeUp.Set();
    }

    public override void Upgrade(LockUpgrade request)
    {
        if (mode.Kind == LockKind.Upgradeable)
            Upgrader.Upgrade(request);
        else
            base.Upgrade(request);
    }

    protected override void RecordOwnership(LockQueueRecord owned) => Upgrader.Record(owned);

    protected override void HoldEnded() => upgrader?.Wake();

    protected override void TakeSlots(Session session)
    {
        for (int i = 0; i < keys.Length; i++)
        {
            slots[i] = Service.Slots.Take(keys[i], acquisition: null);
            entries[i] = LockQueueKeys.EntryIn(queues[i], session.Lease, slots[i], mode.IsShared);
        }

        record = NewRecord();
        base.TakeSlots(session);
    }

    protected override Entered OnEntered(OperationResult[] results)
    {
        OperationResult[] ahead = results[..(2 * keys.Length)];
        KeyValue? before = FindBlocking(ahead, out bool isSure).FirstOrDefault();
        if (before is not null)
            Ticket?.FoundFull(new LockRivals(before, ahead));
        else if (IsWanted && isSure && FreePlaces(ahead) == 1)
            Ticket?.FoundFull(new LockRivals(Ticket.OwnEntry(), keys.Length == 1 ? ahead : []));
        return before is null && isSure ? Entered.AsOwner : Entered.AsWaiter;
    }

    protected override KeyValue? OnNotEntered(OperationResult[] reads)
    {
        if (FindBlocking(reads, out _) is [var first, ..])
            return first;
        Ticket?.FoundRoom(FreePlaces(reads), areAll: false);
        return null;
    }

    /// <inheritdoc/>
    protected override async ValueTask<bool> WaitForTurnAsync(Session session)
    {
        BeginToWait();
        // A try that has lost the race for a place needs no view.
        if (MustAnswerTries)
            await WaitForChangeAsync();
        if (!IsInLine)
            return false;
        turnsLeft = keys.Length;
        for (int i = 0; i < keys.Length; i++)
            views[i] = Service.Views.Join(keys[i]);
        // The turn can come at once, which leaves the view.
        for (int i = 0; i < keys.Length; i++)
            views[i]!.Add(CreateRevision, this);
        while (IsInLine && turnsLeft > 0)
            await WaitForChangeAsync();
        for (int i = 0; i < keys.Length; i++)
            Leave(i);
        return IsInLine;
    }

    /// <inheritdoc/>
    public override Transaction ReadBlockers() =>
        Transaction.Of([.. keys.SelectMany((_, i) => ReadsOf(i, CreateRevision))]);

    /// <inheritdoc/>
    public override KeyValue[]? FindBlockers(OperationResult[] results)
    {
        KeyValue[] blockers = FindBlocking(results, out bool isSure, CreateRevision);
        if (blockers.Length > 0 || isSure || readLimit == ReadEntriesAgain)
            return blockers;
        readLimit = ReadEntriesAgain;
        return null;
    }

    protected override Transaction NewRemoval(LoopCompletion<bool>? ordered, Activity? trace) =>
        new([], Array.ConvertAll(entries, static e => Operation.Delete(e)), []) { Trace = trace, Ordered = ordered };

    /// <inheritdoc/>
    protected override void ReturnSlots(bool mayComeLate)
    {
        for (int i = 0; i < keys.Length; i++)
            Service.Slots.Return(keys[i], slots[i], mayComeLate);
        base.ReturnSlots(mayComeLate);
    }

    /// <summary>Counts how many more owners of this mode fit beside entries that do not exclude it.</summary>
    private long FreePlaces(OperationResult[] reads)
    {
        if (mode.Limit == 0)
            return Capacity;
        long taken = 0;
        for (int i = 1; i < reads.Length; i += 2)
            taken = Math.Max(taken, reads[i].Count);
        return mode.Limit - taken;
    }

    private void Leave(int i)
    {
        if (views[i] is not { } view)
            return;
        views[i] = null;
        view.Remove(CreateRevision);
        Service.Views.Leave(keys[i], view);
    }

    protected override Transaction EnterLast(Session session)
    {
        byte[] value = Service.Encode(record);
        List<Compare> compares = [session.Fence.Compare];
        List<Operation> then = [];
        for (int i = 0; i < keys.Length; i++)
        {
            compares.Add(Compare.CreateIs(entries[i], 0));
            then.AddRange(ReadsOf(i));
        }

        foreach (StoreKey entry in entries)
            then.Add(Operation.Put(entry, value, session.Lease));
        return new Transaction([.. compares], [.. then], session.ReadKey) { Trace = Trace };
    }

    protected override Transaction EnterIfFree(Session session)
    {
        byte[] value = Service.Encode(record);
        List<Compare> compares = [session.Fence.Compare];
        List<Operation> orElse = [Operation.Get(session.Key)];
        for (int i = 0; i < keys.Length; i++)
        {
            KeyRange rivals =
                mode.Kind == LockKind.Exclusive || mode.Limit > 0
                    ? queues[i]
                    : LockQueueKeys.PartOf(queues[i], shared: false);
            compares.Add(Compare.NoneIn(rivals));
            orElse.AddRange(ReadsOf(i));
        }

        Operation[] then = Array.ConvertAll(entries, e => Operation.Put(e, value, session.Lease));
        return new Transaction([.. compares], then, [.. orElse]) { Trace = Trace };
    }

    /// <summary>
    /// Reads what can exclude an entry of a queue: the first entries that are not shared, and the first shared ones.
    /// </summary>
    /// <param name="i">The index of the queue.</param>
    /// <param name="own">The create revision of the entry; 0 if it is not in the queue yet.</param>
    public Operation[] ReadsOf(int i, long own = 0) =>
        [
            Operation.Get(
                LockQueueKeys.PartOf(queues[i], shared: false),
                SortTarget.CreateRevision,
                limit: own == 0 ? ReadEntries : readLimit,
                maxCreateRevision: Math.Max(0, own - 1)
            ),
            Operation.Get(
                LockQueueKeys.PartOf(queues[i], shared: true),
                SortTarget.CreateRevision,
                limit: own == 0 ? 1 : Math.Clamp(mode.Limit, 1, LockWithdrawal.MaxBlockers),
                maxCreateRevision: Math.Max(0, own - 1)
            ),
        ];

    /// <summary>Finds entries that exclude this acquisition: one, or the owners of a semaphore.</summary>
    /// <param name="results">The results of the operations of all queues, as <see cref="ReadsOf"/> made them.</param>
    /// <param name="isSure">Whether no other entry can exclude it. Not so if there are more than were read.</param>
    /// <param name="own">The create revision of this acquisition; 0 if they are not in the queues yet.</param>
    private KeyValue[] FindBlocking(OperationResult[] results, out bool isSure, long own = 0)
    {
        isSure = true;
        long createdAt = own == 0 ? long.MaxValue : own;
        for (int i = 0; i < keys.Length; i++)
        {
            OperationResult others = results[2 * i];
            OperationResult shared = results[(2 * i) + 1];
            LockQueueScan scan = new();
            foreach (KeyValue other in others.Items)
            {
                LockQueueRecord its = LockQueueRecord.Read(other, Service.ForeignRecords);
                scan.Pass(its.Mode, its.Upgrade, other.ModRevision);
                if (!scan.Admits(mode, createdAt))
                    return [other];
            }

            // The store counts all shared entries, also this one and those behind it. So its count serves only for a
            // semaphore whose entries before this one were not all read.
            bool isCut =
                own == 0
                || (mode.Limit > LockWithdrawal.MaxBlockers && shared.Items.Length == LockWithdrawal.MaxBlockers);
            scan.PassShared(mode.Limit > 0 && isCut ? shared.Count - (own == 0 ? 0 : 1) : shared.Items.Length);
            if (!scan.Admits(mode, createdAt))
                return shared.Items;
            isSure &= own == 0 ? others.Count == others.Items.Length : others.Items.Length < readLimit;
        }

        return [];
    }
}
