using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;

namespace Paxtor.Transport;

/// <summary>
/// The production <see cref="INetwork"/>, which uses TCP and TLS with one port per node and one connection per peer.
/// </summary>
/// <remarks>
/// <para>Without a secret or certificates there is no TLS, and only loopback addresses are allowed.</para>
/// <para>Connecting and authenticating run on the thread pool, and everything else on the node's event loop. The
/// handler reads frames directly from the receive buffer, without copying or allocating.</para>
/// </remarks>
internal sealed class TcpNetwork : INodeNetwork
{
    private readonly EventLoop loop;
    private readonly TcpNetworkOptions options;
    private readonly CancellationTokenSource stopping = new();
    private readonly TransportLogMessages log;
    private readonly ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly TlsIdentities identities;
    private readonly PeerTable peers;
    private readonly WorkTracker work;
    private readonly HandshakeGate gate;
    private readonly Handshaker handshaker;
    private Listener? listener;
    private int started;
    private int disposed;

    /// <summary>Creates the network. No sockets are opened until <see cref="Start"/> is called.</summary>
    /// <param name="loop">The node's loop. All calls to and from the network are made on it.</param>
    /// <param name="options">The settings.</param>
    /// <param name="logger">The logger.</param>
    /// <exception cref="TransportException">A setting is invalid. The message names it.</exception>
    public TcpNetwork(EventLoop loop, TcpNetworkOptions options, ILogger logger)
    {
        options.Validate();
        TransportMetrics.Publish();
        this.loop = loop;
        this.options = options;
        log = new TransportLogMessages(logger, options.LocalName, loop.Time);
        identities = new TlsIdentities(IdentitiesOf(options.Security));
        peers = new PeerTable(loop, options, identities, log, stopping.Token);
        work = new WorkTracker(log);
        gate = new HandshakeGate(options.MaxPendingHandshakes, options.MaxPendingHandshakesPerAddress, log, loop.Time);
        NoticeWaiters notices = new(peers, work, options, stopping.Token);
        handshaker = new Handshaker(peers, options, identities, gate, notices, log, loop.Time, stopping.Token);
    }

    /// <inheritdoc/>
    public string LocalName => options.LocalName;

    /// <inheritdoc/>
    public int MaxFrameBytes => options.MaxFrameBytes;

    /// <summary>The listening endpoint, or null if the network does not listen or has not started.</summary>
    public IPEndPoint? LocalEndPoint => listener?.LocalEndPoint;

    /// <summary>The number of incoming connections that have not authenticated yet.</summary>
    internal int PendingHandshakes => gate.Strangers;

    /// <summary>The number of connections that were refused because the two nodes had one. On the loop.</summary>
    internal int Duplicates => peers.Duplicates;

    /// <summary>Tells by its name whether a peer stays connected however long it is silent. On the loop.</summary>
    internal Func<string, bool>? MayPause
    {
        get => peers.MayPause;
        set => peers.MayPause = value;
    }

    /// <summary>Returns how long a peer has sent nothing, or null if it is not connected. On the loop.</summary>
    internal TimeSpan? SilenceOf(string name) => peers.SilenceOf(name);

    /// <summary>Whether a peer is dialed, and a pause would explain that it has not answered. On the loop.</summary>
    internal bool AwaitsAnswer(string name) => peers.AwaitsAnswer(name);

