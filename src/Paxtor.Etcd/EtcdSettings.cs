using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Paxtor.Coordination;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>The checked settings of the engine.</summary>
internal sealed class EtcdSettings
{
    /// <summary>The limit of endpoints.</summary>
    private const int MaxEndpoints = 32;

    public required IReadOnlyList<Uri> Endpoints { get; init; }

    /// <summary>The beginning of every key.</summary>
    public required byte[] Prefix { get; init; }

    /// <summary>The user and the password, or null without a user.</summary>
    public required (string Name, string Password)? User { get; init; }

    /// <summary>The TLS settings, or null if no endpoint is <c>https://</c>.</summary>
    public required SslClientAuthenticationOptions? Tls { get; init; }

    public required StoreLimits Limits { get; init; }

    /// <summary>The time-out of a request, with all its attempts.</summary>
    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>Reads and checks the settings.</summary>
    /// <exception cref="PaxtorConfigurationException">A setting is wrong; the message says which one.</exception>
    public static EtcdSettings Read(EtcdOptions options, string cluster, TimeSpan requestTimeout)
    {
        Uri[] endpoints = [.. SettingText.Split(options.Endpoints).Select(ReadEndpoint).Distinct()];
        if (endpoints.Length is 0 or > MaxEndpoints)
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:Endpoints lists {endpoints.Length} endpoints. List the client URLs of all members, at "
                    + $"most {MaxEndpoints}: 'https://10.0.0.1:2379, https://10.0.0.2:2379'."
            );
        if (
            !options.AllowPlainHttp
            && Array.Find(endpoints, static e => e.Scheme == Uri.UriSchemeHttp && !e.IsLoopback) is { } open
        )
        {
            throw new PaxtorConfigurationException(
                $"'{open}' in Paxtor:Etcd:Endpoints is on another machine, and http:// sends keys and passwords unencrypted. Use https://, or allow it: Paxtor:Etcd:AllowPlainHttp=true (paxtor: --etcd-allow-plain-http)."
            );
        }

