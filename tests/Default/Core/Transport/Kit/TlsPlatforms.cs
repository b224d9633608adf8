using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport.Tests;

/// <summary>Nodes that use TLS as another platform or release does.</summary>
internal static class TlsPlatforms
{
    /// <summary>Starts a node. Skips the test if this machine cannot imitate the platform.</summary>
    public static TestNode NodeOn(string name, string platform, TransportSecurity security)
    {
        TlsPolicy here = TlsPolicy.Platform;
        TlsPolicy policy = platform switch
        {
            "Linux" => here with { Versions = SslProtocols.Tls12 | SslProtocols.Tls13 },
            "macOS" => here.WithoutTls13,
            "Windows 11" => new(SslProtocols.Tls12 | SslProtocols.Tls13, LimitsSuites: false),
            "Windows 10" => new(SslProtocols.Tls12, LimitsSuites: false),
            "only TLS 1.3" => new(SslProtocols.Tls13, LimitsSuites: false),
            _ => throw new ArgumentOutOfRangeException(nameof(platform)),
        };
        Assert.SkipUnless(here.Versions.HasFlag(policy.Versions), "This platform has no TLS 1.3.");
        return new TestNode(name, o => o with { Tls = policy }, security);
    }

    public static TransportSecurity SecurityOf(this TestAuthority authority, string node, bool rsa = false) =>
        TransportSecurity.FromCertificates(
            X509Certificate2.CreateFromPemFile(authority.Issue(node, rsa)),
            [X509CertificateLoader.LoadCertificateFromFile(authority.AuthorityFile)]
        );
}
