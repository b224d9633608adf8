using System.Diagnostics;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>
/// Sends frames from the processes of this node to those of one other node. Any thread puts frames in, in order. The
/// loop sends them, many at once. Its <see cref="LinkDialer"/> connects when there is something to send.
/// </summary>
/// <remarks>
/// <para>The thread that puts the first frame into an empty buffer posts one item to the loop. Frames that arrive until
/// this item runs are sent with it. So one write to the socket carries what all callers have sent at that moment, and a
/// single caller does not wait for others.</para>
/// <para>If a frame waits, all later frames wait behind it, whatever their kind. So frames are sent in the order of the
/// calls.</para>
/// </remarks>
[DebuggerDisplay("{Name} {state}")]
internal sealed class NodeLink : LoopItem
{
    private readonly Lock gate = new();
    private readonly Remoting remoting;

    // Under the lock.
    private readonly SendBuffer buffer = new();

    /// <summary>The frames that wait for a connection or for room. Empty unless it is connecting or ready.</summary>
    private readonly Queue<WaitingFrame> waiting = new();

    /// <summary>The one-way messages that wait for room, by the mailbox that is full.</summary>
    private readonly HeldBackFrames busy = new();

    /// <summary>The sum of the lengths of the frames in <see cref="waiting"/> and <see cref="busy"/>.</summary>
    private long waitingBytes;

    /// <summary>Only the loop changes it, except from idle to connecting.</summary>
    private volatile LinkState state;
    private int maxFrameBytes;

    /// <summary>Whether the network is full. Then no item is posted, and <see cref="OnWritable"/> continues.</summary>
    private bool blocked;

    /// <summary>Whether this item is in the loop's queue. Only its run sets this to false.</summary>
    private bool isQueued;

    /// <summary>Positive exactly while the link is ready.</summary>
    private long epoch;
    private long incarnation;

    /// <summary>
    /// The last incarnation of the other node that has said that it stops. Its processes have ended. 0 for none.
    /// </summary>
    private long lastEnded;
    private string? refusal;

    /// <summary>
    /// The bytes of the frames that arrived since the other side's hello. Each counts with its length field.
    /// </summary>
    private long received;

    public NodeLink(Remoting remoting, string name)
    {
        this.remoting = remoting;
        Name = name;
        state = remoting.IsClosed ? LinkState.Closed : LinkState.Idle;
        Dialer = new LinkDialer(remoting, this);
    }

    private enum LinkState
    {
        /// <summary>There is no connection, and none is needed.</summary>
        Idle,

        /// <summary>A frame waits for a connection.</summary>
        Connecting,

        /// <summary>The nodes are connected, and the other side has sent its hello.</summary>
        Ready,

        /// <summary>The nodes are connected, but cannot work together.</summary>
        Refused,

        /// <summary>The nodes are connected, but the other one stops and reads nothing more.</summary>
        Leaving,

        /// <summary>This node stops.</summary>
        Closed,
    }

    /// <summary>The other node.</summary>
    public string Name { get; }

    public LinkDialer Dialer { get; }

    /// <summary>The connection, even before the other side's hello. Null for none. On the loop.</summary>
    public PeerId? Peer { get; set; }

    /// <summary>
    /// The number of the current connection, counted since this node started. 0 for none. Thread-safe.
    /// </summary>
    public long Epoch => Volatile.Read(ref epoch);

    /// <summary>
    /// The incarnation of the other node on the current connection. Valid while <see cref="Epoch"/> is not 0.
    /// </summary>
    public long Incarnation => Volatile.Read(ref incarnation);

    /// <summary>Why the two nodes cannot work together, as a sentence. Null when they can.</summary>
    public string? Refusal => Volatile.Read(ref refusal);

    /// <summary>
    /// The largest frame that both nodes accept, in bytes. Without a connection, the limit of this node.
    /// </summary>
    public int MaxFrameBytes => Epoch == 0 ? remoting.Network.MaxFrameBytes : Volatile.Read(ref maxFrameBytes);

    /// <summary>Sends a frame to the other node, or to one incarnation of it only. Thread-safe.</summary>
    /// <param name="frame">The frame. It is copied.</param>
    /// <param name="urgency">What to do when it cannot be sent at once.</param>
    /// <param name="targetIncarnation">The incarnation of the other node that the frame is for. 0 for any.</param>
    /// <param name="sender">
    /// Notified when the frame is sent. If the outcome is <see cref="SendOutcome.Waits"/>, it is also notified when the
    /// frame is not sent. Null for none.
    /// </param>
    public SendOutcome Send(
        ReadOnlySpan<byte> frame,
        FrameUrgency urgency,
        long targetIncarnation,
        IFrameSender? sender
    )
    {
        LoopWork work;
        SendOutcome outcome;
        lock (gate)
            outcome = Put(frame, urgency, targetIncarnation, sender, out work);
        Post(work);
        return outcome;
    }

