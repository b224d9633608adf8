using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Serves a one-way method to other nodes.</summary>
internal sealed class ServedSend<TContract, TRequest>(Remoting remoting, ContractMethod method)
    : ServedMethod(remoting, method)
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    public override ProcessFrameKind Kind => ProcessFrameKind.Send;

    public override IServedMessage Make(NodeLink link, in CallFrame frame)
    {
        bool isRead = IsPlain && frame.Payload.Length <= LoopDecodableTypes.MostBytes;
        TRequest request = isRead ? Read<TRequest>(frame.Payload) : default;
        byte[]? bytes = isRead ? null : frame.Payload.ToArray();
        return MessageTrace.Of(frame) is { } trace
            ? new TracedIncomingSend<TContract, TRequest>(this, request, bytes, frame.TimeoutOrCredit, trace)
            : new IncomingSend<TContract, TRequest>(this, request, bytes, frame.TimeoutOrCredit);
    }

    /// <summary>Logs a message that the process did not get.</summary>
    public void Lost(string whom, string why) =>
        Remoting.Runtime.Lost.Add(ProcessLogMessages.NotAccepted, Method, whom, why);
}

/// <summary>A one-way message from another node in a process's mailbox.</summary>
internal class IncomingSend<TContract, TRequest>(
    ServedSend<TContract, TRequest> served,
    TRequest request,
    byte[]? bytes,
    ulong pinned
) : OneWayMessage, IServedMessage
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    public ProcessMessage Message => this;

    public override ContractMethod Method => served.Method;

    public override bool FollowsName { get; } = pinned != CallFrame.Pinned;

    public override int Size => MessageSize.OfReceived<TRequest>(bytes?.Length);

    public override void WriteArguments(ProtoWriter writer, IPayloadSerializer serializer)
    {
        if (bytes is not null)
        {
            writer.Raw(bytes);
            return;
        }

        PayloadWriter payload = new(writer, serializer);
        TRequest copy = request;
        copy.Write(ref payload);
    }

    public void Refuse(PostResult result, string whom) =>
        served.Lost(
            whom,
            result switch
            {
                PostResult.Full => "its mailbox is full",
                PostResult.Unsupported => "it is an IProcessBody, which handles no messages",
                _ => "the actor does not exist or has exited",
            }
        );

    protected override ValueTask Handle(ProcessCell cell)
    {
        if (cell.Target is not TContract target)
        {
            served.Lost(
                cell.Pid.ToString(),
                $"its class, {cell.Kind.Name}, does not implement {typeof(TContract)}, the contract of {Method}"
            );
            return ValueTask.CompletedTask;
        }

        TRequest arguments = request;
        if (bytes is not null)
        {
            try
            {
                arguments = served.Read<TRequest>(bytes);
            }
#pragma warning disable CA1031 // The process is not to blame for what another node sends.
            catch (Exception e)
#pragma warning restore CA1031
            {
                served.Lost(cell.Pid.ToString(), ServingErrors.Unreadable(served.Method, e));
                return ValueTask.CompletedTask;
            }
        }

        return InvokeAsync(cell, target, arguments);
    }
}

/// <summary>An <see cref="IncomingSend{TContract, TRequest}"/> whose sender is in a trace.</summary>
internal sealed class TracedIncomingSend<TContract, TRequest>(
    ServedSend<TContract, TRequest> served,
    TRequest request,
    byte[]? bytes,
    ulong pinned,
    MessageTrace trace
) : IncomingSend<TContract, TRequest>(served, request, bytes, pinned)
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    public override MessageTrace Trace => trace;

    public override int Size => MessageTrace.SizeWith(base.Size, trace);

    protected override ValueTask Handle(ProcessCell cell) => trace.HandleAsync(Method, base.Handle, cell);
}
