using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>Connects the processes of this node with those of other nodes.</summary>
/// <remarks>
/// <see cref="IRemoting"/> is thread-safe. The network calls on the loop. Connections can break at any time and lose
/// what is on its way. Nodes can stop, restart and fall silent. Other nodes are authenticated, but may send malformed
/// bytes. Then only their connection is closed.
/// </remarks>
internal sealed partial class Remoting : IRemoting, INetworkHandler
{
    /// <summary>The number of links from which on unused ones are removed.</summary>
    private const int MinSweep = 64;

    /// <summary>
    /// The links by node, as weak references. Nodes come and go, and a link without a connection is needed only by the
    /// endpoints that use it. Links with a connection are also in <c>byPeer</c>, and those that connect are in
    /// <see cref="Connecting"/>.
    /// </summary>
    private readonly ConcurrentDictionary<string, WeakReference<NodeLink>> links = new(StringComparer.Ordinal);
    private readonly RequestPools pools;
    private readonly Func<string, bool> isKeptByQuorum;
    private readonly ProcessRuntime runtime;
    private readonly ProcessDeclarations declarations;
    private readonly ILogger log;
    private readonly Pid self;
    private readonly Func<bool> listens;
    private readonly MailboxFlowControl flowControl;

    /// <summary>The actions of <see cref="AfterWrite"/> that run at the end of this turn.</summary>
    private readonly Queue<Action> afterWrite = new();

    /// <summary>
    /// All links, in the simulator only. Its runs must repeat, so the state of a link must not depend on the garbage
    /// collector.
    /// </summary>
    private readonly List<NodeLink> kept = [];

    /// <summary>The number of links at which unused ones are removed next.</summary>
    private int sweepAt = MinSweep;
    private readonly LoopTimer idleTimer;
    private bool isHalfTime;

    /// <summary>The links by peer number, while the peer is connected or dialed.</summary>
    private NodeLink?[] byPeer = new NodeLink?[16];
    private long epochs;
    private bool flushNeeded;
    private volatile bool closed;

    /// <param name="loop">The node's loop. Call the constructor on it.</param>
    /// <param name="network">The node's network. Its handler must pass on the events to this object.</param>
    /// <param name="members">The members of the cluster.</param>
    /// <param name="runtime">The processes of this node.</param>
    /// <param name="declarations">The process classes and contracts of this node.</param>
    /// <param name="isKeptByQuorum">Whether the client of the quorum keeps a connection to a node.</param>
    /// <param name="listens">Whether other nodes can dial this one.</param>
    /// <param name="options">The limits.</param>
    /// <param name="log">The log.</param>
    public Remoting(
        EventLoop loop,
        INetwork network,
        MemberList members,
        ProcessRuntime runtime,
        ProcessDeclarations declarations,
        Func<string, bool> isKeptByQuorum,
        Func<bool> listens,
        RemotingOptions options,
        ILogger log
    )
    {
        Loop = loop;
        Network = network;
        Members = members;
        Options = options;
        this.runtime = runtime;
        this.declarations = declarations;
        this.isKeptByQuorum = isKeptByQuorum;
        this.listens = listens;
        this.log = log;
        self = new Pid(runtime.Node, runtime.Incarnation, 0);
        Unreachable = new UnreachableHosts(this, log);
        pools = new RequestPools(this);
        Requests = new RequestTable(options.MaxRequests);
        loop.AtEndOfTurn(Flush);
        members.Observe(OnMembersChanged);
        flowControl = new MailboxFlowControl(loop, runtime);
        EarlyCalls = new EarlyCalls(loop);
        Server = new RequestServer(this, runtime, declarations, flowControl);
        idleTimer = loop.CreateTimer(static s => ((Remoting)s!).OnIdleTimer(), this);
        idleTimer.Arm(options.IdleTimeout / 2);
    }

    public EventLoop Loop { get; }

    public INetwork Network { get; }

    public MemberList Members { get; }

    public RemotingOptions Options { get; }

    /// <summary>What this node may do, by its own credential.</summary>
    public PeerAccess Access { get; init; } = PeerAccess.Full;

