using System.Diagnostics;
using Paxtor.Foundation.ObjectPools;

namespace Paxtor.Processes;

/// <summary>
/// A call between processes of one node. One object holds the message, the reply and the caller's continuation, and is
/// used again.
/// </summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TRequest">The arguments.</typeparam>
/// <typeparam name="TResult">The result.</typeparam>
internal sealed class LocalCall<TContract, TRequest, TResult> : PendingReply<TResult>, ICallMessage
    where TContract : class
    where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
{
    private TRequest request;
    private ProcessCell? cell;
    private ValueTask<TResult> pending;
    private HandlerToken? handler;
    private long handlerUse;

    /// <summary>Redirects the call if the process has ended. Null when nothing does.</summary>
    private CallRedirect? redirect;
    private volatile bool isRedirected;
    private TimeoutSource timeoutSource;

    /// <summary>The caller's trace. Null for none.</summary>
    public MessageTrace? Trace { get; private set; }

    public ContractMethod Method => TRequest.Method;

    internal override bool AwaitsProcess => true;

    /// <summary>Null after a redirect: failing this object would not stop the next attempt.</summary>
    internal override WaitTarget? WaitTarget =>
        !isRedirected && cell is { } called ? new() { Method = Method, Cell = called } : null;

    /// <summary>Makes a call.</summary>
    /// <param name="runtime">The node's runtime.</param>
    /// <param name="cell">The process that is called.</param>
    /// <param name="request">The arguments.</param>
    /// <param name="timeoutStamps">See <see cref="PendingReply.TimeoutStamps"/>.</param>
    /// <param name="timeoutSource">What has set the timeout.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    /// <param name="redirect">Redirects the call if the process has ended. Null when nothing does.</param>
    /// <param name="token">The token of the caller's task.</param>
    /// <returns>The source of the caller's task.</returns>
    public static LocalCall<TContract, TRequest, TResult> Start(
        ProcessRuntime runtime,
        ProcessCell cell,
        in TRequest request,
        long timeoutStamps,
        TimeoutSource timeoutSource,
        CancellationToken cancellationToken,
        CallRedirect? redirect,
        out short token
    )
    {
        LocalCall<TContract, TRequest, TResult> call = runtime.PoolsCalls
            ? SharedPool<TRequest>.Rent() as LocalCall<TContract, TRequest, TResult> ?? new()
            : new();
        call.request = request;
        call.timeoutSource = timeoutSource;
        PaxtorException? unsendable = runtime.CopiesMessages ? call.CopyRequest(runtime) : null;
        call.cell = cell;
        call.redirect = redirect;
        if (MessageTrace.Capture() is { } trace)
            call.Trace = trace;
        call.Begin(runtime.Sweeper, timeoutStamps, cancellationToken);
        token = call.Token;
        if (unsendable is not null)
            call.TrySetException(unsendable);
        else if (cell.Post(call) is var posted && posted == PostResult.Accepted)
            runtime.Sweeper.Wake();
        else
            call.TrySetException(DeliveryErrors.Of(posted, cell));
        return call;
    }

    public override int Size => MessageTrace.SizeWith(MessageSize.Of(request), Trace);

    public override bool Run(ProcessCell cell)
    {
        // The caller does not wait any more.
        if (IsAbandoned)
            return true;
        if (cell.Target is not TContract target)
        {
            TrySetException(DeliveryErrors.NoContract<TContract>(TRequest.Method, cell));
            return true;
        }

        try
        {
            CancellationToken cancellationToken = default;
            if (TRequest.Method.TakesToken)
            {
                HandlerToken own = cell.BeginToken(out handlerUse);
                cancellationToken = own.Token;
                Volatile.Write(ref handler, own);
                // Code that abandons the call sets the state first and then looks for the handler.
                Interlocked.MemoryBarrier();
                if (IsAbandoned)
                    own.Cancel(handlerUse);
            }

            Trace?.Begin(TRequest.Method, ActivityKind.Server);
            ValueTask<TResult> task = cell.Runtime.Filters is { } filters
                ? filters.CallAsync<TContract, TRequest, TResult>(cell, target, request, cancellationToken)
                : request.InvokeAsync(target, cancellationToken);
            if (!task.IsCompleted)
            {
                pending = task;
                return cell.Park(this, task.GetAwaiter());
            }

            TResult result = task.GetAwaiter().GetResult();
            EndToken(cell);
            Trace?.End();
            TrySetResult(result);
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fault(cell, e);
        }

        return true;
    }

    public override bool Resume(ProcessCell cell)
    {
        ValueTask<TResult> task = pending;
        pending = default;
        try
        {
            TResult result = task.GetAwaiter().GetResult();
            EndToken(cell);
            Trace?.End();
            TrySetResult(result);
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fault(cell, e);
        }

        return true;
    }

    public override void Reject(Pid pid) => TrySetException(DeliveryErrors.NotFound(pid));

    protected override bool TryRedirect(Exception error)
    {
        if (redirect is not { } next)
            return false;
        redirect = null;
        if (error is not ProcessNotFoundException)
            return false;
        isRedirected = true;
        WaitForEver();
        // Neither in the turn of the process that has ended, nor in the caller's code.
        cell!.Runtime.Scheduler.Queue(static s => s.Next.Take(s.Call, s.Call.request), (Next: next, Call: this));
        return true;
    }

    protected override Exception TimedOut() =>
        CallErrors.NoReply(TRequest.Method, CallErrors.Whom(cell!), Timeout, timeoutSource);

    protected override void OnAbandoned()
    {
        if (Volatile.Read(ref handler) is { } running)
            running.Cancel(handlerUse);
    }

    protected override void Recycle()
    {
        if (cell!.Runtime.PoolsCalls)
        {
            request = default;
            cell = null;
            redirect = null;
            isRedirected = false;
            Trace = null;
            SharedPool<TRequest>.Return(this);
        }
    }

    /// <summary>Replaces the arguments by a copy, or returns why they cannot be sent.</summary>
    private PaxtorException? CopyRequest(ProcessRuntime runtime)
    {
        try
        {
            request = LocalCopies.Copy(runtime, request);
            return null;
        }
        catch (PaxtorException e)
        {
            return e;
        }
    }

    private void EndToken(ProcessCell cell)
    {
        if (handler is not { } own)
            return;
        handler = null;
        cell.EndToken(own, handlerUse);
    }

    private void Fault(ProcessCell cell, Exception error)
    {
        cell.EndHandler();
        EndToken(cell);
        Trace?.End(error);
        bool exits = cell.Kind.ExitsOn(error, IsAbandoned && Method.TakesToken);
        // A process that loses its name while it saves its state cannot say whether the state is saved.
        TrySetException(
            error is CallInterruptedException interrupted && interrupted.Pid == cell.Pid
                ? interrupted
                : new CallFaultedException(FaultInfo.Of(error, cell.DescribesStacks), cell.Pid, error)
        );
        if (exits)
            cell.Fault(error);
    }
}

