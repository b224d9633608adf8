using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Etcd.Tests.Security;

/// <summary>
/// PEM files: an authority, certificates of a server and a client from it, and a client's from another authority.
/// Those named chained are from an intermediate authority, which follows them in their files. The authority forged has
/// the name of that one, but another key.
/// </summary>
public sealed class Certificates : IDisposable
{
    private readonly TempFolder directory = new();

    public Certificates()
    {
        using X509Certificate2 authority = Authority("authority");
        using X509Certificate2 stranger = Authority("stranger");
        Issue("server", authority);
        Issue("client", authority);
        Issue("other", stranger);
        using X509Certificate2 intermediate = Intermediate("intermediate", "intermediate", authority);
        Intermediate("sibling", "sibling", authority).Dispose();
        Intermediate("forged", "intermediate", stranger).Dispose();
        foreach (string name in (string[])["chained", "chained-server"])
        {
            Issue(name, intermediate);
            System.IO.File.AppendAllText(File(name), "\n" + intermediate.ExportCertificatePem());
        }
    }

    public string File(string name) => directory[name + ".pem"];

    public string KeyFile(string name) => directory[name + "-key.pem"];

    /// <summary>A file with several certificates.</summary>
    public string Bundle(string[] names)
    {
        string file = File("bundle-" + string.Join('-', names));
        System.IO.File.WriteAllLines(file, names.Select(name => System.IO.File.ReadAllText(File(name))));
        return file;
    }

    public void Dispose() => directory.Dispose();

    private X509Certificate2 Authority(string name)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        X509Certificate2 certificate = request.CreateSelfSigned(
            TimeProvider.System.GetUtcNow().AddDays(-1),
            TimeProvider.System.GetUtcNow().AddDays(30)
        );
        System.IO.File.WriteAllText(File(name), certificate.ExportCertificatePem());
        return certificate;
    }

    private X509Certificate2 Intermediate(string name, string subject, X509Certificate2 root)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={subject}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        using X509Certificate2 certificate = request.Create(
            root,
            root.NotBefore,
            root.NotAfter,
            RandomNumberGenerator.GetBytes(8)
        );
        System.IO.File.WriteAllText(File(name), certificate.ExportCertificatePem());
        return certificate.CopyWithPrivateKey(key);
    }

    private void Issue(string name, X509Certificate2 authority)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")], false)
        );
        byte[] serial = new byte[8];
        RandomNumberGenerator.Fill(serial);
        using X509Certificate2 certificate = request.Create(
            authority,
            TimeProvider.System.GetUtcNow().AddHours(-1),
            TimeProvider.System.GetUtcNow().AddDays(20),
            serial
        );
        System.IO.File.WriteAllText(File(name), certificate.ExportCertificatePem());
        System.IO.File.WriteAllText(KeyFile(name), key.ExportPkcs8PrivateKeyPem());
        // Other users must not read a private key.
        if (!OperatingSystem.IsWindows())
            System.IO.File.SetUnixFileMode(KeyFile(name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}