    /// <summary>
    /// Sends a frame if this is possible at once. Returns <see cref="SendOutcome.Full"/> when it would have to wait for
    /// room or a connection. Thread-safe.
    /// </summary>
    /// <param name="frame">The frame. It is copied.</param>
    /// <param name="targetIncarnation">The incarnation of the other node that the frame is for. 0 for any.</param>
    public SendOutcome TrySend(ReadOnlySpan<byte> frame, long targetIncarnation)
    {
        LoopWork work;
        lock (gate)
        {
            if (state is LinkState.Idle or LinkState.Connecting)
                return SendOutcome.Full;
            SendOutcome outcome = Put(frame, FrameUrgency.NowOrNever, targetIncarnation, null, out work);
            if (outcome != SendOutcome.Sent)
                return outcome;
        }

        Post(work);
        return SendOutcome.Sent;
    }

    /// <summary>Sends a frame that is valid on one connection only, such as a reply or a credit. Thread-safe.</summary>
    /// <returns>False when that connection is lost.</returns>
    public bool SendOnConnection(ReadOnlySpan<byte> frame, long onEpoch)
    {
        LoopWork work;
        lock (gate)
        {
            if (epoch != onEpoch || state != LinkState.Ready)
                return false;
            Put(frame, FrameUrgency.Must, 0, null, out work);
        }

        Post(work);
        return true;
    }

    /// <summary>Writes a control frame, and sends it unless that connection is lost. Thread-safe.</summary>
    public void SendOnConnection<T>(T content, Action<ProtoWriter, T> write, long onEpoch)
    {
        ProtoWriter writer = new(128);
        write(writer, content);
        SendOnConnection(writer.Written, onEpoch);
    }

    /// <summary>Whether there is a connection, even if processes cannot use it. Thread-safe.</summary>
    public bool IsConnected => Epoch != 0 || Refusal is not null;

    /// <summary>Sends a frame if there is a connection with room, even a refused one. On the loop.</summary>
    public void Offer(ReadOnlySpan<byte> frame)
    {
        if (Refusal is null)
            TrySend(frame, 0);
        else if (Peer is { } to && remoting.Network.TrySend(to, frame))
            remoting.NeedFlush();
    }

    private SendOutcome Put(
        ReadOnlySpan<byte> frame,
        FrameUrgency urgency,
        long targetIncarnation,
        IFrameSender? sender,
        out LoopWork work
    )
    {
        work = default;
        if (targetIncarnation != 0 && targetIncarnation <= lastEnded)
            return SendOutcome.StaleIncarnation;
        switch (state)
        {
            case LinkState.Ready when targetIncarnation != 0 && targetIncarnation != incarnation:
                return targetIncarnation < incarnation ? SendOutcome.StaleIncarnation : SendOutcome.FutureIncarnation;
            case LinkState.Ready when frame.Length > maxFrameBytes:
                return SendOutcome.TooLarge;
            case LinkState.Ready when waiting.Count == 0 && buffer.GatheredBytes < remoting.Options.MaxGatheredBytes:
                Add(frame, sender);
                work.Flush = !isQueued && !blocked;
                isQueued |= work.Flush;
                return SendOutcome.Sent;
            case LinkState.Ready when urgency == FrameUrgency.NowOrNever:
                return SendOutcome.Full;
            case LinkState.Refused:
                return SendOutcome.Refused;
            case LinkState.Leaving:
                return targetIncarnation == 0 ? SendOutcome.Leaving : SendOutcome.FutureIncarnation;
            case LinkState.Closed:
                return SendOutcome.Closed;
            default:
                break;
        }

        if (waitingBytes >= remoting.Options.MaxWaitingBytes && urgency != FrameUrgency.Must)
            return SendOutcome.Full;
        waiting.Enqueue(WaitingFrame.Copy(frame, targetIncarnation, sender));
        waitingBytes += frame.Length;
        if (state == LinkState.Idle)
        {
            state = LinkState.Connecting;
            work.Connect = true;
        }

        return SendOutcome.Waits;
    }

