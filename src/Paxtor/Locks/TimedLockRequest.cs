using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Decides when a request for a lock or an upgrade times out. Other classes only report progress, and read
/// <see cref="Blocks"/>. A request is created on any thread, and is an item of the loop from then on.
/// </summary>
/// <remarks>
/// The timeout ends only the wait for other owners. From then on the request is a try: the store grants or refuses it.
/// It expires without that answer only if the store is silent. Time in which it queues in this node does not count.
/// </remarks>
internal abstract class TimedLockRequest(LockService service) : LoopItem
{
    private CancellationTokenRegistration registration;
    private LoopTimer? timeoutTimer;
    private LoopTimer? quorumTimer;

    /// <summary>Whether <see cref="quorumTimer"/> runs. Never with <see cref="WaitsForQuorum"/>.</summary>
    private bool expectsQuorum;

    /// <summary>Whether a quorum has ever answered that the lock is not free.</summary>
    private bool isSeenHeld;

    /// <summary>Whether a positive timeout has passed, and it only waits for an answer of the store.</summary>
    private bool isLate;

    /// <summary>The timestamp of the call.</summary>
    public long AskedAt { get; } = service.Loop.Time.GetTimestamp();

    /// <summary>Whether it waits for other owners. Not with a timeout of zero, or after its timeout.</summary>
    public bool Blocks => MayBlock && Timeout != TimeSpan.Zero && !isLate;

    /// <summary>Whether its outcome is decided. Then neither timer runs.</summary>
    public bool IsAnswered { get; private set; }

    protected LockService Service { get; } = service;

    protected CancellationToken Cancellation { get; private set; }

    protected abstract TimeSpan? Timeout { get; }

    protected bool HasTimeout => timeoutTimer is not null;

    protected virtual bool MayBlock => true;

    protected virtual bool WaitsForQuorum => true;

    /// <summary>Whether no quorum has confirmed its place in the queue, or there is none now.</summary>
    protected virtual bool AwaitsStore => false;

    /// <summary>Whether the store has never answered it.</summary>
    protected bool IsUnanswered => !isSeenHeld && AwaitsStore;

    /// <summary>How long it may wait. One that does not wait in the queue still waits for the store's answer.</summary>
    private TimeSpan Limit => Timeout == TimeSpan.Zero ? Service.QuorumTimeout : Timeout!.Value;

    private TimeSpan Silence => Service.Store.SinceQueueAdvanced;

    /// <summary>
    /// The time that counts against a request which the store has not answered yet. While it queues in this node, that
    /// is only the time in which the store has answered no other request either.
    /// </summary>
    private TimeSpan Stalled => new(Math.Min(Service.Loop.Time.GetElapsedTime(AskedAt).Ticks, Silence.Ticks));

    /// <summary>
    /// Holds back the answer to a request that has given up, for the grace period at most, until the store no longer
    /// shows the request. Otherwise the caller's next try, on any node, could be refused because of it.
    /// </summary>
    /// <returns>An action that gives the answer, unless that is done.</returns>
    public static Action Delay(EventLoop loop, Action answer)
    {
        LoopTimer? timer = null;
        timer = loop.CreateTimer(_ => Give(), null);
        timer.Arm(loop.Timeouts.LockWithdrawal);
        return Give;

        void Give()
        {
            if (timer is null)
                return;
            timer.Dispose();
            timer = null;
            answer();
        }
    }

    /// <summary>Hands the request to the loop. Thread-safe.</summary>
    public void Post(CancellationToken cancellationToken)
    {
        // Registered before the request is posted, so that only the loop uses the registration afterwards.
        Cancellation = cancellationToken;
        registration = cancellationToken.UnsafeRegister(static r => ((TimedLockRequest)r!).PostCancel(), this);
        Service.Loop.Post(this);
    }

    /// <summary>Submits the request, and starts its timeout.</summary>
    public sealed override void Run()
    {
        if (!IsAnswered)
            Submit();
        if (IsAnswered || Timeout is null || Timeout == System.Threading.Timeout.InfiniteTimeSpan)
            return;
        timeoutTimer = Service.Loop.CreateTimer(static r => ((TimedLockRequest)r!).OnTimeout(), this);
        timeoutTimer.Arm(Timeout == TimeSpan.Zero || this is LockUpgrade ? Limit : Limit - Stalled);
    }

    public abstract void Cancel();