    /// <summary>Starts listening and dialing. Thread-safe; call it only once.</summary>
    /// <param name="handler">Receives connections and frames, on the loop.</param>
    /// <exception cref="TransportException">The port is in use, or this machine does not have the address.</exception>
    public void Start(INetworkHandler handler)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref disposed) != 0, this);
        if (Interlocked.Exchange(ref started, 1) != 0)
            throw new InvalidOperationException("The network has already been started.");
        if (options.ListenEndpoint is { } endpoint)
        {
            listener = Listener.Open(endpoint, options.Security.IsLoopbackOnly, log);
            log.Listening(listener.LocalEndPoint.ToString());
        }

        loop.Post(
            static s =>
            {
                TcpNetwork network = s.Network;
                network.peers.Start(s.Handler, attempt =>
                    network.work.Run(() => network.handshaker.DialAsync(attempt))
                );
            },
            (Network: this, Handler: handler)
        );
        if (listener is { } open)
            work.Run(() => open.RunAsync(gate, work, handshaker.AcceptAsync, loop.Time, stopping.Token));
    }

    /// <summary>Replaces the secrets, or the certificate and CAs, of a running network.</summary>
    /// <param name="security">The credentials. They must be of the same kind as before.</param>
    /// <exception cref="TransportException">The certificate does not name this node. Nothing has changed.</exception>
    /// <remarks>
    /// Peers whose credential is no longer accepted must authenticate again, and stay connected only if they succeed.
    /// This method is thread-safe, but takes several milliseconds, so do not call it on the event loop.
    /// </remarks>
    public void Use(TransportSecurity security)
    {
        if (security.GetType() != options.Security.GetType())
            throw new ArgumentException("A running node cannot change the kind of its credentials.", nameof(security));
        identities.Replace(IdentitiesOf(security));
        loop.Post(static table => table.Credentials.Begin(), peers);
    }

    /// <inheritdoc/>
    /// <exception cref="TransportException">
    /// The name or the endpoint is malformed, the endpoint needs a secret or certificates, or
    /// <see cref="TcpNetworkOptions.MaxPeers"/> is reached.
    /// </exception>
    public PeerId Open(string name, string endpoint)
    {
        loop.AssertCurrent();
        if (!NodeName.IsValid(name))
            throw new TransportException($"Invalid node name '{name}': expected 'name@host'.");
        if (name == LocalName)
            throw new TransportException($"'{name}' is the name of this node, which cannot be its own peer.");
        return peers.Open(name, [.. endpoint.Split(',').Select(each => ParseDialable(name, each))]).Id;
    }

    /// <inheritdoc/>
    public void DialNow(string name)
    {
        loop.AssertCurrent();
        peers.DialNow(name);
    }

    private Endpoint ParseDialable(string name, string endpoint)
    {
        options.Security.CheckEndpoint(endpoint);
        Endpoint parsed = Endpoint.Parse(endpoint);
        return parsed is { IsAny: false, Port: not 0 }
            ? parsed
            : throw new TransportException(
                $"The endpoint '{endpoint}' of '{name}' is valid for listening, but not for connecting."
            );
    }

    /// <summary>
    /// Prepares a crash notice for another process to send after this one exits. The target node receives it through
    /// <see cref="INetworkHandler.OnNotice"/>.
    /// </summary>
    /// <param name="name">The name of the other node.</param>
    /// <param name="endpoint">The address, as for <see cref="Open"/>.</param>
    /// <param name="notice">The notice, at most 1 KiB.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <exception cref="TransportException">The connection could not be established.</exception>
    /// <remarks>This method is thread-safe.</remarks>
    public async Task<NoticeConnection> PrepareNoticeAsync(
        string name,
        string endpoint,
        byte[] notice,
        CancellationToken cancellationToken
    )
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(notice.Length, FrameFormat.MaxHandshakeBytes / 2);
        Endpoint[] endpoints = [.. endpoint.Split(',').Select(each => ParseDialable(name, each))];
        for (int i = 0; ; i++)
        {
            try
            {
                return await handshaker
                    .PrepareNoticeAsync(name, endpoints[i], notice, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (TransportException) when (i + 1 < endpoints.Length)
            {
                // The next address may be the present one.
            }
        }
    }

    /// <inheritdoc/>
    public void Close(PeerId peer)
    {
        loop.AssertCurrent();
        peers.Close(peers[peer]);
    }

    /// <summary>Closes the connection to a node, if there is one, like <see cref="Close(PeerId)"/>.</summary>
    /// <param name="name">The node's name.</param>
    /// <remarks>
    /// Call it when the node is known to have stopped. Otherwise, the restarted node is rejected until the network
    /// detects that the old connection is dead.
    /// </remarks>
    public void Close(string name)
    {
        loop.AssertCurrent();
        peers.Close(name);
    }

    /// <inheritdoc/>
    public string NameOf(PeerId peer) => peers[peer].Name;

    /// <inheritdoc/>
    public bool IsConnected(PeerId peer) => peers[peer].Connection is not null;

    /// <inheritdoc/>
    public PeerInfo InfoOf(PeerId peer) =>
        peers[peer].Connection?.Info ?? throw new InvalidOperationException($"'{peers[peer].Name}' is not connected.");

    /// <inheritdoc/>
    public bool TrySendFrames(PeerId peer, ReadOnlySpan<byte> framed, int count)
    {
        loop.AssertCurrent();
        return peers[peer].Connection is { } connection && connection.TrySendFrames(framed, count);
    }

    /// <inheritdoc/>
    public bool TrySend(PeerId peer, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default)
    {
        loop.AssertCurrent();
        if ((long)head.Length + body.Length > options.MaxFrameBytes)
            throw new ArgumentException(
                $"A frame of {(long)head.Length + body.Length} bytes is larger than MaxFrameBytes ({options.MaxFrameBytes}).",
                nameof(body)
            );
        if (peers[peer].Connection is { } connection && connection.TrySend(head, body))
            return true;
        TransportMetrics.FramesDropped.Add(1);
        return false;
    }

    /// <inheritdoc/>
    public void Flush()
    {
        loop.AssertCurrent();
        peers.Flush();
    }

    /// <summary>
    /// Stops dialing and listening, drains queued frames for up to <see cref="TcpNetworkOptions.DrainTimeout"/>, and
    /// closes all connections. The handler is not called once the shutdown has started on the event loop.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref disposed, 1) != 0)
            return;
#pragma warning disable VSTHRD103, CA1849 // The callbacks are few and short, and CancelAsync is banned.
        stopping.Cancel();
#pragma warning restore VSTHRD103, CA1849
        loop.Post(static table => table.Stop(), peers);
        listener?.Dispose();
        await work.EndAsync().ConfigureAwait(false);
        await WaitForConnectionsAsync(options.DrainTimeout).ConfigureAwait(false);

        // A peer does not read, or the loop has failed and cannot close the connections.
        peers.AbortAll();
        await WaitForConnectionsAsync(options.DrainTimeout).ConfigureAwait(false);
        identities.Dispose();
        key.Dispose();
        stopping.Dispose();
    }

    private IReadOnlyList<TlsIdentity> IdentitiesOf(TransportSecurity security)
    {
        IReadOnlyList<TlsIdentity> made = security.CreateIdentities(options.LocalName, loop.Time, key);
        if (
            !options.OperatorNames.Contains(options.LocalName)
            || made.All(identity => CertificateNames.HasExact(identity.Certificate, options.LocalName))
        )
            return made;
        foreach (TlsIdentity identity in made)
            identity.Dispose();
        throw new TransportException(
            $"'{options.LocalName}' is a voter, but its certificate names only the host: "
                + $"{HelloCheck.ExactNameRemedy(options.LocalName)}."
        );
    }

    private async Task WaitForConnectionsAsync(TimeSpan limit) =>
        await peers.AllReleased.WaitAsync(limit, loop.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
