namespace Paxtor.Processes;

/// <summary>
/// The consuming side of a stream. It keeps at most <see cref="StreamProducer.Window"/> items that have arrived and
/// were not taken.
/// </summary>
/// <typeparam name="TItem">The items.</typeparam>
/// <param name="runtime">The node's runtime.</param>
/// <param name="timeoutStamps">
/// The longest time between two items. See <see cref="PendingReply.TimeoutStamps"/>.
/// </param>
/// <param name="cancellationToken">The consumer's token.</param>
internal abstract class StreamConsumer<TItem>(
    ProcessRuntime runtime,
    long timeoutStamps,
    CancellationToken cancellationToken
) : IAsyncEnumerator<TItem>
{
    private readonly Lock gate = new();
    private readonly Queue<(TItem Item, int Credits)> items = new();
    private NextItem? waiting;
    private Exception? error;
    private bool opened;
    private bool ended;
    private bool closed;
    private int taken;

    public TItem Current { get; private set; } = default!;

    protected ProcessRuntime Runtime => runtime;

    public ValueTask<bool> MoveNextAsync()
    {
        if (cancellationToken.IsCancellationRequested)
        {
            Close();
            return ValueTask.FromCanceled<bool>(cancellationToken);
        }

        bool first = false;
        int grant = 0;
        ValueTask<bool> answer;
        lock (gate)
        {
            if (waiting is { IsWaiting: true })
                throw new InvalidOperationException(
                    "The next item of a stream was requested while the previous request was still pending."
                );
            if (items.TryDequeue(out (TItem Item, int Credits) next))
            {
                Current = next.Item;
                taken += next.Credits;
                answer = new ValueTask<bool>(true);
                if (taken >= StreamProducer.Window / 2 && !ended)
                {
                    grant = taken;
                    taken = 0;
                }
            }
            else if (ended || closed)
            {
                answer = error is null || closed ? new ValueTask<bool>(false) : ValueTask.FromException<bool>(error);
                closed = true;
            }
            else
            {
                first = !opened;
                opened = true;
                waiting ??= new NextItem(this);
                answer = waiting.Wait(runtime.Sweeper, timeoutStamps, cancellationToken);
            }
        }

        if (first)
            Open();
        if (grant > 0)
            Grant(grant);
        runtime.Sweeper.Wake();
        return answer;
    }

    public ValueTask DisposeAsync()
    {
        Close();
        return ValueTask.CompletedTask;
    }

    /// <summary>Adds an item. Called on any thread, in the order of the items.</summary>
    public void OnItem(TItem item, int credits)
    {
        int grant = 0;
        lock (gate)
        {
            if (closed || ended)
                return;
            if (waiting is not { IsWaiting: true })
            {
                items.Enqueue((item, credits));
                return;
            }

            Current = item;
            taken += credits;
            if (taken >= StreamProducer.Window / 2)
            {
                grant = taken;
                taken = 0;
            }

            waiting.TrySetResult(true);
        }

        if (grant > 0)
            Grant(grant);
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

    /// <summary>A wait for the next item.</summary>
    private sealed class NextItem(StreamConsumer<TItem> stream) : PendingResult<bool>
    {
        public ValueTask<bool> Wait(CallTimeoutSweeper sweeper, long timeoutStamps, CancellationToken cancellationToken)
        {
            Begin(sweeper, timeoutStamps, cancellationToken);
            return new ValueTask<bool>(this, Token);
        }

        protected override Exception TimedOut() => stream.NoItem(Timeout);

        protected override void OnAbandoned() => stream.Close();
    }
}