        bool tls = Array.Exists(endpoints, static e => e.Scheme == Uri.UriSchemeHttps);
        if (
            !tls && (SettingText.Clean(options.AuthorityFile) ?? SettingText.Clean(options.CertificateFile)) is { } file
        )
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd specifies the certificate file '{file}', but all Paxtor:Etcd:Endpoints start with "
                    + "http://. Use https:// endpoints, or remove the certificates."
            );
        return new EtcdSettings
        {
            Endpoints = endpoints,
            Prefix = Encoding.UTF8.GetBytes(ReadPrefix(options) ?? cluster + "/"),
            User = ReadUser(options),
            Tls = tls ? ReadTls(options) : null,
            Limits = options.Limits,
            RequestTimeout = requestTimeout,
        };
    }

    private static Uri ReadEndpoint(string text)
    {
        if (
            !Uri.TryCreate(text, UriKind.Absolute, out Uri? uri)
            || (uri.Scheme != Uri.UriSchemeHttp && uri.Scheme != Uri.UriSchemeHttps)
            || uri.Host.Length == 0
            || uri.AbsolutePath != "/"
        )
            throw new PaxtorConfigurationException(
                $"'{text}' in Paxtor:Etcd:Endpoints is not a valid etcd client URL. Use 'https://host:port' or "
                    + "'http://host:port'."
            );

        // Errors are logged, so the message must not repeat the password.
        if (uri.UserInfo.Length > 0)
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:Endpoints contains a user name in the URL of '{uri.Authority}'. Set Paxtor:Etcd:UserName "
                    + "and Paxtor:Etcd:PasswordFile instead."
            );
        return uri;
    }

    /// <summary>
    /// Padding cannot simply be removed: earlier versions take it as part of the prefix, so their keys and their
    /// running nodes would be left behind.
    /// </summary>
    private static string? ReadPrefix(EtcdOptions options) =>
        options.Prefix is { Length: > 0 } prefix && !options.ExactPrefix && SettingText.Clean(prefix) != prefix
            ? throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:Prefix is '{SettingText.Show(prefix)}', with whitespace, quotes or invisible characters "
                    + "around it, so this node would share no locks with nodes that use "
                    + $"'{SettingText.Clean(prefix)}'. Remove them. If the cluster already stores its keys under "
                    + "exactly this prefix, set Paxtor:Etcd:ExactPrefix=true (paxtor: PAXTOR_ETCD_EXACT_PREFIX=true)."
            )
            : options.Prefix;

    private static (string Name, string Password)? ReadUser(EtcdOptions options)
    {
        // Blanks and quotes may be part of a password.
        string? password = options.Password?.TrimEnd('\r', '\n') is { Length: > 0 } text ? text : null;
        string? file = SettingText.CleanPath(options.PasswordFile);
        if (password is not null && file is not null)
            throw new PaxtorConfigurationException(
                "Paxtor:Etcd:Password and Paxtor:Etcd:PasswordFile are both set. Remove one of them."
            );
        if (SettingText.Clean(options.UserName) is not { } name)
        {
            return (password ?? file) is not null
                ? throw new PaxtorConfigurationException(
                    "Paxtor:Etcd has a password, but Paxtor:Etcd:UserName is missing. Set it, or remove the password."
                )
                : null;
        }

        if (file is not null)
            return (name, SettingFile.ReadSecret("Paxtor:Etcd:PasswordFile", file).TrimEnd('\r', '\n'));
        return options.Password is not null
            ? (name, password ?? "")
            : throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:UserName is '{name}', and neither Paxtor:Etcd:Password nor Paxtor:Etcd:PasswordFile is set. Set one of them."
            );
    }

    private static SslClientAuthenticationOptions ReadTls(EtcdOptions options)
    {
        SslClientAuthenticationOptions tls = new();
        if (SettingText.CleanPath(options.AuthorityFile) is { } authorities)
        {
            X509ChainPolicy policy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            string pem = SettingFile.Read("Paxtor:Etcd:AuthorityFile", authorities);
            try
            {
                policy.CustomTrustStore.ImportFromPem(pem);
            }
            catch (CryptographicException e)
            {
                throw new PaxtorConfigurationException(
                    $"Paxtor:Etcd:AuthorityFile '{authorities}' contains no PEM certificate: {e.Message}",
                    e
                );
            }

            if (policy.CustomTrustStore.Count == 0)
                throw new PaxtorConfigurationException(
                    $"Paxtor:Etcd:AuthorityFile '{authorities}' contains no PEM certificate."
                );
            tls.CertificateChainPolicy = policy;
        }

        if (SettingText.CleanPath(options.CertificateFile) is { } certificate)
            tls.ClientCertificates = [ReadCertificate(certificate, SettingText.CleanPath(options.CertificateKeyFile))];
        return tls;
    }

    private static X509Certificate2 ReadCertificate(string file, string? keyFile)
    {
        // Without a separate file, the key is in the certificate's file, which is then a secret too.
        string certificatePem = keyFile is null
            ? SettingFile.ReadSecret("Paxtor:Etcd:CertificateFile", file)
            : SettingFile.Read("Paxtor:Etcd:CertificateFile", file);
        string keyPem = keyFile is null
            ? certificatePem
            : SettingFile.ReadSecret("Paxtor:Etcd:CertificateKeyFile", keyFile);
        try
        {
            X509Certificate2 certificate = X509Certificate2.CreateFromPem(certificatePem, keyPem);
            if (!OperatingSystem.IsWindows())
                return certificate;

            // TLS on Windows does not accept a key that exists in memory only.
            using (certificate)
                return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
        }
        catch (CryptographicException e)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:Etcd:CertificateFile '{file}' contains no PEM certificate with its private key: {e.Message}",
                e
            );
        }
    }
}
