using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Calls, and messages without reply, to a process of this node.</summary>
internal static class LocalCalls
{
    public static ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        ProcessRuntime runtime,
        ProcessCell cell,
        in TRequest request,
        long timeoutStamps,
        TimeoutSource timeoutSource,
        CancellationToken cancellationToken,
        CallRedirect? redirect = null
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<TResult>(cancellationToken);
        var call = LocalCall<TContract, TRequest, TResult>.Start(
            runtime,
            cell,
            request,
            timeoutStamps,
            timeoutSource,
            cancellationToken,
            redirect,
            out short token
        );
        ValueTask<TResult> answer = new(call, token);
        return runtime.CopiesMessages
            ? LocalCopies.CopyAnswerAsync(runtime, answer, TRequest.Method, cell.Pid)
            : answer;
    }

    public static ValueTask CallAsync<TContract, TRequest>(
        ProcessRuntime runtime,
        ProcessCell cell,
        in TRequest request,
        long timeoutStamps,
        TimeoutSource timeoutSource,
        CancellationToken cancellationToken,
        CallRedirect? redirect = null
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, Nothing>
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled(cancellationToken);
        var call = LocalCall<TContract, TRequest, Nothing>.Start(
            runtime,
            cell,
            request,
            timeoutStamps,
            timeoutSource,
            cancellationToken,
            redirect,
            out short token
        );
        return new ValueTask(call, token);
    }

    /// <summary>Fails a call to a missing process. A cancelled token comes first, as for a remote call.</summary>
    public static ValueTask<TResult> FailAsync<TResult>(Exception error, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled<TResult>(cancellationToken)
            : ValueTask.FromException<TResult>(error);

    /// <inheritdoc cref="FailAsync{TResult}"/>
    public static ValueTask FailAsync(Exception error, CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
            ? ValueTask.FromCanceled(cancellationToken)
            : ValueTask.FromException(error);

    /// <param name="runtime">The node's runtime.</param>
    /// <param name="cell">The process. Null when there is none. Then nothing happens.</param>
    /// <param name="request">The arguments.</param>
    /// <param name="byName">See <see cref="OneWayMessage.FollowsName"/>.</param>
    /// <param name="isSent">See <see cref="MailboxBudget.TryAdd"/>.</param>
    /// <returns>False when the process has ended.</returns>
    /// <exception cref="LimitReachedException">The mailbox is full.</exception>
    /// <exception cref="ContractException">
    /// The process handles no messages, or the arguments cannot be sent.
    /// </exception>
    public static bool Send<TContract, TRequest>(
        ProcessRuntime runtime,
        ProcessCell? cell,
        in TRequest request,
        bool byName = false,
        bool isSent = false
    )
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        TRequest sent = runtime.CopiesMessages ? LocalCopies.Copy(runtime, request) : request;
        if (cell is null)
            return false;
        OneWayMessage message =
            MessageTrace.Capture() is { } trace ? new TracedSend<TContract, TRequest>(sent, byName, trace)
            : byName ? new NamedSend<TContract, TRequest>(sent)
            : new LocalSend<TContract, TRequest>(sent);
        PostResult posted = cell.Post(message, isSent);
        if (posted is PostResult.Full or PostResult.Unsupported)
            throw DeliveryErrors.Of(posted, cell);
        return posted == PostResult.Accepted || (byName && UnservedMessages.TryAdd(cell, message));
    }

    /// <summary>Sends a message for a sender that awaits it, and makes it wait if the mailbox is crowded.</summary>
    /// <returns>False when the process has ended.</returns>
    public static bool TrySendAsync<TContract, TRequest>(
        ProcessRuntime runtime,
        ProcessCell? cell,
        in TRequest request,
        bool byName,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        out ValueTask sent
    )
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        sent = default;
        try
        {
            if (cancellationToken.IsCancellationRequested)
                sent = ValueTask.FromCanceled(cancellationToken);
            else if (!Send<TContract, TRequest>(runtime, cell, request, byName))
                return false;
            else if (cell!.Bytes != 0 && runtime.Budget.IsCrowded(cell))
                sent = runtime.Budget.WaitForRoomAsync(cell, timeout, cancellationToken);
        }
        catch (PaxtorException e)
        {
            sent = ValueTask.FromException(e);
        }

        return true;
    }
}

/// <summary>A message without reply between processes of one node.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TRequest">The arguments.</typeparam>
/// <param name="request">The arguments.</param>
internal class LocalSend<TContract, TRequest>(in TRequest request) : OneWayMessage
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    private readonly TRequest request = request;

    public override ContractMethod Method => TRequest.Method;

    public override bool FollowsName => false;

    public override int Size => MessageSize.Of(request);

    public override void WriteArguments(ProtoWriter writer, IPayloadSerializer serializer)
    {
        PayloadWriter payload = new(writer, serializer);
        TRequest copy = request;
        copy.Write(ref payload);
    }

    protected override ValueTask Handle(ProcessCell cell)
    {
        if (cell.Target is TContract target)
            return InvokeAsync(cell, target, request);
        cell.Runtime.Lost.Count(1);
        ProcessLogMessages.NotUnderstood(cell.Runtime.Log, cell.Kind.Name, TRequest.Method.ToString());
        return ValueTask.CompletedTask;
    }
}

/// <summary>A <see cref="LocalSend{TContract, TRequest}"/> to a name. A field would enlarge them all.</summary>
internal sealed class NamedSend<TContract, TRequest>(in TRequest request) : LocalSend<TContract, TRequest>(request)
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    public override bool FollowsName => true;
}

/// <summary>A <see cref="LocalSend{TContract, TRequest}"/> whose sender is in a trace.</summary>
internal sealed class TracedSend<TContract, TRequest>(in TRequest request, bool byName, MessageTrace trace)
    : LocalSend<TContract, TRequest>(request)
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    public override bool FollowsName => byName;

    public override MessageTrace Trace => trace;

    public override int Size => MessageTrace.SizeWith(base.Size, trace);

    protected override ValueTask Handle(ProcessCell cell) => trace.HandleAsync(Method, base.Handle, cell);
}
