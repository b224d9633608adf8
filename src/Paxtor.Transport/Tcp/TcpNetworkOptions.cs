namespace Paxtor.Transport;

/// <summary>Options for a <see cref="TcpNetwork"/>.</summary>
internal sealed record TcpNetworkOptions
{
    /// <summary>The name of this node, <c>name@host</c>; see <see cref="NodeName.IsValid"/>.</summary>
    public required string LocalName { get; init; }

    /// <summary>A nonzero number that changes each time this node starts, so that peers can detect a restart.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The name of the cluster; nodes of other clusters are rejected. The default is <c>paxtor</c>.</summary>
    public string ClusterName { get; init; } = "paxtor";

    /// <summary>
    /// The endpoint to listen on, as <c>host:port</c>. The default is null, which allows only outgoing connections.
    /// </summary>
    /// <remarks>Use <c>*:port</c> to listen on all addresses, and port 0 to pick a free port.</remarks>
    public string? ListenEndpoint { get; init; }

    /// <summary>
    /// How connections are authenticated and encrypted. The default is <see cref="TransportSecurity.None"/>, which
    /// allows only loopback addresses.
    /// </summary>
    /// <remarks>The network does not dispose this object.</remarks>
    public TransportSecurity Security { get; init; } = TransportSecurity.None;

    /// <summary>The TLS versions and cipher suites. Tests set those of other platforms.</summary>
    internal TlsPolicy Tls { get; init; } = TlsPolicy.Platform;

    /// <summary>
    /// The names of the voters, which are reserved for peers with the <see cref="AccessRole.Operator"/> role. The
    /// default is an empty set.
    /// </summary>
    public IReadOnlySet<string> OperatorNames { get; init; } = new HashSet<string>();

    /// <summary>
    /// The maximum size of a sent or received frame, in bytes, from 1 KiB to 1 GiB. The default is 16 MiB.
    /// </summary>
    public int MaxFrameBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// The maximum size of each peer's send queue, in bytes; further frames are rejected. The default is 64 MiB.
    /// </summary>
    /// <remarks>Must be at least <see cref="MaxFrameBytes"/> plus 4 bytes, and at most 1.5 GiB.</remarks>
    public int MaxQueueBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// The maximum number of peers that are connected or that this node has opened. Must be positive; the default is
    /// 4,096.
    /// </summary>
    public int MaxPeers { get; init; } = 4096;

    /// <summary>
    /// The maximum number of concurrent incoming handshakes, counted separately for cluster members and unauthenticated
    /// peers. Must be positive; the default is 2,048.
    /// </summary>
    /// <remarks>
    /// <para>At the limit, members are rejected and retry, while a new unauthenticated connection replaces an old one
    /// from the address that has the most. Except on Windows, unauthenticated connections are also limited to about a
    /// fifth of the free file descriptors.</para>
    /// <para>Unauthenticated peers share 50 TLS handshakes per second. Nodes with a secret bypass that limit if their
    /// clock is within 5 minutes, and addresses that authenticated in the last 12 hours have a separate budget.</para>
    /// </remarks>
    public int MaxPendingHandshakes { get; init; } = 2_048;

    /// <summary>
    /// The equivalent of <see cref="MaxPendingHandshakes"/> per remote address or IPv6 /64 network. Must be positive;
    /// the default is 1,024.
    /// </summary>
    /// <remarks>
    /// Allow for all nodes of a machine starting at once. Otherwise, each new connection evicts an older one, and few
    /// complete their handshake.
    /// </remarks>
    public int MaxPendingHandshakesPerAddress { get; init; } = 1_024;

    /// <summary>
    /// The timeout for connecting, and separately for the TLS and Paxtor handshakes combined. Must be positive; the
    /// default is 5 s.
    /// </summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a connection can go without sending a frame before it sends a ping. Must be positive; the default is
    /// 2 s.
    /// </summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a connection can go without receiving a frame before it is closed. Must be at least twice
    /// <see cref="PingInterval"/>; the default is 6 s.
    /// </summary>
    public TimeSpan DeadAfter { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Whether <see cref="TcpNetwork.MayPause"/> will be set.</summary>
    internal bool HasPausingPeers { get; init; }

    /// <summary>
    /// The initial backoff after a failed connection attempt. Must be positive; the default is 50 ms.
    /// </summary>
    public TimeSpan DialBackoffMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The maximum backoff after a failed connection attempt. Must be at least <see cref="DialBackoffMin"/>; the
    /// default is 2 s.
    /// </summary>
    public TimeSpan DialBackoffMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The timeout for sending queued frames when the network is disposed. Must not be negative; the default is 1 s.
    /// </summary>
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