/// <summary>
/// Redirects a local call that was not handled, because its process had already ended. The caller goes on awaiting the
/// same task.
/// </summary>
/// <remarks>
/// A call through a name therefore needs no wrapper, which would cost every call for the sake of the few whose process
/// has ended.
/// </remarks>
internal abstract class CallRedirect
{
    /// <summary>Takes over a call, and ends it later. Thread-safe; returns at once.</summary>
    /// <param name="call">The call. Its time-out no longer applies, but its caller can still cancel it.</param>
    /// <param name="request">Its arguments.</param>
    public abstract void Take<TContract, TRequest, TResult>(
        LocalCall<TContract, TRequest, TResult> call,
        TRequest request
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult>;
}

/// <summary>The exceptions for messages that were not delivered.</summary>
internal static class DeliveryErrors
{
    /// <summary>The exception for a call or message that the mailbox did not accept.</summary>
    public static Exception Of(PostResult result, ProcessCell cell) =>
        result switch
        {
            PostResult.Full => Full(cell),
            PostResult.Unsupported => new ContractException(
                $"{cell.Pid} ({cell.Kind.Name}) is an IProcessBody, which handles no messages."
            ),
            PostResult.NotFound => NotFound(cell.Pid),
            _ => throw new InvalidOperationException("A message that was taken has no error."),
        };

    public static LimitReachedException Full(ProcessCell cell) =>
        cell.Waiting < cell.Kind.MaxMailbox && cell.Runtime.Budget.Total > 0
            ? cell.Runtime.Budget.Full(cell, LostMessages.Describe(cell))
            : new(
                $"The mailbox of {cell.Pid} is full: {cell.Kind.MaxMailbox:N0} messages are queued, which is the limit "
                    + $"of {cell.Kind.Name} ([Process(MaxMailbox)])."
            );

    public static ProcessNotFoundException NotFound(Pid pid) =>
        new($"The actor {pid} has exited. The message was not handled.");

    public static ProcessNotFoundException NoName(string name, string node) =>
        new($"No actor is registered as '{name}' on {node}.");

    public static ContractException NoContract<TContract>(ContractMethod method, ProcessCell cell) =>
        CallErrors.Rejected(method, CallErrors.Whom(cell), CallErrors.NoContract<TContract>(cell));
}
