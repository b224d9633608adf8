using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>An enumeration of a stream from another node.</summary>
internal sealed class RemoteStreamReader<TRequest, TItem>(
    Remoting remoting,
    RemoteTarget target,
    ContractMethod method,
    TRequest request,
    CancellationToken ofCall,
    CancellationToken ofEnumeration
) : StreamConsumer<TItem>(remoting.Runtime, target.TimeoutStamps, ofCall, ofEnumeration), IOutgoingRequest
    where TRequest : struct, IProcessRequest<TRequest>
{
    private static readonly bool IsPlain = LoopDecodableTypes.Is(typeof(TItem));

    private RequestId id;
    private long epoch;
    private bool placed;

    public RequestId Id => id;

    public NodeLink Link => target.Link;

    public long Epoch => Volatile.Read(ref epoch);

    public long Position { get; private set; }

    protected override WaitTarget? WaitTarget =>
        Epoch == 0
            ? null
            : new()
            {
                Remote = target,
                Id = id,
                CanFail = false,
            };

    public void OnSent(long onEpoch, long position)
    {
        Position = position;
        Volatile.Write(ref epoch, onEpoch);
    }

    public void OnUnsent(Exception reason) => End(reason);

    public void OnLost(NodeUnreachableException? unread)
    {
        if (Epoch != 0)
            End(unread ?? (Exception)new CallInterruptedException(target.PidOrNode, ExitReason.NoConnection));
    }

    public void OnReply(in ReplyFrame reply) =>
        End(reply.Status == ReplyStatus.Ok ? null : ReplyErrors.Of(reply, remoting, target, method));

    public void OnItem(in ItemFrame item)
    {
        // Short values of plain types are read here. Others may run code of the application or take long, so the thread
        // that enumerates reads them.
        Item read;
        int credits = StreamProducer.CreditsOf(item.Payload.Length);
        try
        {
            read =
                IsPlain && item.Payload.Length <= LoopDecodableTypes.MostBytes
                    ? new Item(remoting.ReadResult<TItem>(item.Payload), credits)
                    : new Item(default!, credits, item.Payload.ToArray());
        }
        catch (WireFormatException e)
        {
            End(ReplyErrors.Unreadable(method, typeof(TItem), target.PidOrNode, e));
            return;
        }

        if (!Add(read))
            throw new WireFormatException("a stream sent more items than were allowed");
    }

    protected override void Open()
    {
        if (!remoting.Requests.TryAdd(this, out id))
        {
            OnEnd(remoting.Requests.Full());
            return;
        }

        placed = true;
        id = new RequestId(id.Index, id.Version + 1);
        ProtoWriter writer = new(128);
        SendOutcome outcome;
        try
        {
            target.Write(writer, ProcessFrameKind.Stream, id, method, StreamProducer.Window, request);
            outcome = target.Link.Send(writer.Written, FrameUrgency.MayWait, target.Incarnation, this);
        }
#pragma warning disable CA1031 // The consumer gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            End(RemoteEndpoint.Described(e, method));
            return;
        }

        if (outcome is not (SendOutcome.Sent or SendOutcome.Waits))
            End(target.Link.Failure(outcome, writer.Length));
    }

    protected override void Grant(int count) =>
        Link.SendOnConnection(
            (id, count),
            static (w, s) => new CreditFrame(s.id.Index, s.id.Version, (uint)s.count).Write(w),
            Epoch
        );

    protected override void Cancel() => remoting.Loop.Post(static r => r.ReleaseSlot(), this);

    protected override Exception NoItem(TimeSpan timeout) =>
        CallErrors.NoItem(method, target.Whom, target.Timeout, target.TimeoutSource);

    protected override TItem Read(Item item)
    {
        try
        {
            return item.Bytes is null ? item.Value : remoting.ReadResult<TItem>(item.Bytes);
        }
        catch (Exception e) // the application's serializer may throw anything
        {
            throw ReplyErrors.Unreadable(method, typeof(TItem), target.PidOrNode, e);
        }
    }

    /// <summary>Ends the stream, or notes that it never began. Items that have arrived can still be read.</summary>
    private void End(Exception? reason)
    {
        OnEnd(reason);
        Cancel();
    }

    /// <summary>Also cancels the stream at the other node, which does nothing if it has ended there.</summary>
    private void ReleaseSlot()
    {
        if (Interlocked.Exchange(ref epoch, 0) is not 0 and var sentOn)
            Link.SendOnConnection(id, static (w, id) => new CancelFrame(id.Index, id.Version).Write(w), sentOn);
        if (Interlocked.Exchange(ref placed, false))
            remoting.Requests.Remove(id);
    }
}