    /// <summary>The commands of operators to this node.</summary>
    public INodeCommands? Commands { get; set; }

    /// <summary>Handles the questions of dashboards.</summary>
    public IActivityHandler? Activity { get; set; }

    /// <summary>The SignalR backplane, if the application has one.</summary>
    public IBackplaneHandler? Backplane { get; set; }

    /// <summary>Whether this node stops: no link connects any more. Thread-safe.</summary>
    public bool IsClosed => closed;

    /// <summary>Whether other nodes can dial this one.</summary>
    public bool Listens => listens();

    /// <summary>The links for whose connection a message waits. On the loop.</summary>
    public HashSet<NodeLink> Connecting { get; } = [];

    public UnreachableHosts Unreachable { get; }

    public RequestTable Requests { get; }

    public RequestServer Server { get; }

    public EarlyCalls EarlyCalls { get; }

    /// <summary>This node's section of the configuration, for messages.</summary>
    public required string Section { get; init; }

    public CallTimeoutSweeper Sweeper => runtime.Sweeper;

    public ProcessRuntime Runtime => runtime;

    public IPayloadSerializer Serializer => declarations.Serializer;

    IReadOnlyList<ClusterMember> IRemoting.Members => Members.Now;

    bool IRemoting.KnowsMembers => Members.IsLoaded;

    /// <summary>
    /// Whether the client of the quorum opens and closes the connection to a node. Then no other code does. The answer
    /// changes with the voters. On the loop.
    /// </summary>
    public bool IsKeptByQuorum(string node) => isKeptByQuorum(node);

    /// <summary>Returns the number of the next connection. On the loop.</summary>
    public long NextEpoch() => ++epochs;

    /// <summary>Makes the network send, at the end of the loop's turn, the frames it was given. On the loop.</summary>
    public void NeedFlush() => flushNeeded = true;

    private void Flush()
    {
        if (flushNeeded)
        {
            flushNeeded = false;
            Network.Flush();
        }

        while (afterWrite.TryDequeue(out Action? action))
            action();
    }

    /// <summary>
    /// Runs an action when the messages sent to a node so far are written to its socket, so that they no longer
    /// wait in this process. It does not wait for a connection, for room in a full socket, or for their arrival.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="action">Runs on the loop. It must be short, and must not throw.</param>
    public void AfterWrite(string node, Action action) =>
        Loop.Post(
            static s =>
            {
                // The link's own item may come later, if another sender's thread is about to post it.
                s.Remoting.LinkOf(s.Node)?.Flush();
                s.Remoting.afterWrite.Enqueue(s.Action);
            },
            (Remoting: this, Node: node, Action: action)
        );

    public ProcessEndpoint CreateEndpoint(Pid pid, CallOptions options) =>
        new RemoteEndpoint(this, new RemoteTarget(this, LinkTo(pid.Node), pid, null, options));

    public ProcessEndpoint CreateEndpoint(string node, string name, CallOptions options) =>
        new RemoteEndpoint(this, new RemoteTarget(this, LinkTo(node), default, name, options));

    public Task<Pid> StartAsync(
        string node,
        ProcessSpec spec,
        StartOptions options,
        Pid? link,
        CancellationToken cancellationToken
    )
    {
        ProcessClassInfo info = ProcessClassInfo.Of(spec.Type);
        RemoteTarget target = new(this, LinkTo(node), new Pid(node, 0, 0), null, CallOptions.Default);
        return new RemoteRequest<Pid>(
            this,
            $"The start of {info.Name}",
            target.Pid,
            static (in ReplyFrame reply, NodeLink from) => new Pid(from.Name, from.Incarnation, reply.Number)
        )
        {
            StartsOn = target,
        }
            .SendAsync(
                (writer, id) =>
                {
                    StartFrame frame = new()
                    {
                        Id = id,
                        Class = info.Name,
                        Name = options.Name,
                        TimeoutMs = WireTimeout.Write(options.Timeout),
                        Link = link?.Number ?? 0,
                        Chain = CallContext.CaptureChain() is { } chain ? chain.Write() : default,
                    };
                    int mark = frame.Begin(writer);
                    info.WriteArguments(new PayloadWriter(writer, Serializer), spec.Arguments);
                    writer.EndMessage(mark);
                },
                options.Timeout,
                cancellationToken
            )
            .AsTask();
    }

#pragma warning disable LOOP001 // A request that has a Loop completes on it.
    [OnLoop]
    public ValueTask<T> RequestOnLoopAsync<T>(
        string node,
        object what,
        RequestPayloadWriter write,
        ReplyReader<T> read,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        Action<Pid>? onReserved = null
    ) =>
        new RemoteRequest<T>(this, what, new Pid(node, 0, 0), read) { Loop = Loop, OnReserved = onReserved }.SendAsync(
            write,
            timeout,
            cancellationToken
        );
#pragma warning restore LOOP001

