using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport;

/// <summary>
/// Specifies how nodes authenticate and encrypt their connections: mutual TLS with either a shared secret or your own
/// certificates. Without TLS, only loopback addresses are allowed.
/// </summary>
/// <remarks>
/// <para>Nodes use TLS 1.3 if both platforms support it, and otherwise TLS 1.2 with ECDHE and either AES-GCM or
/// ChaCha20-Poly1305. macOS, Windows 10 and Windows Server 2019 are limited to TLS 1.2, which sends certificates
/// unencrypted and so reveals node names, roles and key prefixes. Certificate expiry is checked against the system
/// clock.</para>
/// <para>On Linux, these versions and cipher suites take precedence over <c>openssl.cnf</c>. Windows chooses the suite
/// itself, and the node closes the connection before sending data if it is a weak one. Windows also stores the node's
/// private key in the user profile, which must be loaded.</para>
/// </remarks>
internal abstract class TransportSecurity : IDisposable
{
    private protected TransportSecurity() { }

    /// <summary>Disables authentication and encryption. Only loopback addresses are allowed.</summary>
    /// <remarks>Every user of the machine can connect with operator rights.</remarks>
    public static TransportSecurity None { get; } = new NoSecurity();

    /// <summary>Whether this is <see cref="None"/>.</summary>
    public abstract bool IsNone { get; }

    /// <summary>The permissions that this node's credential grants.</summary>
    public virtual PeerAccess Access => PeerAccess.Full;

    /// <summary>
    /// The id of the CA that issued this node's certificate, or null if the node uses a secret or does not trust that
    /// CA.
    /// </summary>
    public virtual string? Issuer => null;

    /// <summary>The expiry time of this node's certificate, or null if there is no certificate to renew.</summary>
    public virtual DateTimeOffset? Expires => null;

    /// <summary>
    /// Returns a description of a problem that needs an operator's attention, such as a certificate that expires within
    /// 14 days, or null if there is none.
    /// </summary>
    /// <param name="now">The current time.</param>
    public virtual string? ProblemAt(DateTimeOffset now) => null;

    /// <summary>Says that this node's own revocation list contains its certificate. Otherwise null.</summary>
    /// <remarks>A peer that rejects the certificate does not say why.</remarks>
    public string? Revocation { get; private protected init; }

    /// <summary>The ids of the secrets or root CAs that this node trusts, in the order they were configured.</summary>
    /// <remarks>
    /// An id is 32 bits of a hash, written as eight hexadecimal digits, and is the same for all holders of a secret. It
    /// is safe to publish, because a secret has at least 128 random bits.
    /// </remarks>
    public virtual IReadOnlyList<string> Accepted => [];

    /// <summary>Uses mutual TLS with a shared secret, or with a role credential derived from it.</summary>
    /// <param name="secret">The secret; see <see cref="ClusterSecret.Parse"/>.</param>
    /// <remarks>Each node issues its own certificate under a CA derived from the secret.</remarks>
    public static TransportSecurity FromSecret(ClusterSecret secret) => FromSecrets([secret]);

    /// <summary>
    /// Authenticates nodes on the same machine with a shared secret, without encryption. Only loopback addresses are
    /// allowed.
    /// </summary>
    /// <param name="secret">The shared secret. Must not be a role credential.</param>
    public static TransportSecurity FromLoopbackSecret(ClusterSecret secret) => new LoopbackSecurity(secret);

    /// <summary>
    /// Uses mutual TLS with several secrets, for secret rotation. Two nodes use the newest secret that they share.
    /// </summary>
    /// <param name="secrets">The secrets, the newest last; see <see cref="ClusterSecret.ParseAll"/>.</param>
    public static TransportSecurity FromSecrets(IReadOnlyList<ClusterSecret> secrets)
    {
        ArgumentOutOfRangeException.ThrowIfZero(secrets.Count);
        return new SecretSecurity(secrets);
    }

    /// <summary>Uses mutual TLS with your own certificates.</summary>
    /// <param name="certificate">
    /// This node's certificate with its private key. It must allow both server and client authentication.
    /// </param>
    /// <param name="authorities">
    /// The trusted CAs, including at least one self-signed root. The system trust store is not used.
    /// </param>
    /// <param name="revoked">The revoked certificates, or null.</param>
    /// <exception cref="TransportException">
    /// The certificate has no private key or has an invalid <c>paxtor-</c> URI, or there is no root CA.
    /// </exception>
    /// <remarks>
    /// <para>A peer's certificate must be issued by one of the given CAs, and identify the peer in a subject
    /// alternative name: the URI <c>paxtor:name@host</c> or the email address <c>name@host</c>. For a node that is not
    /// a voter, the host's DNS name or IP address is sufficient.</para>
    /// <para>The URI <c>paxtor-role:viewer</c> or <c>paxtor-role:member</c> limits the node's role, and URIs such as
    /// <c>paxtor-keys:orders%2F</c> limit it to key prefixes. In a CA certificate, they limit all certificates below
    /// it. Use a dedicated CA, because a chain without these URIs grants operator rights.</para>
    /// </remarks>
    public static TransportSecurity FromCertificates(
        X509Certificate2 certificate,
        X509Certificate2Collection authorities,
        RevocationList? revoked = null
    ) => new CertificateSecurity(certificate, authorities, revoked);

