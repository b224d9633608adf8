using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Transport;

/// <summary>
/// An open connection to a peer. On the loop; only completions come from other threads, and post items.
/// </summary>
/// <remarks>
/// The next receive begins only after the frames of the last one were handled. So if this node is slow, the queues of
/// its peers fill, and not its own memory. Buffers and socket are freed when the connection is closed and no operation
/// is running, because the operating system may use them until then.
/// </remarks>
[OnLoop]
internal sealed class Connection
{
    private readonly EventLoop loop;
    private readonly PeerTable table;
    private readonly ReceiveBuffer incoming;
    private readonly SendQueue outgoing;
    private readonly ReceiveItem receiveItem;
    private readonly SendItem sendItem;
    private readonly WritableItem writableItem;
    private readonly int peerMaxFrameBytes;

    /// <summary>The sockets on which this node sends and receives. They differ while the connection moves.</summary>
    private SocketTransport sender,
        receiver;

    /// <summary>The socket to which the connection moves; null if it does not move.</summary>
    private SocketTransport? next;

    /// <summary>The socket that the connection leaves; null if it does not move.</summary>
    private SocketTransport? old;

    /// <summary>The latest handshake in which the peer has asked to move. Only on the node that was dialed.</summary>
    private HandshakeCandidate? request;

    /// <summary>The socket of <see cref="request"/>, until the peer moves to it or asks again.</summary>
    private SocketTransport? offered;
    private PeerInfo offeredInfo;

    /// <summary>Whether the end of the old socket is in the bytes that are being sent.</summary>
    private bool sendsMoved;

    /// <summary>Whether all was received on the old socket.</summary>
    private bool hasReceivedMoved;

    /// <summary>Whether a send has failed. The connection is lost when the receives have emptied the socket.</summary>
    private bool hasSendFailed;
    private bool refused;
    private bool receiving;
    private bool sending;
    private bool handling;
    private bool dirty;
    private bool draining;
    private bool endSent;
    private bool probing;
    private bool released;
    private int ticksSilent;
    private int ticksQuiet;

    public Connection(
        EventLoop loop,
        PeerTable table,
        Peer peer,
        SocketTransport transport,
        Hello hello,
        ulong decision,
        TcpNetworkOptions options
    )
    {
        this.loop = loop;
        this.table = table;
        sender = receiver = transport;
        Peer = peer;
        Incarnation = hello.Incarnation;
        Decision = decision;
        OpenedAt = loop.Time.GetTimestamp();
        peerMaxFrameBytes = hello.MaxFrameBytes;
        Info = hello.Peer;
        incoming = new ReceiveBuffer(options.MaxFrameBytes);
        outgoing = new SendQueue(options.MaxQueueBytes);
        receiveItem = new ReceiveItem(this);
        sendItem = new SendItem(this);
        writableItem = new WritableItem(this);
        SetCallbacks(transport);
    }

    public Peer Peer { get; }

    /// <summary>The incarnation of the peer.</summary>
    public ulong Incarnation { get; }

    public PeerInfo Info { get; private set; }

    /// <summary>Whether this node has dialed.</summary>
    public bool IsDialed { get; init; }

    /// <summary>See <see cref="Hello.Renewal"/>.</summary>
    public ulong Renewal { get; init; }

    /// <summary>Whether the connection moves to another socket.</summary>
    public bool IsMoving => next is not null;

    /// <summary>Whether the peer has left the old socket, and this node has not dialed another one yet.</summary>
    public bool IsStranded => IsDialed && hasReceivedMoved && next is null;

    /// <summary>The number of the arbiter's decision for this connection.</summary>
    public ulong Decision { get; }

    public long OpenedAt { get; }

    public string Remote => receiver.Remote;

    public bool IsClosed { get; private set; }

    /// <summary>The number of ticks since the peer has sent something.</summary>
    public int TicksSilent => ticksSilent;

    public void StartReceiving()
    {
        if (IsClosed)
            return;
        if (hasReceivedMoved && !TryReceiveOnNext())
            return;
        ArraySegment<byte> free = incoming.Free();
        receiving = true;
        if (!receiver.Receive(free.Array!, free.Offset, free.Count))
            loop.Post(receiveItem);
    }

    public bool TrySend(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        if (head.Length + body.Length > peerMaxFrameBytes)
        {
            table.Log.FrameTooLarge(Peer.Name, head.Length + body.Length, peerMaxFrameBytes);
            return false;
        }

        if (IsClosed || draining || hasSendFailed)
            return false;
        return Queued(outgoing.TryAddFrame(head, body));
    }

    /// <summary>Queues frames that already have their lengths, all or none.</summary>
    public bool TrySendFrames(ReadOnlySpan<byte> framed, int count) =>
        !IsClosed && !draining && !hasSendFailed && Queued(outgoing.TryAddFrames(framed, count));

    /// <summary>Queues the last frames of the handshake, before all others.</summary>
    public void SendPreface(byte[] frames)
    {
        outgoing.AddRaw(frames);
        MarkDirty();
    }

