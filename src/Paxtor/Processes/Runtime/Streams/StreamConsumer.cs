namespace Paxtor.Processes;

/// <summary>
/// The consuming side of a stream, from this node or another. It requests the stream when the first item is asked for,
/// allows more items as they are taken, and cancels the stream when the enumeration ends early. It keeps at most
/// <see cref="StreamProducer.Window"/> items that have arrived and were not taken.
/// </summary>
/// <typeparam name="TItem">The items.</typeparam>
internal abstract class StreamConsumer<TItem> : IAsyncEnumerator<TItem>
{
    private readonly long timeoutStamps;
    private readonly CancellationTokenSource? linked;
    private readonly CancellationToken cancellationToken;
    private readonly Lock gate = new();
    private readonly Queue<Item> items = new();
    private NextItem? waiting;
    private Exception? error;
    private bool opened;
    private CancellationTokenRegistration shutdown;

    /// <summary>Whether the producer has sent its last item.</summary>
    private volatile bool ended;

    /// <summary>Whether the consumer takes no more items. Then <see cref="items"/> is empty.</summary>
    private volatile bool closed;

    /// <summary>The credits of the items that were taken since the last grant.</summary>
    private int taken;
    private Item current;

    /// <param name="runtime">The node's runtime.</param>
    /// <param name="timeoutStamps">The longest time between two items, in timestamps of the clock.</param>
    /// <param name="ofCall">The token of the call.</param>
    /// <param name="ofEnumeration">The token of the enumeration.</param>
    protected StreamConsumer(
        ProcessRuntime runtime,
        long timeoutStamps,
        CancellationToken ofCall,
        CancellationToken ofEnumeration
    )
    {
        Runtime = runtime;
        this.timeoutStamps = timeoutStamps;
        if (ofCall.CanBeCanceled && ofEnumeration.CanBeCanceled && ofCall != ofEnumeration)
            linked = CancellationTokenSource.CreateLinkedTokenSource(ofCall, ofEnumeration);
        cancellationToken = linked?.Token ?? (ofCall.CanBeCanceled ? ofCall : ofEnumeration);
    }

    public bool IsWanted => !ended && !closed;

    public TItem Current { get; private set; } = default!;

    protected ProcessRuntime Runtime { get; }

    /// <inheritdoc cref="PendingReply.WaitTarget"/>
    protected abstract WaitTarget? WaitTarget { get; }

    public ValueTask<bool> MoveNextAsync()
    {
        if (cancellationToken.IsCancellationRequested)
        {
            Close();
            return ValueTask.FromCanceled<bool>(cancellationToken);
        }

        // Before the wait begins, so that no time-out or cancellation can interrupt it.
        if (!opened && !closed)
        {
            opened = true;
            Open();
            shutdown = Runtime.Requests?.WhenOverdue(Abort) ?? default;
        }

        int grant = 0;
        Exception? failure = null;
        lock (gate)
        {
            if (waiting is { IsWaiting: true })
                throw new InvalidOperationException(
                    "The next item of a stream was requested while the previous request was still pending."
                );
            if (items.TryDequeue(out Item next))
            {
                grant = Take(next);
            }
            else if (IsWanted)
            {
                return (waiting ??= new NextItem(this)).Wait();
            }
            else
            {
                // Like an iterator, a stream throws once and is complete afterwards.
                failure = closed ? null : error;
                closed = true;
                if (failure is null)
                    return new ValueTask<bool>(false);
            }
        }

        if (grant > 0)
            Grant(grant);
        failure = failure is null ? ReadCurrent() : ExceptionChain.Open(failure);
        return failure is null ? new ValueTask<bool>(true) : ValueTask.FromException<bool>(failure);
    }

    public ValueTask DisposeAsync()
    {
        Close();
        shutdown.Unregister();
        linked?.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Adds an item. Called on any thread, in the order of the items.</summary>
    /// <returns>False if the producer has exceeded the window.</returns>
    public bool Add(Item item)
    {
        int grant;
        lock (gate)
        {
            if (!IsWanted)
                return true;
            if (waiting is not { IsWaiting: true })
            {
                items.Enqueue(item);
                return items.Count <= StreamProducer.Window;
            }

            grant = Take(item);
            waiting.TrySetResult(true);
        }

        if (grant > 0)
            Grant(grant);
        return true;
    }

    /// <summary>Ends the stream. Called on any thread. Only the first call has an effect.</summary>
    /// <param name="cause">The error. Null when the stream is complete.</param>
    public void OnEnd(Exception? cause)
    {
        lock (gate)
        {
            if (ended)
                return;
            ended = true;
            error = cause;
            if (waiting is not { IsWaiting: true })
                return;
            closed = true;
            if (cause is null)
                waiting.TrySetResult(false);
            else
                waiting.TrySetException(cause);
        }
    }

    /// <summary>Makes the exception for an item that has not arrived in time.</summary>
    protected abstract Exception NoItem(TimeSpan timeout);

    /// <summary>Requests the stream. Called once.</summary>
    protected abstract void Open();

    /// <summary>Allows the producer to send more items.</summary>
    protected abstract void Grant(int count);

    /// <summary>Called once when the consumer stops before the end of the stream.</summary>
    protected abstract void Cancel();

    /// <summary>Returns the value of an item. On the thread that enumerates.</summary>
    /// <exception cref="PaxtorException">It cannot be read.</exception>
    protected virtual TItem Read(Item item) => item.Value;

    /// <summary>Makes an item the current one, and returns the credits to grant now. Under the lock.</summary>
    private int Take(Item item)
    {
        current = item;
        taken += item.Credits;
        int grant = taken >= StreamProducer.Window / 2 && !ended ? taken : 0;
        taken -= grant;
        return grant;
    }

    /// <summary>Sets <see cref="Current"/>, or closes the stream and returns the error.</summary>
    private PaxtorException? ReadCurrent()
    {
        try
        {
            Current = Read(current);
            current = default;
            return null;
        }
        catch (PaxtorException e)
        {
            Close();
            return e;
        }
    }

    /// <summary>It throws, since a response that merely ended would look complete.</summary>
    private void Abort()
    {
        if (!IsWanted)
            return;
        OnEnd(WebRequests.Overdue("The stream of an actor"));
        Cancel();
    }

    private void Close()
    {
        lock (gate)
        {
            if (closed)
                return;
            closed = true;
            items.Clear();
            if (ended || !opened)
                return;
        }

        Cancel();
    }

    /// <summary>An item that has arrived: its value, or the bytes to read it from.</summary>
    internal readonly record struct Item(TItem Value, int Credits, byte[]? Bytes = null);

    /// <summary>A wait for the next item.</summary>
    private sealed class NextItem(StreamConsumer<TItem> stream) : PendingResult<bool>
    {
        internal override bool AwaitsProcess => true;

        internal override WaitTarget? WaitTarget => stream.WaitTarget;

        public ValueTask<bool> Wait()
        {
            Begin(stream.Runtime.Sweeper, stream.timeoutStamps, stream.cancellationToken);
            Interlocked.MemoryBarrier();
            stream.Runtime.Sweeper.Wake();
            return new ValueTask<bool>(this, Token);
        }

        protected override bool TakeResult() =>
            base.TakeResult() && (stream.ReadCurrent() is { } unreadable ? throw unreadable : true);

        protected override Exception TimedOut() => stream.NoItem(Timeout);

        protected override void OnAbandoned() => stream.Close();
    }
}
