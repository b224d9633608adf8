using System.Diagnostics;
using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;

namespace Paxtor.Locks;

/// <summary>
/// One owner's acquisition of one lock, or of several at once. It puts an entry into each queue, waits for its turn,
/// holds the lock, and removes the entries. Several requests of the owner share it. On the loop, except for the members
/// of <see cref="SessionResource"/> and those that lock handles use.
/// </summary>
/// <remarks>
/// <see cref="ExclusiveAcquisition"/> is for one lock that is acquired exclusively, which is most common and must be
/// fast. <see cref="LockSetAcquisition"/> is for all others.
/// </remarks>
internal abstract class LockAcquisition : SessionResource
{
    /// <summary>
    /// An owner that waited for less than this does not record since when it has the lock: the time of its request is
    /// exact enough. So a lock that changes owners quickly costs no extra write.
    /// </summary>
    public static readonly TimeSpan RecordedWait = TimeSpan.FromSeconds(1);

    private const int MaxPooledRequests = 16;

    private static readonly List<LockRequest> NoRequests = [];

    private readonly LockService service;
    private readonly LockKey key;
    private readonly LockOwnerState? owner;
    private List<LockRequest> requests;
    private LoopAutoResetEvent? wake;
    private TwoStepCancellation? lostSource;

    /// <summary>
    /// The handle, at the first inspection after the lock was acquired replaced by a weak reference to it. So a lock
    /// that is held for a short time costs no weak reference. Null with an explicit owner, which may drop its handles.
    /// </summary>
    private object? handle;

    /// <summary>Made at the first wait, if a caller has other locks.</summary>
    private LockCallRecorder? calls;

    /// <summary>Its places in <see cref="LockLeftovers"/>, while no request needs its entries.</summary>
    private LinkedListNode<LockAcquisition?>[]? leftover;
    private DelayedAnswer? lastAnswer;
    private Phase phase = Phase.Contacting;
    private int slotsTaken;

    /// <summary>Whether a request that was granted has asked for <see cref="LockMode.Upgradeable"/>.</summary>
    private bool mayUpgrade;
    private long heldSince;
    private long enteredAt;
    private int holds;
    private int mustEndNode;
    private volatile bool notifiedLost;
    private volatile bool released;
    private volatile bool revoked;

    protected LockAcquisition(LockService service, LockOwnerState? owner, Pid pid, LockKey key)
    {
        this.service = service;
        this.owner = owner;
        Pid = pid;
        this.key = key;
        requests = service.RequestLists.Rent() ?? new(1);
        AskedAt = Loop.Time.GetTimestamp();
    }

    protected enum Phase : byte
    {
        /// <summary>No quorum has answered the last request yet.</summary>
        Contacting,

        /// <summary>Its entry is in the queue, and another one stands before it.</summary>
        Waiting,

        /// <summary>It is the owner.</summary>
        Held,

        /// <summary>
        /// No request waits for it any more, and no handle holds the lock. Its entry is being removed from the store.
        /// </summary>
        Ending,
    }

    public EventLoop Loop => service.Loop;

    public LockService Service => service;

    /// <summary>The key of the lock. With several locks, a list of their keys.</summary>
    public LockKey Key => key;

    /// <summary>The keys of all its locks.</summary>
    public virtual ReadOnlySpan<LockKey> Keys => new(in key);

    /// <summary>The mode in which it holds its locks, or will.</summary>
    public abstract LockMode Mode { get; }

    public Pid Pid { get; }

    /// <summary>The timestamp of its first request.</summary>
    public long AskedAt { get; }

    /// <summary>The session that its entry is, or was, attached to.</summary>
    public Session? Session { get; private set; }

    /// <summary>The condition that its entry is in the queue. See <see cref="LockHold.Fence"/>.</summary>
    public abstract Compare Fence { get; }

    /// <summary>The fencing token, once the lock is held.</summary>
    public long Token { get; private set; }

    /// <summary>Its node in the service's list of acquisitions.</summary>
    public LinkedListNode<LockAcquisition> Listed => field ??= new(this);

