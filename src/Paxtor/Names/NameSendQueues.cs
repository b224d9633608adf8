using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Keeps the messages to a name in the order of sending while its process is being found. Each name has a send queue.
/// Without it, messages to one name could overtake one another, and later messages that find the name in the cache
/// would overtake them all. Thread-safe.
/// </summary>
internal sealed class NameSendQueues(ProcessScheduler scheduler)
{
    /// <summary>The limit for one send queue, not counting messages that are being delivered.</summary>
    private const int MaxWaiting = 100_000;

    private readonly Lock gate = new();
    private readonly Dictionary<(LockKey Key, string Class, NameRestart? Restart), SendQueue> queues = [];
    private volatile int busy;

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
            if (isNew)
            {
                queue = new SendQueue(this, key);
                queues.Add(key, queue);
                busy = queues.Count;
            }

            if (queue!.Waiting.Count >= MaxWaiting)
                throw new LimitReachedException(
                    $"{MaxWaiting} messages of this node already wait for the process of the name {spec}. This one was not sent."
                );
            queue.Waiting.Add(send);
        }

        // Not on the sender's thread or context, because other senders must not depend on it.
        if (isNew)
            scheduler.Queue(queue);
    }

    private sealed class SendQueue(NameSendQueues owner, (LockKey Key, string Class, NameRestart? Restart) key)
        : IThreadPoolWorkItem
    {
        public List<QueuedSend> Waiting { get; private set; } = [];

        public void Execute() => _ = RunAsync();

        // The awaits continue on the scheduler. In the simulator, its context ensures that.
        private async Task RunAsync()
        {
            while (Take() is { } batch)
            {
                foreach (QueuedSend send in batch)
                    await send.DeliverAsync().ConfigureAwait(OwnContext.IsCurrent);
            }
        }

        /// <summary>Takes all messages that wait. If there are none, removes the send queue and returns null.</summary>
        private List<QueuedSend>? Take()
        {
            lock (owner.gate)
            {
                List<QueuedSend> taken = Waiting;
                if (taken.Count > 0)
                {
                    Waiting = [];
                    return taken;
                }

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
    /// <summary>Delivers it, or fails it with the exception. Does not throw.</summary>
    public abstract ValueTask DeliverAsync();

    /// <summary>It was certainly not delivered. So this is not a TimeoutException, which leaves that open.</summary>
    protected override Exception TimedOut() =>
        new ProcessNotFoundException($"The name {spec} had no process for {Timeout}. The message was not handled.");
}

/// <summary>Delays a call until the messages sent before it to the same name are delivered.</summary>
/// <param name="spec">The name.</param>
internal sealed class QueuedCallTurn(NamedProcessSpec spec) : QueuedSend(spec)
{
    public ValueTask Begin(CallTimeoutSweeper sweeper, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Begin(sweeper, sweeper.ToStamps(timeout), cancellationToken);
        sweeper.Wake();
        return new ValueTask(this, Token);
    }

    public override ValueTask DeliverAsync()
    {
        TrySetResult(true);
        return ValueTask.CompletedTask;
    }
}
