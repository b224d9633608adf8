using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport;

/// <summary>
/// A set of revoked certificates, loaded from a PEM file with one or more CRLs (RFC 5280, section 5).
/// </summary>
/// <remarks>The file is trusted, so CRL signatures and dates are not checked. This class is thread-safe.</remarks>
internal sealed class RevocationList
{
    private const string Label = "X509 CRL";

    private readonly HashSet<string> revoked;

    private RevocationList(HashSet<string> revoked) => this.revoked = revoked;

    /// <summary>Loads the CRLs in a PEM file.</summary>
    /// <param name="path">The path of the file.</param>
    /// <exception cref="TransportException">The file cannot be read, or has no CRL.</exception>
    public static RevocationList FromFile(string path)
    {
        try
        {
            return new RevocationList(Parse(File.ReadAllText(path)));
        }
        catch (Exception e) when (IsUnreadable(e))
        {
            throw new TransportException($"The revocation list '{path}' cannot be read: {e.Message}", e);
        }
    }

    /// <summary>Returns the key of a certificate in this list.</summary>
    internal static string KeyOf(X509Certificate2 certificate) =>
        KeyOf(certificate.IssuerName.RawData, certificate.SerialNumberBytes.Span);

    /// <summary>Whether a certificate was revoked.</summary>
    /// <param name="key">See <see cref="KeyOf(X509Certificate2)"/>.</param>
    internal bool Contains(string key) => revoked.Contains(key);

    private static bool IsUnreadable(Exception e) =>
        e
            is IOException
                or UnauthorizedAccessException
                or ArgumentException
                or NotSupportedException
                or AsnContentException;

    private static HashSet<string> Parse(string text)
    {
        HashSet<string> found = new(StringComparer.Ordinal);
        ReadOnlySpan<char> rest = text;
        int blocks = 0;
        while (PemEncoding.TryFind(rest, out PemFields fields))
        {
            if (rest[fields.Label].SequenceEqual(Label))
            {
                Read(Convert.FromBase64String(rest[fields.Base64Data].ToString()), found);
                blocks++;
            }

            rest = rest[fields.Location.End..];
        }

        // The search skips a damaged block, whose certificates would stay valid.
        if (blocks < text.AsSpan().Count($"BEGIN {Label}-"))
            throw new ArgumentException(
                $"a '{Label}' PEM block is damaged, or follows a byte order mark. Copy it again, and save the file as "
                    + "UTF-8 without that mark."
            );
        return blocks > 0 ? found : throw new ArgumentException($"it contains no '{Label}' PEM block.");
    }

    private static void Read(byte[] der, HashSet<string> found)
    {
        AsnReader list = new AsnReader(der, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        if (list.PeekTag().HasSameClassAndValue(Asn1Tag.Integer))
            list.ReadInteger(); // the version
        list.ReadSequence(); // the algorithm
        byte[] issuer = list.ReadEncodedValue().ToArray();
        SkipTime(list);
        if (list.HasData && IsTime(list))
            SkipTime(list);
        if (!list.HasData || !list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
            return;
        AsnReader entries = list.ReadSequence();
        while (entries.HasData)
            found.Add(KeyOf(issuer, entries.ReadSequence().ReadIntegerBytes().Span));
    }

    private static bool IsTime(AsnReader reader) =>
        reader.PeekTag() is var tag
        && (tag.HasSameClassAndValue(Asn1Tag.UtcTime) || tag.HasSameClassAndValue(Asn1Tag.GeneralizedTime));

    private static void SkipTime(AsnReader reader)
    {
        if (!IsTime(reader))
            throw new AsnContentException("A CRL has no issue date.");
        reader.ReadEncodedValue();
    }

    private static string KeyOf(ReadOnlySpan<byte> issuer, ReadOnlySpan<byte> serial) =>
        $"{Convert.ToHexString(SHA256.HashData(issuer))}/{Convert.ToHexString(serial.TrimStart((byte)0))}";
}