    /// <summary>
    /// Whether it has waited for a while, and its caller has other locks. So it can be in a deadlock.
    /// </summary>
    public bool HasCall => calls?.Call is not null;

    /// <summary>Finds out who calls to upgrade the lock. On the caller's thread.</summary>
    public LockCall? FindCall() => service.RecordsCallers ? new LockCall(CallerLock.OthersThan(Pid)) : null;

    /// <summary>Whether its long wait is already logged, or must not be.</summary>
    public bool IsSlowLogged { get; set; }

    /// <summary>See <see cref="LockOptions.IsStandby"/>.</summary>
    public bool IsStandby { get; set; }

    /// <summary>
    /// Whether the lock is held as far as the loop knows. The session may have ended: see <see cref="IsHeldNow"/>.
    /// </summary>
    public bool IsHeld => phase == Phase.Held;

    /// <summary>Whether its entries are in their queues, and others stand before them.</summary>
    public bool IsWaiting => phase == Phase.Waiting;

    /// <summary>Whether it does not have the lock yet, and tries to get it.</summary>
    public bool IsPending => phase is Phase.Contacting or Phase.Waiting;

    /// <summary>Whether no quorum has answered yet, or there is none now.</summary>
    public bool IsWithoutQuorum => phase == Phase.Contacting || !HasQuorum;

    /// <summary>Whether it has requests, and all of them end by themselves if the lock is not free.</summary>
    public bool CanBeRefused =>
        IsWanted && requests.TrueForAll(static r => !r.Blocks || r.Options.Timeout.GetValueOrDefault() > TimeSpan.Zero);

    /// <summary>See <see cref="Paxtor.Store.AdmittingStore.SinceQueueAdvanced"/>.</summary>
    public TimeSpan SinceQueueAdvanced => service.Store.SinceQueueAdvanced;

    public bool HasQuorum => service.Store.HasQuorum;

    public ICoordinationStore Engine => service.Store.Engine;

    /// <summary>Whether the lock is held now, by the clock. Thread-safe.</summary>
    public bool IsHeldNow => !IsReleased && !notifiedLost && Session is { IsValid: true };

    /// <summary>Whether its session is lost, so that its entry need not be removed. Thread-safe.</summary>
    public bool IsLost => Session is { IsLost: true };

    /// <summary>Whether the lock was released, and not lost. Thread-safe.</summary>
    public bool IsReleased => released || owner is { IsDisposed: true };

    /// <summary>Whether an operator has released the lock. Thread-safe.</summary>
    public bool IsRevoked => revoked;

    /// <inheritdoc/>
    public override bool MustEndNode => Volatile.Read(ref mustEndNode) > 0 && !IsReleased;

    /// <inheritdoc/>
    public override bool HasBusyHandler => owner is { IsProcess: true } && MustEndNode;

    /// <summary>
    /// Cancelled when the lock is lost. Created on first use, since most owners never use it. Thread-safe.
    /// </summary>
    public CancellationToken Lost
    {
        get
        {
            lock (service.LostGate)
            {
                if (notifiedLost)
                    return new CancellationToken(canceled: true);
                lostSource ??= new TwoStepCancellation();
                return lostSource.Token;
            }
        }
    }

    /// <inheritdoc/>
    public override bool MarkLost()
    {
        // The session may be lost while an operator releases the lock.
        if (!notifiedLost)
            LockMetrics.Lost();
        return CancelLost();
    }

    /// <inheritdoc/>
    public override void RunLostCallbacks()
    {
        try
        {
            lostSource?.RunCallbacks();
        }
        catch (AggregateException e)
        {
            SessionLogMessages.CallbackFailed(service.Log, e, Key);
        }
    }

    /// <summary>Makes the exception for an owner that does not hold the lock any more. Thread-safe.</summary>
    public LockLostException MakeLost() =>
        revoked ? LockLostException.Revoked(Key, Token) : new LockLostException(Key, Token, IsReleased);

