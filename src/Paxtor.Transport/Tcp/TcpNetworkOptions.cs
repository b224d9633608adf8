using System.ComponentModel;

namespace Paxtor.Transport;

/// <summary>The settings of a <see cref="TcpNetwork"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TcpNetworkOptions
{
    /// <summary>The name of this node, <c>name@host</c>; see <see cref="NodeName.IsValid"/>.</summary>
    public required string LocalName { get; init; }

    /// <summary>
    /// A number that differs for each start of this node, so that peers recognize a restart. It must not be zero.
    /// </summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The name of the cluster. Nodes of other clusters are refused. Default <c>paxtor</c>.</summary>
    public string ClusterName { get; init; } = "paxtor";

    /// <summary>
    /// The address to listen on, <c>host:port</c>. <c>*:port</c> means all addresses, and port 0 any free port. Default
    /// null: the node only dials.
    /// </summary>
    public string? ListenEndpoint { get; init; }

    /// <summary>
    /// The authentication and encryption between nodes. The network does not dispose it. Default
    /// <see cref="TransportSecurity.None"/>, which allows only loopback addresses.
    /// </summary>
    public TransportSecurity Security { get; init; } = TransportSecurity.None;

    /// <summary>The TLS versions and cipher suites. Tests set those of other platforms.</summary>
    internal TlsPolicy Tls { get; init; } = TlsPolicy.Platform;

    /// <summary>
    /// The names of the voters. Only a peer with the role <see cref="AccessRole.Operator"/> may use one.
    /// </summary>
    public IReadOnlySet<string> OperatorNames { get; init; } = new HashSet<string>();

    /// <summary>The maximum size of a frame in bytes, sent or received. Default 16 MiB.</summary>
    public int MaxFrameBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// The maximum size of the queue to a peer, in bytes. Further frames are refused. Default 64 MiB.
    /// </summary>
    public int MaxQueueBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>The maximum number of peers, connected or opened by this node. Default 4,096.</summary>
    public int MaxPeers { get; init; } = 4096;

    /// <summary>
    /// The maximum number of incoming connections in their handshake, counted separately for members of the cluster and
    /// for strangers. Further members are refused, and dial again. A further stranger replaces the oldest one. Default
    /// 2,048.
    /// </summary>
    public int MaxPendingHandshakes { get; init; } = 2_048;

    /// <summary>
    /// The same limit for each remote address, or for each /64 network with IPv6. It must have room for all nodes of a
    /// machine that start at once. Otherwise each new connection ends an older one, and few get through. Default 1,024.
    /// </summary>
    public int MaxPendingHandshakesPerAddress { get; init; } = 1_024;

    /// <summary>The time-out for connecting, and again for TLS and handshake together. Default 5 s.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time without a sent frame after which a connection sends a ping. Default 2 s.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The time without a received frame after which a connection is closed. Default 6 s.</summary>
    public TimeSpan DeadAfter { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Whether <see cref="TcpNetwork.MayPause"/> will be set.</summary>
    internal bool HasPausingPeers { get; init; }

    /// <summary>The first pause after a failed attempt to connect. Default 50 ms.</summary>
    public TimeSpan DialBackoffMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum pause after a failed attempt to connect. Default 2 s.</summary>
    public TimeSpan DialBackoffMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The time-out for sending the queued frames when the network is disposed. Default 1 s.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <exception cref="TransportException">A setting is out of range.</exception>
    internal void Validate()
    {
        Check(
            NodeName.IsValid(LocalName),
            $"Invalid node name '{LocalName}': expected 'name@host', using ASCII letters, digits, '-', '_' and '.'."
        );
        Check(Incarnation != 0, "The incarnation of a node must not be zero.");
        Check(
            NodeName.IsValidCluster(ClusterName),
            $"Invalid cluster name '{ClusterName}': expected 1 to {NodeName.MaxNameChars} ASCII letters, digits, '-', "
                + "'_' or '.'."
        );
        Check(MaxFrameBytes is >= 1024 and <= 1024 * 1024 * 1024, "MaxFrameBytes must be between 1 KiB and 1 GiB.");
        Check(
            MaxQueueBytes >= MaxFrameBytes + FrameFormat.HeaderBytes && MaxQueueBytes <= 1536 * 1024 * 1024,
            "MaxQueueBytes must hold one frame of MaxFrameBytes, and be at most 1.5 GiB."
        );
        Check(MaxPeers > 0, "MaxPeers must be positive.");
        Check(MaxPendingHandshakes > 0, "MaxPendingHandshakes must be positive.");
        Check(MaxPendingHandshakesPerAddress > 0, "MaxPendingHandshakesPerAddress must be positive.");
        Check(HandshakeTimeout > TimeSpan.Zero, "HandshakeTimeout must be positive.");
        Check(PingInterval > TimeSpan.Zero, "PingInterval must be positive.");
        Check(DeadAfter >= PingInterval * 2, "DeadAfter must be at least twice PingInterval.");
        Check(
            DialBackoffMin > TimeSpan.Zero && DialBackoffMax >= DialBackoffMin,
            "DialBackoffMin must be positive and at most DialBackoffMax."
        );
        Check(DrainTimeout >= TimeSpan.Zero, "DrainTimeout must not be negative.");
        if (ListenEndpoint is not null)
            Security.CheckEndpoint(ListenEndpoint);
    }

    private static void Check(bool holds, string message)
    {
        if (!holds)
            throw new TransportException(message);
    }
}