    /// <summary>Sends the gathered frames. If a send is running, they are sent when it ends.</summary>
    public void Flush()
    {
        dirty = false;
        if (IsClosed || sending || hasSendFailed || !outgoing.HasGathered)
            return;
        SwapOutgoing();
        SendMore();
    }

    /// <summary>
    /// Moves the connection to another socket, on which the peer has proven its present credentials. No frame is lost,
    /// and the handler notices nothing. Each node marks the end of what it sends on the old socket. If one of the
    /// sockets breaks before that, the connection is lost.
    /// </summary>
    public void MoveTo(SocketTransport other, PeerInfo info)
    {
        // What the nodes have signed with the binding stays valid.
        Info = info with { Binding = Info.Binding };
        old = sender;
        next = other;
        SetCallbacks(other);
        if (!sending && !endSent && !hasSendFailed)
        {
            SwapOutgoing();
            SendMore();
        }

        // The peer may have moved already.
        if (hasReceivedMoved && !receiving && !handling)
            StartReceiving();
        table.Credentials.OnProven(this);
    }

    /// <summary>The peer asks to move. It dials one socket at a time, so it has given up earlier ones.</summary>
    public void ExpectOffer(HandshakeCandidate inquiry)
    {
        request = inquiry;
        ReleaseOffered();
    }

    /// <summary>
    /// Keeps the socket of a handshake, and moves to it when the peer has left the old one. Until then the peer may
    /// still refuse the socket, or give up waiting for this node's hello.
    /// </summary>
    /// <returns>False if the peer has asked again meanwhile.</returns>
    public bool TryOffer(HandshakeCandidate candidate)
    {
        if (candidate.Inquiry != request)
            return false;
        (offered, offeredInfo) = (candidate.TakeTransport(), candidate.Hello.Peer);
        FollowPeer();
        return true;
    }

    /// <summary>Asks the peer to dial again, because this node accepts its credential no longer.</summary>
    public void AskToRenew()
    {
        if (IsClosed || endSent)
            return;
        outgoing.AddMark(FrameFormat.Renew);
        Flush();
    }

    /// <summary>Asks the peer for a sign of life. Without one, the connection is closed soon.</summary>
    public void Probe()
    {
        if (IsClosed || probing)
            return;
        probing = true;
        ticksSilent = 0;
        if (endSent)
            return;
        outgoing.AddMark(FrameFormat.Probe);
        Flush();
    }

    /// <summary>
    /// Called at a fixed interval. It counts intervals instead of reading the clock. After a pause of this process, it
    /// must first read what the peers have sent meanwhile, and not regard them as dead.
    /// </summary>
    public void Tick(int ticksToPing, int ticksToDeath, int ticksToProbeDeath)
    {
        if (IsClosed)
            return;
        if (++ticksSilent > (probing ? ticksToProbeDeath : ticksToDeath))
        {
            table.ConnectionLost(this, "the peer was unresponsive for too long", isFault: true);
            return;
        }

        // The receives have had a whole tick to fail too. Without sends, the connection is of no use.
        if (hasSendFailed && ticksQuiet > 0)
        {
            table.ConnectionLost(this, sender.Error ?? "socket error", isFault: false);
            return;
        }

        if (++ticksQuiet >= ticksToPing && !sending)
        {
            outgoing.AddMark(FrameFormat.Alive);
            Flush();
        }
    }

    /// <summary>Closes the connection at once. Queued frames are lost.</summary>
    public void Close()
    {
        if (IsClosed)
            return;
        IsClosed = true;
        TransportMetrics.Connections.Add(-1);
        AbortTransport();
        ReleaseWhenIdle();
    }

    /// <summary>Closes the socket, also if the loop does not run. Thread-safe.</summary>
    public void AbortTransport()
    {
        sender.Abort();
        receiver.Abort();
        next?.Abort();
        offered?.Abort();
    }

    /// <summary>
    /// Sends the queued frames, and closes the connection when the peer has closed it, too. Handles no more frames.
    /// </summary>
    public void Drain()
    {
        draining = true;
        if (!sending)
            Flush();
        EndWhenSent();
    }

    private bool Queued(bool taken)
    {
        if (taken)
            MarkDirty();
        else
            refused = true;
        return taken;
    }

    private void MarkDirty()
    {
        if (dirty)
            return;
        dirty = true;
        table.AddDirty(this);
    }

    private void OnReceived()
    {
        receiving = false;
        int count = receiver.Received;
        if (IsClosed || count <= 0)
        {
            if (!IsClosed)
                table.ConnectionLost(
                    this,
                    count == 0 ? "the peer closed it" : receiver.Error ?? "socket error",
                    isFault: false
                );
            ReleaseWhenIdle();
            return;
        }

        incoming.Added(count);
        ticksSilent = 0;
        probing = false;
        TransportMetrics.BytesReceived.Add(count);
        handling = true;
        HandleFrames();
        handling = false;
        if (IsClosed)
            ReleaseWhenIdle();
        else
            StartReceiving();
    }