    /// <summary>Adds a request that shares this acquisition.</summary>
    public void Join(LockRequest request)
    {
        request.Acquisition = this;
        switch (phase)
        {
            case Phase.Held:
                Give(request);
                break;
            case Phase.Contacting:
                requests.Add(request);
                request.ExpectQuorum();
                wake?.Set();
                break;
            case Phase.Waiting:
                requests.Add(request);
                if (!service.Store.HasQuorum || !request.Blocks)
                    request.ExpectQuorum();
                if (!request.Blocks)
                    AnswerTries();
                break;
            default:
                throw new InvalidOperationException("A request joined an acquisition that ends.");
        }
    }

    /// <summary>
    /// Removes a request that was answered. With the last one the acquisition ends, unless it holds the lock.
    /// </summary>
    public void Drop(LockRequest request)
    {
        if (!requests.Remove(request) || phase is Phase.Held or Phase.Ending)
            return;
        if (requests.Count == 0)
        {
            End();
            BecomeLeftover();
        }

        wake?.Set();
    }

    /// <summary>Gives the answer to its last request when its entries are removed, or cannot be at present.</summary>
    public void AfterLeaving(Action answer)
    {
        if (phase == Phase.Ending && leftover is not null && HasQuorum && !IsLost)
            lastAnswer = new DelayedAnswer(Loop, answer);
        else
            answer();
    }

    /// <summary>Has the requests answered that do not wait, or wait no longer.</summary>
    public void AnswerTries()
    {
        MustAnswerTries = true;
        wake?.Set();
    }

    /// <summary>Ends its present pause, because a session is established or the quorum is back.</summary>
    public void Wake() => wake?.Set();

    /// <summary>
    /// Answers the requests that do not wait in the queue with the owner that the store has named. Requests that are
    /// newer than the question need another answer: the owner may have released the lock before they were made.
    /// </summary>
    /// <param name="rivals">The answer of the store.</param>
    /// <param name="askedAt">The timestamp of the question.</param>
    public void AnswerBusy(LockRivals rivals, long askedAt)
    {
        foreach (LockRequest request in requests.ToArray())
        {
            if (!request.Blocks && request.AskedAt <= askedAt)
                rivals.Refuse(request);
        }
    }

    /// <summary>Answers the requests that do not wait for a quorum, because it was lost.</summary>
    public void QuorumLost()
    {
        lastAnswer?.Give();
        if (phase == Phase.Waiting)
        {
            foreach (LockRequest request in requests.ToArray())
                request.NoQuorumNow();
        }
    }

    /// <summary>
    /// Called when a session is lost and its owners are notified. An acquisition that holds the lock by this session
    /// ends; one that waits begins again.
    /// </summary>
    public void SessionLost(Session session)
    {
        if (!ReferenceEquals(Session, session))
            return;
        if (phase == Phase.Held)
        {
            RecordHeld();
            End();
            service.Remove(this);
            ReturnSlots(mayComeLate: false);
        }

        wake?.Set();
    }

    /// <summary>
    /// Releases one hold. With the last one, the lock counts as released on this node at once. Then the entry is
    /// removed from the store.
    /// </summary>
    /// <returns>
    /// Completes when all later requests will find the entry removed, or when the store has not answered and the
    /// removal goes on in the background.
    /// </returns>
    public ValueTask ReleaseAsync(LockHold hold)
    {
        if (hold.IsEnded)
            return ValueTask.CompletedTask;
        hold.IsEnded = true;
        if (--holds > 0 || phase != Phase.Held)
            return ValueTask.CompletedTask;
        RecordHeld();
        released = true;
        End();
        service.Remove(this);
        Session session = Session!;
        session.Detach(this);
        if (session.IsLost)
        {
            ReturnSlots(mayComeLate: false);
            return ValueTask.CompletedTask;
        }

        PassOn();
        LoopCompletion<bool> firstTry = service.Transactions.RentOrdered();
        LoopTasks.Run(Loop, RemoveAsync(session, firstTry, hold.Trace));
        return new ValueTask(firstTry, 0);
    }

