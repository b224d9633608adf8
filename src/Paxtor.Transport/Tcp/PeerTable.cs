using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;

namespace Paxtor.Transport;

/// <summary>The peers of a node. It dials them, and decides which of several connections to a peer is used.</summary>
[OnLoop]
internal sealed class PeerTable
{
    private readonly TcpNetworkOptions options;
    private readonly List<Peer> peers = [];
    private readonly Dictionary<string, Peer> byName = new(StringComparer.Ordinal);
    private readonly List<Connection> dirty = [];
    private readonly HashSet<Connection> unreleased = [];
    private readonly TaskCompletionSource allReleased = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationToken stopping;
    private INetworkHandler? handler;
    private Action<DialAttempt>? dial;
    private LoopTimer? ticker;
    private TimeSpan tick;

    /// <summary>
    /// The last decision of this node as an arbiter. All peers share the count. So a peer that was removed and comes
    /// back does not get an old number.
    /// </summary>
    private ulong lastDecision;

    public PeerTable(
        EventLoop loop,
        TcpNetworkOptions options,
        TlsIdentities identities,
        TransportLogMessages log,
        CancellationToken stopping
    )
    {
        Loop = loop;
        Log = log;
        this.options = options;
        this.stopping = stopping;
        Credentials = new CredentialSweep(this, identities, options.HandshakeTimeout * 2);
    }

    public EventLoop Loop { get; }

    public TransportLogMessages Log { get; }

    /// <summary>Closes connections when the credentials of this node change.</summary>
    public CredentialSweep Credentials { get; }

    /// <summary>The open connections.</summary>
    public IEnumerable<Connection> Connections => peers.Select(static p => p.Connection).OfType<Connection>();

    public INetworkHandler Handler => handler ?? throw new InvalidOperationException("The network was not started.");

    public bool IsStopped { get; private set; }

    /// <summary>The number of connections that were refused because the two nodes had one.</summary>
    public int Duplicates { get; private set; }

    /// <summary>See <see cref="TcpNetwork.MayPause"/>.</summary>
    public Func<string, bool>? MayPause { get; set; }

    public Peer this[PeerId id] => peers[id.Index];

    /// <summary>See <see cref="TcpNetwork.SilenceOf"/>.</summary>
    public TimeSpan? SilenceOf(string name) => byName.GetValueOrDefault(name)?.Connection?.TicksSilent * tick;

    /// <summary>See <see cref="TcpNetwork.AwaitsAnswer"/>.</summary>
    public bool AwaitsAnswer(string name) =>
        byName.GetValueOrDefault(name) is { Endpoint: not null, IsUnreachable: false };

    /// <summary>Begins to call the handler, and to dial the peers.</summary>
    public void Start(INetworkHandler theHandler, Action<DialAttempt> theDial)
    {
        handler = theHandler;
        dial = theDial;
        tick = options.PingInterval / 2;
        ticker = Loop.CreateTimer(static s => ((PeerTable)s!).OnTick(), this);
        if (peers.Count > 0)
            ticker.Arm(tick);
        for (int i = 0; i < peers.Count; i++)
            DialNow(peers[i]);
    }

    public Peer Open(string name, Endpoint[] endpoints)
    {
        Peer peer = Find(name)
            ?? throw new TransportException($"The limit of {options.MaxPeers} peers (MaxPeers) has been reached.");
        if (peer.Endpoint is not null && peer.Endpoints.SequenceEqual(endpoints))
            return peer;
        (peer.Endpoints, peer.Endpoint) = (endpoints, endpoints[0]);
        peer.Redials = 0;
        peer.Retry ??= Loop.CreateTimer(
            static s =>
            {
                var (table, peer) = ((PeerTable, Peer))s!;
                table.DialNow(peer);
            },
            (this, peer)
        );
        peer.Dial?.Cancel();
        DialNow(peer);
        return peer;
    }

    public void Close(Peer peer)
    {
        peer.Endpoint = null;
        peer.Retry?.Cancel();
        peer.Retry = null;
        peer.Dial?.Cancel();
        if (peer.Connection is { } connection)
            Detach(connection);
    }

