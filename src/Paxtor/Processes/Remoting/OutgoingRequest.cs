namespace Paxtor.Processes;

/// <summary>
/// A request to another node, whose reply a caller awaits. Replies arrive on the loop. A time-out or a cancellation can
/// come on any thread. Then the loop releases the slot.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
internal abstract class OutgoingRequest<T>(Remoting remoting) : PendingResult<T>, IOutgoingRequest
{
    private RequestId id;
    private long epoch;
    private bool placed;

    public RequestId Id => id;

    public NodeLink Link { get; private set; } = null!;

    public long Epoch => Volatile.Read(ref epoch);

    public long Position { get; private set; }

    public bool IsWanted => IsWaiting;

    protected Remoting Remoting => remoting;

    /// <summary>The process that exceptions name.</summary>
    protected abstract Pid Target { get; }

    /// <summary>
    /// Takes a slot if the request has none, and the next version of that slot. Afterwards the request can be written.
    /// </summary>
    /// <exception cref="LimitReachedException">Too many requests wait for a reply.</exception>
    protected RequestId NextId()
    {
        if (!placed)
        {
            if (!remoting.Requests.TryAdd(this, out id))
                throw remoting.Requests.Full();
            placed = true;
        }

        return id = new RequestId(id.Index, id.Version + 1);
    }

    /// <summary>
    /// Begins to wait and sends the request. Call it once, after <see cref="NextId"/>. No other thread may use the
    /// object at this point.
    /// </summary>
    /// <returns>The token of the task.</returns>
    protected short Send(
        NodeLink link,
        ReadOnlySpan<byte> frame,
        long incarnation,
        long timeoutStamps,
        CancellationToken cancellationToken
    )
    {
        Link = link;
        Begin(remoting.Sweeper, timeoutStamps, cancellationToken);
        short token = Token;
        SendOutcome outcome = link.Send(frame, FrameUrgency.MayWait, incarnation, this);
        if (outcome is not (SendOutcome.Sent or SendOutcome.Waits))
            OnUnsent(link.Failure(outcome, frame.Length));
        remoting.Sweeper.Wake();
        return token;
    }

    /// <summary>Releases the slot, if there is one. Thread-safe.</summary>
    protected void ReleaseSlot()
    {
        if (Interlocked.Exchange(ref placed, false))
            remoting.Requests.Remove(id);
    }

    /// <summary>
    /// Releases the slot of a request that is about to end and is not awaited. The caller may never await it, and then
    /// nothing else would release the slot.
    /// </summary>
    private void ReleaseUnlessAwaited()
    {
        if (Status == PendingReplyStatus.Waiting)
            ReleaseSlot();
    }

    /// <summary>Takes the right to end the request, if it was sent and has not ended. Returns true once.</summary>
    protected bool TryTakeEnd()
    {
        if (epoch == 0)
            return false;
        Volatile.Write(ref epoch, 0);
        return true;
    }

    public void OnSent(long onEpoch, long position)
    {
        Position = position;
        Volatile.Write(ref epoch, onEpoch);
    }

    public void OnUnsent(Exception reason)
    {
        ReleaseUnlessAwaited();
        TrySetException(reason);
    }

    public void OnReply(in ReplyFrame reply)
    {
        if (!TryTakeEnd())
            return;
        OnAnswered(reply.Status);
        ReleaseUnlessAwaited();
        if (reply.Status == ReplyStatus.Ok)
            OnOk(reply);
        else
            TrySetException(ErrorOf(reply));
    }

    public virtual void OnItem(in ItemFrame item)
    {
        // A frame that sends an item for a call is an error of the sender, and is ignored.
    }

    public void OnLost(NodeUnreachableException? unread)
    {
        if (!TryTakeEnd())
            return;
        ReleaseUnlessAwaited();
        TrySetException(unread ?? (Exception)new CallInterruptedException(Target, ExitReason.NoConnection));
    }

    /// <summary>
    /// Called when the other node has replied, with a result or an error. On the loop, before the caller continues.
    /// </summary>
    protected virtual void OnAnswered(ReplyStatus status) { }

    /// <summary>Makes the exception for a reply with an error. On the loop.</summary>
    protected abstract Exception ErrorOf(in ReplyFrame reply);

    /// <summary>Called when the request has succeeded. On the loop.</summary>
    protected abstract void OnOk(in ReplyFrame reply);

    protected override void OnAbandoned() => remoting.Loop.Post(static r => r.CancelRemotely(), this);

    protected override void OnNotReusable() => ReleaseSlot();

    /// <summary>Cancels the request at the other node, and releases its slot.</summary>
    private void CancelRemotely()
    {
        long sentOn = Epoch;
        if (TryTakeEnd())
            Link.SendOnConnection(id, static (w, id) => new CancelFrame(id.Index, id.Version).Write(w), sentOn);
        ReleaseSlot();
    }
}

/// <summary>
/// A request to another node, which the reply finds in the <see cref="RequestTable"/>. On the loop, except for the
/// members of <see cref="IFrameSender"/>.
/// </summary>
internal interface IOutgoingRequest : IFrameSender
{
    /// <summary>The slot in the table, and the version of its use.</summary>
    RequestId Id { get; }

    /// <summary>The link to the other node.</summary>
    NodeLink Link { get; }

    /// <summary>
    /// The number of the connection on which the request was sent. 0 before it is sent and after it has ended.
    /// </summary>
    long Epoch { get; }

    /// <summary>The position of the request's last byte in the connection.</summary>
    long Position { get; }

    /// <summary>Called when the reply has arrived. For a stream, this is its end.</summary>
    void OnReply(in ReplyFrame reply);

    /// <summary>Called when an item of the stream has arrived.</summary>
    void OnItem(in ItemFrame item);

    /// <summary>Called when the connection is lost.</summary>
    /// <param name="unread">The error if the other node cannot have read the request. Null if it may have.</param>
    void OnLost(NodeUnreachableException? unread);
}