    /// <summary>Fails the requests that wait. A lock that is held stays so until its session ends.</summary>
    /// <param name="makeError">Makes the error of one request, from the pid of the owner.</param>
    public void Abandon(Func<Pid, Exception> makeError)
    {
        lastAnswer?.Give();
        foreach (LockRequest request in requests.ToArray())
            request.Fail(makeError(Pid));
    }

    /// <summary>Fails the requests that wait, and releases the lock, because the owner is disposed.</summary>
    /// <param name="makeError">Makes the error of one request, from the pid of the owner.</param>
    public ValueTask CloseAsync(Func<Pid, Exception> makeError)
    {
        Abandon(makeError);
        if (phase != Phase.Held)
        {
            LoopCompletion<bool> left = new(Loop);
            AfterLeaving(() => left.TrySetResult(true));
            return new ValueTask(left, 0);
        }

        holds = 1;
        return ReleaseAsync(new LockHold(this, mustEndNode: false));
    }

    /// <summary>
    /// Finds the token of its entries. An acquisition that waits has one too: it is that of the lock, when it gets it.
    /// </summary>
    /// <returns>Null if it has no entry in the queue, as far as this node knows.</returns>
    public long? FindToken() =>
        phase != Phase.Ending && CreateRevision != 0 && Session is { } session
            ? session.TokenBase + CreateRevision
            : null;

    /// <summary>
    /// Releases the lock by the command of an operator. The owner is treated as if the session were lost. Its entry
    /// stays in the queue until the owner is notified and, with <see cref="OnLost.FailFast"/>, has ended its work. So
    /// there are never two owners. An acquisition that waits fails its requests, and leaves the queue.
    /// </summary>
    public async ValueTask RevokeAsync()
    {
        if (phase != Phase.Held)
        {
            long token = FindToken() ?? 0;
            Abandon(_ => LockLostException.Removed(Key, token));
            return;
        }

        revoked = true;
        // The owner may still send transactions on the condition that it has the lock. So the next owner waits until
        // the entry is removed.
        _ = Fence;
        HoldEnded();
        await SignalLostAsync().ConfigureAwait(false);
        // If the session is lost meanwhile, the owner may still work. A release would hide that from the watchdog. Then
        // the node would not end for an owner with OnLost.FailFast, and the next owner would run beside it.
        if (phase != Phase.Held || Session!.IsLost)
            return;
        holds = 1;
        await ReleaseAsync(new LockHold(this, mustEndNode: false)).ConfigureAwait(false);
    }

    /// <summary>See <see cref="SessionManager.LoseAsync"/>.</summary>
    public ValueTask SignalLostAsync() => service.Sessions.LoseAsync(this, Session!);

    /// <summary>
    /// Returns true once when the lock can never be released, since its handle is collected. The first call for a lock
    /// only begins to watch the handle. A lock with <see cref="OnLost.FailFast"/> counts as used while the node lives.
    /// </summary>
    public bool IsHandleCollected()
    {
        if (handle is LockHold hold)
            handle = new WeakReference<LockHold>(hold);
        if (handle is not WeakReference<LockHold> watched || watched.TryGetTarget(out _) || MustEndNode)
            return false;
        handle = null;
        return true;
    }

    /// <summary>
    /// Releases a lock whose handle is collected. Code that kept only <see cref="Lost"/> still relies on the lock, so
    /// the signal comes first. Its callbacks belong to the application and must not run on the loop.
    /// </summary>
    public void ReleaseCollected() =>
        ThreadPool.UnsafeQueueUserWorkItem(
            static lost =>
            {
                if (lost.CancelLost())
                    lost.RunLostCallbacks();
                lost.Loop.Post(
                    static l => LoopTasks.Run(l.Loop, l.ReleaseAsync(new LockHold(l, mustEndNode: false))),
                    lost
                );
            },
            this,
            preferLocal: false
        );