    private void Add(ReadOnlySpan<byte> frame, IFrameSender? sender)
    {
        Invariants.Assert(state == LinkState.Ready && epoch > 0);
        long end = buffer.Add(frame);
        sender?.OnSent(epoch, end);
    }

    /// <summary>Outside the lock, since waking the loop can be slow.</summary>
    private void Post(LoopWork work)
    {
        if (work.Flush)
            remoting.Loop.Post(this);
        if (work.Connect)
            remoting.Loop.Post(static d => d.Connect(), Dialer);
    }

    private record struct LoopWork(bool Flush, bool Connect);

    // Making and losing the connection. On the loop.

    /// <summary>The requests of the other node that it can still cancel.</summary>
    public IncomingTable Incoming { get; } = new();

    public SentMethodNames MethodNames { get; } = new();

    /// <summary>Whether something was sent or received since this was last set to false.</summary>
    public bool IsUsed { get; set; }

    /// <summary>
    /// Whether the nodes may have links or monitors between their processes over the current connection.
    /// </summary>
    public bool HasSignalled { get; set; }

    /// <summary>What the other node's credential allows.</summary>
    public PeerAccess Access { get; private set; } = PeerAccess.Full;

    /// <summary>Counts a frame that arrived on the connection after the hello.</summary>
    public void OnReceived(int frameBytes) => received += sizeof(int) + frameBytes;

    /// <summary>Called when the other side has sent its hello. Frames can be sent now.</summary>
    public void OnHello(PeerInfo info)
    {
        Dialer.Stop();
        Dialer.LastFailure = null;
        received = 0;
        IsUsed = true;
        HasSignalled = false;
        List<(IFrameSender Sender, Exception Reason)> unsent = [];
        lock (gate)
        {
            if (state == LinkState.Closed)
                return;
            state = LinkState.Ready;
            incarnation = (long)info.Incarnation;
            maxFrameBytes = info.MaxFrameBytes;
            Access = info.Access;
            Volatile.Write(ref epoch, remoting.NextEpoch());
            MoveWaiting(unsent);
        }

        remoting.Unreachable.Forget(this);
        NotifyUnsent(unsent);
        Flush();
    }

    /// <summary>Fails all frames, because the two nodes cannot work together.</summary>
    public void Refuse(string reason)
    {
        Dialer.Stop();
        WaitingFrame[] left;
        lock (gate)
        {
            if (state == LinkState.Closed)
                return;
            Volatile.Write(ref refusal, reason);
            state = LinkState.Refused;
            left = TakeWaiting();
        }

        Fail(left, new ContractException(reason));
    }

    public void OnDisconnected()
    {
        Peer = null;
        if (Lose(LinkState.Idle, buffer.Sent))
            Dialer.CloseIfOwned();
    }

    /// <summary>
    /// Called when the other node stops. It has read so many bytes of this connection. Requests behind them were not
    /// handled. The other side will close the connection.
    /// </summary>
    public void OnClosing(long read)
    {
        lock (gate)
            lastEnded = incarnation;
        Lose(LinkState.Leaving, Math.Min(read, buffer.Sent));
    }

    /// <summary>Ends the use of the current connection: fails what was sent on it, and what waits for room.</summary>
    /// <param name="next">The next state of the link.</param>
    /// <param name="read">The number of bytes of the connection that the other node may have read.</param>
    /// <returns>False when no frames could be sent on the connection.</returns>
    private bool Lose(LinkState next, long read)
    {
        // Frames that wait for a connection go on waiting. A connection that broke before the hello is only a failed
        // attempt.
        if (state is not (LinkState.Ready or LinkState.Refused or LinkState.Leaving))
            return false;
        EndConnection(next, read, $"The connection to {Name} was lost before this was sent.");
        return true;
    }

    private void EndConnection(LinkState next, long read, string reason)
    {
        long lostEpoch = epoch;
        WaitingFrame[] left;
        lock (gate)
        {
            state = next;
            left = [.. buffer.Reset(), .. TakeWaiting()];
            Volatile.Write(ref epoch, 0);
            Volatile.Write(ref refusal, null);
            blocked = false;
        }

        if (lostEpoch != 0)
        {
            remoting.OnLost(this, lostEpoch, read, incarnation);
            remoting.Backplane?.OnLost(this, hasStopped: next == LinkState.Leaving);
        }

        Fail(left, new NodeUnreachableException(reason));
    }

