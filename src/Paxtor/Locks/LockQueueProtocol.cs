using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// The steps of an acquisition in the store, with their retries: it puts an entry into each queue, waits for its turn,
/// and removes the entries.
/// </summary>
/// <remarks>
/// Subclasses make the transactions, and find the turn. <see cref="ExclusiveAcquisition"/> is for one exclusive lock,
/// which is most common and must be fast. <see cref="LockSetAcquisition"/> is for all others.
/// </remarks>
[OnLoop]
internal abstract class LockQueueProtocol(LockService service, LockOwnerState? owner, Pid pid, LockKey key)
    : LockAcquisition(service, owner, pid, key)
{
    /// <summary>The state of an entry that was just put into its queue.</summary>
    protected enum Entered
    {
        /// <summary>It has the lock.</summary>
        AsOwner,

        /// <summary>It may have to wait.</summary>
        AsWaiter,
    }

    /// <summary>Its place among the other tries of this node. Null if it is no try, or has its answer.</summary>
    protected TryLine.Ticket? Ticket { get; private set; }

    /// <summary>What <see cref="AnswerTriesAsync"/> has done to the entries. Nothing, if it gets the lock.</summary>
    private Withdrawal Withdrawal { get; set; }

    /// <summary>Whether a request needs the entries, and they can still get the lock.</summary>
    protected bool IsInLine => IsWanted && !IsLost && Withdrawal == Withdrawal.None;

    /// <summary>How many owners of its mode an empty queue admits.</summary>
    protected long Capacity =>
        Mode.Limit > 0 ? Mode.Limit
        : Mode.IsShared ? long.MaxValue
        : 1;

    /// <summary>
    /// Runs until the lock is owned. If no request needs the acquisition any more, it ends when its entries are
    /// removed, or when the session has ended.
    /// </summary>
    public async ValueTask RunAsync()
    {
        if (!Service.Leftovers.IsEmpty)
            await Service.Leftovers.WaitAsync(this, WakeUp);
        while (IsWanted)
        {
            LeaveTries();
            if (Service.Sessions.Valid is not { } session)
            {
                if (Service.Sessions.Denial is { } denial)
                    Refused(denial);
                else
                    await WakeUp.WaitAsync();
                continue;
            }

            Session = session;
            Ticket = AnyoneWaits ? null : TryLine.Join(this);
            while (Ticket is { IsWaiting: true } && IsWanted && !IsLost && !AnyoneWaits)
                await WakeUp.WaitAsync();
            if (Ticket is { Turn: null })
                continue;
            if (!Service.Admission.TryEnter() && !await WaitForAdmissionAsync())
                continue;
            Withdrawal = Withdrawal.None;
            EnteredAt = Loop.Time.GetTimestamp();
            Entered? found = await EnterAsync(session);
            Service.Admission.Leave();
            if (found == Entered.AsWaiter)
                LeaveTries();
            if (found is { } entered)
            {
                bool isTurn = entered == Entered.AsOwner || (IsWanted && await WaitForTurnAsync(session));
                if (isTurn && IsWanted && session.TryAttach(this))
                {
                    BecomeOwner(session);
                    return;
                }

                await RemoveAsync(session, null);
            }
            else
            {
                // Either the store has no entry, and the fence keeps out a late copy. Or the session has ended, and the
                // entry is removed with the lease.
                ReturnSlots(mayComeLate: false);
            }

            // In each case the entry is removed, now or with the lease. Requests that still wait begin again at the end
            // of the queue.
            if (IsWanted)
                BackToContacting();
        }

        LeaveTries();
        Service.Remove(this);
    }

    /// <summary>Makes the read that shows which entries before its own exclude it.</summary>
    public abstract Transaction ReadBlockers();

    /// <summary>Finds entries that together exclude it: none if its turn has come, null to read again.</summary>
    /// <param name="results">The results of <see cref="ReadBlockers"/>.</param>
    public abstract KeyValue[]? FindBlockers(OperationResult[] results);

    /// <summary>Waits until no entry before this one excludes it. Called only while a request waits.</summary>
    /// <returns>
    /// False when no request waits any more, the session is lost, or the entry is no longer in the store.
    /// </returns>
    protected abstract ValueTask<bool> WaitForTurnAsync(Session session);

    /// <summary>Begins to write a new value into the entries, which says since when the owner has the lock.</summary>
    protected abstract void RecordOwnership(LockQueueRecord owned);

    /// <summary>Called when the owner has released the lock, before the entries are removed from the store.</summary>
    protected virtual void PassOn() { }

    /// <summary>Makes the transaction that appends the entries, and first reads what can exclude them.</summary>
    protected abstract Transaction EnterLast(Session session);

    /// <summary>Makes the transaction that puts the entries if nothing can exclude them, or else reads that.</summary>
    protected abstract Transaction EnterIfFree(Session session);

    /// <summary>Judges the results of <see cref="EnterLast"/>.</summary>
    protected abstract Entered OnEntered(OperationResult[] results);

    /// <summary>Reads its first entry. Returns null when the session is over.</summary>
    protected virtual ValueTask<TransactionResult?> ReadPlaceAsync(Session session) =>
        ReadAsync(session, Operation.Get(Entries[0]));

    /// <summary>Judges entries whose response was lost. Returns null when the session is over.</summary>
    protected virtual ValueTask<Entered?> OnRecoveredAsync(Session session) => new(Entered.AsWaiter);

    /// <summary>Judges the reads of <see cref="EnterIfFree"/>. Returns an entry that excludes it, or null.</summary>
    protected abstract KeyValue? OnNotEntered(OperationResult[] reads);

    protected abstract Transaction NewRemoval(LoopCompletion<bool>? ordered, Activity? trace);

    /// <summary>Called when the entries are gone, with the response to their removal if there was one.</summary>
    protected virtual void OnRemoved(TransactionResult? result) { }

    /// <summary>Waits in the queue until anything has changed.</summary>
    protected ValueTask<bool> WaitForChangeAsync() => MustAnswerTries ? AnswerTriesAsync() : WakeUp.WaitAsync();

    /// <summary>Reads until a quorum answers. Returns null when the session is over.</summary>
    protected ValueTask<TransactionResult?> ReadAsync(Session session, params Operation[] reads) =>
        StoreRetry.CommitAsync(
            Service.Store,
            new([], reads, []) { Trace = Trace },
            session,
            static s => !s.IsLost,
            WakeUp
        );

    protected sealed override ValueTask LeaveQueuesAsync(Activity? trace)
    {
        if (IsLost)
        {
            ReturnSlots(mayComeLate: false);
            return ValueTask.CompletedTask;
        }

        PassOn();
        LoopCompletion<bool> firstTry = new(Loop);
        LoopTasks.Run(Loop, RemoveAsync(Session!, firstTry, trace));
        return new ValueTask(firstTry, 0);
    }

    /// <summary>
    /// Puts the entries into their queues. If none of the requests waits, they are put only if they may get the lock at
    /// once. Otherwise these requests are answered with the present owner.
    /// </summary>
    /// <returns>Null when the store has no entry and never will, or the lease has ended.</returns>
    private async ValueTask<Entered?> EnterAsync(Session session)
    {
        TakeSlots(session);
        bool mayBeFree = Mode.Limit > 0 && Ticket is { HasPlace: true };
        RetryBackoff backoff = new(Loop.Random);
        while (IsWanted && !session.IsLost)
        {
            bool waits = AnyoneWaits || mayBeFree;
            long used = session.Fence.Value;
            long askedAt = Loop.Time.GetTimestamp();
            FencedResult commit;
            try
            {
                Transaction transaction = waits ? EnterLast(session) : EnterIfFree(session);
                commit = session.Fence.Judge(await Service.Store.CommitAsync(transaction), used);
            }
            catch (InvalidStoreRequestException e)
            {
                Refused(e);
                return null;
            }
            catch (StoreException e)
            {
                commit = new FencedResult(await session.Fence.JudgeAsync(e, used));
            }

            switch (commit.Outcome)
            {
                case FencedOutcome.Committed:
                    CreateRevision = commit.Result!.Revision;
                    if (waits)
                        return OnEntered(commit.Result.Results);
                    Ticket?.FoundRoom(Capacity, areAll: true);
                    return Entered.AsOwner;

                case FencedOutcome.Refused when waits:
                    throw new InvalidOperationException(
                        $"An entry in the queue of {Key} that was never entered exists."
                    );

                case FencedOutcome.Refused:
                    OperationResult[] reads = commit.Result!.Results[1..];
                    if (OnNotEntered(reads) is not { } blocker)
                    {
                        mayBeFree = true;
                        break;
                    }

                    LockRivals rivals = new(blocker, reads);
                    AnswerBusy(rivals, askedAt);
                    Ticket?.FoundFull(rivals);
                    break;

                case FencedOutcome.NoQuorum:
                    await WakeUp.WaitAsync(backoff.Next());
                    break;

                case FencedOutcome.Settled:
                    if (await ReadPlaceAsync(session) is not { } seen)
                        return null;
                    if (seen.Results[0].First is not { } own)
                        break;
                    CreateRevision = own.CreateRevision;
                    return await OnRecoveredAsync(session);

                case FencedOutcome.FenceMoved:
                    break;

                case FencedOutcome.SessionOver:
                    return null;
            }
        }

        return null;
    }

    /// <summary>
    /// Removes the entries from the store, and retries until that is certain. The delete has no condition. The slot
    /// is not given again while a copy of the delete may be on its way, so a copy can remove this entry only. (A plain
    /// delete costs etcd two thirds of a transaction with a condition.)
    /// </summary>
    /// <param name="session">The session of the entries.</param>
    /// <param name="firstTry">Completed when the caller of the release need not wait any longer, or null.</param>
    /// <param name="trace">The activity of the release, or null.</param>
    private async ValueTask RemoveAsync(Session session, LoopCompletion<bool>? firstTry, Activity? trace = null)
    {
        RetryBackoff backoff = new(Loop.Random);
        bool mayComeLate = false;
        TransactionResult? result = null;
        long begunAt = Loop.Time.GetTimestamp();
        for (int attempt = 0; !session.IsLost && Withdrawal != Withdrawal.Done; attempt++)
        {
            try
            {
                result = await Service.Store.CommitAsync(NewRemoval(firstTry, trace));
                break;
            }
            catch (StoreException e) when (StoreErrors.MayPass(e))
            {
                mayComeLate |= e is OutcomeUnknownException;
                BecomeLeftover();
                // If the connection broke this early, the caller can wait for another attempt.
                bool isEarly = attempt == 0 && Loop.Time.GetElapsedTime(begunAt) < Service.QuorumTimeout / 4;
                if (isEarly && e is OutcomeUnknownException)
                    continue;
                firstTry?.TrySetResult(false);
                await WakeUp.WaitAsync(backoff.Next());
            }
        }

        ReturnSlots(mayComeLate);
        OnRemoved(result);
        firstTry?.TrySetResult(true);
    }

    private async ValueTask<bool> AnswerTriesAsync()
    {
        MustAnswerTries = false;
        Withdrawal = await LockWithdrawal.RunAsync(this, Service.Store, WakeUp);
        return true;
    }

    private void BecomeOwner(Session session)
    {
        Invariants.Assert(Withdrawal == Withdrawal.None);
        Grant(session);
        Ticket?.Granted();
        LeaveTries();
        if (Loop.Time.GetElapsedTime(EnteredAt) >= RecordedWait)
            RecordOwnership(NewRecord() with { AcquiredAtMs = Loop.Time.GetUtcNow().ToUnixTimeMilliseconds() });
    }

    /// <returns>False when no request waits any more, or the session is lost.</returns>
    private async ValueTask<bool> WaitForAdmissionAsync()
    {
        bool isAdmitted = await Service.Admission.WaitAsync(WakeUp, this, static a => a.IsWanted && !a.IsLost);
        foreach (LockRequest request in Requests)
            request.OnAdmitted();
        return isAdmitted;
    }

    private void LeaveTries()
    {
        Ticket?.Leave();
        Ticket = null;
    }
}
