using Paxtor.Coordination;
using Paxtor.Foundation.Text;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>One call of <see cref="LockHandle.UpgradeAsync"/>.</summary>
internal sealed class LockUpgrade(LockAcquisition acquisition, TimeSpan? timeout, LockCall? call)
    : TimedLockRequest(acquisition.Service)
{
    private readonly TaskCompletionSource completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Action? delayed;

    public Task Task => completion.Task;

    public LockCall? Call => call;

    /// <summary>
    /// Called on the loop when it is answered or stops waiting. Whoever sets it must call <see cref="Undone"/> in the
    /// end.
    /// </summary>
    public Action? OnChanged { get; set; }

    protected override TimeSpan? Timeout => timeout;

    public override void Cancel() => GiveUp(new OperationCanceledException(Cancellation));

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
    public void Undone() => delayed?.Invoke();

    protected override void Submit() => acquisition.Upgrade(this);

    protected override void OnStoppedBlocking() => OnChanged?.Invoke();

    protected override void OnExpired() => Fail(TimedOut(readers: null));

    private void GiveUp(Exception error)
    {
        if (OnChanged is null || !acquisition.HasQuorum)
            Fail(error);
        else if (End())
            delayed = Delay(acquisition.Loop, () => SetError(error));
    }

    private void SetError(Exception error)
    {
        if (error is OperationCanceledException)
            completion.SetCanceled(Cancellation);
        else
            completion.SetException(error);
    }

    /// <param name="readers">The text that names the readers. Null if there is no quorum.</param>
    private TimeoutException TimedOut(string? readers) =>
        new(
            $"The lock {VisibleText.Line(acquisition.Key.ToString())} was not upgraded within {timeout}"
                + (readers is null ? $": {StoreObstacle.Reason(Service.Store)}." : $". {readers}")
                + " The lock is still held in its previous mode.",
            readers is not null
                ? null
                : StoreObstacle.Error(
                    Service.Store,
                    $"There is no quorum to upgrade the lock {acquisition.Key}.",
                    $"The lock {acquisition.Key} was not upgraded."
                )
        );

    private bool End()
    {
        if (!TryComplete())
            return false;
        OnChanged?.Invoke();
        return true;
    }
}
