using System.Diagnostics;
using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>
/// The producing side of a stream, in its process. It asks the handler's enumerator for items while the consumer allows
/// more. It is also the message that opens the stream.
/// </summary>
internal abstract class StreamProducer : ProcessMessage
{
    /// <summary>The most items that are sent before the consumer takes one.</summary>
    public const int Window = 32;

    /// <summary>The bytes of an item that use one credit.</summary>
    private const int CreditBytes = 256 * 1024;

    private int credits = Window;
    private volatile bool cancelled;
    private bool waitsForCredit;

    /// <summary>The consumer's trace. Null for none.</summary>
    public MessageTrace? Trace { get; init; }

    protected TwoStepCancellation? Source { get; set; }

    protected ProcessCell? Cell { get; set; }

    /// <summary>Whether the consumer has stopped.</summary>
    protected bool IsCancelled => cancelled;

    /// <summary>
    /// Returns the credits that an item uses, so that the window also limits bytes. At most half of the window, which
    /// is what the consumer grants at once.
    /// </summary>
    public static int CreditsOf(int bytes) => Math.Clamp(bytes / CreditBytes, 1, Window / 2);

    /// <summary>Allows more items, because the consumer has taken some. Thread-safe.</summary>
    public void Grant(int count)
    {
        Interlocked.Add(ref credits, count);
        Wake();
    }

    /// <summary>
    /// Called when the consumer stops. Cancels the handler's token and disposes its enumerator. Thread-safe, and can be
    /// called more than once.
    /// </summary>
    public void Cancel()
    {
        cancelled = true;
        Interlocked.MemoryBarrier();
        if (Source is { } source && Cell is { } cell)
        {
            cell.Runtime.Scheduler.Queue(cell.Runtime.Cancel, source);
            Wake();
        }
    }

    /// <summary>Ends the stream when its handler has returned, because the process ends. In the turn.</summary>
    public abstract void End();

    /// <summary>Produces more items. In the turn.</summary>
    protected abstract void Pump();

    /// <summary>
    /// Uses one of the items that the consumer allows. Returns false when there is none, and the producer must wait.
    /// </summary>
    protected bool TryTakeCredit()
    {
        if (Volatile.Read(ref credits) <= 0)
        {
            Volatile.Write(ref waitsForCredit, true);
            Interlocked.MemoryBarrier();
            if (Volatile.Read(ref credits) <= 0)
                return false;
            Volatile.Write(ref waitsForCredit, false);
        }

        Interlocked.Decrement(ref credits);
        return true;
    }

    /// <summary>Uses the rest of the credits of an item, whose size was not known before it was produced.</summary>
    protected void Spend(int all)
    {
        if (all > 1)
            Interlocked.Add(ref credits, 1 - all);
    }

    private void Wake()
    {
        Interlocked.MemoryBarrier();
        if (!Interlocked.Exchange(ref waitsForCredit, false) || Cell is not { } cell)
            return;
        cell.Streams.PostContinuation(
            new ContinuationMessage(cell.Streams.Context, static s => ((StreamProducer)s!).Pump(), this)
        );
    }
}