    /// <summary>Makes the lock exclusive, and answers the request.</summary>
    public virtual void Upgrade(LockUpgrade request)
    {
        // An exclusive owner that has asked again as upgradeable has all that an upgrade gives.
        if (!mayUpgrade)
            request.Fail(
                new InvalidOperationException(
                    $"The lock {Key} was not acquired with {nameof(LockMode)}.{nameof(LockMode.Upgradeable)}, so it cannot be upgraded."
                )
            );
        else if (IsHeldNow)
            request.Succeed();
        else
            request.Fail(MakeLost());
    }

    /// <summary>Adds a reason to end the node, until <see cref="ReleaseFailFast"/>. Thread-safe.</summary>
    public void DemandFailFast() => Interlocked.Increment(ref mustEndNode);

    /// <summary>
    /// Removes one reason to end the node: a handle with <see cref="OnLost.FailFast"/> is released. Thread-safe.
    /// </summary>
    public void ReleaseFailFast() => Interlocked.Decrement(ref mustEndNode);

    /// <inheritdoc/>
    public override string ToString() => $"The lock {Key} (token {Token}, owner {Pid})";

    /// <summary>Made at the first wait, which most never need. It is set then, for all changes before.</summary>
    protected LoopAutoResetEvent WakeUp => wake ??= new LoopAutoResetEvent(Loop, startsSet: true);

    public List<LockRequest> Requests => requests;

    protected bool IsWanted => phase != Phase.Ending;

    /// <summary>Its place among the other tries of this node. Null if it is no try, or has its answer.</summary>
    protected TryLine.Ticket? Ticket { get; private set; }

    /// <summary>Whether <see cref="AnswerTriesAsync"/> is due.</summary>
    protected bool MustAnswerTries { get; private set; }

    /// <summary>What <see cref="AnswerTriesAsync"/> has done to the entries.</summary>
    protected Withdrawal Withdrawal { get; private set; }

    /// <summary>Whether a request needs the entries, and they can still get the lock.</summary>
    protected bool IsInLine => IsWanted && !IsLost && Withdrawal == Withdrawal.None;

    /// <summary>The trace of the oldest request that is not answered yet.</summary>
    protected Activity? Trace => requests.Count > 0 ? requests[0].Trace : null;

    /// <summary>Whether a request wants an answer at once.</summary>
    public bool AnyoneTries => requests.Exists(static r => !r.Blocks);

    /// <summary>Whether a request waits in the queue. Otherwise all of them want an answer at once.</summary>
    public bool AnyoneWaits
    {
        get
        {
            foreach (LockRequest request in requests)
            {
                if (request.Blocks)
                    return true;
            }

            return false;
        }
    }

