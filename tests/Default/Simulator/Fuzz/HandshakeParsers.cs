using System.Buffers.Text;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Lifelines;
using Paxtor.Transport;

namespace Fuzz;

/// <summary>What is read of a stranger, before the handshake is done.</summary>
internal static class HandshakeParsers
{
    private const string Node = "a@host.example";
    private static readonly TcpNetworkOptions Options = new() { LocalName = "b@h", Incarnation = 5 };
    private static readonly GateToken Gate = new(new byte[32], "b@h", TimeProvider.System);
    private static readonly Hello Greeting = new()
    {
        Cluster = "paxtor",
        Node = Node,
        Target = "b@h",
        Incarnation = 7,
        LostDecision = 3,
        LostIncarnation = 4,
        MaxFrameBytes = 1 << 20,
    };

    public static Parser[] All { get; } =
    [
        new(
            "frames",
            Frames,
            [3, 0, 0, 0, 1, 2, 3, 0xFF, 0xFF, 0xFF, 0xFF, 0, 0, 0, 0, 0xFE, 0xFF, 0xFF, 0xFF, 1, 0, 0, 0, 9]
        ),
        new(
            "handshake",
            Handshake,
            HandshakeMessage.Encode(new HandshakeMessage(Hello: Greeting)),
            HandshakeMessage.Encode(new HandshakeMessage(Decision: new Decision(9))),
            HandshakeMessage.Encode(new HandshakeMessage(Refusal: new Refusal(RefusalCode.Cluster, "why")))
        ),
        new(
            "certificate",
            Certificate,
            Names(static n => n.AddUri(new Uri("paxtor:" + Node))),
            Names(static n => n.AddEmailAddress(Node)),
            Names(static n => n.AddDnsName("*.example"))
        )
        {
            Mutations = 500,
        },
        new(
            "gate",
            static input => Gate.TryUse(Encoding.UTF8.GetString(input)),
            Encoding.ASCII.GetBytes(Gate.Create("b@h"))
        ),
        new(
            "credential",
            Credential,
            Role(new PeerAccess(AccessRole.Viewer)),
            Role(new PeerAccess(AccessRole.Member, ["a/"]))
        )
        {
            Mutations = 300,
        },
        new("revocations", Revocations, Revoked()) { Mutations = 500 },
        new(
            "lifeline",
            static input => LifelineFormat.ReadHello(new MemoryStream(input)),
            LifelineFormat.Hello(Node, 7)
        ),
    ];

    private static void Frames(byte[] input) =>
        Parser.Unless<WireFormatException>(() =>
        {
            ReceiveBuffer buffer = new(maxFrameBytes: 1 << 20);
            try
            {
                ReadOnlySpan<byte> rest = input;
                for (int part = 1; rest.Length > 0; part = (part * 3) + 1)
                {
                    ArraySegment<byte> free = buffer.Free();
                    int count = Math.Min(Math.Min(part, free.Count), rest.Length);
                    rest[..count].CopyTo(free);
                    buffer.Added(count);
                    rest = rest[count..];
                    while (buffer.TryNext(out _, out _))
                    {
                        // Each frame is handled elsewhere.
                    }
                }
            }
            finally
            {
                buffer.Release();
            }
        });

    private static void Handshake(byte[] input)
    {
        try
        {
            HandshakeMessage message = HandshakeStream
                .ReadAsync(new MemoryStream(input), default)
                .GetAwaiter()
                .GetResult();
            if (
                message.Hello is { } hello
                && HelloCheck.Check(hello, dialed: null, certificate: null, identity: null, Options) is { } refusal
            )
                HandshakeMessage.Encode(new HandshakeMessage(Refusal: refusal));
        }
        catch (Exception e) when (e is HandshakeFailedException || TlsSocketTransport.IsBreak(e))
        {
            // As in Handshaker.
        }
    }

    private static void Certificate(byte[] input)
    {
        try
        {
            using X509Certificate2 certificate = WithNames(input);
            CertificateNames.HasAny(certificate, Node);
            PeerAccess.Of([certificate]);
        }
        catch (Exception e) when (TlsSocketTransport.IsBreak(e))
        {
            // As in Handshaker.
        }
    }

    /// <summary>The text of a credential whose check bytes fit.</summary>
    private static void Credential(byte[] input)
    {
        string text = "pxr1_" + Base64Url.EncodeToString([.. input, .. SHA256.HashData(input).AsSpan(0, 4)]);
        if (
            ClusterSecret.TryParse(text, out ClusterSecret? credential, out _)
            && ClusterSecret.Parse(credential.Reveal()).Access.Role != credential.Access.Role
        )
            throw new InvalidOperationException("A credential's text is of another credential than it was made of.");
    }

    private static byte[] Role(PeerAccess access) =>
        Base64Url.DecodeFromChars(ClusterSecret.New().Derive(access).Reveal().AsSpan("pxr1_".Length))[..^4];

    private static void Revocations(byte[] input)
    {
        string path = Path.Combine(Parser.Scratch, $"paxtor-fuzz-{Environment.ProcessId}.crl");
        File.WriteAllText(path, PemEncoding.WriteString("X509 CRL", input));
        Parser.Unless<TransportException>(() => RevocationList.FromFile(path));
        File.Delete(path);
    }

    private static byte[] Revoked()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRevocationListBuilder list = new();
        list.AddEntry([5], DateTimeOffset.UnixEpoch);
        X509AuthorityKeyIdentifierExtension issuer = X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(
            new byte[20]
        );
        return list.Build(
            new X500DistinguishedName("CN=x"),
            X509SignatureGenerator.CreateForECDsa(key),
            1,
            DateTimeOffset.UnixEpoch.AddYears(60),
            HashAlgorithmName.SHA256,
            issuer,
            DateTimeOffset.UnixEpoch
        );
    }

    private static byte[] Names(Action<SubjectAlternativeNameBuilder> add)
    {
        SubjectAlternativeNameBuilder names = new();
        add(names);
        return names.Build().RawData;
    }

    /// <summary>A certificate whose alternative names are any bytes. Nobody checks its signature here.</summary>
    private static X509Certificate2 WithNames(byte[] names)
    {
        AsnWriter der = new(AsnEncodingRules.DER);
        using (der.PushSequence())
        {
            using (der.PushSequence())
            {
                using (der.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 0)))
                    der.WriteInteger(2);
                der.WriteInteger(1);
                WriteAlgorithm(der);
                der.WriteEncodedValue(Subject);
                using (der.PushSequence())
                {
                    der.WriteUtcTime(DateTimeOffset.UnixEpoch);
                    der.WriteUtcTime(DateTimeOffset.UnixEpoch.AddYears(60));
                }

                der.WriteEncodedValue(Subject);
                der.WriteEncodedValue(Key);
                using (der.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 3)))
                using (der.PushSequence())
                using (der.PushSequence())
                {
                    der.WriteObjectIdentifier("2.5.29.17");
                    der.WriteOctetString(names);
                }
            }

            WriteAlgorithm(der);
            der.WriteBitString(Encoding.ASCII.GetBytes("none"));
        }

        return X509CertificateLoader.LoadCertificate(der.Encode());
    }

    private static byte[] Subject { get; } = new X500DistinguishedName("CN=x").RawData;

    private static byte[] Key { get; } = ECDsa.Create(ECCurve.NamedCurves.nistP256).ExportSubjectPublicKeyInfo();

    private static void WriteAlgorithm(AsnWriter der)
    {
        using (der.PushSequence())
            der.WriteObjectIdentifier("1.2.840.10045.4.3.2");
    }
}