    /// <summary>Closes the link, because this node stops.</summary>
    /// <param name="inOrder">
    /// Whether to send the collected frames, and then how much of the connection was read.
    /// </param>
    public void Close(bool inOrder)
    {
        if (inOrder && Peer is { } to && Refusal is null)
        {
            ProtoWriter writer = new(128);
            new ClosingFrame(Epoch == 0 ? 0 : received).Write(writer);
            // The hello of the other node may still be on its way, with requests behind it.
            if (!SendOnConnection(writer.Written, Epoch) && remoting.Network.TrySend(to, writer.Written))
                remoting.NeedFlush();
            Flush();
        }

        Dialer.Stop();
        EndConnection(LinkState.Closed, buffer.Sent, "This node is stopping.");
        remoting.Unreachable.Forget(this);
    }

    public bool IsConnecting => state == LinkState.Connecting;

    /// <summary>Connects although no frame waits.</summary>
    public void Connect()
    {
        lock (gate)
        {
            if (state != LinkState.Idle)
                return;
            state = LinkState.Connecting;
        }

        Dialer.Connect();
    }

    /// <summary>Fails the frames that wait for a connection.</summary>
    public void Abandon(string reason)
    {
        Dialer.Stop();
        WaitingFrame[] left;
        lock (gate)
        {
            if (state != LinkState.Connecting)
                return;
            state = LinkState.Idle;
            left = TakeWaiting();
        }

        Dialer.CloseIfOwned();
        remoting.Unreachable.OnFailure(this, reason);
        remoting.Backplane?.OnUnreachable(this, reason);
        Fail(left, new NodeUnreachableException(reason));
    }

    /// <summary>Notifies the senders. Each gets a copy of the error.</summary>
    private void Fail(WaitingFrame[] frames, PaxtorException reason)
    {
        foreach (WaitingFrame frame in frames)
        {
            if (frame.Sender is { } sender)
                sender.OnUnsent(reason.Copy());
            else
                remoting.OnUnsent(this, frame.Bytes, reason);
            frame.Release();
        }
    }

    private static void NotifyUnsent(List<(IFrameSender Sender, Exception Reason)> unsent)
    {
        foreach ((IFrameSender sender, Exception reason) in unsent)
            sender.OnUnsent(reason);
    }

    // From the buffer to the network. On the loop.

    /// <summary>Runs after a frame was put into an empty buffer.</summary>
    public override void Run()
    {
        bool wait;
        lock (gate)
        {
            isQueued = false;
            wait = blocked;
        }

        if (!wait)
            Flush();
    }

    /// <summary>Called when the network has room again.</summary>
    public void OnWritable()
    {
        lock (gate)
            blocked = false;
        Flush();
    }

    /// <summary>Gives the frames to the network, as far as it has room.</summary>
    public void Flush()
    {
        List<(IFrameSender Sender, Exception Reason)>? unsent = null;
        IsUsed = true;
        while (Peer is { } to)
        {
            if (!buffer.HasBatch)
            {
                lock (gate)
                {
                    if (state != LinkState.Ready)
                        return;
                    if (waiting.Count > 0)
                        MoveWaiting(unsent ??= []);
                    buffer.Swap();
                }
            }

            if (!buffer.HasBatch)
                break;
            if (!buffer.TrySend(remoting.Network, to))
            {
                lock (gate)
                    blocked = true;
                break;
            }

            remoting.NeedFlush();
        }

        if (unsent is not null)
            NotifyUnsent(unsent);
        CheckWaiting();
    }

    /// <summary>Moves waiting frames into the buffer while there is room. Under the lock.</summary>
    private void MoveWaiting(List<(IFrameSender Sender, Exception Reason)> unsent)
    {
        while (buffer.GatheredBytes < remoting.Options.MaxGatheredBytes && waiting.TryDequeue(out WaitingFrame frame))
        {
            waitingBytes -= frame.Length;
            Exception? reason = null;
            if (frame.Incarnation != 0 && frame.Incarnation != incarnation)
                reason = Failure(
                    frame.Incarnation < incarnation ? SendOutcome.StaleIncarnation : SendOutcome.FutureIncarnation,
                    frame.Length
                );
            else if (frame.Length > maxFrameBytes)
                reason = TooLarge(frame.Length, maxFrameBytes);

            if (reason is null && frame.Sender is not { IsWanted: false })
                Add(frame.Bytes, frame.Sender);
            else if (frame.Sender is { } sender)
                unsent.Add((sender, reason ?? new OperationCanceledException("It was abandoned before it was sent.")));
            else
                remoting.OnUnsent(this, frame.Bytes, reason!);
            frame.Release();
        }
    }