    /// <summary>Validates an endpoint without opening it. Without TLS, it must be a loopback address.</summary>
    /// <param name="endpoint">The endpoint to listen on or to dial, <c>host:port</c>.</param>
    /// <exception cref="TransportException">The endpoint is malformed or not allowed.</exception>
    public void CheckEndpoint(string endpoint)
    {
        Endpoint parsed = Endpoint.Parse(endpoint);
        if (IsLoopbackOnly && !parsed.IsLoopback)
        {
            throw new TransportException(
                $"The endpoint '{endpoint}' is not a loopback address, and connections to other machines require a "
                    + "secret or certificates. Generate a secret with 'paxtor secret new FILE' and set it on every "
                    + "node with Paxtor:SecretFile (or Paxtor:Secret)."
            );
        }
    }

    /// <inheritdoc/>
    public virtual void Dispose() => GC.SuppressFinalize(this);

    /// <summary>Authenticates connections without TLS; null if nothing or TLS does.</summary>
    internal virtual LoopbackProof? LoopbackProof => null;

    /// <summary>Whether only loopback addresses are allowed, because nothing is encrypted.</summary>
    internal bool IsLoopbackOnly => IsNone || LoopbackProof is not null;

    /// <summary>Makes the identities of a node, the newest first. None without TLS.</summary>
    /// <param name="localName">The name of the node.</param>
    /// <param name="time">The clock.</param>
    /// <param name="key">
    /// The private key for certificates that the node issues itself. It stays the same while the node runs.
    /// </param>
    /// <exception cref="TransportException">The certificate does not name the node.</exception>
    internal abstract IReadOnlyList<TlsIdentity> CreateIdentities(string localName, TimeProvider time, ECDsa key);

    /// <summary>Makes the newest identity of a node, with a new key; null without TLS.</summary>
    internal TlsIdentity? CreateIdentity(string localName, TimeProvider time)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return CreateIdentities(localName, time, key).FirstOrDefault();
    }
}

/// <summary>Plain TCP on loopback.</summary>
internal sealed class NoSecurity : TransportSecurity
{
    public override bool IsNone => true;

    internal override IReadOnlyList<TlsIdentity> CreateIdentities(string localName, TimeProvider time, ECDsa key) => [];
}

/// <summary>
/// TLS with a shared secret. Every node derives the same authority key from the secret, and issues itself a
/// certificate at each start. So a certificate of that authority proves that its owner knows the secret.
/// </summary>
internal sealed class SecretSecurity(IReadOnlyList<ClusterSecret> secrets) : TransportSecurity
{
    /// <summary>
    /// The clocks of nodes may differ by this time. It is long, because the dates protect nothing: nodes make new
    /// certificates at each start, and a node that knows the secret can choose any date.
    /// </summary>
    private static readonly TimeSpan Skew = TimeSpan.FromDays(400);

    public override bool IsNone => false;

    public override PeerAccess Access => secrets[0].Access;

    public override IReadOnlyList<string> Accepted { get; } = [.. secrets.Select(static s => s.Id)];

    internal override IReadOnlyList<TlsIdentity> CreateIdentities(string localName, TimeProvider time, ECDsa key) =>
        [.. secrets.Reverse().Select(secret => CreateIdentity(secret, localName, time, key))];

