using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Keeps the messages to a name in the order of sending while its process is being found. Each name has a send queue.
/// Without it, messages to one name could overtake one another, and later messages that find the name in the cache
/// would overtake them all. Thread-safe.
/// </summary>
internal sealed class NameSendQueues(ProcessRuntime runtime)
{
    /// <summary>The limit for one send queue, in messages. <see cref="MailboxBudget"/> limits its bytes.</summary>
    private const int MaxWaiting = 100_000;

    private readonly Lock gate = new();
    private readonly Dictionary<(LockKey Key, string Class, NameRestart? Restart), SendQueue> queues = [];
    private volatile int busy;

    public bool IsEmpty => busy == 0;

    private TimeProvider Time => runtime.Scheduler.CallTime;

    private MailboxBudget Budget => runtime.Budget;

    /// <summary>Whether a message waits in the send queue of a name. The next message must not overtake it.</summary>
    public bool IsBusy(NamedProcessSpec spec)
    {
        if (busy == 0)
            return false;
        lock (gate)
            return queues.ContainsKey((spec.Key, spec.Class, spec.Restart));
    }

    /// <summary>Adds a message or call. It is delivered after all that were added before.</summary>
    /// <exception cref="LimitReachedException">The send queue is full.</exception>
    public void Add(NamedProcessSpec spec, QueuedSend send)
    {
        var key = (spec.Key, spec.Class, spec.Restart);
        SendQueue? queue;
        bool isNew;
        lock (gate)
        {
            isNew = !queues.TryGetValue(key, out queue);
            queue ??= new SendQueue(this, key);
            if (queue.Waiting >= MaxWaiting)
                throw new LimitReachedException(
                    $"{MaxWaiting} messages from this node are already waiting for the actor {spec}. This one was not "
                        + "sent."
                );
            if (!Budget.TryAdd(queue, send, queue.Waiting, isSent: false))
                throw Budget.Full(queue, LostMessages.Describe(spec.Class, spec.Key));
            queue.Sends.Enqueue(send);
            if (isNew)
            {
                queues.Add(key, queue);
                busy = queues.Count;
            }
        }

        // Not on the sender's thread or context, because other senders must not depend on it.
        if (isNew)
            runtime.Scheduler.Queue(queue);
    }

    /// <summary>Fails all that waits, because the node stops.</summary>
    public void Close()
    {
        List<QueuedSend> left = [];
        lock (gate)
        {
            foreach (SendQueue queue in queues.Values)
            {
                if (queue.Current is { } current)
                    left.Add(current);
                left.AddRange(queue.Sends);
                queue.Sends.Clear();
            }
        }

        foreach (QueuedSend send in left)
            send.Fail(new NodeUnreachableException("This node is shutting down."));
    }

    private sealed class SendQueue(NameSendQueues owner, (LockKey Key, string Class, NameRestart? Restart) key)
        : IThreadPoolWorkItem,
            IMailbox,
            IRelay
    {
        private long bytes;

        public Queue<QueuedSend> Sends { get; } = [];

        /// <summary>The one that is being delivered.</summary>
        public QueuedSend? Current { get; private set; }

        public ref long Bytes => ref bytes;

        public int Waiting => Sends.Count;

        PendingReply? IRelay.Reply => Current;

        public void Execute() => Awaiters.Lead(RunAsync(), this);

        // The awaits continue on the scheduler. In the simulator, its context ensures that.
        private async Task RunAsync()
        {
            long progressAt = long.MinValue;
            while (Take() is { } send)
            {
                if (await send.DeliverAsync(progressAt).ConfigureAwait(OwnContext.IsCurrent))
                    progressAt = owner.Time.GetTimestamp();
                owner.Budget.Remove(this, send);
            }
        }

        /// <summary>Takes the next message. If there is none, removes the send queue and returns null.</summary>
        private QueuedSend? Take()
        {
            lock (owner.gate)
            {
                if (Sends.TryDequeue(out QueuedSend? next))
                    return Current = next;
                owner.queues.Remove(key);
                owner.busy = owner.queues.Count;
                return null;
            }
        }
    }
}

/// <summary>
/// A message or a call that waits in the send queue of a name. It is also the pending result of its delivery.
/// </summary>
/// <param name="spec">The name.</param>
internal abstract class QueuedSend(NamedProcessSpec spec) : PendingResult<bool>
{
    protected NamedProcessSpec Spec => spec;

    /// <summary>Delivers it, or fails it with the exception. Does not throw.</summary>
    /// <param name="progressAt">
    /// The timestamp at which the last message of the queue was delivered. A time-out counts from then at the earliest.
    /// </param>
    /// <returns>Whether a message was delivered.</returns>
    public abstract ValueTask<bool> DeliverAsync(long progressAt);

    /// <summary>Called when it is not delivered. Only the first call has an effect.</summary>
    public virtual void Fail(Exception error) => TrySetException(error);

    /// <summary>It was certainly not delivered. So this is not a TimeoutException, which leaves that open.</summary>
    protected override Exception TimedOut() =>
        new ProcessNotFoundException($"The actor {spec} had no activation for {Timeout}. The message was not handled.");
}

/// <summary>Delays a call until the messages sent before it to the same name are delivered.</summary>
/// <param name="spec">The name.</param>
internal sealed class QueuedCallTurn(NamedProcessSpec spec) : QueuedSend(spec)
{
    internal override bool AwaitsProcess => true;

    internal override WaitTarget WaitTarget => new() { Key = Spec.Key, NotPid = default(Pid) };

    public ValueTask Begin(CallTimeoutSweeper sweeper, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Begin(sweeper, sweeper.ToStamps(timeout), cancellationToken);
        sweeper.Wake();
        return new ValueTask(this, Token);
    }

    public override ValueTask<bool> DeliverAsync(long progressAt)
    {
        TrySetResult(true);
        return new(false);
    }
}

/// <summary>Counts the arguments of a call in the <see cref="MailboxBudget"/> until its process is found.</summary>
internal sealed class UnsentCall : ProcessMessage, IMailbox, IDisposable
{
    private readonly MailboxBudget budget;
    private long bytes;

    private UnsentCall(MailboxBudget budget, int size) => (this.budget, Size) = (budget, size);

    public override int Size { get; }

    public ref long Bytes => ref bytes;

    public int Waiting => 1;

    /// <returns>Null for a small call.</returns>
    /// <exception cref="LimitReachedException">The node is full.</exception>
    public static UnsentCall? Count(MailboxBudget budget, NamedProcessSpec spec, int size)
    {
        if (size < MailboxBudget.LargeBytes)
            return null;
        UnsentCall call = new(budget, size);
        return budget.TryAdd(call, call, 0, isSent: false)
            ? call
            : throw budget.Full(call, LostMessages.Describe(spec.Class, spec.Key));
    }

    public void Dispose() => budget.Remove(this, this);
}
