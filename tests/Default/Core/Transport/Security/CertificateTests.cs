using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport.Tests;

/// <summary>Certificates that the operator brings.</summary>
public sealed class CertificateTests : IDisposable
{
    /// <summary>One for all nodes, as making it takes long; what differs are the certificates.</summary>
    private static readonly Lazy<RSA> NodeKey = new(() => RSA.Create(2048));

    private readonly List<IDisposable> owned = [];

    public void Dispose()
    {
        foreach (IDisposable item in owned)
            item.Dispose();
    }

    private X509Certificate2 Authority(string name)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=" + name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        X509Certificate2 made = request.CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-100),
            DateTimeOffset.UtcNow.AddDays(100)
        );
        owned.Add(made);
        return made;
    }

    private TransportSecurity Issue(
        X509Certificate2 authority,
        Action<SubjectAlternativeNameBuilder> names,
        X509Certificate2? trusted = null,
        int fromDay = -1,
        int toDay = 30,
        string? usage = null
    )
    {
        TransportSecurity security = TransportSecurity.FromCertificates(
            Certificate(authority, names, fromDay, toDay, usage),
            [trusted ?? authority]
        );
        owned.Add(security);
        return security;
    }

    private X509Certificate2 Certificate(
        X509Certificate2 authority,
        Action<SubjectAlternativeNameBuilder> names,
        int fromDay = -1,
        int toDay = 30,
        string? usage = null,
        RSA? newKey = null
    )
    {
        RSA key = newKey ?? NodeKey.Value;
        var request = new CertificateRequest("CN=some node", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var builder = new SubjectAlternativeNameBuilder();
        names(builder);
        request.CertificateExtensions.Add(builder.Build());
        if (usage is not null)
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], false));
        using ECDsa authorityKey = authority.GetECDsaPrivateKey()!;
        using X509Certificate2 bare = request.Create(
            authority.SubjectName,
            X509SignatureGenerator.CreateForECDsa(authorityKey),
            DateTimeOffset.UtcNow.AddDays(fromDay),
            DateTimeOffset.UtcNow.AddDays(toDay),
            RandomNumberGenerator.GetBytes(8)
        );
        X509Certificate2 whole = bare.CopyWithPrivateKey(key);
        owned.Add(whole);
        return whole;
    }

    [Fact]
    public async Task Nodes_with_certificates_of_one_authority_connect_by_any_kind_of_name()
    {
        X509Certificate2 authority = Authority("the authority");
        await using var a = new TestNode(
            "a@127.0.0.1",
            security: Issue(authority, n => n.AddIpAddress(IPAddress.Loopback))
        );
        await using var b = new TestNode(
            "b@db.example.org",
            security: Issue(authority, n => n.AddDnsName("*.example.org"))
        );
        await using var c = new TestNode("c@x", security: Issue(authority, n => n.AddEmailAddress("c@x")));
        await using var d = new TestNode("d@y", security: Issue(authority, n =>
            {
                n.AddDnsName("elsewhere");
                n.AddUri(new Uri("paxtor:d@y"));
            }));
        TestNode[] nodes = [a, b, c, d];
        foreach (TestNode from in nodes)
        {
            foreach (TestNode to in nodes.Where(n => n != from))
            {
                await from.OpenAsync(to);
                await from.UntilConnectedAsync(to.Name);
            }
        }
    }

    [Fact]
    public async Task A_node_with_a_renewed_certificate_can_prepare_a_notice()
    {
        X509Certificate2 authority = Authority("the authority");
        await using var a = new TestNode("a@x", security: Issue(authority, n => n.AddEmailAddress("a@x")));
        await using var b = new TestNode("b@x", security: Issue(authority, n => n.AddEmailAddress("b@x")));
        await a.OpenAsync(b);
        await b.UntilConnectedAsync("a@x");
        using var key = RSA.Create(2048);
        X509Certificate2 renewed = Certificate(authority, n => n.AddEmailAddress("a@x"), newKey: key);
        a.Network.Use(TransportSecurity.FromCertificates(renewed, [authority]));
        (await a.Network.PrepareNoticeAsync("b@x", b.Endpoint, [1], CancellationToken.None)).Dispose();
    }

    [Fact]
    public async Task A_certificate_of_another_authority_is_refused()
    {
        X509Certificate2 ours = Authority("the authority");
        X509Certificate2 theirs = Authority("the authority");
        await using var b = new TestNode("b@x", security: Issue(ours, n => n.AddEmailAddress("b@x")));
        await using var a = new TestNode("a@x", security: Issue(theirs, n => n.AddEmailAddress("a@x"), trusted: ours));
        await a.OpenAsync(b);
        await b.Log.UntilAsync("certificates from the same CA");
        Assert.Equal(0, await b.RunAsync(n => n.Connects));
    }

    [Theory]
    [InlineData(-50, -2, null)]
    [InlineData(2, 50, null)]
    [InlineData(-2, 2, LeafCertificate.ServerAuthentication)]
    public async Task A_certificate_out_of_date_or_for_another_use_is_refused(int fromDay, int toDay, string? usage)
    {
        X509Certificate2 authority = Authority("the authority");
        await using var b = new TestNode("b@x", security: Issue(authority, n => n.AddEmailAddress("b@x")));
        await using var a = new TestNode(
            "a@x",
            security: Issue(authority, n => n.AddEmailAddress("a@x"), null, fromDay, toDay, usage)
        );
        await a.OpenAsync(b);
        await b.Log.UntilAsync(
            usage is null ? "the certificate 'CN=some node' with the serial number" : "certificates from the same CA"
        );
        Assert.Equal(0, await b.RunAsync(n => n.Connects));
    }

    [Fact]
    public async Task A_good_certificate_does_not_stand_for_another_name()
    {
        X509Certificate2 authority = Authority("the authority");
        TransportSecurity security = Issue(authority, n => n.AddEmailAddress("a@x"));
        Assert.Throws<TransportException>(() => new TestNode("b@x", security: security));
        TlsIdentity identity = security.CreateIdentity("a@x", TimeProvider.System)!;
        await using var b = new TestNode("b@x", security: Issue(authority, n => n.AddEmailAddress("b@x")));

        // By hand, for a network of ours would not start with it.
        using RawClient client = await RawClient.ConnectAsync(b);
        using var tls = new System.Net.Security.SslStream(client.Stream);
        await tls.AuthenticateAsClientAsync(identity.ClientOptions("a@x"));
        await tls.WriteAsync(HandshakeMessage.Encode(new HandshakeMessage(Hello: RawClient.HelloOf("c@x", b))));
        HandshakeMessage answer = await HandshakeStream.ReadAsync(tls, CancellationToken.None).WaitAsync(Wait.Limit);
        Assert.Equal(RefusalCode.Name, answer.Refusal?.Code);
        await b.Log.UntilAsync("its certificate does not name 'c@x'");
    }

    [Fact]
    public async Task A_certificate_of_a_host_does_not_stand_for_a_voter_there()
    {
        X509Certificate2 authority = Authority("the authority");
        HashSet<string> voters = ["b@127.0.0.1", "v@127.0.0.1"];
        TransportSecurity host = Issue(authority, n => n.AddIpAddress(IPAddress.Loopback));
        TransportSecurity exact = Issue(authority, n => n.AddUri(new Uri("paxtor:b@127.0.0.1")));
        Assert.Contains(
            "'paxtor:v@127.0.0.1'",
            Assert
                .Throws<TransportException>(() =>
                    new TestNode("v@127.0.0.1", o => o with { OperatorNames = voters }, host)
                )
                .Message
        );
        await using var voter = new TestNode("b@127.0.0.1", o => o with { OperatorNames = voters }, exact);
        await using var thief = new TestNode("v@127.0.0.1", security: host);
        await using var client = new TestNode("c@127.0.0.1", security: host);
        await thief.OpenAsync(voter);
        await voter.Log.UntilAsync("'v@127.0.0.1' is a voter, but its certificate names only the host");
        await client.OpenAsync(voter);
        await client.UntilConnectedAsync(voter.Name);
        Assert.Equal(exact.Expires, await client.RunAsync(n => n.Network.InfoOf(new PeerId(0)).CertificateExpires));
    }

    [Fact]
    public async Task A_revoked_certificate_loses_its_connection_and_gets_no_other()
    {
        X509Certificate2 authority = Authority("the authority");
        using TempFolder folder = new();
        string file = folder["revoked"];
        await File.WriteAllBytesAsync(file, []);
        Assert.Throws<TransportException>(() => RevocationList.FromFile(file));
        Revoke(
            file,
            authority,
            [
                [1, 2, 3],
            ]
        );
        X509Certificate2 own = Certificate(authority, n => n.AddEmailAddress("b@x"));
        await using var b = new TestNode("b@x", security: Trust(own, authority, file));
        await using var c = new TestNode("c@x", security: Issue(authority, n => n.AddEmailAddress("c@x")));
        TransportSecurity stolen = Issue(authority, n => n.AddEmailAddress("a@x"));
        byte[] serial = ((X509Certificate2)owned[^2]).SerialNumberBytes.ToArray();
        await using var a = new TestNode("a@x", security: stolen);
        await a.OpenAsync(b);
        await c.OpenAsync(b);
        await b.UntilConnectedAsync("a@x");
        await b.UntilConnectedAsync("c@x");

        Revoke(
            file,
            authority,
            [
                [1, 2, 3],
                serial,
            ]
        );
        b.Network.Use(Trust(own, authority, file));
        await b.UntilAsync(n => !n.IsConnectedTo("a@x"));
        await b.Log.UntilAsync("was revoked");
        await b.Log.UntilAsync("with the serial number");
        Assert.Equal((2, 1), await b.RunAsync(n => (n.Connects, n.Disconnects)));
    }

    /// <summary>.NET on Linux confuses authorities of the same name if they are in one policy.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nodes_move_from_one_authority_to_another_of_the_same_name(bool newFirst)
    {
        X509Certificate2 old = Authority("the authority");
        X509Certificate2 next = Authority("the authority");
        X509Certificate2[] both = newFirst ? [next, old] : [old, next];
        X509Certificate2[] first = [.. "ab".Select(c => Certificate(old, n => n.AddEmailAddress($"{c}@x")))];
        X509Certificate2[] second = [.. "ab".Select(c => Certificate(next, n => n.AddEmailAddress($"{c}@x")))];
        await using var a = new TestNode("a@x", security: Trust(first[0], old));
        await using var b = new TestNode("b@x", security: Trust(first[1], old));
        await a.OpenAsync(b);
        await b.UntilConnectedAsync("a@x");

        // Both authorities on both nodes, then the new certificates. Nothing is closed.
        a.Network.Use(TransportSecurity.FromCertificates(first[0], [.. both]));
        b.Network.Use(TransportSecurity.FromCertificates(first[1], [.. both]));
        a.Network.Use(TransportSecurity.FromCertificates(second[0], [.. both]));
        await using (var c = new TestNode("c@x", security: Issue(next, n => n.AddEmailAddress("c@x"), trusted: old)))
        {
            await c.OpenAsync(b);
            await b.UntilConnectedAsync("c@x");
        }

        b.Network.Use(TransportSecurity.FromCertificates(second[1], [.. both]));
        Assert.Equal((1, 0), await a.RunAsync(n => (n.Connects, n.Disconnects)));

        // Without the old authority, both show their new certificates, on the same connection.
        a.Network.Use(Trust(second[0], next));
        b.Network.Use(Trust(second[1], next));
        string id = TrustedAuthority.IdOf(next);
        await Wait.UntilAsync(() => b.RunAsync(n => n.Network.InfoOf(new PeerId(0)).Proof!.Authority == id));
        Assert.Equal((1, 0), await a.RunAsync(n => (n.Connects, n.Disconnects)));
        await using var d = new TestNode("d@x", security: Issue(old, n => n.AddEmailAddress("d@x"), trusted: next));
        await d.OpenAsync(b);
        await b.Log.UntilAsync("certificates from the same CA");
        Assert.False(await b.RunAsync(n => n.IsConnectedTo("d@x")));
        Assert.True(await b.RunAsync(n => n.IsConnectedTo("a@x")));
    }

    [Theory]
    [InlineData(30, null)]
    [InlineData(3, "expires in 2 days")]
    [InlineData(-1, "expired at")]
    public void A_certificate_that_ends_soon_is_a_problem(int toDay, string? problem)
    {
        TransportSecurity security = Issue(
            Authority("the authority"),
            n => n.AddEmailAddress("a@x"),
            fromDay: -40,
            toDay: toDay
        );
        Assert.Equal(problem is null, security.ProblemAt(DateTimeOffset.UtcNow) is null);
        Assert.Contains(problem ?? "", security.ProblemAt(DateTimeOffset.UtcNow) ?? "");
    }

    [Fact]
    public void A_revocation_list_is_never_read_in_part()
    {
        using TempFolder folder = new();
        string file = folder["revoked"];
        Revoke(file, Authority("the authority"), []);
        File.AppendAllText(file, "\n\uFEFF" + File.ReadAllText(file));
        TransportException error = Assert.Throws<TransportException>(() => RevocationList.FromFile(file));
        Assert.Contains("follows a byte order mark", error.Message, StringComparison.Ordinal);
    }

    private static TransportSecurity Trust(X509Certificate2 own, X509Certificate2 authority, string? revoked = null) =>
        TransportSecurity.FromCertificates(own, [authority], revoked is null ? null : RevocationList.FromFile(revoked));

    private static void Revoke(string file, X509Certificate2 authority, byte[][] serials)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (byte[] serial in serials)
            list.AddEntry(serial);
        using ECDsa key = authority.GetECDsaPrivateKey()!;
        byte[] der = list.Build(
            authority.SubjectName,
            X509SignatureGenerator.CreateForECDsa(key),
            1,
            DateTimeOffset.UtcNow.AddDays(1),
            HashAlgorithmName.SHA256,
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(
                new X509SubjectKeyIdentifierExtension(authority.PublicKey, false)
            )
        );
        File.WriteAllText(file, PemEncoding.WriteString("X509 CRL", der));
    }

    [Fact]
    public void Incomplete_certificates_are_refused_at_once()
    {
        X509Certificate2 authority = Authority("the authority");
        using X509Certificate2 bare = X509CertificateLoader.LoadCertificate(authority.RawData);
        Assert.Throws<TransportException>(() => TransportSecurity.FromCertificates(bare, [authority]));
        Assert.Throws<TransportException>(() => TransportSecurity.FromCertificates(authority, []));
    }

    [Theory]
    [InlineData(-300)]
    [InlineData(300)]
    public void With_a_secret_clocks_may_be_far_apart(int days)
    {
        using TransportSecurity security = TransportSecurity.FromSecret(ClusterSecret.New());
        using TlsIdentity identity = security.CreateIdentity("a@x", new ShiftedTime(days))!;
        using TlsIdentity other = security.CreateIdentity("b@x", TimeProvider.System)!;
        using var chain = new X509Chain { ChainPolicy = other.ServerOptions().CertificateChainPolicy! };
        X509Certificate2 leaf = identity.ServerOptions().ServerCertificateContext!.TargetCertificate;
        Assert.True(chain.Build(leaf), string.Join(", ", chain.ChainStatus.Select(s => s.Status)));
        Assert.True(
            other
                .ServerOptions()
                .RemoteCertificateValidationCallback!(this, leaf, chain, System.Net.Security.SslPolicyErrors.None)
        );
        Assert.True(other.Names(leaf, "a@x"));
        Assert.False(other.Names(leaf, "b@x"));
    }

    private sealed class ShiftedTime(int days) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddDays(days);
    }
}