    private void HandleFrames()
    {
        int frames = 0;
        bool probed = false;
        try
        {
            while (!IsClosed && incoming.TryNext(out ReadOnlySpan<byte> frame, out uint mark))
            {
                if (mark == FrameFormat.Probe)
                {
                    probed = true;
                }
                else if (mark == FrameFormat.Moved)
                {
                    if (hasReceivedMoved || !incoming.IsEmpty)
                        throw new WireFormatException("data follows the end-of-stream marker");
                    hasReceivedMoved = true;
                    FollowPeer();
                }
                else if (mark == FrameFormat.Renew)
                {
                    table.DialAgain(Peer);
                }
                else if (mark == 0 && !draining)
                {
                    frames++;
                    table.Handler.OnFrame(Peer.Id, frame);
                }
            }
        }
        catch (WireFormatException e)
        {
            table.ConnectionLost(this, "it sent malformed data: " + e.Message, isFault: true);
        }

        TransportMetrics.FramesReceived.Add(frames);

        // Queued frames are a sign of life, too. So a peer that asks but does not read cannot fill the queue.
        if (probed && !IsClosed && !endSent && outgoing.Bytes == 0)
        {
            outgoing.AddMark(FrameFormat.Alive);
            Flush();
        }
    }

    private void SendMore()
    {
        do
        {
            ArraySegment<byte> leaving = outgoing.Leaving;
            sending = true;
            if (sender.Send(leaving.Array!, leaving.Offset, leaving.Count))
                return;
            sending = false;
        } while (OnSent());
    }

    /// <summary>Handles the outcome of a send. Returns true if there is more to send.</summary>
    private bool OnSent()
    {
        ticksQuiet = 0;
        if (sender.Sent <= 0)
        {
            // The last frames of a peer that has crashed may still be unread.
            hasSendFailed = (receiving || handling) && !IsMoving && !draining;
            if (!hasSendFailed)
                table.ConnectionLost(this, sender.Error ?? "socket error", isFault: false);
            return false;
        }

        bool allSent = outgoing.Advance(sender.Sent);
        if (refused && outgoing.HasRoom)
        {
            refused = false;
            writableItem.PostOnce();
        }

        if (!allSent)
            return true;
        if (sendsMoved)
        {
            sendsMoved = false;
            sender = next!;
            EndMove();
        }

        if (!outgoing.HasGathered && (next is null || sender == next))
            return false;
        SwapOutgoing();
        return true;
    }

    /// <summary>Begins to send what was gathered. It is the last on this socket if the connection moves.</summary>
    private void SwapOutgoing()
    {
        if (next is not null && sender != next)
        {
            outgoing.AddMark(FrameFormat.Moved);
            sendsMoved = true;
        }

        outgoing.Swap();
    }

    /// <summary>Moves to the offered socket, if the peer has.</summary>
    private void FollowPeer()
    {
        if (!hasReceivedMoved || offered is not { } other)
            return;
        offered = null;
        MoveTo(other, offeredInfo);
    }

    private void ReleaseOffered()
    {
        offered?.Release();
        offered = null;
    }

    /// <summary>Goes on receiving on the new socket. Returns false if there is none yet.</summary>
    private bool TryReceiveOnNext()
    {
        if (next is null)
            return false;
        hasReceivedMoved = false;
        receiver = next;
        EndMove();
        return true;
    }

    /// <summary>Frees the old socket when neither node uses it any more.</summary>
    private void EndMove()
    {
        if (sender != next || receiver != next)
            return;
        next = null;
        old?.Release();
        old = null;
    }

    private void SetCallbacks(SocketTransport transport) =>
        transport.SetCallbacks(() => EventThread.Post(loop, receiveItem), () => EventThread.Post(loop, sendItem));

    private void OnSendCompleted()
    {
        sending = false;
        if (!IsClosed && !endSent && OnSent())
            SendMore();
        EndWhenSent();
        ReleaseWhenIdle();
    }

    private void EndWhenSent()
    {
        if (!draining || endSent || sending || IsClosed)
            return;
        endSent = true;
        sending = sender.EndSend();
    }

    private void ReleaseWhenIdle()
    {
        if (!IsClosed || receiving || sending || handling || released)
            return;
        released = true;
        incoming.Release();
        outgoing.Release();
        old?.Release();
        next?.Release();
        ReleaseOffered();
        sender.Release();
        table.Released(this);
    }

    private sealed class ReceiveItem(Connection connection) : LoopItem
    {
        public override void Run() => connection.OnReceived();
    }

    /// <summary>
    /// Notifies the handler that there is room. It does so in an item of its own, because a send may complete within
    /// any call.
    /// </summary>
    private sealed class WritableItem(Connection connection) : LoopItem
    {
        private bool queued;

        public void PostOnce()
        {
            if (!queued)
                connection.loop.Post(this);
            queued = true;
        }

        public override void Run()
        {
            queued = false;
            if (!connection.IsClosed && !connection.draining)
                connection.table.Handler.OnWritable(connection.Peer.Id);
        }
    }

    private sealed class SendItem(Connection connection) : LoopItem
    {
        public override void Run() => connection.OnSendCompleted();
    }
}
