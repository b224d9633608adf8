using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport;

/// <summary>Calculates <see cref="PeerInfo.Binding"/>.</summary>
/// <remarks>
/// In TLS each side proves that it has the private key of its certificate. So a node between two others cannot show
/// to one of them the certificate of the other, and its two connections have different bindings. The hash of the whole
/// handshake (<c>tls-unique</c>) would differ for each connection of the same two nodes, too. But .NET does not offer
/// it on each operating system for TLS 1.3, and both ends must calculate the same.
/// </remarks>
internal static class ConnectionBinding
{
    /// <summary>Returns a hash over the two certificates of a connection, the same on both sides.</summary>
    public static byte[] Of(X509Certificate own, X509Certificate peer)
    {
        byte[] first = own.GetCertHash(HashAlgorithmName.SHA256);
        byte[] second = peer.GetCertHash(HashAlgorithmName.SHA256);
        if (first.AsSpan().SequenceCompareTo(second) > 0)
            (first, second) = (second, first);
        return SHA256.HashData([.. first, .. second]);
    }
}