    public ValueTask<Pid?> WhereIsAsync(string node, string name, CancellationToken cancellationToken) =>
        new RemoteRequest<Pid?>(
            this,
            $"The lookup of {name}",
            new Pid(node, 0, 0),
            static (in ReplyFrame reply, NodeLink from) =>
                reply.Number == 0 ? null : new Pid(from.Name, from.Incarnation, reply.Number)
        ).SendAsync(
            (writer, id) => new WhereIsFrame(id.Index, id.Version, name).Write(writer),
            Loop.Timeouts.ActorLookup,
            cancellationToken
        );

    public async ValueTask<bool> IsAliveAsync(Pid pid, bool takesLeaving, CancellationToken cancellationToken)
    {
        RemoteRequest<bool> outgoing = new(this, $"The check of {pid}", pid, static (in ReplyFrame reply, NodeLink _) =>
            reply.Number != 0
        );
        try
        {
            return await outgoing
                .SendAsync(
                    (writer, id) => new IsAliveFrame(id.Index, id.Version, pid.Number, takesLeaving).Write(writer),
                    Loop.Timeouts.ActorLookup,
                    cancellationToken
                )
                .ConfigureAwait(false);
        }
        catch (ProcessNotFoundException)
        {
            // The node has restarted.
            return false;
        }
        catch (CallInterruptedException)
        {
            // The request changes nothing, so the caller can treat it as not sent.
            throw new NodeUnreachableException(
                $"The connection to {pid.Node} was lost before it replied whether {pid} is running."
            );
        }
    }

    public ValueTask<IReadOnlyList<CycleStep>> FindCycleAsync(Pid pid, RequestPayloadWriter write) =>
        new RemoteRequest<IReadOnlyList<CycleStep>>(
            this,
            "The search for a cycle",
            pid,
            static (in ReplyFrame reply, NodeLink _) => CycleProbe.ReadPath(reply.Payload)
        ).SendAsync(write, Loop.Timeouts.CycleProbe, CancellationToken.None);

    public bool IsConnected(Pid pid) =>
        LinkOf(pid.Node) is { Epoch: not 0 } link && link.Incarnation == pid.Incarnation;

    public void SendSignal(string node, ProcessSignal signal)
    {
        NodeLink link = LinkTo(node);
        SignalSender sender = new(this, link, signal);
        ProtoWriter writer = new(128);
        SignalFrame.Write(writer, signal);
        SendOutcome outcome = link.Send(writer.Written, FrameUrgency.Must, signal.To.Incarnation, sender);
        if (outcome is not (SendOutcome.Sent or SendOutcome.Waits))
            sender.Return(outcome == SendOutcome.StaleIncarnation ? ExitReason.NoProcess : ExitReason.NoConnection);
    }

    /// <summary>Finds the link to a node. Returns null when none was needed so far.</summary>
    public NodeLink? LinkOf(string node) =>
        links.TryGetValue(node, out WeakReference<NodeLink>? known) && known.TryGetTarget(out NodeLink? link)
            ? link
            : null;

    /// <summary>The number of links, for checks.</summary>
    public int LinkCount => links.Count;

    /// <summary>Takes an unused call object.</summary>
    public RemoteCall<T> Rent<T>() => pools.Rent<T>();