    private static TlsIdentity CreateIdentity(ClusterSecret secret, string localName, TimeProvider time, ECDsa key)
    {
        DateTimeOffset now = time.GetUtcNow();
        X509Certificate2 leaf;
        byte[] root;
        X509Certificate2Collection issuers = [];
        if (secret.Credential is { } credential)
        {
            using ECDsa roleKey = ECDsa.Create();
            roleKey.ImportPkcs8PrivateKey(credential.Key, out _);
            X509Certificate2 role = X509CertificateLoader.LoadCertificate(credential.Certificate);
            using X509Certificate2 issuer = role.CopyWithPrivateKey(roleKey);
            leaf = LeafCertificate.Issue(issuer, localName, now, key);
            root = credential.Authority;
            issuers.Add(role);
        }
        else
        {
            using ECDsa authorityKey = AuthorityKey.Derive(secret);
            using X509Certificate2 authority = LeafCertificate.CreateAuthority(authorityKey, now);
            leaf = LeafCertificate.Issue(authority, localName, now, key);
            root = authority.RawData;
        }

        TrustedAuthority trusted = new(secret.Id, X509CertificateLoader.LoadCertificate(root));
        return new TlsIdentity(leaf, ownsLeaf: true, [trusted], Skew, time, CertificateNames.HasUri, issuers)
        {
            Token = new GateToken(secret.GateKey, localName, time),
        };
    }
}

/// <summary>TLS with certificates of the operator.</summary>
internal sealed class CertificateSecurity : TransportSecurity
{
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(14);

    private readonly X509Certificate2 certificate;
    private readonly TrustedAuthority[] authorities;
    private readonly X509Certificate2Collection intermediates;
    private readonly RevocationList? revoked;

    public CertificateSecurity(
        X509Certificate2 certificate,
        X509Certificate2Collection authorities,
        RevocationList? revoked
    )
    {
        if (!certificate.HasPrivateKey)
            throw new TransportException("The node's certificate has no private key.");
        if (authorities.Count == 0)
            throw new TransportException(
                "At least one CA certificate is required to verify the certificates of peers."
            );
        Access = PeerAccess.Of([certificate])
            ?? throw new TransportException(
                "The node's certificate has a subject alternative name that begins with 'paxtor-' and is neither 'paxtor-role:viewer', 'paxtor-role:member', 'paxtor-role:operator' nor 'paxtor-keys:TEXT', or is malformed."
            );
        this.certificate = certificate;
        // Only a certificate that has signed itself can be the root of a chain.
        this.authorities =
        [
            .. authorities
                .Where(static a => a.SubjectName.RawData.AsSpan().SequenceEqual(a.IssuerName.RawData))
                .Select(static a => new TrustedAuthority(TrustedAuthority.IdOf(a), a)),
        ];
        if (this.authorities.Length == 0)
            throw new TransportException("None of the CA certificates is self-signed: add the root CA certificate.");
        intermediates = [.. authorities.Except(this.authorities.Select(static a => a.Certificate))];
        Accepted = [.. this.authorities.Select(static a => a.Id)];
        this.revoked = revoked;
        if (revoked?.Contains(RevocationList.KeyOf(certificate)) == true)
            Revocation =
                $"The node's certificate, with the serial number {certificate.SerialNumber}, was revoked, and other "
                + "nodes reject it: issue a new one.";
        Expires = new DateTimeOffset(certificate.NotAfter);
    }

    public override bool IsNone => false;

    public override PeerAccess Access { get; }

    public override DateTimeOffset? Expires { get; }

    public override IReadOnlyList<string> Accepted { get; }

    public override string? Issuer =>
        Array
            .Find(authorities, authority =>
            {
                using X509Chain chain = new()
                {
                    ChainPolicy = TlsIdentity.ChainPolicy(
                        LeafCertificate.ServerAuthentication,
                        authority,
                        intermediates
                    ),
                };
                return chain.Build(certificate);
            })
            ?.Id;

    public override string? ProblemAt(DateTimeOffset now)
    {
        if (Revocation is not null)
            return Revocation;
        TimeSpan left = Expires!.Value - now;
        if (left >= RenewBefore)
            return null;
        string when = Expires.Value.UtcDateTime.ToString("u", CultureInfo.InvariantCulture);
        return left > TimeSpan.Zero
            ? $"The node's certificate expires in {(int)left.TotalDays} days, at {when}: renew it."
            : $"The node's certificate expired at {when}, and other nodes reject it: renew it.";
    }

    internal override IReadOnlyList<TlsIdentity> CreateIdentities(string localName, TimeProvider time, ECDsa key)
    {
        if (!CertificateNames.HasAny(certificate, localName))
        {
            throw new TransportException(
                $"The node's certificate does not name '{localName}': its subject alternative names need the URI 'paxtor:{localName}', "
                    + $"the e-mail name '{localName}' or the host '{NodeName.HostOf(localName)}'."
            );
        }

        X509Certificate2 usable = OperatingSystem.IsWindows() ? WindowsKeys.Share(certificate) : certificate;
        return
        [
            new TlsIdentity(usable, ownsLeaf: false, authorities, Skew, time, CertificateNames.HasAny)
            {
                Revoked = revoked,
                Intermediates = intermediates,
            },
        ];
    }
}
