namespace Paxtor.Processes;

/// <summary>Serves a one-way method to other nodes.</summary>
internal sealed class ServedSend<TContract, TRequest>(Remoting remoting, ContractMethod method)
    : ServedMethod(remoting, method)
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    public override ProcessFrameKind Kind => ProcessFrameKind.Send;

    public override IServedMessage Make(NodeLink link, in CallFrame frame) =>
        IsPlain && frame.Payload.Length <= LoopDecodableTypes.MostBytes
            ? new IncomingSend<TContract, TRequest>(this, Read<TRequest>(frame.Payload), null)
            : new IncomingSend<TContract, TRequest>(this, default, frame.Payload.ToArray());

    /// <summary>Logs a message that the process did not get.</summary>
    public void Lost(string whom, string why) => Remoting.Server.MessageLost(Method, whom, why);
}

/// <summary>A one-way message from another node in a process's mailbox.</summary>
internal sealed class IncomingSend<TContract, TRequest>(
    ServedSend<TContract, TRequest> served,
    TRequest request,
    byte[]? bytes
) : HandlerMessage, IServedMessage
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    public ProcessMessage Message => this;

    public void Refuse(PostResult result, string whom)
    {
        // A message to a process that has ended has no effect. Other messages that are refused are logged as lost.
        if (result == PostResult.Full)
            served.Lost(whom, "its mailbox is full");
        else if (result == PostResult.Unsupported)
            served.Lost(whom, "it is a body, which handles no messages");
    }

    protected override ValueTask Handle(ProcessCell cell)
    {
        if (cell.Target is not TContract target)
        {
            served.Lost(cell.Pid.ToString(), $"its class, {cell.Kind.Name}, does not implement {typeof(TContract)}");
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

        return arguments.InvokeAsync(target, served.Method.TakesToken ? cell.Stopping : default);
    }
}
