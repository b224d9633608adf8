using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Etcd;

/// <summary>
/// The TLS settings for connections to etcd. It accepts the chains that etcdctl accepts, and reads the files again for
/// each connection. Thread-safe.
/// </summary>
internal sealed class EtcdTls
{
    private readonly RenewedFiles<X509Certificate2Collection>? authorities;
    private readonly RenewedFiles<SslStreamCertificateContext>? client;

    /// <exception cref="PaxtorConfigurationException">A file cannot be used.</exception>
    public EtcdTls(EtcdOptions options, ILogger logger)
    {
        if (SettingText.CleanPath(options.AuthorityFile) is { } authorityFile)
            authorities = new(
                "authorities",
                () => [SettingFile.Read("Paxtor:Etcd:AuthorityFile", authorityFile)],
                pems => ParseAuthorities(authorityFile, pems[0]!),
                logger
            );
        string? keyFile = SettingText.CleanPath(options.CertificateKeyFile);
        if (SettingText.CleanPath(options.CertificateFile) is { } file)
            client = new(
                "client certificate",
                () => ReadClient(file, keyFile),
                pems => ParseClient(file, pems[0]!, pems[1] ?? pems[0]!),
                logger
            );
    }

    /// <summary>Returns the options for a new HTTP/2 connection to a member. Reads files, so not on the loop.</summary>
    public SslClientAuthenticationOptions OptionsFor(Uri endpoint)
    {
        SslClientAuthenticationOptions tls = new()
        {
            TargetHost = endpoint.IdnHost,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            ClientCertificateContext = client?.Read(),
        };
        if (authorities?.Read() is not { } trusted)
            return tls;
        tls.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            // Without a root in the file, .NET would search the network for one during each handshake.
            DisableCertificateDownloads = !trusted.Any(IsRoot),
        };
        tls.CertificateChainPolicy.CustomTrustStore.AddRange(trusted.Where(IsRoot).ToArray());
        tls.CertificateChainPolicy.ExtraStore.AddRange(trusted);
        tls.RemoteCertificateValidationCallback = (_, _, chain, errors) =>
            FindProblem(chain, errors, trusted) is { } problem ? throw new AuthenticationException(problem) : true;
        return tls;
    }

    private static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    /// <summary>
    /// .NET trusts only chains that end in a root. As for etcdctl, a chain is good here if it is flawless up to any
    /// certificate of the file, which may be an intermediate authority.
    /// </summary>
    private static string? FindProblem(X509Chain? chain, SslPolicyErrors errors, X509Certificate2Collection trusted)
    {
        if (errors == SslPolicyErrors.None)
            return null;
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || chain is null)
            return $"The member's certificate is not valid for its address in Paxtor:Etcd:Endpoints: {errors}";
        X509ChainStatusFlags flaws = X509ChainStatusFlags.NoError;
        foreach (X509ChainElement element in chain.ChainElements)
        {
            foreach (X509ChainStatus status in element.ChainElementStatus)
                flaws |= status.Status;
            if (
                (flaws & ~(X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot))
                    == X509ChainStatusFlags.NoError
                && trusted.Any(t => t.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span))
            )
                return null;
        }

        return $"The member's certificate does not lead to a valid authority in Paxtor:Etcd:AuthorityFile: {flaws}";
    }

    private static X509Certificate2Collection ParseAuthorities(string file, string pem)
    {
        X509Certificate2Collection trusted = [];
        try
        {
            trusted.ImportFromPem(pem);
        }
        catch (CryptographicException e)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:AuthorityFile '{file}' contains no PEM certificate: {e.Message}",
                e
            );
        }

        return trusted.Count > 0
            ? trusted
            : throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:AuthorityFile '{file}' contains no PEM certificate."
            );
    }

    // Without a separate file, the key is in the certificate's file, which is then a secret too.
    private static string?[] ReadClient(string file, string? keyFile) =>
        keyFile is null
            ? [SettingFile.ReadSecret("Paxtor:Etcd:CertificateFile", file), null]
            :
            [
                SettingFile.Read("Paxtor:Etcd:CertificateFile", file),
                SettingFile.ReadSecret("Paxtor:Etcd:CertificateKeyFile", keyFile),
            ];

    /// <summary>The first certificate is the node's. Those after it are sent with it.</summary>
    private static SslStreamCertificateContext ParseClient(string file, string certificatePem, string keyPem)
    {
        try
        {
            X509Certificate2Collection chain = [];
            chain.ImportFromPem(certificatePem);
            X509Certificate2 certificate = X509Certificate2.CreateFromPem(certificatePem, keyPem);
            if (OperatingSystem.IsWindows())
                certificate = WindowsKeys.Share(certificate);
            return SslStreamCertificateContext.Create(certificate, chain, offline: true);
        }
        catch (TransportException e)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:CertificateFile '{file}' cannot be used. {e.Message}",
                e
            );
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:CertificateFile '{file}' contains no PEM certificate with its private key, which must be "
                    + $"RSA or ECDSA and have no passphrase: {e.Message}",
                e
            );
        }
    }
}