    /// <summary>Reads the result of a call, or an item of a stream.</summary>
    public T ReadResult<T>(ReadOnlySpan<byte> bytes)
    {
        return new PayloadReader(bytes, Serializer).Find<T>(1);
    }

    /// <summary>Fails all requests and closes the links. On the loop.</summary>
    /// <param name="inOrder">
    /// Whether to tell the other nodes how much was read of their frames. Their requests behind that were not handled
    /// and can be repeated.
    /// </param>
    public void Close(bool inOrder)
    {
        Loop.AssertCurrent();
        if (IsClosed)
            return;
        closed = true;
        idleTimer.Dispose();
        flowControl.Close();
        EarlyCalls.Dispose();
        foreach (string node in links.Keys.Order(StringComparer.Ordinal))
            LinkOf(node)?.Close(inOrder);
        runtime.Lost.Flush();
    }

    /// <summary>Counts a frame that will not be sent as lost, if it is a one-way message. Thread-safe.</summary>
    public void OnUnsent(NodeLink link, ReadOnlySpan<byte> frame, Exception reason)
    {
        if (frame[0] == (byte)ProcessFrameKind.Send)
            runtime.Lost.Undelivered(declarations.FindMethod(CallFrame.Read(frame[1..]).Method), link.Name, reason);
    }

    /// <summary>Finds or makes the link to a node. Thread-safe.</summary>
    internal NodeLink LinkTo(string node)
    {
        while (true)
        {
            if (links.TryGetValue(node, out WeakReference<NodeLink>? known))
            {
                if (known.TryGetTarget(out NodeLink? link))
                    return link;
                links.TryRemove(new KeyValuePair<string, WeakReference<NodeLink>>(node, known));
            }

            NodeLink made = new(this, node);
            if (!links.TryAdd(node, new WeakReference<NodeLink>(made)))
                continue;
            if (runtime.Scheduler.IsDeterministic)
                kept.Add(made);
            ForgetLinks();
            return made;
        }
    }

    /// <summary>Removes unused links, when there are twice as many as after the last removal. Thread-safe.</summary>
    private void ForgetLinks()
    {
        if (links.Count < sweepAt)
            return;
        foreach (KeyValuePair<string, WeakReference<NodeLink>> entry in links)
        {
            if (!entry.Value.TryGetTarget(out _))
                links.TryRemove(entry);
        }

        sweepAt = Math.Max(MinSweep, links.Count * 2);
    }

    /// <summary>Sends a signal, and reports when it was not delivered.</summary>
    private sealed class SignalSender(Remoting remoting, NodeLink link, ProcessSignal signal) : LoopItem, IFrameSender
    {
        private ExitReason reason = ExitReason.NoConnection;

        public bool IsWanted => true;

        public void OnSent(long epoch, long position)
        {
            if (signal.Kind is SignalKind.Link or SignalKind.Monitor)
                link.HasSignalled = true;
        }

        public void OnUnsent(Exception why) =>
            remoting.runtime.Signals.OnUndelivered(
                link.Name,
                signal,
                why is ProcessNotFoundException ? ExitReason.NoProcess : ExitReason.NoConnection
            );

        /// <summary>In another turn of the loop, because the sender may hold a lock.</summary>
        public void Return(ExitReason because)
        {
            reason = because;
            remoting.Loop.Post(this);
        }

        public override void Run() => remoting.runtime.Signals.OnUndelivered(link.Name, signal, reason);
    }

    // Events of the network. On the loop.

    /// <inheritdoc/>
    public void OnConnected(PeerId peer)
    {
        if (IsClosed)
            return;
        NodeLink link = LinkTo(Network.NameOf(peer));
        if (peer.Index >= byPeer.Length)
            Array.Resize(ref byPeer, Math.Max(peer.Index + 1, byPeer.Length * 2));
        byPeer[peer.Index] = link;
        link.Peer = peer;
        if (Network.InfoOf(peer).Access.Role == AccessRole.Viewer || Access.Role == AccessRole.Viewer)
        {
            link.Refuse(KeyAccess.ViewerOnlyReads(Access.Role == AccessRole.Viewer ? self.Node : link.Name));
            return;
        }

        ProtoWriter writer = new(128);
        new HelloFrame { Version = HelloFrame.FixedVersion, Serializer = Serializer.Name }.Write(writer);
        if (Network.TrySend(peer, writer.Written))
            NeedFlush();
    }

