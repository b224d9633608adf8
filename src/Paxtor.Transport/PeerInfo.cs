using System.ComponentModel;

namespace Paxtor.Transport;

/// <summary>Describes a connected peer.</summary>
/// <param name="Incarnation">A number that differs for each start of the peer.</param>
/// <param name="MaxFrameBytes">The maximum size of a frame to the peer, in bytes. Both nodes limit it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct PeerInfo(ulong Incarnation, int MaxFrameBytes)
{
    /// <summary>The access that the certificates of the peer allow. Full access without TLS.</summary>
    public PeerAccess Access { get; init; } = PeerAccess.Full;

    /// <summary>The address and port from which the peer is connected; null if it is not known.</summary>
    public string? Remote { get; init; }

    /// <summary>The time at which the peer's certificate expires; null if the nodes use a secret.</summary>
    public DateTimeOffset? CertificateExpires { get; init; }

    /// <summary>
    /// A hash over the certificates of both ends of this connection. Both know it, and a connection between any other
    /// two nodes has another one. So data that a node signs together with it proves nothing elsewhere. Empty without
    /// TLS.
    /// </summary>
    public ReadOnlyMemory<byte> Binding { get; init; }

    /// <summary>What the peer's certificates have proven; null without TLS.</summary>
    internal PeerProof? Proof { get; init; }

    /// <summary>
    /// The hash of the public key of the peer's certificate; null without TLS. With a secret it stays the same while
    /// the peer runs.
    /// </summary>
    internal string? KeyHash { get; init; }
}
