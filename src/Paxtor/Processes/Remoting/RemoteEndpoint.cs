using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>The endpoint of a process of another node.</summary>
internal sealed class RemoteEndpoint(Remoting remoting, RemoteTarget target) : ProcessEndpoint
{
    public RemoteTarget Target => target;

    internal override ProxyAddress? Address =>
        new(remoting.Runtime)
        {
            Other = target.Name is { } name ? ProcessRef.Named(name, target.Link.Name) : target.Pid,
        };

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => CallAsync<TContract, TRequest, TResult>(request, null, cancellationToken);

    public override ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => CallAsync<TContract, TRequest>(request, null, cancellationToken);

    /// <summary>Sends a call, which may be redirected when it fails.</summary>
    public ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        RemoteCallRedirect<TResult>? otherwise,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<TResult>(cancellationToken);
        try
        {
            RemoteCall<TResult> call = remoting.Rent<TResult>();
            return new(call, call.Start(target, TRequest.Method, request, cancellationToken, otherwise));
        }
        catch (Exception e) when (IsCallers(e))
        {
            return ValueTask.FromException<TResult>(Described(e, TRequest.Method));
        }
    }

    /// <inheritdoc cref="CallAsync{TContract, TRequest, TResult}(in TRequest, RemoteCallRedirect{TResult}?, CancellationToken)"/>
    public ValueTask CallAsync<TContract, TRequest>(
        in TRequest request,
        RemoteCallRedirect<Nothing>? otherwise,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, Nothing>
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled(cancellationToken);
        try
        {
            RemoteCall<Nothing> call = remoting.Rent<Nothing>();
            return new(call, call.Start(target, TRequest.Method, request, cancellationToken, otherwise));
        }
        catch (Exception e) when (IsCallers(e))
        {
            return ValueTask.FromException(Described(e, TRequest.Method));
        }
    }

    public override ValueTask SendAsync<TContract, TRequest>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => SendAsync<TContract, TRequest>(request, byName: false, cancellationToken);

    /// <summary>Sends a one-way message; see <see cref="OneWayMessage.FollowsName"/>.</summary>
    public ValueTask SendAsync<TContract, TRequest>(
        in TRequest request,
        bool byName,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled(cancellationToken);
        try
        {
            SendMethod<TContract, TRequest> method = TRequest.Method;
            ProtoWriter writer = Write(method, request, byName);
            SendOutcome outcome = target.Link.IsBusy(target.Mailbox, writer.Length)
                ? SendOutcome.Full
                : target.Link.TrySend(writer.Written, target.Incarnation);
            if (outcome == SendOutcome.StaleIncarnation)
                remoting.Runtime.Lost.NoProcess(method, target.ToString());
            return outcome switch
            {
                SendOutcome.Sent or SendOutcome.StaleIncarnation => default,
                SendOutcome.Full => new BlockedSend(remoting, target, method).SendAsync(
                    writer.Written,
                    cancellationToken
                ),
                _ => ValueTask.FromException(target.Link.Failure(outcome, writer.Length)),
            };
        }
        catch (Exception e) when (IsCallers(e))
        {
            return ValueTask.FromException(Described(e, TRequest.Method));
        }
    }

    public override void Send<TContract, TRequest>(in TRequest request) =>
        Send<TContract, TRequest>(request, byName: false);

    /// <summary>Sends a one-way message; see <see cref="OneWayMessage.FollowsName"/>.</summary>
    public void Send<TContract, TRequest>(in TRequest request, bool byName)
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        ProtoWriter writer;
        try
        {
            writer = Write(TRequest.Method, request, byName);
        }
        catch (Exception e) when (IsCallers(e) && e is not PaxtorException)
        {
            throw Described(e, TRequest.Method);
        }

        SendOutcome outcome = target.Link.IsBusy(target.Mailbox, writer.Length)
            ? SendOutcome.Full
            : target.Link.Send(writer.Written, FrameUrgency.NowOrNever, target.Incarnation, null);
        int bytes = writer.Length;
        if (outcome == SendOutcome.Full)
            throw new LimitReachedException(
                $"{TRequest.Method} to {target} was not sent: the connection to {target.Link.Name} or the mailbox is "
                    + "full. To wait for capacity instead, use a [OneWay] method that returns a task."
            );
        if (outcome is SendOutcome.StaleIncarnation or SendOutcome.FutureIncarnation)
            remoting.Runtime.Lost.Undelivered(TRequest.Method, target.ToString(), target.Link.Failure(outcome, bytes));
        else if (outcome is not (SendOutcome.Sent or SendOutcome.Waits))
            throw target.Link.Failure(outcome, bytes);
    }

    /// <summary>
    /// Passes on a message that a process of this node has not handled. It waits for room in the connection, but not in
    /// the mailbox: this node may be about to stop.
    /// </summary>
    /// <exception cref="PaxtorException">It was not sent.</exception>
    /// <exception cref="TimeoutException">It was not sent.</exception>
    public ValueTask ForwardAsync(OneWayMessage message)
    {
        ProtoWriter writer = new(128) { LimitBytes = target.Link.MaxFrameBytes };
        try
        {
            int mark = target.Begin(writer, ProcessFrameKind.Send, default, message.Method, 0, message.Trace, null);
            message.WriteArguments(writer, remoting.Serializer);
            writer.EndMessage(mark);
            writer.ThrowIfOverLimit();
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            return ValueTask.FromException(MessageLimits.TooLarge($"The message {message.Method}", writer));
        }
        catch (Exception e) when (IsCallers(e))
        {
            return ValueTask.FromException(Described(e, message.Method));
        }

        return target.Link.TrySend(writer.Written, target.Incarnation) == SendOutcome.Sent
            ? default
            : new BlockedSend(remoting, target, message.Method, isForwarded: true).SendAsync(writer.Written, default);
    }

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => new RemoteStream<TRequest, TItem>(remoting, target, TRequest.Method, request, cancellationToken);

    private ProtoWriter Write<TRequest>(ContractMethod method, in TRequest request, bool byName)
        where TRequest : struct, IProcessRequest<TRequest>
    {
        ProtoWriter writer = new(128);
        target.Write(writer, ProcessFrameKind.Send, default, method, byName ? 0 : CallFrame.Pinned, request);
        return writer;
    }

    /// <summary>
    /// Whether an exception goes to the caller. All do, except those that show that this program is broken.
    /// </summary>
    private static bool IsCallers(Exception e) => e is not (OutOfMemoryException or InvalidProgramException);

    /// <summary>Adds the name of the method to an exception of the application's serializer.</summary>
    public static Exception Described(Exception e, ContractMethod method) =>
        e is PaxtorException
            ? e
            : new ContractException($"The arguments of {method} cannot be serialized: {FaultInfo.MessageOf(e)}", e);
}

