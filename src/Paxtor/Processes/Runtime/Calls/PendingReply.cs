using System.Runtime.ExceptionServices;
using System.Threading.Tasks.Sources;
using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// The reply to a call, which its caller awaits. It consists of a state word, the continuation, and the time-out or
/// cancellation. One object serves many calls, one after the other. Each call has its own version, so a late time-out
/// or cancellation of an earlier call has no effect.
/// </summary>
/// <remarks>
/// The word contains the version and the <see cref="PendingReplyStatus"/>. The thread that changes it from waiting to
/// an end status has ended the call. After that, only the awaiter uses the object. A reply that timed out or was
/// cancelled is never used again, because the called process may still refer to it. Time-outs need neither a timer nor
/// a reading of the clock for each call. Instead, the sweeper records when it first sees a version waiting.
/// </remarks>
internal abstract class PendingReply : ProcessMessage, IThreadPoolWorkItem
{
    internal const int StatusBits = 3;
    private const long StatusMask = (1 << StatusBits) - 1;

    private long word;
    private Action<object?>? continuation;
    private object? continuationState;
    private object? continuationContext;
    private CallTimeoutSweeper? sweeper;
    private long seenAt;

    /// <summary>Whether the sweeper checks this object. It does not before the first call that can time out.</summary>
    private bool isSwept;

    /// <summary>The exception that ended the call. Set before the status.</summary>
    protected Exception? Error { get; private set; }

    /// <summary>
    /// The longest time for the call, in timestamps of the clock. <see cref="long.MaxValue"/> for no limit.
    /// </summary>
    public long TimeoutStamps { get; private set; } = long.MaxValue;

    public CancellationToken Cancellation { get; private set; }

    protected CancellationTokenRegistration Registration { get; private set; }

    public PendingReplyStatus Status => (PendingReplyStatus)(Volatile.Read(ref word) & StatusMask);

    public bool IsWaiting => Status is PendingReplyStatus.Waiting or PendingReplyStatus.Awaited;

    /// <summary>Whether the call timed out or was cancelled.</summary>
    public bool IsAbandoned => Status is PendingReplyStatus.TimedOut or PendingReplyStatus.Cancelled;

    /// <summary>The token of the current version, for a ValueTask.</summary>
    protected short Token => (short)(Volatile.Read(ref word) >> StatusBits);

    /// <summary>The time-out, for error messages.</summary>
    protected TimeSpan Timeout => TimeSpan.FromSeconds((double)TimeoutStamps / Scheduler.Time.TimestampFrequency);

    protected ProcessScheduler Scheduler => sweeper!.Scheduler;

    /// <summary>The loop on which the awaiter runs. Null if it runs on the scheduler.</summary>
    protected virtual EventLoop? AwaiterLoop => null;

    /// <summary>
    /// Whether the object serves only one call. Then the sweeper forgets it as soon as the call has ended.
    /// </summary>
    internal virtual bool IsUsedOnce => false;

    /// <summary>Whether it waits for a process, and so can be part of a cycle of calls.</summary>
    internal virtual bool AwaitsProcess => false;

    /// <summary>What it waits for, or null. Valid if <see cref="StillHas"/> holds afterwards.</summary>
    internal virtual WaitTarget? WaitTarget => null;

    /// <summary>The code that made the call.</summary>
    internal CallOrigin? Origin { get; private set; }

    /// <summary>The state of the continuation, for <see cref="Awaiters"/>. Null while it is not awaited.</summary>
    internal object? Awaiter => Status == PendingReplyStatus.Awaited ? continuationState : null;

    /// <summary>Whether a call has begun.</summary>
    internal static bool HasBegun(long word) => word >> StatusBits != 0;

    internal long Word => Volatile.Read(ref word);

    /// <summary>
    /// The timestamp at which the sweeper first saw the current call waiting. The time-out counts from then. 0 before.
    /// </summary>
    internal long SeenAt
    {
        get => Volatile.Read(ref seenAt);
        set => Volatile.Write(ref seenAt, value);
    }

    internal CallTimeoutSweeper? Sweeper => Volatile.Read(ref sweeper);

    /// <summary>
    /// Whether the word is unchanged, so that all that was read since belongs to its call. Without the barrier, arm64
    /// may perform those reads after this one, and see the fields of the next call.
    /// </summary>
    internal bool StillHas(long seen)
    {
        Volatile.ReadBarrier();
        return Word == seen;
    }

    internal static bool IsWaitingWord(long word) =>
        (PendingReplyStatus)(word & StatusMask) is PendingReplyStatus.Waiting or PendingReplyStatus.Awaited;

    internal static PendingReplyStatus StatusOf(long word) => (PendingReplyStatus)(word & StatusMask);

