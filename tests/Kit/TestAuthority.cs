using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Tests;

/// <summary>A CA that issues the certificates of nodes as PEM files, as an operator has them.</summary>
public sealed class TestAuthority : IDisposable
{
    /// <summary>One for all certificates, because generating it is slow.</summary>
    private static readonly Lazy<string> RsaKey = new(static () =>
    {
        using RSA made = RSA.Create(2048);
        return made.ExportPkcs8PrivateKeyPem();
    });

    private readonly TempFolder folder = new();
    private readonly ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X500DistinguishedName name = new("CN=Test CA");

    public TestAuthority()
    {
        CertificateRequest request = new(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        File.WriteAllText(AuthorityFile, Sign(request));
    }

    public string AuthorityFile => folder["ca.pem"];

    /// <summary>Written by <see cref="Revoke"/>.</summary>
    public string RevocationFile => folder["revoked.pem"];

    /// <summary>Writes a private file with a node's certificate and key.</summary>
    /// <returns>The path of the file.</returns>
    public string Issue(string node, bool rsa = false)
    {
        using AsymmetricAlgorithm own = rsa ? RSA.Create() : ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (rsa)
            own.ImportFromPem(RsaKey.Value);
        CertificateRequest request = new(new("CN=node"), new PublicKey(own), HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddUri(new Uri("paxtor:" + node));
        request.CertificateExtensions.Add(names.Build());
        string file = folder[$"{node}.pem"];
        File.WriteAllText(file, $"{Sign(request)}\n{own.ExportPkcs8PrivateKeyPem()}\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return file;
    }

    /// <summary>Replaces the <see cref="RevocationFile"/> by one that lists the certificates in some files.</summary>
    public void Revoke(params string[] files)
    {
        CertificateRevocationListBuilder list = new();
        foreach (string file in files)
        {
            using X509Certificate2 certificate = X509Certificate2.CreateFromPem(File.ReadAllText(file));
            list.AddEntry(certificate);
        }

        byte[] der = list.Build(
            name,
            X509SignatureGenerator.CreateForECDsa(key),
            crlNumber: 1,
            DateTimeOffset.UtcNow.AddDays(1),
            HashAlgorithmName.SHA256,
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([1])
        );
        File.WriteAllText(RevocationFile, PemEncoding.WriteString("X509 CRL", der));
    }

    public void Dispose()
    {
        key.Dispose();
        folder.Dispose();
    }

    private string Sign(CertificateRequest request)
    {
        using X509Certificate2 made = request.Create(
            name,
            X509SignatureGenerator.CreateForECDsa(key),
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(100),
            RandomNumberGenerator.GetBytes(8)
        );
        return made.ExportCertificatePem();
    }
}