    /// <summary>Answers a new request that would only wait to learn that the quorum is lost.</summary>
    /// <param name="lostAt">The timestamp at which the node last lost the quorum.</param>
    public bool TryEndWithoutQuorum(long lostAt)
    {
        if (
            Service.Store.HasQuorum
            || Service.Loop.Time.GetElapsedTime(lostAt) < Service.QuorumTimeout
            || Service.Store.Engine is IStorePresence { Absence: not null } // the caller may just have created it
        )
            return false;
        OnNoQuorum();
        if (!IsAnswered && Timeout == TimeSpan.Zero)
            OnExpired();
        return IsAnswered;
    }

    /// <summary>Reports that it needs an answer of the store.</summary>
    public void OnAskingStore()
    {
        // When the acquisition begins again, a timeout that already runs is not extended.
        if (WaitsForQuorum || IsAnswered || expectsQuorum)
            return;
        expectsQuorum = true;
        quorumTimer ??= Service.Loop.CreateTimer(static r => ((TimedLockRequest)r!).OnQuorumTimeout(), this);
        quorumTimer.Arm(Service.QuorumTimeout);
    }

    /// <summary>Reports that it has queued in this node until now, which restarts its timeout.</summary>
    public void OnAdmitted()
    {
        if (isSeenHeld || timeoutTimer is null)
            return;
        isLate = false;
        timeoutTimer.Arm(Limit - Stalled);
    }

    /// <summary>Reports that a quorum has answered, and that another owner holds the lock.</summary>
    public void OnSeenHeld()
    {
        expectsQuorum = false;
        isSeenHeld = true;
        quorumTimer?.Cancel();
    }

    /// <summary>Reports that there is no quorum, which answers a request that does not wait for one.</summary>
    public virtual void OnNoQuorum() { }

    protected abstract void Submit();

    /// <summary>Asks the store to grant or refuse the request now, since its timeout has passed.</summary>
    protected abstract void OnStoppedBlocking();

    /// <summary>Fails the request, since the store has not answered in time.</summary>
    protected abstract void OnExpired();

    /// <summary>Takes the right to answer the request. Returns true once.</summary>
    protected bool TryComplete()
    {
        if (IsAnswered)
            return false;
        IsAnswered = true;
        registration.Unregister();
        timeoutTimer?.Dispose();
        quorumTimer?.Dispose();
        return true;
    }

    private void OnTimeout()
    {
        Invariants.Assert(!IsAnswered);
        if (IsUnanswered && Limit > Service.QuorumTimeout && Limit > Stalled)
        {
            timeoutTimer!.Arm(Limit - Stalled);
            return;
        }

        TimeSpan left = LeftForStore();
        if (left <= TimeSpan.Zero || !Service.Store.HasQuorum)
        {
            OnExpired();
            return;
        }

        timeoutTimer!.Arm(left);
        if (Timeout == TimeSpan.Zero || isLate)
            return;
        isLate = true;
        OnStoppedBlocking();
    }

    /// <summary>How much longer the store's answer may take after the timeout.</summary>
    private TimeSpan LeftForStore()
    {
        (TimeSpan quorum, TimeSpan grace) = (Service.QuorumTimeout, Service.Loop.Timeouts.LockWithdrawal);
        // An upgrade reports no answers of the store, so it gets the longer of the two limits below.
        if (this is LockUpgrade)
            return Blocks ? new(Math.Max((quorum - Limit).Ticks, grace.Ticks)) : quorum - Silence;
        // The node notices a lost quorum only after a while. So a short timeout lasts until one must have answered.
        if (Timeout == TimeSpan.Zero || IsUnanswered)
            return quorum - Stalled;
        return isLate ? grace - Silence : grace;
    }

    private void OnQuorumTimeout()
    {
        Invariants.Assert(expectsQuorum && !IsAnswered);
        TimeSpan left = Service.QuorumTimeout - Silence;
        expectsQuorum = left > TimeSpan.Zero && Service.Store.HasQuorum;
        if (expectsQuorum)
            quorumTimer!.Arm(left);
        else if (AwaitsStore || !Blocks)
            OnNoQuorum();
    }

    private void PostCancel()
    {
        if (IsPaced)
            Service.Loop.PostPaced(static r => r.Cancel(), this);
        else
            Service.Loop.Post(static r => r.Cancel(), this);
    }
}
