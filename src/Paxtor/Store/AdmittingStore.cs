using System.Threading.Tasks.Sources;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.Store;

/// <summary>
/// Admission control for the transactions of locks, names and states. The engine gets only as many at once as it
/// answers well within its request time-out. The others queue here in order, and no time-out runs for them while there
/// is a quorum.
/// </summary>
/// <remarks>
/// <para>Counter-example without it: 90,000 transactions are sent at once. Most time out with an unknown outcome, and
/// are sent again while the store still works on the first copies. The renewal of the session waits behind all of them.
/// </para>
/// <para>The session uses the engine directly, so its renewals and the rewrite of its fence never queue.</para>
/// </remarks>
[OnLoop]
internal sealed partial class AdmittingStore : ICoordinationStore
{
    /// <summary>The window with which a burst begins. 256 callers that acquire and release never queue.</summary>
    private const int InitialWindow = 512;

    private const int MaxWindow = 1024;
    private const int MinWindow = 16;

    /// <summary>The growth of the window with each answer within <see cref="TargetLatency"/>.</summary>
    private const double Growth = 0.25;

    /// <summary>The latency that a full window may have: far below the default request time-out of 1.8 s.</summary>
    private static readonly TimeSpan TargetLatency = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly ICoordinationStore engine;
    private readonly ILogger log;
    private readonly Queue<Call> queue = new();
    private double window = InitialWindow;
    private int inFlight;
    private int queuedAbove;
    private long? advancedAt;
    private long? loggedAt;

    public AdmittingStore(ICoordinationStore engine, ILogger log)
    {
        AdmissionMetrics.Queued.Add(0);
        this.engine = engine;
        this.log = log;
        Loop = engine.Loop;
    }

    public EventLoop Loop { get; }

    /// <summary>The store that gets the admitted transactions.</summary>
    public ICoordinationStore Engine => engine;

    public StoreLimits Limits => engine.Limits;

    public bool HasQuorum => engine.HasQuorum;

    /// <summary>The number of writes and the sum of their latencies, since their reader reset them.</summary>
    public (long Count, TimeSpan Sum) Latency { get; set; }

    /// <summary>The number of transactions that the engine may have at once.</summary>
    public int Window => (int)window;

    /// <summary>
    /// The time since the store last answered while requests queued in this node; the maximum value if it never has.
    /// While it is short, a request without an answer only waits for its turn.
    /// </summary>
    public TimeSpan SinceQueueAdvanced => advancedAt is { } at ? Loop.Time.GetElapsedTime(at) : TimeSpan.MaxValue;

    /// <summary>Records an answer of the store for which requests have queued elsewhere in this node.</summary>
    public void QueueAdvanced() => advancedAt = Loop.Time.GetTimestamp();

    /// <summary>Counts requests that queue in an <see cref="AdmissionGate"/> before they make a transaction.</summary>
    public void QueuedAboveChanged(int by)
    {
        queuedAbove += by;
        AdmissionMetrics.Queued.Add(by);
    }

    public ValueTask<TransactionResult> CommitAsync(Transaction transaction)
    {
        Loop.AssertCurrent();
        Call call = new(this);
        if (queue.Count > 0 || inFlight >= Window)
        {
            call.Queued = transaction;
            queue.Enqueue(call);
            AdmissionMetrics.Queued.Add(1);
        }
        else if (!call.TrySend(transaction))
        {
            return call.Outcome;
        }

        return call.Task;
    }

    public IDisposable ObserveQuorum(Action<bool> observer) => engine.ObserveQuorum(observer);

    public ValueTask<TimeSpan> GrantLeaseAsync(LeaseId lease, TimeSpan timeToLive) =>
        engine.GrantLeaseAsync(lease, timeToLive);

