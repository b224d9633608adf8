using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// One call of <see cref="LockHandle.UpgradeAsync"/>. It is created on any thread, submits itself as an item of the
/// loop, and is answered once there.
/// </summary>
internal sealed class LockUpgrade(LockAcquisition acquisition, TimeSpan? timeout, LockCall? call) : LoopItem
{
    private readonly TaskCompletionSource completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenRegistration registration;
    private CancellationToken cancellation;
    private LoopTimer? timer;
    private DelayedAnswer? delayed;

    /// <summary>Whether its time-out has passed, and it only waits for an answer of the store.</summary>
    private bool isLate;

    public Task Task => completion.Task;

    public LockCall? Call => call;

    /// <summary>Whether it waits for shared owners. Not with a time-out of zero, or after its time-out.</summary>
    public bool Blocks => timeout != TimeSpan.Zero && !isLate;

    public bool IsAnswered { get; private set; }

    /// <summary>
    /// Called on the loop when it is answered or stops waiting. Whoever sets it must call <see cref="Undone"/> in the
    /// end.
    /// </summary>
    public Action? OnChanged { get; set; }

    /// <summary>Hands the request to the loop. Thread-safe.</summary>
    public void Post(CancellationToken cancellationToken)
    {
        cancellation = cancellationToken;
        if (cancellationToken.CanBeCanceled)
            registration = cancellationToken.UnsafeRegister(static r => ((LockUpgrade)r!).PostCancel(), this);
        acquisition.Loop.Post(this);
    }

    /// <inheritdoc/>
    public override void Run()
    {
        if (IsAnswered)
            return;
        acquisition.Upgrade(this);
        if (IsAnswered || timeout is not { } limit || limit == Timeout.InfiniteTimeSpan)
            return;
        timer = acquisition.Loop.CreateTimer(static u => ((LockUpgrade)u!).OnTimeout(), this);
        // A request that does not wait for others still waits for the answer of the store.
        timer.Arm(limit == TimeSpan.Zero ? LockService.QuorumTimeoutOn(acquisition.Loop) : limit);
    }

    public void Succeed()
    {
        if (End())
            completion.SetResult();
    }

    public void Fail(Exception error)
    {
        if (End())
            SetError(error);
    }

    /// <summary>Fails the request, because shared owners hold the lock.</summary>
    /// <param name="readers">Their entries, or the first of them.</param>
    public void TimeOut(IReadOnlyList<KeyValue> readers) =>
        GiveUp(TimedOut(acquisition.HasQuorum ? LockRivals.DescribeReaders(acquisition, readers, call) : null));

    /// <summary>Called when the store no longer shows an upgrade that has given up, so that readers get in.</summary>
    public void Undone() => delayed?.Give();

    private void GiveUp(Exception error)
    {
        if (OnChanged is null || !acquisition.HasQuorum)
            Fail(error);
        else if (End())
            delayed = new DelayedAnswer(acquisition.Loop, () => SetError(error));
    }

    private void SetError(Exception error)
    {
        if (error is OperationCanceledException)
            completion.SetCanceled(cancellation);
        else
            completion.SetException(error);
    }

    /// <param name="readers">The text that names the readers. Null if there is no quorum.</param>
    private TimeoutException TimedOut(string? readers) =>
        new(
            $"The lock {VisibleText.Line(acquisition.Key.ToString())} was not upgraded within {timeout}"
                + (readers is null ? $": {StoreObstacle.Reason(acquisition.Engine)}." : $". {readers}")
                + " The lock is still held in its previous mode.",
            readers is not null
                ? null
                : StoreObstacle.Error(
                    acquisition.Engine,
                    $"There is no quorum to upgrade the lock {acquisition.Key}.",
                    $"The lock {acquisition.Key} was not upgraded."
                )
        );

    /// <summary>The time-out limits the wait for shared owners, not the round trip that finds none.</summary>
    private void OnTimeout()
    {
        // During a burst, its write may still queue in this node.
        TimeSpan queued = LockService.QuorumTimeoutOn(acquisition.Loop) - acquisition.SinceQueueAdvanced;
        if (!Blocks && acquisition.HasQuorum && queued > TimeSpan.Zero)
        {
            timer!.Arm(queued);
            return;
        }

        if (!Blocks || !acquisition.HasQuorum)
        {
            Fail(TimedOut(readers: null));
            return;
        }

        isLate = true;
        TimeSpan left = LockService.QuorumTimeoutOn(acquisition.Loop) - timeout!.Value;
        TimeSpan least = DelayedAnswer.LimitOn(acquisition.Loop);
        timer!.Arm(left > least ? left : least);
        OnChanged?.Invoke();
    }

    private void PostCancel() =>
        acquisition.Loop.Post(static u => u.GiveUp(new OperationCanceledException(u.cancellation)), this);

    private bool End()
    {
        if (IsAnswered)
            return false;
        IsAnswered = true;
        registration.Unregister();
        timer?.Dispose();
        OnChanged?.Invoke();
        return true;
    }
}