    /// <summary>
    /// Begins a call, with a new version that waits. No other thread may use the object at this point.
    /// </summary>
    /// <param name="owner">The sweeper of the node that uses the object.</param>
    /// <param name="timeoutStamps">See <see cref="TimeoutStamps"/>.</param>
    /// <param name="cancellationToken">The caller's token, not cancelled yet.</param>
    protected void Begin(CallTimeoutSweeper owner, long timeoutStamps, CancellationToken cancellationToken)
    {
        Error = null;
        TimeoutStamps = timeoutStamps;
        seenAt = 0;
        if (CallOrigin.Current is var origin && origin != Origin)
            Origin = origin;
        if (!ReferenceEquals(sweeper, owner))
        {
            isSwept = false;
            Volatile.Write(ref sweeper, owner);
        }

        if (!isSwept && (timeoutStamps != long.MaxValue || AwaitsProcess))
        {
            isSwept = true;
            owner.Add(this);
        }

        long version = (word >> StatusBits) + 1;
        Volatile.Write(ref word, (version << StatusBits) | (long)PendingReplyStatus.Waiting);
        if (cancellationToken.CanBeCanceled)
        {
            Cancellation = cancellationToken;
            Registration = cancellationToken.UnsafeRegister(static s => ((PendingReply)s!).Cancel(), this);
        }
    }

    /// <summary>Ends the call with an error, unless it has ended.</summary>
    public bool TrySetException(Exception error)
    {
        if (!IsWaiting)
            return false;
        if (TryRedirect(error))
            return true;
        Error = error;
        return TryEnd(PendingReplyStatus.Failed);
    }

    /// <summary>
    /// Hands the current call, which has failed, over to a redirect. Returns true when the redirect will end the call.
    /// </summary>
    protected virtual bool TryRedirect(Exception error) => false;

    /// <summary>Removes the time-out of the current call, unless it has just timed out.</summary>
    protected void WaitForEver() => TimeoutStamps = long.MaxValue;

    /// <summary>
    /// Ends the call after the result was written. When this returns true, another call may already use the object.
    /// </summary>
    /// <param name="end">The end status.</param>
    protected bool TryEnd(PendingReplyStatus end)
    {
        long seen = Volatile.Read(ref word);
        while (IsWaitingWord(seen))
        {
            long found = Interlocked.CompareExchange(ref word, (seen & ~StatusMask) | (long)end, seen);
            if (found == seen)
            {
                if (StatusOf(seen) == PendingReplyStatus.Awaited)
                    QueueContinuation();
                return true;
            }

            seen = found;
        }

        return false;
    }

    /// <summary>Ends a version of the call, because its time has passed.</summary>
    internal bool TryTimeOut(long seen, CallCycleException? cause) =>
        TryAbandon(seen, PendingReplyStatus.TimedOut, cause);

    /// <summary>Abandons a version of an awaited call as a time-out does, but with another error.</summary>
    internal bool TryBreak(long seen, CallCycleException error) =>
        StatusOf(seen) == PendingReplyStatus.Awaited && TryAbandon(seen, PendingReplyStatus.TimedOut, error);

    /// <summary>
    /// Called once, on any thread, when the call was abandoned by time-out or cancellation. Overrides can notify the
    /// callee.
    /// </summary>
    protected virtual void OnAbandoned() { }

    /// <summary>
    /// The call has ended, but its token was cancelled at the same time. That cancellation may still use the object, so
    /// it serves no other call. Overrides can release what it holds. On the awaiter's thread.
    /// </summary>
    protected virtual void OnNotReusable() { }

    protected abstract Exception TimedOut();

    /// <summary>Runs the continuation.</summary>
    public void Execute()
    {
        Action<object?> action = continuation!;
        object? state = continuationState;
        action(state);
    }

    public ValueTaskSourceStatus GetStatus(short token)
    {
        long seen = Volatile.Read(ref word);
        Check(seen, token);
        return StatusOf(seen) switch
        {
            PendingReplyStatus.Waiting or PendingReplyStatus.Awaited => ValueTaskSourceStatus.Pending,
            PendingReplyStatus.Answered => ValueTaskSourceStatus.Succeeded,
            PendingReplyStatus.Cancelled => ValueTaskSourceStatus.Canceled,
            _ => ValueTaskSourceStatus.Faulted,
        };
    }

    public void OnCompleted(Action<object?> action, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        long seen = Volatile.Read(ref word);
        Check(seen, token);
        // Storing a constant needs no write barrier.
        continuationContext = null;
        if (flags != default && ContinuationContext.Capture(flags) is { } context)
            continuationContext = context;
        continuation = action;
        continuationState = state;
        if (StatusOf(seen) == PendingReplyStatus.Awaited)
            throw new InvalidOperationException("A reply can only be awaited once.");
        if (
            StatusOf(seen) != PendingReplyStatus.Waiting
            || Interlocked.CompareExchange(ref word, seen + 1, seen) != seen
        )
            QueueContinuation();
    }