    /// <inheritdoc/>
    public void OnDisconnected(PeerId peer)
    {
        if (LinkOf(peer) is not { } link)
            return;
        byPeer[peer.Index] = null;
        link.OnDisconnected();
    }

    /// <inheritdoc/>
    public void OnDialFailed(PeerId peer, string reason)
    {
        LinkOf(Network.NameOf(peer))?.Dialer.OnDialFailed(reason);
    }

    /// <inheritdoc/>
    public void OnWritable(PeerId peer) => LinkOf(peer)?.OnWritable();

    /// <inheritdoc/>
    public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
    {
        if (IsClosed)
        {
            if (frame[0] == (byte)ProcessFrameKind.Send)
                Server.Refuse(frame[1..]);
            return;
        }

        NodeLink link = LinkOf(peer) ?? throw new WireFormatException("a frame arrived without a connection");
        ProcessFrameKind kind = (ProcessFrameKind)frame[0];
        ReadOnlySpan<byte> message = frame[1..];
        if (kind == ProcessFrameKind.Hello)
        {
            OnHello(link, peer, HelloFrame.Read(message));
            return;
        }

        if (link.Epoch == 0)
        {
            if (link.Refusal is null)
                throw new WireFormatException("the peer did not begin with a hello frame");
            if (kind == ProcessFrameKind.Activity)
                OnActivity(link, peer, message);
            return;
        }

        link.IsUsed = true;
        link.OnReceived(frame.Length);
        switch (kind)
        {
            case ProcessFrameKind.Reply:
                ReplyFrame reply = ReplyFrame.Read(message);
                Find(link, reply.Id)?.OnReply(reply);
                break;
            case ProcessFrameKind.Item:
                ItemFrame item = ItemFrame.Read(message);
                Find(link, item.Id)?.OnItem(item);
                break;
            case ProcessFrameKind.Signal:
                OnSignal(link, message);
                break;
            case ProcessFrameKind.Activity:
                OnActivity(link, peer, message);
                break;
            case ProcessFrameKind.Backplane:
                Backplane?.OnFrame(link, message);
                break;
            case ProcessFrameKind.Closing:
                link.OnClosing(ClosingFrame.Read(message).Bytes);
                break;
            default:
                // A newer node may send kinds that this version ignores. Everything that must not be ignored uses an
                // old kind.
                Server.Serve(link, kind, message);
                break;
        }
    }

    /// <summary>Closes a connection. The client of the quorum dials its own again.</summary>
    public void Drop(PeerId peer, string reason)
    {
        LogDropped(log, Network.NameOf(peer), reason);
        Network.Close(peer);
    }

    /// <summary>
    /// A connection is lost. Ends the requests that were sent on it; those that cannot have reached the other node are
    /// reported as not sent.
    /// </summary>
    /// <param name="link">The link to the other node.</param>
    /// <param name="epoch">The number of the connection.</param>
    /// <param name="read">How many bytes of the connection the other node may have read.</param>
    /// <param name="incarnation">The incarnation of the other node on that connection.</param>
    public void OnLost(NodeLink link, long epoch, long read, long incarnation)
    {
        foreach (IOutgoingRequest request in Requests.OnEpoch(epoch))
        {
            request.OnLost(
                request.Position > read
                    ? new NodeUnreachableException(
                        $"The connection to {link.Name} was lost before {link.Name} received this."
                    )
                    : null
            );
        }

        link.Incoming.Close();
        runtime.Signals.OnNodeLost(link.Name, incarnation);
    }

