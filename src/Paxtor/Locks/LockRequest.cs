using System.Diagnostics;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>One request for a lock. <see cref="Answer"/> or <see cref="Fail"/> completes it, once.</summary>
internal abstract class LockRequest(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey key,
    LockOptions options
) : TimedLockRequest(service)
{
    private readonly LockKey key = key;

    /// <summary>The explicit owner. Null when the request is an owner of its own.</summary>
    public LockOwnerState? Owner => owner;

    public Pid Pid => pid;

    /// <summary>The key of the lock. With several locks, a list of their keys.</summary>
    public LockKey Key => key;

    /// <summary>The keys, if there are several locks.</summary>
    public LockKey[]? Several { get; init; }

    public ReadOnlySpan<LockKey> Keys => Several ?? new ReadOnlySpan<LockKey>(in key);

    /// <summary>Whether it is for one lock, exclusively.</summary>
    public bool IsSimple => Several is null && Options.Mode == default;

    public LockOptions Options => options;

    /// <summary>Whether a caller waits without a limit, other than this token.</summary>
    public bool IsEndlessBut(CancellationToken token) =>
        Options is { IsStandby: false, NoQuorum: NoQuorum.Retry } && !HasTimeout && Cancellation == token;

    /// <summary>The activity of the call. Null unless a listener is registered.</summary>
    public Activity? Trace { get; set; }

    /// <summary>
    /// The lock as later requests of the caller see it. Null for processes, and for code on the loop.
    /// </summary>
    public CallerLock? CallerLock { get; private set; }

    /// <summary>The caller, if it has other locks. Otherwise null.</summary>
    public LockCall? Call { get; private set; }

    /// <summary>Whether the service counts it as waiting.</summary>
    public bool IsCounted { get; set; }

    /// <summary>The acquisition that it waits for; null before and after.</summary>
    public LockAcquisition? Acquisition { get; set; }

    internal sealed override bool IsPaced => true;

    /// <summary>Whether the caller gets null in place of a timeout, so that the holders need not be named.</summary>
    public bool IsTry { get; init; }

    protected override TimeSpan? Timeout => Options.Timeout;

    protected override bool MayBlock => Options.Block;

    protected override bool WaitsForQuorum => Options.NoQuorum == NoQuorum.Retry;

    protected override bool AwaitsStore => Acquisition is { IsWithoutQuorum: true };

    /// <summary>
    /// Finds out which locks the caller has, and adds this one. On the caller's thread, and not in an async method: the
    /// caller would not see the lock then.
    /// </summary>
    public void NoteCaller()
    {
        if (!Service.RecordsCallers)
            return;
        Pid[] others = CallerLock.OthersThan(Pid);
        if (others.Length > 0 || Owner is { IsEmpty: false })
            Call = new LockCall(others);
        if (Owner is { IsProcess: true })
            return;
        CallerLock = new CallerLock(Pid, Owner);
        CallerLock.Enter();
    }

    /// <summary>
    /// Ends the wait. If no other request shares the acquisition, the answer waits for the removal of its entry. On the
    /// loop.
    /// </summary>
    public override void Cancel() =>
        Fail(new OperationCanceledException("The wait for a lock was cancelled.", Cancellation));

    public override void OnNoQuorum()
    {
        if (Options.NoQuorum == NoQuorum.Return)
            Answer(LockResult.NoQuorum);
        else if (Options.NoQuorum == NoQuorum.Fail)
            Fail(WithoutQuorum());
    }

    /// <summary>Answers a request that does not block, because the store has shown entries that exclude it.</summary>
    public void Refuse(LockRivals rivals)
    {
        OnSeenHeld();
        try
        {
            Pid holder = LockQueueRecord.Decode(rivals.Blocker).Pid;
            if (Options.Block)
                Fail(TimedOut(Acquisition is { } refused && !IsTry ? rivals.Describe(refused, Call) : null));
            else
                Answer(LockResult.HeldBy(holder));
        }
        catch (ForeignValueException e)
        {
            Fail(e);
        }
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

    protected override void Submit() => Service.Submit(this);

    protected override void OnStoppedBlocking() => Acquisition?.AnswerTries();

    protected override void OnExpired() => Fail(TimedOut());

    protected abstract void SetResult(LockResult result);

    protected abstract void SetException(Exception error);

    private bool End()
    {
        if (!TryComplete())
            return false;
        Service.Answered(this);
        LockAcquisition? acquisition = Acquisition;
        Acquisition = null;
        acquisition?.Drop(this);
        return true;
    }

    private TimeoutException TimedOut(string? holders = null)
    {
        string late = $"The lock {VisibleText.Line(Key.ToString())} was not acquired within {Options.Timeout}";
        if (!Service.Store.HasQuorum || IsUnanswered)
        {
            string reason = StoreObstacle.Reason(Service.Store);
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
            Service.Store,
            $"There is no quorum, so the lock {Key} was not acquired. This request will not acquire it later.",
            $"The lock {Key} was not acquired. This request will not acquire it later."
        );
}

/// <summary>A request from code that runs on the loop, which awaits it there.</summary>
[OnLoop]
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

/// <summary>A request from any thread. Code that awaits its task never runs on the loop.</summary>
/// <typeparam name="T">The type of the task's result.</typeparam>
internal sealed class TaskLockRequest<T>(
    LockService service,
    LockOwnerState? owner,
    Pid pid,
    LockKey key,
    LockOptions options,
    Func<LockResult, T> convert
) : LockRequest(service, owner, pid, key, options)
{
    private readonly TaskCompletionSource<T> completion = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<T> Task => completion.Task;

    protected override void SetResult(LockResult result) => completion.SetResult(convert(result));

    protected override void SetException(Exception error)
    {
        if (error is OperationCanceledException cancelled)
            completion.SetCanceled(cancelled.CancellationToken);
        else if (!IsTry || error is not TimeoutException)
            completion.SetException(error);
        else if (error.InnerException is QuorumUnavailableException noQuorum)
            completion.SetException(noQuorum);
        else
            completion.SetResult(default!);
    }
}
