using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;

namespace Paxtor.Locks;

/// <summary>The handle of a lock: one hold on its acquisition.</summary>
internal sealed class LockHold(LockAcquisition acquisition, bool mustEndNode) : LockHandle
{
    private TaskCompletionSource? disposing;
    private int endsNode = mustEndNode ? 1 : 0;
    private volatile bool disposed;

    /// <summary>Whether the loop has already counted the end of this hold.</summary>
    public bool IsEnded { get; set; }

    /// <summary>
    /// The activity of the request for the lock, and later that of the release. Null unless a listener is registered.
    /// </summary>
    public Activity? Trace { get; set; }

    /// <summary>The lock as later requests of the caller see it.</summary>
    public CallerLock? CallerLock { get; init; }

    public override LockKey Key => acquisition.Key;

    public override IReadOnlyList<LockKey> Keys => acquisition.Keys.ToArray();

    public override LockMode Mode => acquisition.Mode;

    public override long Token => acquisition.Token;

    public override Pid Pid => acquisition.Pid;

    public override CancellationToken Lost => acquisition.Lost;

    /// <summary>Whether an operator has released the lock.</summary>
    public bool IsRevoked => acquisition.IsRevoked;

    /// <summary>What is attached to the session.</summary>
    public SessionResource Resource => acquisition;

    /// <summary>The session that the lock is attached to.</summary>
    public Session Session => acquisition.Session!;

    public override bool IsHeld => !disposed && acquisition.IsHeldNow;

    public override void ThrowIfLost()
    {
        if (!IsHeld)
            throw disposed ? new LockLostException(Key, Token, released: true) : acquisition.MakeLost();
    }

    /// <summary>
    /// Declares that the work under the lock has ended. From then on the node is not ended for this lock, however late
    /// the release is. Thread-safe.
    /// </summary>
    public void WaiveFailFast()
    {
        if (Interlocked.Exchange(ref endsNode, 0) != 0)
            acquisition.ReleaseFailFast();
    }

    /// <summary>
    /// Declares that work under the lock begins again. With <see cref="OnLost.FailFast"/>, the node is ended if the
    /// work goes on after a loss. Check <see cref="IsHeld"/> afterwards.
    /// </summary>
    public void DemandFailFast(OnLost onLost)
    {
        if (onLost == OnLost.FailFast && Interlocked.Exchange(ref endsNode, 1) == 0)
            acquisition.DemandFailFast();
    }

    /// <summary>
    /// A condition for transactions that only the present owner may commit, whatever the clocks say. It compares the
    /// create revision of the owner's entry in the queue: an entry that is the first stays the first until it is
    /// removed.
    /// </summary>
    public Compare Fence => acquisition.Fence;

    internal override void UseFence() => _ = acquisition.Fence;

    internal override void WarnOfGuardedWrite(string warning) =>
        acquisition.Service.GuardedWriteWarning.Log(acquisition.Service.Log, warning);

    /// <summary>Releases the hold, for code that runs on the loop.</summary>
    [OnLoop]
    public ValueTask ReleaseAsync()
    {
        MarkDisposed();
        return acquisition.ReleaseAsync(this);
    }

    public override Task UpgradeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        LockOptions.CheckTimeout(timeout);
        ThrowIfLost();
        if (cancellationToken.IsCancellationRequested)
            return Task.FromCanceled(cancellationToken);
        LockUpgrade request = new(acquisition, timeout, acquisition.FindCall());
        request.Post(cancellationToken);
        return CallerQueue.RelayAsync(acquisition.Loop, request.Task);
    }

    public override ValueTask DisposeAsync()
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref disposing, done, null) is { } earlier)
            return new ValueTask(CallerQueue.RelayAsync(acquisition.Loop, earlier.Task));
        WaiveFailFast();
        // While a listener blocks this caller, the lock is still held, and the handle says so.
        Activity? span = Spans.HasListeners ? Trace = LockSpan.Begin(this) : null;
        MarkDisposed();
        acquisition.Loop.PostPaced(static hold => hold.Finish(), this);
        // A lost lock needs no release. So the caller does not wait for the loop, which may have stopped.
        Task released = acquisition.IsLost ? Task.CompletedTask : done.Task;
        if (span is not null)
            _ = LockSpan.EndAsync(span, released);
        return new ValueTask(CallerQueue.RelayAsync(acquisition.Loop, released));
    }

    private void Finish() => LoopTasks.Run(acquisition.Loop, FinishAsync());

    [OnLoop]
    private async ValueTask FinishAsync()
    {
        await acquisition.ReleaseAsync(this);
        disposing!.SetResult();
    }

    private void MarkDisposed()
    {
        WaiveFailFast();
        CallerLock?.Leave();
        disposed = true;
    }
}
