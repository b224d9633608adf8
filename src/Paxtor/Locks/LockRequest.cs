using System.Diagnostics;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// One request for a lock. It is created on any thread, submits itself as an item of the loop, and is answered once
/// there.
/// </summary>
internal abstract class LockRequest : LoopItem
{
    private readonly LockService service;
    private readonly LockKey key;
    private CancellationTokenRegistration registration;
    private CancellationToken cancellation;
    private LoopTimer? timeoutTimer;
    private LoopTimer? quorumTimer;

    /// <summary>Whether <see cref="quorumTimer"/> runs.</summary>
    private bool expectsQuorum;

    /// <summary>Whether a quorum has ever answered that the lock is not free.</summary>
    private bool isSeenHeld;

    /// <summary>Whether its time-out has passed, and it only waits for an answer of the store.</summary>
    private bool isLate;

    protected LockRequest(LockService service, LockOwnerState? owner, Pid pid, LockKey key, LockOptions options)
    {
        this.service = service;
        Owner = owner;
        Pid = pid;
        this.key = key;
        Options = options;
        AskedAt = service.Loop.Time.GetTimestamp();
    }

    /// <summary>The explicit owner. Null when the request is an owner of its own.</summary>
    public LockOwnerState? Owner { get; }

    public Pid Pid { get; }

    /// <summary>The key of the lock. With several locks, a list of their keys.</summary>
    public LockKey Key => key;

    /// <summary>The keys, if there are several locks.</summary>
    public LockKey[]? Several { get; init; }

    public ReadOnlySpan<LockKey> Keys => Several ?? new ReadOnlySpan<LockKey>(in key);

    /// <summary>Whether it is for one lock, exclusively.</summary>
    public bool IsSimple => Several is null && Options.Mode == default;

    public LockOptions Options { get; }

    /// <summary>Whether a caller waits without a limit, other than this token.</summary>
    public bool IsEndlessBut(CancellationToken token) =>
        Options is { IsStandby: false, NoQuorum: NoQuorum.Retry } && timeoutTimer is null && cancellation == token;

    /// <summary>The timestamp of the call.</summary>
    public long AskedAt { get; }

    /// <summary>Whether it waits in the queue. It does not with a time-out of zero, or after its time-out.</summary>
    public bool Blocks => Options.Block && Options.Timeout != TimeSpan.Zero && !isLate;

    /// <summary>The activity of the call. Null unless a listener is registered.</summary>
    public Activity? Trace { get; set; }

    /// <summary>
    /// The lock as later requests of the caller see it. Null for processes, and for code on the loop.
    /// </summary>
    public CallerLock? CallerLock { get; private set; }

    /// <summary>The caller, if it has other locks. Otherwise null.</summary>
    public LockCall? Call { get; private set; }

    public bool IsAnswered { get; private set; }

    /// <summary>Whether the service counts it as waiting.</summary>
    public bool IsCounted { get; set; }

    /// <summary>The acquisition that it waits for; null before and after.</summary>
    public LockAcquisition? Acquisition { get; set; }

    internal sealed override bool IsPaced => true;

    /// <summary>Whether the caller may see the message of a time-out, so that it is worth naming the holders.</summary>
    protected virtual bool IsExplained => true;

    /// <summary>How long it may wait. One that does not wait in the queue still waits for the store's answer.</summary>
    private TimeSpan Limit => Options.Timeout == TimeSpan.Zero ? service.QuorumTimeout : Options.Timeout!.Value;

    /// <summary>
    /// The time that counts against a request which the store has not answered yet. While it queues in this node, that
    /// is only the time in which the store has answered no other request either.
    /// </summary>
    private TimeSpan Stalled =>
        TimeSpan.FromTicks(
            Math.Min(service.Loop.Time.GetElapsedTime(AskedAt).Ticks, service.Store.SinceQueueAdvanced.Ticks)
        );

