using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Paxtor.Foundation.Text;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// Reads the credential of a node: <see cref="PaxtorOptions.Secret"/>, <see cref="PaxtorOptions.SecretFile"/> or
/// certificates.
/// </summary>
internal sealed class SecuritySetting
{
    private readonly string? secret;
    private readonly string? secretFile;
    private readonly string? certificateFile;
    private readonly string? certificateKeyFile;
    private readonly string? authorityFile;
    private readonly string? revocationFile;
    private readonly bool isLoopbackOnly;

    /// <exception cref="PaxtorConfigurationException">The settings contradict each other.</exception>
    public SecuritySetting(PaxtorOptions options)
    {
        secret = TypedText.Unpad(options.Secret);
        secretFile = SettingText.CleanPath(options.SecretFile);
        certificateFile = SettingText.CleanPath(options.CertificateFile);
        certificateKeyFile = SettingText.CleanPath(options.CertificateKeyFile);
        authorityFile = SettingText.CleanPath(options.AuthorityFile);
        revocationFile = SettingText.CleanPath(options.RevocationFile);
        isLoopbackOnly = options.IsLoopbackOnly;
        Check();
    }

    /// <summary>Whether a credential is in a file, which can change while the node runs.</summary>
    public bool HasFiles => Files.Any();

    private IEnumerable<string> Files =>
        new[] { secretFile, certificateFile, certificateKeyFile, authorityFile, revocationFile }.OfType<string>();

    public static bool HasCredential(PaxtorOptions options) =>
        SettingText.Split([options.Secret, options.SecretFile, options.CertificateFile]).Length > 0;

    /// <summary>Returns a text that changes when a file changes, appears or disappears.</summary>
    public string Fingerprint()
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (string file in Files)
        {
            try
            {
                hash.AppendData(SHA256.HashData(File.ReadAllBytes(file)));
            }
            catch (Exception e) when (SettingFile.IsUnreadable(e))
            {
                hash.AppendData(Encoding.UTF8.GetBytes(e.Message));
            }
        }

        return Convert.ToHexString(hash.GetHashAndReset());
    }

    /// <summary>Reads the credential.</summary>
    /// <exception cref="PaxtorConfigurationException">A file cannot be used.</exception>
    public TransportSecurity Read()
    {
        if (certificateFile is not null)
            return FromCertificates(certificateFile);
        string? text = secretFile is null ? secret : SettingFile.ReadSecret("Paxtor:SecretFile", secretFile);
        if (text is null)
            return TransportSecurity.None;
        try
        {
            return isLoopbackOnly
                ? TransportSecurity.FromLoopbackSecret(ClusterSecret.Parse(text))
                : TransportSecurity.FromSecrets(ClusterSecret.ParseAll(text));
        }
        catch (TransportException e)
        {
            throw new PaxtorConfigurationException(
                secretFile is null ? $"Paxtor:Secret: {e.Message}" : $"Paxtor:SecretFile '{secretFile}': {e.Message}",
                e
            );
        }
    }

    private void Check()
    {
        bool certificate = certificateFile is not null;
        bool authority = authorityFile is not null;
        if (secret is not null && secretFile is not null)
            throw new PaxtorConfigurationException("Paxtor:Secret and Paxtor:SecretFile are both set: remove one.");
        if ((secret ?? secretFile) is not null && (certificate || authority))
            throw new PaxtorConfigurationException("Paxtor has both a secret and certificates: use only one of them.");
        if (certificate != authority)
        {
            throw new PaxtorConfigurationException(
                certificate
                    ? "Paxtor:CertificateFile is set without Paxtor:AuthorityFile: set it to the file with the "
                        + "certificates of the CAs that signed the node certificates."
                    : "Paxtor:AuthorityFile is set without Paxtor:CertificateFile: this node needs a certificate of its own."
            );
        }

        if (!certificate && certificateKeyFile is not null)
            throw new PaxtorConfigurationException("Paxtor:CertificateKeyFile is set without Paxtor:CertificateFile.");
        if (!certificate && revocationFile is not null)
            throw new PaxtorConfigurationException(
                "Paxtor:RevocationFile is set without Paxtor:CertificateFile: a secret cannot be revoked, only replaced."
            );
    }

    private TransportSecurity FromCertificates(string file)
    {
        string? key = certificateKeyFile;
        if (
            key is null
            && !SettingFile.Read("Paxtor:CertificateFile", file).Contains("PRIVATE KEY", StringComparison.Ordinal)
        )
            throw new PaxtorConfigurationException(
                $"Paxtor:CertificateFile '{file}' contains no private key: set Paxtor:CertificateKeyFile to the file with the key."
            );
        // If no file is set for the key, it is in the file of the certificate.
        string certificatePem = key is null
            ? SettingFile.ReadSecret("Paxtor:CertificateFile", file)
            : SettingFile.Read("Paxtor:CertificateFile", file);
        string keyPem = key is null ? certificatePem : SettingFile.ReadSecret("Paxtor:CertificateKeyFile", key);
        string authorityPem = SettingFile.Read("Paxtor:AuthorityFile", authorityFile!);
        X509Certificate2Collection authorities = [];
        X509Certificate2 own;
        try
        {
            own = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new PaxtorConfigurationException(
                key is null
                    ? $"Paxtor:CertificateFile '{file}' contains no certificate with its private key in PEM format: "
                        + $"{e.Message}"
                    : $"Paxtor:CertificateKeyFile '{key}' is not the key of Paxtor:CertificateFile '{file}', or one of "
                        + $"them is not in PEM format: {e.Message}",
                e
            );
        }

        try
        {
            authorities.ImportFromPem(authorityPem);
        }
        catch (CryptographicException e)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:AuthorityFile '{authorityFile}' contains no CA certificate in PEM format: {e.Message}",
                e
            );
        }

        try
        {
            RevocationList? revoked = revocationFile is null
                ? null
                : RevocationList.FromFile(SettingFile.CheckPath("Paxtor:RevocationFile", revocationFile));
            TransportSecurity security = TransportSecurity.FromCertificates(own, authorities, revoked);
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            return security.Expires > now ? security : throw new TransportException(security.ProblemAt(now)!);
        }
        catch (TransportException e)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:CertificateFile '{file}', Paxtor:AuthorityFile and Paxtor:RevocationFile: {e.Message}",
                e
            );
        }
    }
}
