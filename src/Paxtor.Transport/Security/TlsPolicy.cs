using System.Net.Security;
using System.Security.Authentication;

namespace Paxtor.Transport;

/// <summary>
/// The TLS versions and cipher suites of a node: TLS 1.3 if both platforms have it, otherwise TLS 1.2 with ECDHE and
/// AEAD.
/// </summary>
/// <remarks>
/// A node offers all its versions in one handshake, which picks the highest and detects a downgrade (RFC 8446, 4.1.3).
/// It never retries with a lower version, because anyone on the network could force that by closing a connection.
/// </remarks>
/// <param name="Versions">The versions that the node offers and accepts.</param>
/// <param name="LimitsSuites">
/// Whether the platform takes a list of cipher suites. Windows does not, and relies on <see cref="Check"/>.
/// </param>
internal readonly record struct TlsPolicy(SslProtocols Versions, bool LimitsSuites)
{
    private const string Requirement = "TLS 1.3, or TLS 1.2 with ECDHE and either AES-GCM or ChaCha20-Poly1305";

    /// <summary>Windows Server 2022. Earlier builds have no TLS 1.3, or an experimental one.</summary>
    private const int FirstWindowsWithTls13 = 20348;

    /// <summary>The policy of this machine.</summary>
    /// <remarks>
    /// On macOS, .NET has TLS 1.3 only as a client, through Network.framework, which an application can switch on for
    /// its whole process. Naming only TLS 1.2 keeps all nodes on the same implementation.
    /// </remarks>
    public static TlsPolicy Platform =>
        new(
            OperatingSystem.IsMacOS()
            || (OperatingSystem.IsWindows() && !OperatingSystem.IsWindowsVersionAtLeast(10, 0, FirstWindowsWithTls13))
                ? SslProtocols.Tls12
                : SslProtocols.Tls12 | SslProtocols.Tls13,
            LimitsSuites: OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()
        );

    /// <summary>This policy on a platform that has no TLS 1.3.</summary>
    public TlsPolicy WithoutTls13 => this with { Versions = SslProtocols.Tls12 };

    /// <summary>The cipher suites to offer; null for those of the operating system.</summary>
    public CipherSuitesPolicy? Suites =>
        !LimitsSuites ? null
        : HasTls13 ? SuiteLists.OfBoth
        : SuiteLists.OfTls12;

    private bool HasTls13 => Versions.HasFlag(SslProtocols.Tls13);

    /// <summary>Checks a completed handshake, before anything is sent or read.</summary>
    /// <exception cref="TlsMismatchException">The cipher suite is weak.</exception>
    public static void Check(SslStream tls)
    {
        if (tls.SslProtocol != SslProtocols.Tls13 && !SuiteLists.Tls12.Contains(tls.NegotiatedCipherSuite))
            throw new TlsMismatchException(
                $"TLS failed (the weak cipher suite {tls.NegotiatedCipherSuite} was negotiated); both machines must "
                    + $"prefer {Requirement}"
            );
    }

    /// <summary>
    /// Explains a handshake that failed before the peer's certificate arrived. Each platform reports a mismatch of
    /// versions or suites with other errors, so the moment of the failure is what they have in common.
    /// </summary>
    public TlsMismatchException Explain(AuthenticationException failure) =>
        new(
            $"TLS failed before the peer showed a certificate ({failure.GetBaseException().Message}); "
                + $"both machines must allow {Requirement}",
            failure
        );

    /// <summary>Apart from the policy, so that a node without TLS loads no cryptography.</summary>
    private static class SuiteLists
    {
        public static readonly TlsCipherSuite[] Tls12 =
        [
            TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
            TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
            TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
            TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
            TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
            TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
        ];

        public static CipherSuitesPolicy? OfTls12 => field ??= Of(Tls12);

        /// <summary>A list without suites of TLS 1.3 would turn it off. These are OpenSSL's default.</summary>
        public static CipherSuitesPolicy? OfBoth =>
            field ??= Of([
                TlsCipherSuite.TLS_AES_256_GCM_SHA384,
                TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256,
                TlsCipherSuite.TLS_AES_128_GCM_SHA256,
                .. Tls12,
            ]);

        private static CipherSuitesPolicy? Of(TlsCipherSuite[] suites) =>
            OperatingSystem.IsWindows() ? null : new CipherSuitesPolicy(suites);
    }
}

/// <summary>Two nodes share no acceptable TLS version or cipher suite. The message says what to do.</summary>
#pragma warning disable CA1032, CA1064 // Only for this project, and always with a message.
internal sealed class TlsMismatchException(string message, Exception? inner = null)
    : AuthenticationException(message, inner);
#pragma warning restore CA1032, CA1064
