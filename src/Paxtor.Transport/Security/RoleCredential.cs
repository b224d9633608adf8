using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Paxtor.Foundation.Wire;

namespace Paxtor.Transport;

/// <summary>
/// The credential of nodes with a limited role, in place of the cluster's secret. It is a key with a certificate of the
/// cluster's authority. With it a node issues its own certificate. The role is in the authority's certificate, so the
/// node cannot change it.
/// </summary>
/// <param name="Key">The private key, PKCS #8.</param>
/// <param name="Certificate">The certificate of the key, DER.</param>
/// <param name="Authority">The certificate of the cluster's authority, DER.</param>
/// <param name="GateKey">The cluster's key of <see cref="GateToken"/>.</param>
internal sealed record RoleCredential(byte[] Key, byte[] Certificate, byte[] Authority, byte[] GateKey)
{
    /// <summary>Makes a credential.</summary>
    /// <param name="authorityKey">The key of the cluster's authority.</param>
    /// <param name="gateKey">The cluster's key of <see cref="GateToken"/>.</param>
    /// <param name="access">The access of nodes with the credential.</param>
    /// <param name="now">The current time.</param>
    public static RoleCredential Create(ECDsa authorityKey, byte[] gateKey, PeerAccess access, DateTimeOffset now)
    {
        using X509Certificate2 authority = LeafCertificate.CreateAuthority(authorityKey, now);
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = LeafCertificate.IssueRole(authority, key, access, now);
        return new RoleCredential(key.ExportPkcs8PrivateKey(), certificate.RawData, authority.RawData, gateKey);
    }

    /// <summary>
    /// Reads the access from the certificate; null if it has a limit that this version does not know.
    /// </summary>
    public PeerAccess? ReadAccess()
    {
        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(Certificate);
        return PeerAccess.Of([certificate]);
    }

    public byte[] Encode() => new RoleCredentialProto(Key, Certificate, Authority, GateKey).ToArray();

    /// <summary>Reads a credential, and checks its key and certificates.</summary>
    /// <returns>The credential; null if the bytes are not one.</returns>
    public static RoleCredential? Decode(ReadOnlySpan<byte> data)
    {
        try
        {
            RoleCredentialProto parts = RoleCredentialProto.Read(data);
            using ECDsa read = ECDsa.Create();
            read.ImportPkcs8PrivateKey(parts.Key, out _);
            using X509Certificate2 own = X509CertificateLoader.LoadCertificate(parts.Certificate);
            using X509Certificate2 issuer = own.CopyWithPrivateKey(read);
            using X509Certificate2 root = X509CertificateLoader.LoadCertificate(parts.Authority);
            return new RoleCredential([.. parts.Key], [.. parts.Certificate], [.. parts.Authority], [.. parts.GateKey]);
        }
        catch (Exception e)
            when (e
                    is WireFormatException
                        or CryptographicException
                        or PlatformNotSupportedException
                        or ArgumentException
            )
        {
            // The last two mean: the platform does not know the curve; the key does not belong to the certificate.
            return null;
        }
    }
}