    /// <summary>Dials a peer without a further pause, unless it is connected or being dialed.</summary>
    public void DialNow(string name)
    {
        if (byName.TryGetValue(name, out Peer? peer))
            DialNow(peer);
    }

    /// <summary>Ends the connection to a peer with a name, if there is one.</summary>
    public void Close(string name)
    {
        if (byName.TryGetValue(name, out Peer? peer) && peer.Connection is not null)
            Close(peer);
    }

    public void AddDirty(Connection connection) => dirty.Add(connection);

    public void Flush()
    {
        for (int i = 0; i < dirty.Count; i++)
            dirty[i].Flush();
        dirty.Clear();
    }

    /// <summary>
    /// Decides whether to use a connection after its hello. Here, several connections of the same two nodes meet.
    /// </summary>
    public HandshakeVerdict Decide(HandshakeCandidate candidate)
    {
        if (IsStopped)
            return HandshakeVerdict.Abandoned;
        Hello hello = candidate.Hello;
        // Once both hellos of a renewal are sent, the peer may have moved, and a refusal would break the connection.
        // If the credential was deleted meanwhile, the sweep takes the connection after its move.
        if (Credentials.IsRefused(hello.Peer) && (candidate.IsInquiry || !candidate.IsRenewal))
            return Refuse(
                candidate,
                RefusalCode.Name,
                $"'{hello.Node}' authenticated with a credential that '{options.LocalName}' no longer accepts"
            );
        if (hello.IsForNotice)
            return DecideOnNotice(candidate);
        if (candidate.IsRenewal)
            return Renew(candidate);
        if (Find(hello.Node) is not { } peer)
            return Refuse(
                candidate,
                RefusalCode.TooManyPeers,
                $"'{options.LocalName}' is already connected to {options.MaxPeers} peers"
            );
        if (peer.Connection is { } present && !MayReplace(peer, present, candidate, options.Incarnation))
        {
            // The current connection may be dead without a sign, while the peer waits.
            Duplicates++;
            present.Probe();
            return IsSameStart(hello, present)
                ? Refuse(
                    candidate,
                    RefusalCode.Duplicate,
                    $"'{options.LocalName}' already has a connection to '{peer.Name}'"
                )
                : Refuse(
                    candidate,
                    RefusalCode.NameInUse,
                    $"another instance of '{peer.Name}' is connected to '{options.LocalName}'; either two nodes have "
                        + "the same name, or the other instance is dead, which is being checked"
                );
        }

        if (IsStale(peer, candidate))
            return Refuse(candidate, RefusalCode.Duplicate, "a newer connection was already chosen");
        if (candidate.IsInquiry)
        {
            candidate.Lost = LostOf(peer);
            return HandshakeVerdict.Proceed;
        }

        if (peer.IsArbiter)
        {
            peer.Decision = ++lastDecision;
            Attach(
                peer,
                candidate,
                peer.Decision,
                [
                    .. candidate.Preface,
                    .. HandshakeMessage.Encode(new HandshakeMessage(Decision: new Decision(peer.Decision))),
                ]
            );
        }
        else
        {
            peer.Decision = candidate.Decision;
            peer.DecisionIncarnation = hello.Incarnation;
            Attach(peer, candidate, candidate.Decision, preface: null);
        }

        return HandshakeVerdict.Attached;
    }

    /// <summary>
    /// Dials a peer to which there is a connection, to prove the present credentials of both nodes. Then the connection
    /// moves to the new socket. Does nothing if the peer has dialed, or while the connection moves: the peer would
    /// drop the socket to which this node has moved.
    /// </summary>
    public void DialAgain(Peer peer)
    {
        if (
            dial is null
            || IsStopped
            || peer is not { Endpoint: { } endpoint, Dial: null, Connection: { IsDialed: true } present }
            || present.IsMoving
        )
            return;
        Hello hello = HelloTo(peer.Name, default, options) with { Renewal = present.Renewal };
        peer.Dial = new DialAttempt(this, peer, endpoint, hello, stopping);
        dial(peer.Dial);
    }