    /// <summary>Reads how the call has ended. Called by the awaiter.</summary>
    /// <returns>
    /// Whether no other thread can use the object. Then it can be used again after <see cref="Clear"/>.
    /// </returns>
    /// <exception cref="Exception">The error of the call.</exception>
    protected bool Finish(short token, out Exception? error)
    {
        long seen = Volatile.Read(ref word);
        Check(seen, token);
        switch (StatusOf(seen))
        {
            case PendingReplyStatus.Waiting or PendingReplyStatus.Awaited:
                throw new InvalidOperationException("The result was requested before the reply had arrived.");
            case PendingReplyStatus.TimedOut:
                Unregister();
                error = Error is CallCycleException { IsGuess: false }
                    ? Error
                    : CallErrors.WithCycle(TimedOut(), Error);
                return false;
            case PendingReplyStatus.Cancelled:
                error = new OperationCanceledException(Cancellation);
                return false;
            default:
                error = Error is { } failed && AwaiterLoop is null ? ExceptionChain.Open(failed) : Error;
                Volatile.Write(ref word, (seen & ~StatusMask) | (long)PendingReplyStatus.Free);
                if (Unregister())
                    return true;
                OnNotReusable();
                return false;
        }
    }

    protected void Clear()
    {
        Error = null;
        continuation = null;
        continuationState = null;
        continuationContext = null;
    }

    private void Cancel() => TryAbandon(Volatile.Read(ref word), PendingReplyStatus.Cancelled);

    private bool TryAbandon(long seen, PendingReplyStatus end, Exception? error = null)
    {
        while (IsWaitingWord(seen))
        {
            long found = Interlocked.CompareExchange(ref word, (seen & ~StatusMask) | (long)end, seen);
            if (found == seen)
            {
                if (error is not null)
                    Error = error;
                OnAbandoned();
                if (StatusOf(seen) == PendingReplyStatus.Awaited)
                    QueueContinuation();
                return true;
            }

            // The caller may have begun to await since. Any other change is an end, or another call.
            if (found >> StatusBits != seen >> StatusBits)
                return false;
            seen = found;
        }

        return false;
    }

    private bool Unregister()
    {
        if (!Cancellation.CanBeCanceled)
            return true;
        bool gone = Registration.Unregister();
        Registration = default;
        Cancellation = default;
        return gone;
    }

    private void QueueContinuation()
    {
        if (AwaiterLoop is { } loop)
            loop.Post(static r => r.Execute(), this);
        else if (continuationContext is null)
            Scheduler.Queue(this);
        else
            ContinuationContext.Post(continuationContext, this, Scheduler);
    }

    private static void Check(long seen, short token)
    {
        if ((short)(seen >> StatusBits) != token || StatusOf(seen) == PendingReplyStatus.Free)
            throw new InvalidOperationException(
                "The task of a call was awaited twice: await it once, or call AsTask() first."
            );
    }
}

/// <summary>The state of a <see cref="PendingReply"/>.</summary>
internal enum PendingReplyStatus
{
    /// <summary>Not used by a call.</summary>
    Free = 0,

    /// <summary>The caller has not awaited the reply yet.</summary>
    Waiting = 1,

    /// <summary>The continuation is set. The value must be one more than <see cref="Waiting"/>.</summary>
    Awaited = 2,

    /// <summary>The result is set.</summary>
    Answered = 3,

    /// <summary>The error is set.</summary>
    Failed = 4,

    /// <summary>The call took too long. The object is never used again.</summary>
    TimedOut = 5,

    /// <summary>The caller's token was cancelled. The object is never used again.</summary>
    Cancelled = 6,
}

/// <summary>A <see cref="PendingReply"/> with a result.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
internal abstract class PendingReply<T> : PendingReply, IValueTaskSource<T>, IValueTaskSource
{
    private T? result;

    /// <summary>
    /// Ends the call with a result, unless it has ended. When this returns true, another call may already use the
    /// object.
    /// </summary>
    /// <param name="value">The result.</param>
    public bool TrySetResult(T value)
    {
        if (!IsWaiting)
            return false;
        result = value;
        return TryEnd(PendingReplyStatus.Answered);
    }

    /// <summary>
    /// The awaiter has the result, and no other thread uses the object. Overrides can return the object to a pool.
    /// </summary>
    protected virtual void Recycle() { }

    /// <summary>
    /// Returns the result, on the awaiter's thread. The results of remote calls are read here, except for short ones of
    /// plain types.
    /// </summary>
    protected virtual T TakeResult() => result!;

    void IValueTaskSource.GetResult(short token) => GetResult(token);

    public T GetResult(short token)
    {
        bool mine = Finish(token, out Exception? error);
        try
        {
            if (error is not null)
                ExceptionDispatchInfo.Throw(error);
            return TakeResult();
        }
        finally
        {
            if (mine)
            {
                result = default;
                Clear();
                Recycle();
            }
        }
    }
}

/// <summary>A pending result that is set directly and never stands in a mailbox.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
internal class PendingResult<T> : PendingReply<T>
{
    /// <summary>Begins a wait without a timeout, for a caller that ignores the result.</summary>
    public ValueTask BeginUntimed(ProcessRuntime runtime, CancellationToken cancellationToken = default)
    {
        Begin(runtime.Sweeper, long.MaxValue, cancellationToken);
        return new ValueTask(this, Token);
    }

    protected override Exception TimedOut() => throw new InvalidOperationException("This waits for ever.");
}
