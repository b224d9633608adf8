using System.Buffers;
using System.Diagnostics;
using Paxtor.Foundation.ObjectPools;

namespace Paxtor.Processes;

/// <summary>Serves a method with a reply to other nodes. Its message objects are reused.</summary>
internal sealed class ServedCall<TContract, TRequest, TResult>(Remoting remoting, ContractMethod method)
    : ServedMethod(remoting, method)
    where TContract : class
    where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
{
    public bool PoolsCalls { get; } = remoting.Runtime.PoolsCalls && !method.TakesToken;

    public override ProcessFrameKind Kind => ProcessFrameKind.Call;

    public override IServedMessage Make(NodeLink link, in CallFrame frame)
    {
        MessageTrace? trace = MessageTrace.Of(frame);
        IncomingCall<TContract, TRequest, TResult> call = PoolsCalls
            ? SharedPool<(TRequest, RequestId)>.Rent() as IncomingCall<TContract, TRequest, TResult> ?? new()
            : new();
        call.Begin(this, new ReplyAddress(Remoting, link, link.Epoch, frame.Id), trace);
        if (IsPlain && frame.Payload.Length <= LoopDecodableTypes.MostBytes)
            call.SetRequest(Read<TRequest>(frame.Payload));
        else
            call.SetBytes(frame.Payload);
        if (Method.TakesToken)
            link.Incoming.Add(frame.Id, call);
        return call;
    }
}

/// <summary>A call from another node.</summary>
internal interface IIncomingCall : ICallMessage
{
    ReplyAddress Address { get; }
}

