using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Serves a method that returns a stream to other nodes.</summary>
internal sealed class ServedStream<TContract, TRequest, TItem>(Remoting remoting, ContractMethod method)
    : ServedMethod(remoting, method)
    where TContract : class
    where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>
{
    public override ProcessFrameKind Kind => ProcessFrameKind.Stream;

    public override IServedMessage Make(NodeLink link, in CallFrame frame)
    {
        ReplyAddress address = new(Remoting, link, link.Epoch, frame.Id);
        bool isRead = IsPlain && frame.Payload.Length <= LoopDecodableTypes.MostBytes;
        IncomingStream<TContract, TRequest, TItem> stream = new(
            this,
            address,
            isRead ? Read<TRequest>(frame.Payload) : default,
            isRead ? null : frame.Payload.ToArray()
        )
        {
            Trace = MessageTrace.Of(frame),
        };
        link.Incoming.Add(frame.Id, stream);
        return stream;
    }
}

/// <summary>A stream for another node, produced in its process.</summary>
internal sealed class IncomingStream<TContract, TRequest, TItem>(
    ServedStream<TContract, TRequest, TItem> served,
    ReplyAddress address,
    TRequest request,
    byte[]? bytes
) : StreamProducer<TContract, TRequest, TItem>(request), IServedMessage, IIncomingRequest
    where TContract : class
    where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>
{
    private string? unreadable;

    public ProcessMessage Message => this;

    public override int Size => MessageTrace.SizeWith(MessageSize.OfReceived<TRequest>(bytes?.Length), Trace);

    public void Refuse(PostResult result, string whom)
    {
        address.Link.Incoming.Remove(address.Id);
        address.Refused(result, whom);
    }

    public void OnCancelled() => Cancel();

    /// <summary>A correct reader never allows more items at once than the window.</summary>
    public void OnCredit(uint count) => Grant((int)Math.Min(count, Window));

    // The consumer's node adds the method and the process.
    protected override ContractException NoContract(ProcessCell cell) => new(CallErrors.NoContract<TContract>(cell));

    protected override TRequest TakeRequest()
    {
        if (bytes is null)
            return base.TakeRequest();
        try
        {
            return served.Read<TRequest>(bytes);
        }
        catch (Exception e)
        {
            unreadable = ServingErrors.Unreadable(served.Method, e);
            throw;
        }
    }

    protected override void OnItem(TItem item)
    {
        ProtoWriter writer = new(128) { LimitBytes = address.Link.MaxFrameBytes };
        try
        {
            int mark = ItemFrame.Begin(writer, address.Id);
            int before = writer.Length;
            new PayloadWriter(writer, address.Remoting.Serializer).Write(1, item);
            Spend(StreamProducer.CreditsOf(writer.Length - before));
            writer.EndMessage(mark);
            writer.ThrowIfOverLimit();
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw MessageLimits.TooLarge($"An item of {served.Method}", writer);
        }

        address.Link.SendOnConnection(writer.Written, address.Epoch);
    }

    protected override void OnEnd(Exception? error)
    {
        address.Link.Incoming.Remove(address.Id);
        if (unreadable is not null)
            address.Contract(unreadable);
        else
            address.Ended(error);
    }
}
