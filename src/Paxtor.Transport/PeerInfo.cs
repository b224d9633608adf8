namespace Paxtor.Transport;

/// <summary>Describes a connected peer.</summary>
/// <param name="Incarnation">A number that changes each time the peer starts.</param>
/// <param name="MaxFrameBytes">The maximum size of a frame to the peer, in bytes. Both nodes limit it.</param>
internal readonly record struct PeerInfo(ulong Incarnation, int MaxFrameBytes)
{
    /// <summary>The permissions granted by the peer's certificates. Without TLS, the peer has full access.</summary>
    public PeerAccess Access { get; init; } = PeerAccess.Full;

    /// <summary>The peer's remote address and port, or null if unknown.</summary>
    public string? Remote { get; init; }

    /// <summary>The time at which the peer's certificate expires; null if the nodes use a secret.</summary>
    public DateTimeOffset? CertificateExpires { get; init; }

    /// <summary>The channel binding: a hash of both nodes' certificates, or empty without TLS.</summary>
    /// <remarks>
    /// Both nodes compute the same value, and any other pair computes a different one, so data signed together with it
    /// cannot be replayed between other nodes.
    /// </remarks>
    public ReadOnlyMemory<byte> Binding { get; init; }

    /// <summary>What the peer's certificates have proven; null without TLS.</summary>
    internal PeerProof? Proof { get; init; }

    /// <summary>
    /// The hash of the public key of the peer's certificate; null without TLS. With a secret it stays the same while
    /// the peer runs.
    /// </summary>
    internal string? KeyHash { get; init; }
}
