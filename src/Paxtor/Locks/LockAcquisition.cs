using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// One owner's acquisition of one lock, or of several at once. It keeps the requests of the owner that share it, and
/// answers them.
/// </summary>
/// <remarks>
/// <see cref="LockOwnership"/> takes over once the lock is held, and <see cref="LockQueueProtocol"/> talks to the
/// store. The three are one object, so that a lock costs one allocation for them.
/// </remarks>
[OnLoop]
internal abstract class LockAcquisition(LockService service, LockOwnerState? owner, Pid pid, LockKey key)
    : LockOwnership(service, owner, pid, key)
{
    /// <summary>
    /// An owner that waited for less than this does not record since when it has the lock: the time of its request is
    /// exact enough. So a lock that changes owners quickly costs no extra write.
    /// </summary>
    public static readonly TimeSpan RecordedWait = TimeSpan.FromSeconds(1);

    /// <summary>The requests without an answer. It has some exactly while it is pending.</summary>
    private readonly List<LockRequest> requests = new(1);
    private LoopAutoResetEvent? wake;

    /// <summary>Made at the first wait, if a caller has other locks.</summary>
    private LockCallRecorder? calls;

    /// <summary>Its places in <see cref="LockLeftovers"/>, while no request needs its entries.</summary>
    private LinkedListNode<LockAcquisition?>[]? leftover;

    /// <summary>Gives the answer that waits for the removal of its entries.</summary>
    private Action? lastAnswer;

    /// <summary>Whether it has a slot in each queue: from before it enters until its entries are gone.</summary>
    private bool hasSlots;

    /// <summary>Whether a request that was granted has asked for <see cref="LockMode.Upgradeable"/>.</summary>
    private bool mayUpgrade;

    /// <summary>The timestamp of its first request.</summary>
    public long AskedAt { get; } = service.Loop.Time.GetTimestamp();

    /// <summary>The revision at which its entries were created; 0 until the store has confirmed them.</summary>
    public long CreateRevision { get; protected set; }

    /// <summary>The timestamp at which it last began to enter the queues.</summary>
    protected long EnteredAt { get; set; }

    /// <summary>Its node in the service's list of acquisitions.</summary>
    public LinkedListNode<LockAcquisition> Listed => field ??= new(this);

    /// <summary>
    /// Whether it has waited for a while, and its caller has other locks. So it can be in a deadlock.
    /// </summary>
    public bool HasCall => calls?.Call is not null;

    /// <summary>Finds out who calls to upgrade the lock. On the caller's thread.</summary>
    public LockCall? FindCall() => Service.RecordsCallers ? new LockCall(CallerLock.OthersThan(Pid)) : null;

    /// <summary>Whether its long wait is already logged, or must not be.</summary>
    public bool IsSlowLogged { get; set; }

    /// <summary>See <see cref="LockOptions.IsStandby"/>.</summary>
    public bool IsStandby { get; set; }

    /// <summary>Whether its entries are in their queues, and others stand before them.</summary>
    public bool IsWaiting => State == Phase.Waiting;

    /// <summary>Whether no quorum has answered yet, or there is none now.</summary>
    public bool IsWithoutQuorum => State == Phase.Contacting || !HasQuorum;

    /// <summary>Whether it has requests, and all of them end by themselves if the lock is not free.</summary>
    public bool CanBeRefused =>
        IsWanted && requests.TrueForAll(static r => !r.Blocks || r.Options.Timeout.GetValueOrDefault() > TimeSpan.Zero);

    public bool HasQuorum => Service.Store.HasQuorum;

    /// <summary>Adds a request that shares this acquisition.</summary>
    public void Join(LockRequest request)
    {
        Invariants.Assert(IsWanted);
        if (IsHeld)
        {
            Give(request);
            return;
        }

        request.Acquisition = this;
        requests.Add(request);
        if (IsWithoutQuorum || !request.Blocks)
            request.OnAskingStore();
        if (!IsWaiting)
            Wake();
        else if (!request.Blocks)
            AnswerTries();
    }

    /// <summary>
    /// Removes a request that was answered. With the last one the acquisition ends, unless it holds the lock.
    /// </summary>
    public void Drop(LockRequest request)
    {
        if (!requests.Remove(request) || State is Phase.Held or Phase.Ending)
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
        if (State == Phase.Ending && leftover is not null && HasQuorum && !IsLost)
            lastAnswer = TimedLockRequest.Delay(Loop, answer);
        else
            answer();
    }

    /// <summary>Makes the store decide the try-acquire requests and those that have timed out.</summary>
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
                request.Refuse(rivals);
        }
    }

    /// <summary>Answers the requests that do not wait for a quorum, because it was lost.</summary>
    public void QuorumLost()
    {
        lastAnswer?.Invoke();
        if (State == Phase.Waiting)
        {
            foreach (LockRequest request in requests.ToArray())
                request.OnNoQuorum();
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
        if (State == Phase.Held)
        {
            EndOwnership();
            ReturnSlots(mayComeLate: false);
        }

        wake?.Set();
    }

    /// <summary>Fails the requests that wait. A lock that is held stays so until its session ends.</summary>
    /// <param name="makeError">Makes the error of one request, from the pid of the owner.</param>
    public void Abandon(Func<Pid, Exception> makeError)
    {
        lastAnswer?.Invoke();
        foreach (LockRequest request in requests.ToArray())
            request.Fail(makeError(Pid));
    }

    /// <summary>Fails the requests that wait, and releases the lock, because the owner is disposed.</summary>
    /// <param name="makeError">Makes the error of one request, from the pid of the owner.</param>
    public ValueTask CloseAsync(Func<Pid, Exception> makeError)
    {
        Abandon(makeError);
        if (State != Phase.Held)
        {
            LoopCompletion<bool> left = new(Loop);
            AfterLeaving(() => left.TrySetResult(true));
            return new ValueTask(left, 0);
        }

        return ReleaseAllAsync();
    }

    /// <summary>Releases the lock for an operator. If it waits, it fails its requests and leaves the queue.</summary>
    public ValueTask RevokeAsync()
    {
        if (IsHeld)
            return RevokeHeldAsync();
        long token = FindToken() ?? 0;
        Abandon(_ => LockLostException.Removed(Key, token));
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Finds the token of its entries. An acquisition that waits has one too: it is that of the lock, when it gets it.
    /// </summary>
    /// <returns>Null if it has no entry in the queue, as far as this node knows.</returns>
    public long? FindToken() =>
        State != Phase.Ending && CreateRevision != 0 && Session is { } session
            ? session.TokenBase + CreateRevision
            : null;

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

    /// <summary>Made at the first wait, which most never need. It is set then, for all changes before.</summary>
    protected LoopAutoResetEvent WakeUp => wake ??= new LoopAutoResetEvent(Loop, startsSet: true);

    public List<LockRequest> Requests => requests;

    protected bool IsWanted => State != Phase.Ending;

    /// <summary>Whether a request that does not block waits for the decision of the store.</summary>
    protected bool MustAnswerTries { get; set; }

    /// <summary>The trace of the oldest request that is not answered yet.</summary>
    protected Activity? Trace => requests.Count > 0 ? requests[0].Trace : null;

    /// <summary>Whether a request wants an answer at once.</summary>
    public bool AnyoneTries => requests.Exists(static r => !r.Blocks);

    /// <summary>Whether a request waits in the queue. Otherwise all of them want an answer at once.</summary>
    public bool AnyoneWaits => requests.Exists(static r => r.Blocks);

    /// <summary>Makes later tries of this node wait until the entries are removed, if it has any.</summary>
    protected void BecomeLeftover()
    {
        if (hasSlots)
            leftover ??= Service.Leftovers.Add(Keys);
    }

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
        State = Phase.Waiting;
        Service.ArmInspection();
        foreach (LockRequest request in requests)
        {
            if (Service.Store.HasQuorum)
                request.OnSeenHeld();
            if (!request.Blocks)
                request.OnAskingStore();
            MustAnswerTries |= !request.Blocks;
        }

        if (calls is null && requests.Exists(static r => r.Call is not null))
            calls = new LockCallRecorder(this);
    }

    /// <summary>Called before the queue is read again, or entered again.</summary>
    protected void BackToContacting()
    {
        State = Phase.Contacting;
        foreach (LockRequest request in requests)
            request.OnAskingStore();
    }

    /// <summary>The value of the entries while it waits.</summary>
    public LockQueueRecord NewRecord() =>
        new(Pid, (Loop.Time.GetUtcNow() - Loop.Time.GetElapsedTime(EnteredAt)).ToUnixTimeMilliseconds())
        {
            Mode = Mode,
            IsStandby = IsStandby,
            CallerPids = calls?.Call?.CallerPids,
            Call = calls?.Call?.FindName(),
        };

    /// <summary>The keys of its entries.</summary>
    public abstract StoreKey[] Entries { get; }

    /// <summary>Writes a new value into its entries, and retries while that is wanted.</summary>
    /// <param name="record">The value.</param>
    /// <param name="compare">Compares an entry with the create revision, so that a late copy does no harm.</param>
    /// <param name="isWanted">Asked before each attempt.</param>
    public async ValueTask RewriteAsync(
        LockQueueRecord record,
        Func<StoreKey, long, Compare> compare,
        Func<LockAcquisition, bool> isWanted
    )
    {
        byte[] value = Service.Encode(record);
        Transaction transaction = new(
            Array.ConvertAll(Entries, e => compare(e, CreateRevision)),
            Array.ConvertAll(Entries, e => Operation.Put(e, value, Session!.Lease)),
            []
        );
        try
        {
            await StoreRetry.CommitAsync(Service.Store, transaction, this, isWanted);
        }
        catch (LeaseNotFoundException)
        {
            // The session has ended, which its renewal reports. Requests that wait enter again, with this value.
        }
    }

    /// <summary>Takes a slot in each queue, and makes the keys of its entries.</summary>
    protected virtual void TakeSlots(Session session)
    {
        Invariants.Assert(!hasSlots);
        hasSlots = true;
        CreateRevision = 0;
        Owner?.SlotTaken();
    }

    /// <summary>Frees the slots. The entries are removed from the store, or will be with their session.</summary>
    /// <param name="mayComeLate">Whether a copy of their removal may still arrive.</param>
    protected virtual void ReturnSlots(bool mayComeLate)
    {
        Invariants.Assert(hasSlots && !IsHeld);
        hasSlots = false;
        Owner?.SlotReturned();
        if (leftover is null)
            return;
        Service.Leftovers.Remove(Keys, leftover);
        leftover = null;
        lastAnswer?.Invoke();
    }

    /// <summary>Takes the lock, and gives each request a handle.</summary>
    protected void Grant(Session session)
    {
        Invariants.Assert(requests.Count > 0 && hasSlots && leftover is null && CreateRevision > 0);
        BeginOwnership(checked(session.TokenBase + CreateRevision));
        Service.OnAcquired(this);
        // This does not change the list: each request is taken off its acquisition before it is answered.
        foreach (LockRequest request in requests)
            Give(request);
        calls?.Dispose();
        requests.Clear();
        requests.TrimExcess();
    }

    private void Give(LockRequest request)
    {
        bool failFast = request.Options.OnLost == OnLost.FailFast;
        mayUpgrade |= request.Options.Mode == LockMode.Upgradeable;
        Service.Granted(request);
        request.Acquisition = null;
        LockHold hold = new(this, failFast) { Trace = request.Trace, CallerLock = request.CallerLock };
        AddHold(hold, failFast);
        request.Answer(LockResult.Acquired(hold));
    }

    protected sealed override void End()
    {
        Invariants.Assert(requests.Count == 0);
        if (IsHeld)
            Service.Remove(this);
        State = Phase.Ending;
        calls?.Dispose();
        Owner?.Remove(this);
    }
}
