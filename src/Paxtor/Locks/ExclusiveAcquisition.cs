using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;

namespace Paxtor.Locks;

/// <summary>
/// Acquires one lock exclusively: puts an entry at the end of the queue, and waits until no entry stands before it.
/// </summary>
/// <remarks>
/// <para>An acquisition owns the lock while three things hold. Its entry exists, no entry of the queue has a smaller
/// create revision, and its session is valid. The transaction that puts the entry can show this at once: the session's
/// fence held, so the lease was alive, and no entry stood before. Otherwise a later linearizable read shows it.</para>
/// <para>If the entry before it belongs to the same session, the acquisition watches nothing and reads nothing more. It
/// owns the lock as soon as the owner before it has released it on this node: see <see cref="PassOn"/>. If that
/// acquisition was cancelled, the removal of its entry serves as a read: see <see cref="OnRemoved"/>.</para>
/// <para>An acquisition does not watch its own entry. The store removes the entry with the lease, whose end the watch
/// of the session's key reports. The entry is also read again before the lock is owned.</para>
/// </remarks>
[OnLoop]
internal sealed class ExclusiveAcquisition(LockService service, LockOwnerState? owner, Pid pid, LockKey key)
    : LockQueueProtocol(service, owner, pid, key),
        ILockQueueObserver
{
    private readonly KeyRange queue = LockQueueKeys.QueueOf(key);
    private StoreKey entryKey;
    private long slot = -1;

    /// <summary>The entry before this one when the queue was last read.</summary>
    private KeyValue? predecessor;

    /// <summary>The revision at which <see cref="predecessor"/> was read.</summary>
    private long readAt;
    private bool mustCheckQueue;

    /// <summary>Whether the owner before it, on this node, has released the lock, or its entry is the first.</summary>
    private bool hasTurn;

    /// <summary>Whether the lock belongs to the next entry of the queue, if that is one of the same session.</summary>
    private bool isPassedOn;

    /// <summary>Whether others rely on it that this entry is removed before the next owner has the lock.</summary>
    private volatile bool isFenceUsed;
    private bool watchRefused;

    /// <summary>Whether it has given the lock to an acquisition that waited for it.</summary>
    private bool hasHeir;

    /// <summary>The acquisition of the same session that waits for the removal of this entry.</summary>
    private ExclusiveAcquisition? successor;

    public override LockMode Mode => LockMode.Exclusive;

    public override Compare Fence
    {
        get
        {
            isFenceUsed = true;
            return Compare.CreateIs(entryKey, CreateRevision);
        }
    }

    public override StoreKey[] Entries => [entryKey];

    /// <summary>The entry before this one has changed. Only its removal matters.</summary>
    void IWatchObserver.OnEvents(IReadOnlyList<WatchEvent> events, long revision)
    {
        for (int i = 0; i < events.Count; i++)
            mustCheckQueue |= events[i].Kind == WatchEventKind.Delete;
        if (mustCheckQueue)
            WakeUp.Set();
    }

    /// <summary>If this entry was the first at some revision, it owns the lock, as if it had read the queue.</summary>
    void ILockQueueObserver.OnFirstInQueue(long first) => hasTurn |= first == CreateRevision;

    /// <summary>The watch has ended, so changes may have been missed. The queue is read again.</summary>
    void IWatchObserver.OnEnded(StoreException reason)
    {
        mustCheckQueue = true;
        watchRefused = reason is not CompactedException;
        WakeUp.Set();
    }

    /// <inheritdoc/>
    protected override async ValueTask<bool> WaitForTurnAsync(Session session)
    {
        RetryBackoff backoff = new(Loop.Random);
        while (IsWanted)
        {
            BeginToWait();
            mustCheckQueue = watchRefused = false;
            ExclusiveAcquisition? ahead = FindAhead(session, predecessor!);
            IWatch? watch = null;
            if (ahead is null)
                watch = Service.Store.Watch(new WatchRequest(KeyRange.Single(predecessor!.Key), readAt + 1), this);
            else
                ahead.successor = this;
            hasTurn = ahead is { isPassedOn: true };
            while (IsInLine && !mustCheckQueue && !hasTurn)
                await WaitForChangeAsync();
            watch?.Dispose();
            if (ahead is not null && ReferenceEquals(ahead.successor, this))
                ahead.successor = null;
            if (!IsInLine)
                return false;
            if (hasTurn)
                return true;

            // The store refuses watches beyond its limit. An acquisition without a watch reads the queue at intervals.
            if (watchRefused)
                await WakeUp.WaitAsync(backoff.Next());
            if (!IsWanted)
                return false;
            BackToContacting();
            if (await ReadPlaceAsync(session) is not { } seen || !IsWanted)
                return false;
            if (
                seen.Results[0].First is not { } own
                || own.CreateRevision != CreateRevision
                || own.Lease != session.Lease
            )
                return false;
            if (Found(seen.Results[1].First, seen.Revision) == Entered.AsOwner)
                return true;
        }

        return false;
    }

    /// <summary>
    /// Gives the lock to the next acquisition of the queue, if that is one of the same session. It does not wait until
    /// the entry of this one is removed from the store. So callers on one node that want the same lock need no round of
    /// the quorum between them.
    /// </summary>
    /// <remarks>
    /// <para>This is safe. The next entry stood directly behind this one, which was the first, and no entry can come
    /// between them. For all other nodes the lock belongs to the same session before and after.</para>
    /// <para>Transactions that compare <see cref="Fence"/> are the exception. A late one could commit while the entry
    /// exists, and the next owner may already be at work. The same holds for a <see cref="LockFence"/>, which is valid
    /// while the entry exists. So after the use of the fence, the next owner waits for the removal.</para>
    /// </remarks>
    protected override void PassOn()
    {
        if (isFenceUsed)
            return;
        isPassedOn = true;
        if (successor is not { } next)
            return;
        successor = null;
        next.hasTurn = true;
        hasHeir = true;
        next.WakeUp.Set();
    }

    /// <summary>Reads its entry, and the one before it. Returns null when the session is over.</summary>
    protected override ValueTask<TransactionResult?> ReadPlaceAsync(Session session) =>
        ReadAsync(
            session,
            Operation.Get(entryKey),
            ReadEnd(last: true, CreateRevision == 0 ? long.MaxValue : CreateRevision - 1)
        );

    protected override Entered OnEntered(OperationResult[] results) => Found(results[0].First, CreateRevision);

    protected override async ValueTask<Entered?> OnRecoveredAsync(Session session) =>
        await ReadPlaceAsync(session) is { } seen ? Found(seen.Results[1].First, seen.Revision) : null;

    protected override KeyValue OnNotEntered(OperationResult[] reads) =>
        reads[0].First ?? throw new InvalidOperationException($"The queue of {Key} is neither empty nor has an entry.");

    /// <summary>Records the entry before this one, or that there is none.</summary>
    private Entered Found(KeyValue? before, long revision)
    {
        predecessor = before;
        readAt = revision;
        return before is null ? Entered.AsOwner : Entered.AsWaiter;
    }

    /// <inheritdoc/>
    public override Transaction ReadBlockers() =>
        Transaction.Of(Operation.Get(queue, SortTarget.CreateRevision, limit: 1));

    /// <inheritdoc/>
    public override KeyValue[] FindBlockers(OperationResult[] results) =>
        results[0].First is { } first && first.Key != entryKey ? [first] : [];

    protected override Transaction EnterLast(Session session) =>
        new(
            [session.Fence.Compare, Compare.CreateIs(entryKey, 0)],
            [ReadEnd(last: true), Operation.Put(entryKey, Service.Encode(NewRecord()), session.Lease)],
            session.ReadKey
        )
        {
            Trace = Trace,
            LazyUnderPrefix = queue.Start,
        };

    protected override Transaction EnterIfFree(Session session) =>
        new(
            [session.Fence.Compare, Compare.NoneIn(queue)],
            [Operation.Put(entryKey, Service.Encode(NewRecord()), session.Lease)],
            [Operation.Get(session.Key), Operation.Get(queue, SortTarget.CreateRevision, limit: 1)]
        )
        {
            Trace = Trace,
        };

    // The slot of the acquisition, and the removal of its entry, which is reported to the next acquisition of the same
    // session.

    protected override void TakeSlots(Session session)
    {
        slot = Service.Slots.Take(Key, this);
        entryKey = LockQueueKeys.EntryIn(queue, session.Lease, slot);
        isPassedOn = false;
        base.TakeSlots(session);
    }

    /// <inheritdoc/>
    protected override void ReturnSlots(bool mayComeLate)
    {
        Service.Slots.Return(Key, slot, mayComeLate);
        slot = -1;
        base.ReturnSlots(mayComeLate);
    }

    /// <summary>
    /// Finds the acquisition of the entry before this one, if it belongs to the same session and is not removed yet.
    /// Its removal then reports what a watch would.
    /// </summary>
    /// <remarks>
    /// Keys are used again, so the create revision is compared too. Counter-example without that: the response to
    /// putting this entry comes late. Meanwhile the entry before it is removed, and its slot is given to an acquisition
    /// that stands behind this one. Each of the two would wait for the other.
    /// </remarks>
    private ExclusiveAcquisition? FindAhead(Session session, KeyValue before) =>
        LockQueueKeys.SlotIn(before.Key, session.Lease) is { } its
        && Service.Slots.Find(Key, its) is { } acquisition
        && acquisition.entryKey == before.Key
        && acquisition.CreateRevision == before.CreateRevision
            ? acquisition
            : null;

    protected override Transaction NewRemoval(LoopCompletion<bool>? ordered, Activity? trace) =>
        new(
            [],
            successor is null ? [Operation.Delete(entryKey)] : [Operation.Delete(entryKey), ReadEnd(last: false)],
            []
        )
        {
            Trace = trace,
            Ordered = ordered,
            IsPassedOn = hasHeir,
            LazyUnderPrefix = ordered is null ? default : queue.Start,
        };

    /// <summary>Reads the first or the last entry of the queue.</summary>
    private Operation ReadEnd(bool last, long upTo = 0) =>
        Operation.Get(queue, SortTarget.CreateRevision, last, limit: 1, maxCreateRevision: upTo) with
        {
            IgnoresCount = true,
        };

    /// <remarks>
    /// <para>If an acquisition of the same session waits for this one, the same transaction reads, after the deletion,
    /// the first entry of the queue. If that entry is the successor's, this is as good as the linearizable read that
    /// the successor would make. At the revision of the removal, the successor's entry existed with its create revision
    /// and its lease, and no entry stood before it. No entry can come before it later, because create revisions grow.
    /// The successor's entry goes only by its own removal or with the lease. The session's deadline passes before the
    /// lease ends. The first entry is another one when this acquisition was cancelled in the middle of the queue. Then,
    /// or when the response is lost, the successor reads the queue itself.</para>
    /// <para>Counter-example to taking the removal alone for a grant: A owns the lock, B and C wait, and B is
    /// cancelled. The removal of B's entry does not make C the owner.</para>
    /// </remarks>
    protected override void OnRemoved(TransactionResult? result)
    {
        if (successor is not { } next)
            return;
        KeyValue? first = result?.Results is [_, var read] ? read.First : null;
        next.hasTurn |= first?.CreateRevision == next.CreateRevision;
        next.mustCheckQueue = true;
        next.WakeUp.Set();
    }

    // Records in the store since when the owner has the lock. An entry contains the time of its request, but the
    // removal of the entry before it leaves no trace. So an owner that waited writes the time itself. It is only for
    // people (LockQueueEntry.OwnsSince).

    /// <summary>
    /// Writes the time into the entry. It tries again until that is done, or the lock is no longer owned. The
    /// transaction compares the create revision, so a late copy changes nothing. It finds the entry removed, or another
    /// acquisition's entry under the same key.
    /// </summary>
    protected override void RecordOwnership(LockQueueRecord owned) =>
        LoopTasks.Run(Loop, RewriteAsync(owned, Compare.CreateIs, static a => a.IsHeld && !a.IsLost));
}
