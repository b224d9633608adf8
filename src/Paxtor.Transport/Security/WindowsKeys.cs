using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Paxtor.Foundation;

namespace Paxtor.Transport;

/// <summary>
/// Puts private keys where SChannel can use them. It runs in another process, and cannot read a key that is only in
/// the memory of this one. A stored key is a file in the user's profile, which Windows encrypts for that user, and
/// which is deleted when its certificate is disposed. Thread-safe.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsKeys
{
    private static readonly Lock Gate = new();

    /// <summary>
    /// The copies of the operator's certificates, by their hash. They live as long as the process, because .NET caches
    /// SChannel's credential by that hash, and would go on using the key of a disposed copy.
    /// </summary>
    private static readonly Dictionary<string, X509Certificate2> Copies = new(StringComparer.Ordinal);

    /// <summary>Returns a copy of a certificate with a stored key. The caller disposes it.</summary>
    /// <exception cref="TransportException">The key cannot be stored.</exception>
    public static X509Certificate2 Store(X509Certificate2 certificate)
    {
        byte[] bundle = [];
        try
        {
            bundle = certificate.Export(X509ContentType.Pkcs12);
            return X509CertificateLoader.LoadPkcs12(bundle, password: null, X509KeyStorageFlags.UserKeySet);
        }
        catch (CryptographicException e)
        {
            throw new TransportException(
                $"Windows cannot store the node's private key for TLS ({e.Message}). The key must be exportable, and "
                    + "the user's profile must be loaded: in IIS set 'Load User Profile', and in Azure App Service "
                    + "WEBSITE_LOAD_USER_PROFILE=1.",
                e
            );
        }
        finally
        {
            CryptographicOperations.ZeroMemory(bundle);
        }
    }

    /// <summary>Returns a certificate of the operator with a stored key. The caller must not dispose it.</summary>
    /// <exception cref="TransportException">The key cannot be stored.</exception>
    public static X509Certificate2 Share(X509Certificate2 certificate)
    {
        // One from a certificate store works as it is, and its key may not be exportable.
        if (!IsOnlyInMemory(certificate))
            return certificate;
        string hash = certificate.GetCertHashString(HashAlgorithmName.SHA256);
        lock (Gate)
        {
            if (Copies.TryGetValue(hash, out X509Certificate2? known))
                return known;
            X509Certificate2 copy = Copies[hash] = Store(certificate);
            // A collectible context also unloads when the process exits.
            if (!typeof(WindowsKeys).IsCollectible)
                AppDomain.CurrentDomain.ProcessExit += (_, _) => copy.Dispose();
            return Unloading.Own(copy);
        }
    }

    private static bool IsOnlyInMemory(X509Certificate2 certificate)
    {
        using AsymmetricAlgorithm? key = (AsymmetricAlgorithm?)certificate.GetECDsaPrivateKey()
            ?? certificate.GetRSAPrivateKey();
        return key is ECDsaCng { Key.IsEphemeral: true } or RSACng { Key.IsEphemeral: true };
    }
}