    public ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease) => engine.KeepAliveAsync(lease);

    public ValueTask RevokeLeaseAsync(LeaseId lease) => engine.RevokeLeaseAsync(lease);

    public IWatch Watch(WatchRequest request, IWatchObserver observer) => engine.Watch(request, observer);

    public ValueTask DisposeAsync() => engine.DisposeAsync();

    /// <summary>Frees the place of a transaction that has ended, and sends the next ones.</summary>
    /// <param name="sentAt">The timestamp at which it was sent.</param>
    /// <param name="position">The number of transactions in flight then, itself included.</param>
    /// <param name="isAnswered">Whether it has a result.</param>
    private void Ended(long sentAt, int position, bool isAnswered)
    {
        inFlight--;
        bool hasBacklog = queue.Count > 0 || queuedAbove > 0;
        if (!hasBacklog && window >= InitialWindow)
        {
            // A wider window was right for these transactions. Those of the next burst may cost the store more.
            if (inFlight == 0)
                window = InitialWindow;
            return;
        }

        long now = Loop.Time.GetTimestamp();
        TimeSpan latency = Loop.Time.GetElapsedTime(sentAt, now);
        if (isAnswered && latency <= TargetLatency)
            window = Math.Min(window + Growth, MaxWindow);
        else if (hasBacklog && latency > TargetLatency)
            Shrink(position * (TargetLatency / latency), latency, now);
        if (hasBacklog && isAnswered)
            advancedAt = now;

        // The transactions in flight end within the request time-out. So without a quorum, those that queue do too.
        bool refuses = !isAnswered && !engine.HasQuorum;
        while ((refuses || inFlight < Window) && queue.TryDequeue(out Call? next))
        {
            AdmissionMetrics.Queued.Add(-1);
            Transaction transaction = next.Queued!;
            next.Queued = null;
            if (refuses)
                next.Refuse();
            else if (!next.TrySend(transaction))
                Loop.Post(next);
        }
    }

    /// <summary>Limits the window to the number of transactions that the store answers in the target time.</summary>
    private void Shrink(double answeredInTime, TimeSpan latency, long now)
    {
        window = Math.Clamp(answeredInTime, MinWindow, window);
        if (!engine.HasQuorum || (loggedAt is { } last && Loop.Time.GetElapsedTime(last, now) < LogInterval))
            return;
        loggedAt = now;
        LogSlowedDown(log, queue.Count + queuedAbove, (long)latency.TotalMilliseconds, Window);
    }

    [LoggerMessage(
        139,
        LogLevel.Information,
        "{Queued} requests are queued on this node, and the store took {Milliseconds} ms to answer one. The node "
            + "limits concurrent requests to {Window} until the store responds faster."
    )]
    private static partial void LogSlowedDown(ILogger log, int queued, long milliseconds, int window);

    /// <summary>
    /// One transaction. Its caller continues directly after the engine's task, so a transaction that does not queue
    /// costs no item of the loop.
    /// </summary>
    private sealed class Call(AdmittingStore store) : LoopItem, IValueTaskSource<TransactionResult>
    {
        private ManualResetValueTaskSourceCore<bool> completion;
        private long sentAt;
        private int position;
        private bool isMeasured;

        /// <summary>The task of the engine.</summary>
        public ValueTask<TransactionResult> Outcome { get; private set; }

        /// <summary>The transaction, while it queues.</summary>
        public Transaction? Queued { get; set; }

        public ValueTask<TransactionResult> Task => new(this, completion.Version);

        /// <summary>A whole queue may be refused at once.</summary>
        internal override bool IsPaced => true;

        /// <summary>Gives the transaction to the engine. Returns false if it has ended at once.</summary>
        public bool TrySend(Transaction transaction)
        {
            Outcome = store.engine.CommitAsync(transaction);
            if (Outcome.IsCompleted)
                return false;
            sentAt = store.Loop.Time.GetTimestamp();
            position = ++store.inFlight;
            // Nobody waits for the commit of a release, which may therefore be delayed on purpose.
            isMeasured = transaction.Ordered is null && !transaction.IsReadOnly;
            Outcome.GetAwaiter().UnsafeOnCompleted(OnEnded);
            return true;
        }

        public void Refuse()
        {
            Outcome = ValueTask.FromException<TransactionResult>(
                new NoQuorumException("The request was not sent: there is no quorum.")
            );
            store.Loop.Post(this);
        }

        public override void Run() => completion.SetResult(true);

        public TransactionResult GetResult(short token)
        {
            completion.GetResult(token);
#pragma warning disable VSTHRD002 // The task is completed.
            return Outcome.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }

        public ValueTaskSourceStatus GetStatus(short token) =>
            completion.GetStatus(token) == ValueTaskSourceStatus.Pending ? ValueTaskSourceStatus.Pending
            : Outcome.IsCompletedSuccessfully ? ValueTaskSourceStatus.Succeeded
            : ValueTaskSourceStatus.Faulted;

        public void OnCompleted(
            Action<object?> continuation,
            object? state,
            short token,
            ValueTaskSourceOnCompletedFlags flags
        ) => completion.OnCompleted(continuation, state, token, ValueTaskSourceOnCompletedFlags.None);

        private void OnEnded()
        {
            if (isMeasured)
                store.Latency = (store.Latency.Count + 1, store.Latency.Sum + store.Loop.Time.GetElapsedTime(sentAt));
            store.Ended(sentAt, position, Outcome.IsCompletedSuccessfully);
            Run();
        }
    }
}