/// <summary>A stream from a process of another node. Each enumeration starts another stream.</summary>
/// <param name="remoting">Sends and receives the frames.</param>
/// <param name="target">The process.</param>
/// <param name="method">The method.</param>
/// <param name="request">The arguments.</param>
/// <param name="cancellationToken">The token of the call. The enumeration may have another.</param>
internal sealed class RemoteStream<TRequest, TItem>(
    Remoting remoting,
    RemoteTarget target,
    ContractMethod method,
    in TRequest request,
    CancellationToken cancellationToken
) : IAsyncEnumerable<TItem>
    where TRequest : struct, IProcessRequest<TRequest>
{
    private readonly TRequest request = request;

    public IAsyncEnumerator<TItem> GetAsyncEnumerator(CancellationToken enumeration = default) =>
        new RemoteStreamReader<TRequest, TItem>(remoting, target, method, request, cancellationToken, enumeration);
}

/// <summary>
/// A one-way message that cannot be sent at once. Its sender waits until the message is in the connection's buffer.
/// </summary>
internal sealed class BlockedSend(
    Remoting remoting,
    RemoteTarget target,
    ContractMethod method,
    bool isForwarded = false
) : PendingResult<Nothing>, IFrameSender
{
    public bool IsWanted => IsWaiting;

    public ValueTask SendAsync(ReadOnlySpan<byte> frame, CancellationToken cancellationToken)
    {
        Begin(remoting.Sweeper, target.TimeoutStamps, cancellationToken);
        short token = Token;
        SendOutcome outcome = (
            isForwarded ? null : target.Link.WaitForRoom(target.Mailbox, frame, target.Incarnation, this)
        ) ?? target.Link.Send(frame, FrameUrgency.MayWait, target.Incarnation, this);
        if (outcome is not (SendOutcome.Sent or SendOutcome.Waits))
            OnUnsent(target.Link.Failure(outcome, frame.Length));
        remoting.Sweeper.Wake();
        return new ValueTask(this, token);
    }

    public void OnSent(long epoch, long position) => TrySetResult(default);

    public void OnUnsent(Exception reason)
    {
        // A message to a process that has ended has no effect.
        if (reason is not ProcessNotFoundException || isForwarded)
            TrySetException(reason);
        else if (TrySetResult(default))
            remoting.Runtime.Lost.NoProcess(method, target.ToString());
    }

    protected override Exception TimedOut() =>
        new TimeoutException(
            $"{method} to {target.Whom} could not be sent within "
                + $"{CallErrors.Limit(target.Timeout, target.TimeoutSource)}: the connection "
                + "or the mailbox was full."
        );
}