/// <summary>A <see cref="StreamProducer"/> of items of one type.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TRequest">The arguments.</typeparam>
/// <typeparam name="TItem">The items.</typeparam>
/// <param name="request">The arguments.</param>
internal abstract class StreamProducer<TContract, TRequest, TItem>(TRequest request) : StreamProducer
    where TContract : class
    where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>
{
    private IAsyncEnumerator<TItem>? items;
    private ValueTask<bool> moving;
    private ValueTask disposing;
    private bool isMoving;
    private bool isDisposing;
    private Exception? error;

    public override int Size => MessageTrace.SizeWith(MessageSize.Of(request), Trace);

    public sealed override bool Run(ProcessCell cell)
    {
        if (IsCancelled)
            return true;
        if (cell.Target is not TContract target)
        {
            OnEnd(NoContract(cell));
            return true;
        }

        StreamHost host = cell.Streams;
        lock (cell)
            host.Add(this);
        Source = new TwoStepCancellation();
        Cell = cell;
        // Code that cancels sets its flag first and then looks for these fields.
        Interlocked.MemoryBarrier();
        if (IsCancelled)
            cell.Runtime.Cancel(Source);
        host.Context.Run(s => Begin((TContract)s!), target);
        return true;
    }

    public sealed override void Reject(Pid pid) => OnEnd(DeliveryErrors.NotFound(pid));

    public sealed override void End()
    {
        Cell!.Runtime.Cancel(Source!);
        if (isMoving || isDisposing)
            return;
        Finish(null);
    }

    /// <summary>Returns the arguments. Those of another node are read only now, in the turn.</summary>
    protected virtual TRequest TakeRequest() => request;

    /// <summary>Makes the error of a process whose class lacks the contract.</summary>
    protected virtual ContractException NoContract(ProcessCell cell) =>
        DeliveryErrors.NoContract<TContract>(TRequest.Method, cell);

    /// <summary>Sends an item. In the turn.</summary>
    protected abstract void OnItem(TItem item);

    /// <summary>Ends the stream, after its enumerator was disposed. Called once, after the last item.</summary>
    /// <param name="error">The error. Null when the stream is complete, or the consumer has stopped.</param>
    protected abstract void OnEnd(Exception? error);

    protected sealed override void Pump()
    {
        if (isMoving || isDisposing)
            return;
        Trace?.Enter();
        try
        {
            while (!IsCancelled && Cell!.Phase < ProcessPhase.Exiting)
            {
                if (!TryTakeCredit())
                {
                    // A cancellation before this moment may have found nothing to wake.
                    if (!IsCancelled)
                        return;
                    break;
                }

                ValueTask<bool> next = items!.MoveNextAsync();
                if (!next.IsCompleted)
                {
                    moving = next;
                    isMoving = true;
                    // Under the context, so that the continuation comes as a message.
                    next.GetAwaiter().UnsafeOnCompleted(Moved);
                    return;
                }

                if (!next.GetAwaiter().GetResult())
                    break;
                OnItem(items.Current);
            }

            Finish(null);
        }
#pragma warning disable CA1031 // The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Finish(e);
        }
    }

    private void Begin(TContract target)
    {
        try
        {
            Trace?.Begin(TRequest.Method, ActivityKind.Server);
            IAsyncEnumerable<TItem> stream = Cell!.Runtime.Filters is { } filters
                ? filters.StreamAsync<TContract, TRequest, TItem>(Cell, target, TakeRequest(), Source!.Token)
                : TakeRequest().Invoke(target, Source!.Token);
            items = stream.GetAsyncEnumerator(Source.Token);
        }
#pragma warning disable CA1031 // The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Finish(e);
            return;
        }

        Pump();
    }

    private void Moved()
    {
        isMoving = false;
        try
        {
            if (!moving.GetAwaiter().GetResult())
            {
                Finish(null);
                return;
            }

            OnItem(items!.Current);
        }
#pragma warning disable CA1031 // The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Finish(e);
            return;
        }

        Pump();
    }

    private void Finish(Exception? cause)
    {
        error = cause;
        isDisposing = true;
        Trace?.Enter();
        try
        {
            disposing = items is null ? default : items.DisposeAsync();
            if (!disposing.IsCompleted)
            {
                disposing.GetAwaiter().UnsafeOnCompleted(Disposed);
                return;
            }
        }
#pragma warning disable CA1031 // The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            error ??= e;
        }

        Disposed();
    }

    private void Disposed()
    {
        try
        {
            disposing.GetAwaiter().GetResult();
        }
#pragma warning disable CA1031 // The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            error ??= e;
        }

        ProcessCell cell = Cell!;
        Trace?.End(IsCancelled ? null : error);
        if (cell.ExitReason is { } reason)
            OnEnd(new CallInterruptedException(cell.Pid, reason));
        else
            OnEnd(error is null || IsCancelled ? null : new CallFaultedException(FaultInfo.Of(error), cell.Pid, error));
        if (error is not null && !IsCancelled && cell.Kind.ExitsOn(error))
            cell.Fault(error);
        lock (cell)
            cell.Streams.Remove(this);
    }
}