    /// <summary>Gives the handler the notice of a node that has ended.</summary>
    public void OnNotice(Hello hello, byte[] notice)
    {
        if (IsStopped)
            return;
        try
        {
            Handler.OnNotice(hello.Node, hello.Incarnation, notice);
        }
        catch (WireFormatException e)
        {
            Log.Dropped(hello.Node, "its crash notice cannot be read: " + e.Message);
        }
    }

    /// <summary>Returns the data about the last lost connection for the hello to a peer.</summary>
    public (ulong Decision, ulong Incarnation) LostOf(Peer peer) =>
        peer.IsArbiter || peer.Connection is not null ? default : (peer.Decision, peer.DecisionIncarnation);

    /// <summary>Handles a broken connection, or closes one because of a fault of the peer.</summary>
    public void ConnectionLost(Connection connection, string reason, bool isFault)
    {
        if (connection.IsClosed)
            return;
        if (!IsStopped)
        {
            if (isFault)
                Log.Dropped(connection.Peer.Name, reason);
            else
                Log.Lost(connection.Peer.Name, reason);
        }

        Detach(connection);
    }

    public void Released(Connection connection)
    {
        lock (unreleased)
            unreleased.Remove(connection);
        CheckAllReleased();
    }

    /// <summary>Handles the end of an attempt to dial.</summary>
    public void DialEnded(DialAttempt attempt)
    {
        attempt.Dispose();
        Peer peer = attempt.Peer;
        if (!ReferenceEquals(peer.Dial, attempt))
            throw new InvalidOperationException("An attempt to dial ended that was not the peer's.");
        peer.Dial = null;
        peer.IsUnreachable = attempt is { Failure: not null, IsUnanswered: false };
        if (peer.Connection is { IsStranded: true } stranded)
            ConnectionLost(stranded, "it was lost while switching to another socket", isFault: false);
        if (peer.Endpoint is not null && peer.Endpoint != attempt.Endpoint)
        {
            DialNow(peer);
            return;
        }

        if (
            peer.Endpoint is not null
            && peer.Connection is null
            && attempt.Failure is not null
            && peer.TryNextEndpoint()
        )
        {
            DialNow(peer);
            return;
        }

        DialLater(peer);
        if (!IsStopped && peer.Endpoint is not null && peer.Connection is null && attempt.Failure is { } failure)
            Handler.OnDialFailed(peer.Id, failure);
    }

    /// <summary>
    /// Dials again after a loss: at once if the connection has lived for long, otherwise after a pause.
    /// </summary>
    public void DialSoon(Peer peer)
    {
        if (peer.Redials is null)
        {
            peer.Redials = 0;
            DialNow(peer);
        }
        else
        {
            DialLater(peer);
        }
    }

    /// <summary>Stops dialing, no longer calls the handler, and sends the queued frames.</summary>
    public void Stop()
    {
        IsStopped = true;
        ticker?.Cancel();
        Credentials.Stop();
        foreach (Peer peer in peers)
        {
            peer.Endpoint = null;
            peer.Retry?.Cancel();
            peer.Connection?.Drain();
        }

        CheckAllReleased();
    }

    /// <summary>A task that ends when, after <see cref="Stop"/>, all connections are closed.</summary>
    public Task AllReleased => allReleased.Task;

    /// <summary>Closes the sockets of all connections. Thread-safe.</summary>
    public void AbortAll()
    {
        lock (unreleased)
        {
            foreach (Connection connection in unreleased)
                connection.AbortTransport();
        }
    }

    /// <summary>Whether the first of two nodes decides which connection they use.</summary>
    public static bool IsArbiter(string name, string other) => string.CompareOrdinal(name, other) < 0;

    /// <summary>
    /// Moves a connection to a new socket, on which both nodes have proven their present credentials. The node that has
    /// dialed moves first, and the other one follows.
    /// </summary>
    private HandshakeVerdict Renew(HandshakeCandidate candidate)
    {
        Hello hello = candidate.Hello;
        if (
            byName.GetValueOrDefault(hello.Node)?.Connection is not { IsMoving: false } present
            || present.Renewal != candidate.Renewal
            || present.IsDialed != candidate.IsDialed
            || hello.Renewal != candidate.Renewal
            || hello.Incarnation != present.Incarnation
            || hello.Peer.Access.ToString() != present.Info.Access.ToString()
        )
            return Refuse(candidate, RefusalCode.Duplicate, "the connection to renew is closed, or has another role");
        if (candidate.IsInquiry)
        {
            present.ExpectOffer(candidate);
            return HandshakeVerdict.Proceed;
        }

        if (candidate.IsDialed)
            present.MoveTo(candidate.TakeTransport(), hello.Peer);
        else if (!present.TryOffer(candidate))
            return Refuse(candidate, RefusalCode.Duplicate, "a newer renewal has started");
        return HandshakeVerdict.Attached;
    }