    /// <summary>
    /// Runs until the lock is owned. If no request needs the acquisition any more, it ends when its entries are
    /// removed, or when the session has ended.
    /// </summary>
    [AsyncMethodBuilder(typeof(LoopMethodBuilder))]
    public async ValueTask RunAsync()
    {
        if (!service.Leftovers.IsEmpty)
            await service.Leftovers.WaitAsync(this, WakeUp).ConfigureAwait(false);
        while (IsWanted)
        {
            LeaveTries();
            if (service.Sessions.Valid is not { } session)
            {
                if (service.Sessions.Denial is { } denial)
                    Refused(denial);
                else
                    await WakeUp.WaitAsync().ConfigureAwait(false);
                continue;
            }

            Session = session;
            Ticket = AnyoneWaits ? null : TryLine.Join(this);
            while (Ticket is { IsWaiting: true } && IsWanted && !IsLost && !AnyoneWaits)
                await WakeUp.WaitAsync().ConfigureAwait(false);
            if (Ticket is { Turn: null })
                continue;
            if (!service.Admission.TryEnter() && !await WaitForAdmissionAsync().ConfigureAwait(false))
                continue;
            Withdrawal = Withdrawal.None;
            enteredAt = Loop.Time.GetTimestamp();
            Entered? found = await EnterAsync(session).ConfigureAwait(false);
            service.Admission.Leave();
            if (found == Entered.AsWaiter)
                LeaveTries();
            if (found is { } entered)
            {
                bool isTurn =
                    entered == Entered.AsOwner || (IsWanted && await WaitForTurnAsync(session).ConfigureAwait(false));
                if (isTurn && IsWanted && session.TryAttach(this))
                {
                    BecomeOwner(session);
                    return;
                }

                await RemoveAsync(session, null).ConfigureAwait(false);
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
        service.Remove(this);
    }

    /// <summary>The state of an entry that was just put into its queue.</summary>
    protected enum Entered
    {
        /// <summary>It has the lock.</summary>
        AsOwner,

        /// <summary>It may have to wait.</summary>
        AsWaiter,
    }

    /// <summary>
    /// Puts the entries into their queues. If none of the requests waits, they are put only if they get the lock at
    /// once. Otherwise these requests are answered with the present owner.
    /// </summary>
    /// <returns>Null when the store has no entry and never will, or the lease has ended.</returns>
    protected abstract ValueTask<Entered?> EnterAsync(Session session);

    /// <summary>Waits until no entry before this one excludes it. Called only while a request waits.</summary>
    /// <returns>
    /// False when no request waits any more, the session is lost, or the entry is no longer in the store.
    /// </returns>
    protected abstract ValueTask<bool> WaitForTurnAsync(Session session);

    /// <summary>Removes the entries from the store, and tries again until that is certain. Frees their slots.</summary>
    /// <param name="session">The session of the entries.</param>
    /// <param name="firstTry">Completed when the caller of the release need not wait any longer, or null.</param>
    /// <param name="trace">The activity of the release, or null.</param>
    protected abstract ValueTask RemoveAsync(Session session, LoopCompletion<bool>? firstTry, Activity? trace = null);

    /// <summary>Whether a removal lost its connection so early that the caller can wait for another attempt.</summary>
    protected bool IsCutOff(StoreException error, long sentAt) =>
        error is OutcomeUnknownException && Loop.Time.GetElapsedTime(sentAt) < service.QuorumTimeout / 4;

    /// <summary>Frees the slots. The entries are removed from the store, or will be with their session.</summary>
    /// <param name="mayComeLate">Whether a copy of their removal may still arrive.</param>
    protected abstract void ReturnSlots(bool mayComeLate);

    /// <summary>Makes the read that shows which entries before its own exclude it.</summary>
    public abstract Transaction ReadBlockers();

    /// <summary>Finds entries that together exclude it: none if its turn has come, null to read again.</summary>
    /// <param name="results">The results of <see cref="ReadBlockers"/>.</param>
    public abstract KeyValue[]? FindBlockers(OperationResult[] results);

    protected async ValueTask AnswerTriesAsync()
    {
        MustAnswerTries = false;
        Withdrawal = await LockWithdrawal.RunAsync(this, service.Store, WakeUp).ConfigureAwait(false);
    }

    /// <summary>Makes later tries of this node wait until the entries are removed, if it has any.</summary>
    protected void BecomeLeftover()
    {
        if (slotsTaken > 0)
            leftover ??= service.Leftovers.Add(Keys);
    }

    /// <summary>Begins to write a new value into the entries, which says since when the owner has the lock.</summary>
    protected abstract void RecordOwnership(LockQueueRecord owned);

    /// <summary>Called when the owner has released the lock, before the entries are removed from the store.</summary>
    protected virtual void PassOn() { }

    /// <summary>Called when the lock is released or lost. Called twice when an operator releases it.</summary>
    protected virtual void HoldEnded() { }

    /// <summary>Fails all requests, because the store refuses the entries.</summary>
    public void Refused(InvalidStoreRequestException error) =>
        Abandon(_ =>
            error is PermissionDeniedException
                ? new AccessDeniedException(error.Message)
                : new ArgumentException($"The store rejected the key {Key}: {error.Message}", error)
        );

    /// <summary>Called when entries stand before this one.</summary>
    protected void BeginToWait()
    {
        phase = Phase.Waiting;
        service.ArmInspection();
        foreach (LockRequest request in requests)
        {
            if (service.Store.HasQuorum)
                request.QuorumAnswered();
            if (!request.Blocks)
                request.ExpectQuorum();
            MustAnswerTries |= !request.Blocks;
        }

        if (calls is null && requests.Exists(static r => r.Call is not null))
            calls = new LockCallRecorder(this, service, requests);
        if (IsStandby)
            LoopTasks.Run(Loop, service.Singletons.CheckAsync(this));
    }

    /// <summary>Called before the queue is read again, or entered again.</summary>
    protected void BackToContacting()
    {
        phase = Phase.Contacting;
        foreach (LockRequest request in requests)
            request.ExpectQuorum();
    }

    /// <summary>The value of the entries while it waits.</summary>
    public LockQueueRecord NewRecord() =>
        new(Pid, (Loop.Time.GetUtcNow() - Loop.Time.GetElapsedTime(enteredAt)).ToUnixTimeMilliseconds())
        {
            Mode = Mode,
            IsStandby = IsStandby,
            Singleton = IsStandby ? service.Singletons.LabelOf(key) : null,
            CallerPids = calls?.Call?.CallerPids,
            Call = calls?.Call?.FindName(),
        };

    protected void SlotTaken()
    {
        slotsTaken++;
        owner?.SlotTaken();
    }

    protected void SlotReturned()
    {
        owner?.SlotReturned();
        if (--slotsTaken > 0 || leftover is null)
            return;
        service.Leftovers.Remove(Keys, leftover);
        leftover = null;
        lastAnswer?.Give();
    }

    /// <summary>The keys of its entries.</summary>
    public abstract StoreKey[] Entries { get; }

    /// <summary>The revision at which the entries were created.</summary>
    public abstract long CreateRevision { get; }

    /// <returns>False when no request waits any more, or the session is lost.</returns>
    private async ValueTask<bool> WaitForAdmissionAsync()
    {
        bool isAdmitted = await service
            .Admission.WaitAsync(WakeUp, this, static a => a.IsWanted && !a.IsLost)
            .ConfigureAwait(false);
        foreach (LockRequest request in requests)
            request.Admitted();
        return isAdmitted;
    }

    private void BecomeOwner(Session session)
    {
        phase = Phase.Held;
        Token = checked(session.TokenBase + CreateRevision);
        heldSince = Loop.Time.GetTimestamp();
        LockMetrics.HeldChanged(1);
        service.OnAcquired(this);
        // This does not change the list: each request is taken off its acquisition before it is answered.
        foreach (LockRequest request in requests)
            Give(request);
        calls?.Dispose();
        requests.Clear();
        if (requests.Capacity <= MaxPooledRequests)
            service.RequestLists.Return(requests);
        requests = NoRequests;
        Ticket?.Granted();
        LeaveTries();
        if (Loop.Time.GetElapsedTime(enteredAt) >= RecordedWait)
            RecordOwnership(NewRecord() with { AcquiredAtMs = Loop.Time.GetUtcNow().ToUnixTimeMilliseconds() });
    }

    private void LeaveTries()
    {
        Ticket?.Leave();
        Ticket = null;
    }

    private void Give(LockRequest request)
    {
        bool failFast = request.Options.OnLost == OnLost.FailFast;
        if (failFast)
            Interlocked.Increment(ref mustEndNode);
        holds++;
        mayUpgrade |= request.Options.Mode == LockMode.Upgradeable;
        service.Granted(request);
        request.Acquisition = null;
        LockHold hold = new(this, failFast) { Trace = request.Trace, CallerLock = request.CallerLock };
        if (owner is null)
            handle = hold;
        request.Answer(LockResult.Acquired(hold));
    }

    /// <returns>Whether the signal may have callbacks, which have not run.</returns>
    private bool CancelLost()
    {
        lock (service.LostGate)
        {
            notifiedLost = true;
            lostSource?.Mark();
            return lostSource is not null;
        }
    }

    private void End()
    {
        phase = Phase.Ending;
        calls?.Dispose();
        owner?.Remove(this);
    }

    private void RecordHeld()
    {
        HoldEnded();
        LockMetrics.HeldChanged(-1);
        LockMetrics.Held(Loop.Time.GetElapsedTime(heldSince).TotalSeconds);
    }
}