    /// <summary>
    /// Finds out which locks the caller has, and adds this one. On the caller's thread, and not in an async method: the
    /// caller would not see the lock then.
    /// </summary>
    public void NoteCaller()
    {
        if (!service.RecordsCallers)
            return;
        Pid[] others = CallerLock.OthersThan(Pid);
        if (others.Length > 0 || Owner is { IsEmpty: false })
            Call = new LockCall(others);
        if (Owner is { IsProcess: true })
            return;
        CallerLock = new CallerLock(Pid, Owner);
        CallerLock.Enter();
    }

    /// <summary>Hands the request to the loop. Thread-safe.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    public void Post(CancellationToken cancellationToken)
    {
        // Registered before the request is posted, so that only the loop uses the registration afterwards.
        cancellation = cancellationToken;
        if (cancellationToken.CanBeCanceled)
            registration = cancellationToken.UnsafeRegister(static r => ((LockRequest)r!).PostCancel(), this);
        service.Loop.Post(this);
    }

    /// <summary>Submits the request; on the loop.</summary>
    public sealed override void Run()
    {
        if (IsAnswered)
            return;
        service.Submit(this);
        if (!IsAnswered && Options.Timeout is { } timeout && timeout != Timeout.InfiniteTimeSpan)
            ArmDeadline();
    }

    /// <summary>
    /// Ends the wait. If no other request shares the acquisition, the answer waits for the removal of its entry. On the
    /// loop.
    /// </summary>
    public void Cancel() => Fail(new OperationCanceledException("The wait for a lock was cancelled.", cancellation));

    /// <summary>Sets a time limit for the answer of a quorum, if the request does not wait for one.</summary>
    public void ExpectQuorum()
    {
        // When the acquisition begins again, a time-out that already runs is not extended.
        if (Options.NoQuorum == NoQuorum.Retry || IsAnswered || expectsQuorum)
            return;
        expectsQuorum = true;
        quorumTimer ??= service.Loop.CreateTimer(static r => ((LockRequest)r!).OnQuorumTimeout(), this);
        quorumTimer.Arm(service.QuorumTimeout);
    }

    /// <summary>Starts its time-out anew, because it has queued in this node until now.</summary>
    public void Admitted()
    {
        if (isSeenHeld || timeoutTimer is null)
            return;
        isLate = false;
        timeoutTimer.Arm(Limit - Stalled);
    }

    /// <summary>Records that a quorum has answered, and that another owner holds the lock.</summary>
    public void QuorumAnswered()
    {
        expectsQuorum = false;
        isSeenHeld = true;
        quorumTimer?.Cancel();
    }

    /// <summary>Answers the request if it does not wait for a quorum, because there is none.</summary>
    public void NoQuorumNow()
    {
        if (Options.NoQuorum == NoQuorum.Return)
            Answer(LockResult.NoQuorum);
        else if (Options.NoQuorum == NoQuorum.Fail)
            Fail(WithoutQuorum());
    }

    /// <summary>Answers the request because there is no quorum, unless it waits for one.</summary>
    /// <returns>Whether it is answered.</returns>
    public bool TryEndWithoutQuorum()
    {
        NoQuorumNow();
        if (!IsAnswered && Options.Timeout == TimeSpan.Zero)
            Fail(TimedOut());
        return IsAnswered;
    }

    public void Busy(Pid holder, LockRivals rivals)
    {
        isSeenHeld = true;
        if (Options.Block)
            Fail(TimedOut(Acquisition is { } refused && IsExplained ? rivals.Describe(refused, Call) : null));
        else
            Answer(LockResult.HeldBy(holder));
    }

    public void Answer(LockResult result)
    {
        if (!End())
            return;
        LockMetrics.Answered(result.Status);
        if (result.Handle is null)
            CallerLock?.End();
        SetResult(result);
    }

    public void Fail(Exception error)
    {
        LockAcquisition? left = Acquisition;
        if (!End())
            return;
        LockMetrics.Failed(error);
        CallerLock?.End();
        if (error is OperationCanceledException && left is not null)
            left.AfterLeaving(() => SetException(error));
        else
            SetException(error);
    }