    /// <summary>Decides whether a node may prepare a notice.</summary>
    /// <remarks>
    /// A notice speaks for the node whose name is in the hello, and with a secret a node may use any name. Without
    /// these checks, a viewer could end the sessions of others.
    /// </remarks>
    private HandshakeVerdict DecideOnNotice(HandshakeCandidate candidate)
    {
        Hello hello = candidate.Hello;
        if (hello.Peer.Access.Role == AccessRole.Viewer)
            return Refuse(candidate, RefusalCode.Name, $"'{hello.Node}' has the credential of a viewer");
        // A certificate proves the name, and its key may have changed since the node connected.
        bool provesName = hello.Peer.CertificateExpires is not null;
        if (
            byName.GetValueOrDefault(hello.Node)?.Connection is { } present
            && (hello.Incarnation != present.Incarnation || (!provesName && !IsSameStart(hello, present)))
        )
            return Refuse(
                candidate,
                RefusalCode.NameInUse,
                $"another instance of '{hello.Node}' is connected to '{options.LocalName}'"
            );
        Handler.OnNoticePrepared();
        return HandshakeVerdict.Proceed;
    }

    private static HandshakeVerdict Refuse(HandshakeCandidate candidate, RefusalCode code, string text)
    {
        candidate.Refusal = new Refusal(code, text);
        return HandshakeVerdict.Refused;
    }

    /// <summary>Whether a new connection may replace the current one.</summary>
    /// <remarks>
    /// The newest connection does not simply win. Counter-example: both nodes dial. The arbiter accepts connection A,
    /// and begins to send frames on it. Then connection B of the other node arrives. If B replaced A, the frames would
    /// be lost without any failure. So the arbiter replaces a connection only if the peer reports that it has lost
    /// exactly this one.
    /// </remarks>
    private static bool MayReplace(Peer peer, Connection present, HandshakeCandidate candidate, ulong localIncarnation)
    {
        Hello hello = candidate.Hello;
        // A node may use any name. If it has less access, it must not block the node to which the name belongs.
        if (hello.Peer.Access.Role > present.Info.Access.Role)
            return true;
        if (!IsSameStart(hello, present))
            return false;
        if (peer.IsArbiter)
            return hello.LostDecision == present.Decision && hello.LostIncarnation == localIncarnation;
        return true;
    }

    /// <summary>
    /// Whether a new connection is from the same OS process as the current one. Others may know the incarnation, but
    /// only that process has the key of the certificate.
    /// </summary>
    private static bool IsSameStart(Hello hello, Connection present) =>
        hello.Incarnation == present.Incarnation && hello.Peer.KeyHash == present.Info.KeyHash;

    /// <summary>Whether a later decision has already arrived on another connection.</summary>
    private static bool IsStale(Peer peer, HandshakeCandidate candidate) =>
        !peer.IsArbiter
        && !candidate.IsInquiry
        && candidate.Hello.Incarnation == peer.DecisionIncarnation
        && candidate.Decision <= peer.Decision;

    private Peer? Find(string name)
    {
        if (byName.TryGetValue(name, out Peer? peer))
            return peer;
        int index = peers.Count < options.MaxPeers ? peers.Count : ForgetOne();
        if (index < 0)
            return null;
        bool isArbiter = IsArbiter(options.LocalName, name);
        peer = new Peer(this, new PeerId(index), name, isArbiter);
        if (peers.Count == 0 && !IsStopped)
            ticker?.Arm(tick);
        if (index == peers.Count)
            peers.Add(peer);
        else
            peers[index] = peer;
        byName.Add(name, peer);
        return peer;
    }