    /// <summary>Makes the exception for the sender of a frame that was not accepted. Thread-safe.</summary>
    public PaxtorException Failure(SendOutcome outcome, int bytes) =>
        outcome switch
        {
            SendOutcome.StaleIncarnation => new ProcessNotFoundException(
                $"{Name} has restarted, so the actor no longer exists."
            ),
            SendOutcome.FutureIncarnation => new NodeUnreachableException(
                $"The connection to {Name} still dates from before its restart."
            ),
            SendOutcome.Full => new LimitReachedException(
                $"The message was not sent: the send queue for {Name} has reached its limit of "
                    + $"{remoting.Options.MaxWaitingBytes} bytes."
            ),
            SendOutcome.TooLarge => TooLarge(bytes, MaxFrameBytes),
            SendOutcome.Refused => new ContractException(Refusal ?? $"{Name} was rejected."),
            SendOutcome.Leaving => new NodeUnreachableException($"{Name} is stopping."),
            SendOutcome.Closed => new NodeUnreachableException("This node is stopping."),
            _ => throw new InvalidOperationException($"A frame that was {outcome} has not failed."),
        };

    /// <summary>Makes the exception for a frame that is too large.</summary>
    public LimitReachedException TooLarge(int bytes, int limit) =>
        new(
            $"The message has {bytes} bytes, but frames between this node and {Name} are limited to {limit}: send "
                + "smaller messages, or use a stream."
        );

    /// <summary>Under the lock.</summary>
    private WaitingFrame[] TakeWaiting()
    {
        WaitingFrame[] all = [.. waiting, .. busy.TakeAll()];
        Invariants.Assert(waitingBytes == all.Sum(static f => (long)f.Length));
        waiting.Clear();
        waitingBytes = 0;
        return all;
    }

    /// <summary>Closes the connection when the other node sends requests but does not read the replies.</summary>
    private void CheckWaiting()
    {
        bool tooMuch;
        lock (gate)
            tooMuch = state == LinkState.Ready && waitingBytes > 2L * remoting.Options.MaxWaitingBytes;
        if (tooMuch && Peer is { } to)
            remoting.Drop(to, $"{waitingBytes} bytes are queued for it, and it is not reading them");
    }

    // Processes of the other node whose mailboxes are so full that one-way messages wait here.

    /// <summary>Returns whether a one-way message of some size to a process must wait. Thread-safe.</summary>
    public bool IsBusy(in FlowControlFrame process, int bytes = 0)
    {
        if (busy.IsEmpty)
            return false;
        lock (gate)
            return busy.MustWait(process, bytes);
    }

    /// <summary>Lets a one-way message wait for room in a mailbox. Thread-safe.</summary>
    /// <returns>Null when there is room. <see cref="SendOutcome.Full"/> when too many messages wait.</returns>
    public SendOutcome? WaitForRoom(
        in FlowControlFrame process,
        ReadOnlySpan<byte> frame,
        long targetIncarnation,
        IFrameSender sender
    )
    {
        lock (gate)
        {
            if (!busy.MustWait(process, frame.Length))
                return null;
            Queue<WaitingFrame> frames = busy.QueueOf(process);
            // The oldest have timed out first.
            while (frames.TryPeek(out WaitingFrame first) && !first.Sender!.IsWanted)
            {
                waitingBytes -= first.Length;
                frames.Dequeue().Release();
            }

            if (waitingBytes >= remoting.Options.MaxWaitingBytes)
                return SendOutcome.Full;
            frames.Enqueue(WaitingFrame.Copy(frame, targetIncarnation, sender));
            waitingBytes += frame.Length;
            return SendOutcome.Waits;
        }
    }

    /// <summary>Called when the other node says that a mailbox is nearly full. On the loop.</summary>
    public void OnBusy(in FlowControlFrame process)
    {
        lock (gate)
            busy.OnBusy(process);
    }

    /// <summary>Called when the other node says that a mailbox has room again. On the loop.</summary>
    public void OnRoom(in FlowControlFrame process)
    {
        WaitingFrame[] frames;
        lock (gate)
        {
            frames = busy.OnRoom(process);
            foreach (WaitingFrame frame in frames)
                waitingBytes -= frame.Length;
        }

        foreach (WaitingFrame frame in frames)
        {
            if (frame.Sender is { IsWanted: true } sender)
            {
                SendOutcome outcome = Send(frame.Bytes, FrameUrgency.Must, frame.Incarnation, sender);
                if (outcome is not (SendOutcome.Sent or SendOutcome.Waits))
                    sender.OnUnsent(Failure(outcome, frame.Length));
            }

            frame.Release();
        }
    }
}