    private void OnHello(NodeLink link, PeerId peer, HelloFrame hello)
    {
        if (link.Epoch != 0 || link.Refusal is not null)
            throw new WireFormatException("a hello frame arrived twice");
        // For protocol 2: some nodes of protocol 1 claim it in the handshake. A later protocol may send no version.
        if (hello.Version is > 0 and < HelloFrame.FixedVersion)
            throw new WireFormatException(
                $"an outdated hello frame. {NodeProtocol.Mismatch(link.Name, 1, self.Node)}. {NodeProtocol.Remedy}"
            );
        if (hello.Serializer != Serializer.Name)
        {
            string reason = string.Create(
                CultureInfo.InvariantCulture,
                $"Actors on {link.Name} and on this node cannot call each other: {link.Name} uses the serializer "
                    + $"'{hello.Serializer}', but this node uses '{Serializer.Name}'. Set the same "
                    + $"PaxtorOptions.Processes.Serializer on all nodes."
            );
            LogRefused(log, reason);
            link.Refuse(reason);
            return;
        }

        link.OnHello(Network.InfoOf(peer));
        Backplane?.OnConnected(link);
    }

    private void OnActivity(NodeLink link, PeerId peer, ReadOnlySpan<byte> message) =>
        Activity?.OnFrame(link, ActivityFrame.Read(message), Network.InfoOf(peer).Access.Role == AccessRole.Viewer);

    /// <summary>Finds the request of a reply. Returns null when its caller no longer waits.</summary>
    private IOutgoingRequest? Find(NodeLink link, RequestId id) =>
        Requests.At(id.Index) is { } request && request.Id.Version == id.Version && request.Epoch == link.Epoch
            ? request
            : null;

    private void OnSignal(NodeLink link, ReadOnlySpan<byte> message)
    {
        if (SignalFrame.Read(message, new Pid(link.Name, link.Incarnation, 0), self) is not { } signal)
            return;
        if (signal.Kind is SignalKind.Link or SignalKind.Monitor)
            link.HasSignalled = true;
        runtime.Signals.OnSignal(signal);
    }

    private NodeLink? LinkOf(PeerId peer) => peer.Index < byPeer.Length ? byPeer[peer.Index] : null;

    private void OnMembersChanged()
    {
        if (Connecting.Count == 0)
            return;
        foreach (NodeLink link in Connecting.OrderBy(static l => l.Name, StringComparer.Ordinal).ToArray())
            link.Dialer.OnMembersChanged();
    }

    /// <summary>
    /// Closes connections that were not used since the last call. Not if this node does not listen, because then the
    /// other node could not connect again.
    /// </summary>
    public void CloseIdle()
    {
        foreach (NodeLink link in byPeer.OfType<NodeLink>())
        {
            if (
                link.Dialer.OwnsConnection
                && !link.IsUsed
                && !link.HasSignalled
                && Listens
                && link.Incoming.Count == 0
                && Requests.OnEpoch(link.Epoch).Count == 0
            )
                link.Dialer.CloseIfOwned();
            link.IsUsed = false;
        }
    }

    private void OnIdleTimer()
    {
        idleTimer.Arm(Options.IdleTimeout / 2);
        KeepNeeded();
        isHalfTime = !isHalfTime;
        if (!isHalfTime)
            CloseIdle();
    }

    /// <summary>
    /// Sends something on connections on which this node waits for replies. The other node may have opened them. It
    /// does not see the calls that its processes are handling, and would close the connection during a long one.
    /// </summary>
    private void KeepNeeded()
    {
        foreach (NodeLink link in byPeer.OfType<NodeLink>())
        {
            if (link.Epoch == 0 || link.Dialer.OwnsConnection || Requests.OnEpoch(link.Epoch).Count == 0)
                continue;
            // A credit for a stream that does not exist. The other node ignores it.
            link.SendOnConnection(
                new RequestId(uint.MaxValue, 0),
                static (w, id) => new CreditFrame(id.Index, id.Version, 0).Write(w),
                link.Epoch
            );
        }
    }

    [LoggerMessage(EventId = 331, Level = LogLevel.Error, Message = "{Reason}")]
    private static partial void LogRefused(ILogger log, string reason);

    [LoggerMessage(EventId = 332, Level = LogLevel.Warning, Message = "The connection to {Node} was closed: {Reason}.")]
    private static partial void LogDropped(ILogger log, string node, string reason);
}