    /// <summary>
    /// Removes the peer that was disconnected first, and returns its index; -1 if all peers are needed. Otherwise
    /// short-lived clients, each with a new name, would in time use all places.
    /// </summary>
    private int ForgetOne()
    {
        if (peers.Where(static p => p.IsForgettable).MinBy(static p => p.LostAt) is not { } oldest)
            return -1;
        byName.Remove(oldest.Name);
        return oldest.Id.Index;
    }

    private void Attach(Peer peer, HandshakeCandidate candidate, ulong decision, byte[]? preface)
    {
        if (peer.Connection is { } replaced)
            Detach(replaced);
        peer.NotifyDisconnected();
        peer.Retry?.Cancel();
        var connection = new Connection(Loop, this, peer, candidate.TakeTransport(), candidate.Hello, decision, options)
        {
            IsDialed = candidate.IsDialed,
            Renewal = candidate.Renewal,
        };
        lock (unreleased)
            unreleased.Add(connection);
        TransportMetrics.Connections.Add(1);
        peer.Connection = connection;
        Log.Connected(peer.Name, connection.Remote);
        if (preface is not null)
            connection.SendPreface(preface);
        Handler.OnConnected(peer.Id);
        connection.Flush();
        connection.StartReceiving();
        Credentials.OnProven(connection);
    }

    private void Detach(Connection connection)
    {
        connection.Close();
        Peer peer = connection.Peer;
        if (!ReferenceEquals(peer.Connection, connection))
            return;
        peer.Connection = null;

        // There is nothing left to renew, and the peer must be dialed for a new connection.
        if (peer.Dial is { Hello.Renewal: not 0 } renewal)
            renewal.Cancel();
        peer.LostAt = Loop.Time.GetTimestamp();
        if (Loop.Time.GetElapsedTime(connection.OpenedAt) >= options.DialBackoffMax)
            peer.Redials = null;
        peer.PostDisconnected();
    }

    private void DialNow(Peer peer)
    {
        if (dial is null || IsStopped || peer.Endpoint is null || peer.Connection is not null || peer.Dial is not null)
            return;
        peer.Retry!.Cancel();
        (ulong lostDecision, ulong lostIncarnation) = LostOf(peer);
        Hello hello = HelloTo(peer.Name, (lostDecision, lostIncarnation), options);
        peer.Dial = new DialAttempt(this, peer, peer.Endpoint, hello, stopping);
        dial(peer.Dial);
    }

    private void DialLater(Peer peer)
    {
        if (IsStopped || peer.Endpoint is null || peer.Connection is not null || peer.Dial is not null)
            return;

        Backoff backoff = new(options.DialBackoffMin, options.DialBackoffMax);
        peer.Retry!.Arm(Backoff.Jitter(backoff.Delay(peer.Redials ?? 0), Loop.Random));
        peer.Redials = (peer.Redials ?? 0) + 1;
    }

    public static Hello HelloTo(string target, (ulong Decision, ulong Incarnation) lost, TcpNetworkOptions options) =>
        new()
        {
            Cluster = options.ClusterName,
            Node = options.LocalName,
            Target = target,
            Incarnation = options.Incarnation,
            LostDecision = lost.Decision,
            LostIncarnation = lost.Incarnation,
            MaxFrameBytes = options.MaxFrameBytes,
        };

    private void OnTick()
    {
        ticker!.Arm(tick);
        int toDeath = (int)Math.Ceiling(options.DeadAfter / tick);
        // The ticks are short if peers may pause, and a busy one must still have time to answer a probe.
        int toProbeDeath = options.HasPausingPeers ? toDeath / 4 : 1;
        for (int i = 0; i < peers.Count; i++)
            peers[i]
                .Connection?.Tick(
                    ticksToPing: 2,
                    MayPause?.Invoke(peers[i].Name) == true ? int.MaxValue : toDeath,
                    toProbeDeath
                );
    }

    private void CheckAllReleased()
    {
        if (!IsStopped)
            return;
        lock (unreleased)
        {
            if (unreleased.Count > 0)
                return;
        }

        allReleased.TrySetResult();
    }
}
