using System.Diagnostics;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;

namespace Paxtor.Locks;

/// <summary>
/// The part of a <see cref="LockAcquisition"/> that its handles and its session see: whether the lock is held, and how
/// it is released, lost or revoked.
/// </summary>
[OnLoop]
internal abstract class LockOwnership(LockService service, LockOwnerState? owner, Pid pid, LockKey key)
    : SessionResource
{
    private readonly LockKey key = key;

    /// <summary>Under <see cref="LockService.LostGate"/>. Never created after the loss.</summary>
    private TwoStepCancellation? lostSource;

    /// <summary>
    /// The handle, at the first inspection after the lock was acquired replaced by a weak reference to it. So a lock
    /// that is held for a short time costs no weak reference. Null with an explicit owner, which may drop its handles.
    /// </summary>
    private object? handle;

    private long heldSince;

    /// <summary>The handles that are not released. Positive while the lock is held.</summary>
    private int holds;

    /// <summary>The handles with <see cref="OnLost.FailFast"/> whose work has not ended.</summary>
    private int mustEndNode;

    // Any thread reads these three, and none is ever reset.
    private volatile bool notifiedLost;
    private volatile bool released;
    private volatile bool revoked;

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

    public LockService Service => service;

    public Pid Pid => pid;

    /// <summary>The explicit owner, or null.</summary>
    protected LockOwnerState? Owner => owner;

    /// <summary>Alternates between contacting and waiting. Only the end follows a hold, and it is final.</summary>
    protected Phase State
    {
        get;
        set
        {
            Invariants.Assert(IsPending || (IsHeld && value == Phase.Ending));
            field = value;
        }
    }

    public EventLoop Loop => Service.Loop;

    /// <summary>The key of the lock. With several locks, a list of their keys.</summary>
    public LockKey Key => key;

    /// <summary>The keys of all its locks.</summary>
    public virtual ReadOnlySpan<LockKey> Keys => new(in key);

    /// <summary>The mode in which it holds its locks, or will.</summary>
    public abstract LockMode Mode { get; }

    /// <summary>The session that its entry is, or was, attached to.</summary>
    public Session? Session { get; protected set; }

    /// <summary>The condition that its entry is in the queue. See <see cref="LockHold.Fence"/>.</summary>
    public abstract Compare Fence { get; }

    /// <summary>The fencing token, once the lock is held.</summary>
    public long Token { get; private set; }

    /// <summary>
    /// Whether the lock is held as far as the loop knows. The session may have ended: see <see cref="IsHeldNow"/>.
    /// </summary>
    public bool IsHeld => State == Phase.Held;

    /// <summary>Whether it does not have the lock yet, and tries to get it.</summary>
    public bool IsPending => State is Phase.Contacting or Phase.Waiting;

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
            lock (Service.LostGate)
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
            SessionLogMessages.CallbackFailed(Service.Log, e, Key);
        }
    }

    /// <summary>Makes the exception for an owner that does not hold the lock any more. Thread-safe.</summary>
    public LockLostException MakeLost() =>
        revoked ? LockLostException.Revoked(Key, Token) : new LockLostException(Key, Token, IsReleased);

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
        Invariants.Assert(holds > 0);
        return --holds > 0 ? ValueTask.CompletedTask : ReleaseAllAsync(hold.Trace);
    }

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
                lost.Loop.Post(static l => LoopTasks.Run(l.Loop, l.ReleaseAllAsync()), lost);
            },
            this,
            preferLocal: false
        );

    /// <summary>Adds a reason to end the node, until <see cref="ReleaseFailFast"/>. Thread-safe.</summary>
    public void DemandFailFast() => Interlocked.Increment(ref mustEndNode);

    /// <summary>
    /// Removes one reason to end the node: a handle with <see cref="OnLost.FailFast"/> is released. Thread-safe.
    /// </summary>
    public void ReleaseFailFast() => Interlocked.Decrement(ref mustEndNode);

    /// <inheritdoc/>
    public override string ToString() => $"The lock {Key} (token {Token}, owner {Pid})";

    /// <summary>
    /// Releases the lock by the command of an operator. The owner is treated as if the session were lost. Its entry
    /// stays in the queue until the owner is notified and, with <see cref="OnLost.FailFast"/>, has ended its work. So
    /// there are never two owners.
    /// </summary>
    protected async ValueTask RevokeHeldAsync()
    {
        revoked = true;
        // The owner may still send transactions on the condition that it has the lock. So the next owner waits until
        // the entry is removed.
        _ = Fence;
        HoldEnded();
        await Service.Sessions.LoseAsync(this, Session!);
        // If the session is lost meanwhile, the owner may still work. A release would hide that from the watchdog. Then
        // the node would not end for an owner with OnLost.FailFast, and the next owner would run beside it.
        if (!IsLost)
            await ReleaseAllAsync();
    }

    protected void BeginOwnership(long token)
    {
        State = Phase.Held;
        Token = token;
        heldSince = Loop.Time.GetTimestamp();
        LockMetrics.HeldChanged(1);
    }

    protected void AddHold(LockHold hold, bool failFast)
    {
        Invariants.Assert(IsHeld && (owner is not null || holds == 0));
        holds++;
        if (failFast)
            DemandFailFast();
        if (owner is null)
            handle = hold;
    }

    /// <summary>Releases the lock, however many handles it has. See <see cref="ReleaseAsync"/>.</summary>
    protected ValueTask ReleaseAllAsync(Activity? trace = null)
    {
        if (!IsHeld)
            return ValueTask.CompletedTask;
        released = true;
        EndOwnership();
        Session!.Detach(this);
        return LeaveQueuesAsync(trace);
    }

    protected void EndOwnership()
    {
        HoldEnded();
        LockMetrics.HeldChanged(-1);
        LockMetrics.Held(Loop.Time.GetElapsedTime(heldSince).TotalSeconds);
        End();
    }

    /// <summary>Enters the last phase.</summary>
    protected abstract void End();

    /// <summary>Removes the entries of a lock that is released. See <see cref="ReleaseAsync"/>.</summary>
    protected abstract ValueTask LeaveQueuesAsync(Activity? trace);

    /// <summary>Called when the lock is released or lost. Called twice when an operator releases it.</summary>
    protected virtual void HoldEnded() { }

    /// <returns>Whether the signal may have callbacks, which have not run.</returns>
    private bool CancelLost()
    {
        lock (Service.LostGate)
        {
            notifiedLost = true;
            lostSource?.Mark();
            return lostSource is not null;
        }
    }
}