/// <summary>A call from another node in a process's mailbox.</summary>
internal sealed class IncomingCall<TContract, TRequest, TResult>
    : ProcessMessage,
        IServedMessage,
        IIncomingCall,
        IIncomingRequest
    where TContract : class
    where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
{
    private ServedCall<TContract, TRequest, TResult>? served;
    private ReplyAddress address;
    private TRequest request;
    private RequestBytes bytes;
    private bool isRead;
    private ValueTask<TResult> pending;
    private HandlerToken? handler;
    private long handlerUse;
    private volatile bool cancelled;

    public ProcessMessage Message => this;

    public ContractMethod Method => TRequest.Method;

    public MessageTrace? Trace { get; private set; }

    public ReplyAddress Address => address;

    public override int Size =>
        MessageTrace.SizeWith(MessageSize.OfReceived<TRequest>(isRead ? null : bytes.Capacity), Trace);

    public void Begin(ServedCall<TContract, TRequest, TResult> by, in ReplyAddress to, MessageTrace? parent)
    {
        served = by;
        address = to;
        Trace = parent;
    }

    public void SetRequest(in TRequest read)
    {
        request = read;
        isRead = true;
    }

    public void SetBytes(ReadOnlySpan<byte> payload) => bytes.Set(payload);

    public override bool Run(ProcessCell cell)
    {
        if (cell.TakeRefusal(address) is { } cycle)
        {
            End(cell).Cycle(cycle);
            return true;
        }

        if (cancelled)
        {
            End(cell);
            return true;
        }

        if (cell.Target is not TContract target)
        {
            End(cell).Contract(CallErrors.NoContract<TContract>(cell));
            return true;
        }

        if (!isRead && !TryRead(cell))
            return true;
        try
        {
            Trace?.Begin(Method, ActivityKind.Server);
            ValueTask<TResult> task = cell.Runtime.Filters is { } filters
                ? filters.CallAsync<TContract, TRequest, TResult>(cell, target, request, Token(cell))
                : request.InvokeAsync(target, Token(cell));
            if (!task.IsCompleted)
            {
                pending = task;
                return cell.Park(this, task.GetAwaiter());
            }

#pragma warning disable VSTHRD002 // It has completed.
            Answer(cell, task.GetAwaiter().GetResult());
#pragma warning restore VSTHRD002
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fault(cell, e);
        }

        // Do not use a field after this point, because the object may already serve another call.
        return true;
    }

    public override bool Resume(ProcessCell cell)
    {
        ValueTask<TResult> task = pending;
        pending = default;
        try
        {
#pragma warning disable VSTHRD002 // It has completed.
            Answer(cell, task.GetAwaiter().GetResult());
#pragma warning restore VSTHRD002
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fault(cell, e);
        }

        return true;
    }

    public override void Reject(Pid pid) => End(null).NotFound(DeliveryErrors.NotFound(pid).Message);

    public void Refuse(PostResult result, string whom) => End(null).Refused(result, whom);

    public void OnCancelled()
    {
        cancelled = true;
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref handler) is { } running)
            running.Cancel(handlerUse);
    }

    private CancellationToken Token(ProcessCell cell)
    {
        if (!Method.TakesToken)
            return default;
        HandlerToken own = cell.BeginToken(out handlerUse);
        Volatile.Write(ref handler, own);
        // Code that cancels sets its flag first and then looks for the handler.
        Interlocked.MemoryBarrier();
        if (cancelled)
            own.Cancel(handlerUse);
        return own.Token;
    }

    private bool TryRead(ProcessCell cell)
    {
        try
        {
            request = served!.Read<TRequest>(bytes.Span);
            bytes.Clear();
            return true;
        }
#pragma warning disable CA1031 // The caller gets it: the handler did not run.
        catch (Exception e)
#pragma warning restore CA1031
        {
            End(cell).Contract(ServingErrors.Unreadable(Method, e));
            return false;
        }
    }

    private void Answer(ProcessCell cell, TResult result)
    {
        Trace?.End();
        End(cell).Ok(result, Method, cell.Pid);
    }

    private void Fault(ProcessCell cell, Exception error)
    {
        cell.EndHandler();
        Trace?.End(error);
        bool exits = cell.Kind.ExitsOn(error, cancelled);
        End(cell).Faulted(error, cell.Pid, cell.DescribesStacks);
        if (exits)
            cell.Fault(error);
    }

    /// <summary>
    /// Recycles the message, and returns the address for the reply. The object may be in use again at once.
    /// </summary>
    private ReplyAddress End(ProcessCell? cell)
    {
        // Until the reply is sent, only this tells a CycleSearch that the call does not wait in the mailbox.
        cell?.EndHandler();
        if (handler is { } own)
        {
            handler = null;
            cell!.EndToken(own, handlerUse);
        }

        if (Method.TakesToken)
            address.Link.Incoming.Remove(address.Id);
        bytes.Clear();
        request = default;
        isRead = false;
        Trace = null;
        if (!served!.PoolsCalls)
            return address;
        ReplyAddress to = address;
        (served, address, Next) = (null, default, null);
        SharedPool<(TRequest, RequestId)>.Return(this);
        return to;
    }
}

/// <summary>
/// The arguments of a message from another node, until the process reads them. The object keeps the buffer for its next
/// use, unless it is large.
/// </summary>
internal struct RequestBytes
{
    private const int KeptBytes = 1024;

    private byte[]? buffer;
    private int length;
    private bool rented;

    public readonly bool IsEmpty => buffer is null;

    public readonly int Capacity => buffer?.Length ?? 0;

    public readonly ReadOnlySpan<byte> Span => buffer.AsSpan(0, length);

    public void Set(ReadOnlySpan<byte> bytes)
    {
        length = bytes.Length;
        if (buffer is null || buffer.Length < length)
        {
            rented = length > KeptBytes;
            buffer = rented ? ArrayPool<byte>.Shared.Rent(length) : new byte[Math.Max(64, length)];
        }

        bytes.CopyTo(buffer);
    }

    /// <summary>Called when the arguments were read.</summary>
    public void Clear()
    {
        length = 0;
        if (!rented)
            return;
        ArrayPool<byte>.Shared.Return(buffer!);
        buffer = null;
        rented = false;
    }
}