    protected abstract void SetResult(LockResult result);

    protected abstract void SetException(Exception error);

    private bool End()
    {
        if (IsAnswered)
            return false;
        IsAnswered = true;
        registration.Unregister();
        timeoutTimer?.Dispose();
        quorumTimer?.Dispose();
        service.Answered(this);
        LockAcquisition? acquisition = Acquisition;
        Acquisition = null;
        acquisition?.Drop(this);
        return true;
    }

    private void ArmDeadline()
    {
        timeoutTimer = service.Loop.CreateTimer(static r => ((LockRequest)r!).OnTimeout(), this);
        timeoutTimer.Arm(Options.Timeout == TimeSpan.Zero ? Limit : Limit - Stalled);
    }

    /// <summary>
    /// Ends the wait for other owners. From then on the request is a try: the store says whether it gets the lock or is
    /// refused. If no quorum has answered yet, it is unknown whether there is one, since the node notices its loss only
    /// after a while. So a short time-out is extended until a quorum must have answered. Time in which the request
    /// queues in this node does not count.
    /// </summary>
    private void OnTimeout()
    {
        bool isUnanswered = !isSeenHeld && Acquisition is { IsWithoutQuorum: true };
        if (isUnanswered && Limit > service.QuorumTimeout && Limit > Stalled)
        {
            timeoutTimer!.Arm(Limit - Stalled);
            return;
        }

        bool isTry = Options.Timeout == TimeSpan.Zero;
        TimeSpan left =
            isTry || isUnanswered ? service.QuorumTimeout - Stalled
            : isLate ? DelayedAnswer.LimitOn(service.Loop) - service.Store.SinceQueueAdvanced
            : DelayedAnswer.LimitOn(service.Loop);
        if (left <= TimeSpan.Zero || !service.Store.HasQuorum)
        {
            Fail(TimedOut());
            return;
        }

        timeoutTimer!.Arm(left);
        if (isTry || isLate)
            return;
        isLate = true;
        Acquisition?.AnswerTries();
    }

    private TimeoutException TimedOut(string? holders = null)
    {
        string late = $"The lock {VisibleText.Line(Key.ToString())} was not acquired within {Options.Timeout}";
        if (!service.Store.HasQuorum || (!isSeenHeld && Acquisition is { IsWithoutQuorum: true }))
        {
            string reason = StoreObstacle.Reason(service.Store);
            return new TimeoutException($"{late}: {reason}.", WithoutQuorum())
            {
                Data = { [StoreObstacle.DataKey] = reason },
            };
        }

        holders ??= LockRivals.Unknown;
        return new TimeoutException($"{late}. {holders}") { Data = { [LockRivals.DataKey] = holders } };
    }

    private QuorumUnavailableException WithoutQuorum() =>
        StoreObstacle.Error(
            service.Store,
            $"There is no quorum, so the lock {Key} was not acquired. This request will not acquire it later.",
            $"The lock {Key} was not acquired. This request will not acquire it later."
        );

    private void OnQuorumTimeout()
    {
        TimeSpan left = service.QuorumTimeout - service.Store.SinceQueueAdvanced;
        if (left > TimeSpan.Zero && service.Store.HasQuorum)
        {
            quorumTimer!.Arm(left);
            return;
        }

        expectsQuorum = false;
        if (Acquisition is not { } acquisition || acquisition.IsWithoutQuorum || !Blocks)
            NoQuorumNow();
    }

    private void PostCancel() => service.Loop.PostPaced(static r => r.Cancel(), this);
}

/// <summary>A request from code that runs on the loop, which awaits it there.</summary>
internal sealed class LoopLockRequest(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey key,
    LockOptions options
) : LockRequest(service, owner, pid, key, options)
{
    private readonly LoopCompletion<LockResult> completion = new(service.Loop);

    public ValueTask<LockResult> Task => completion.Task;

    protected override void SetResult(LockResult result) => completion.TrySetResult(result);

    protected override void SetException(Exception error) => completion.TrySetException(error);
}
