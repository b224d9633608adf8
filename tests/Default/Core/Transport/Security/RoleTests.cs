using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport.Tests;

/// <summary>Credentials with a role, made of the cluster's secret.</summary>
public sealed class RoleTests
{
    private static readonly ClusterSecret Secret = ClusterSecret.New();

    [Theory]
    [InlineData(AccessRole.Viewer, null)]
    [InlineData(AccessRole.Member, null)]
    [InlineData(AccessRole.Member, "orders/,Käse §1")]
    [InlineData(AccessRole.Operator, null)]
    internal async Task Peers_see_what_a_credential_allows(AccessRole role, string? prefixes)
    {
        PeerAccess access = new(role, prefixes?.Split(','));
        ClusterSecret credential = ClusterSecret.Parse(Secret.Derive(access).Reveal() + "\n");
        Assert.Equal(access.ToString(), credential.Access.ToString());
        using TransportSecurity whole = TransportSecurity.FromSecret(Secret);
        using TransportSecurity limited = TransportSecurity.FromSecret(credential);
        await using TestNode voter = new("voter@x", security: whole);
        await using TestNode other = new("other@x", security: limited);
        await using TestNode third = new(
            "third@x",
            security: TransportSecurity.FromSecret(Secret.Derive(new PeerAccess(AccessRole.Member)))
        );

        await other.OpenAsync(voter);
        await third.OpenAsync(other);
        await voter.UntilConnectedAsync("other@x");
        await other.UntilConnectedAsync("voter@x");
        await third.UntilConnectedAsync("other@x");
        Assert.Equal(access.ToString(), await AccessOf(voter, "other@x"));
        Assert.Equal(access.ToString(), await AccessOf(third, "other@x"));
        Assert.Equal("operator", await AccessOf(other, "voter@x"));
    }

    [Fact]
    public async Task Only_an_operator_bears_the_name_of_a_voter()
    {
        HashSet<string> voters = ["voter@x", "down@x"];
        await using TestNode voter = new(
            "voter@x",
            o => o with { OperatorNames = voters },
            TransportSecurity.FromSecret(Secret)
        );
        await using TestNode thief = new(
            "down@x",
            security: TransportSecurity.FromSecret(Secret.Derive(new PeerAccess(AccessRole.Member)))
        );
        await using TestNode client = new(
            "client@x",
            o => o with { OperatorNames = voters },
            TransportSecurity.FromSecret(Secret.Derive(new PeerAccess(AccessRole.Viewer)))
        );
        await thief.OpenAsync(voter);
        await voter.Log.UntilAsync("'down@x' is the name of a voter");
        await client.OpenAsync(thief);
        await client.Log.UntilAsync("'down@x' is the name of a voter");
        Assert.Equal(0, await voter.RunAsync(n => n.Connects));
        Assert.Equal(0, await client.RunAsync(n => n.Connects));
    }

    [Fact]
    public void A_credential_makes_no_further_ones_and_does_not_hold_the_secret()
    {
        ClusterSecret member = Secret.Derive(new PeerAccess(AccessRole.Member));
        Assert.Throws<TransportException>(() => member.Derive(PeerAccess.Full));
        Assert.Throws<InvalidOperationException>(() => member.Bytes.Length);
        Assert.DoesNotContain(Secret.Reveal()[5..^8], member.Reveal());
    }

    [Theory]
    [InlineData(-300)]
    [InlineData(300)]
    [InlineData(8_000)]
    public void A_credential_works_for_decades_and_with_clocks_that_are_far_apart(int days)
    {
        using TransportSecurity member = TransportSecurity.FromSecret(Secret.Derive(new PeerAccess(AccessRole.Member)));
        using TransportSecurity whole = TransportSecurity.FromSecret(Secret);
        using TlsIdentity voter = whole.CreateIdentity("voter@x", new ShiftedTime(days))!;
        using TlsIdentity client = member.CreateIdentity("a@x", new ShiftedTime(days))!;
        PeerAccess? shown = null;
        SslServerAuthenticationOptions options = voter.ServerOptions(proof => shown = proof.Access);
        using X509Chain chain = new() { ChainPolicy = options.CertificateChainPolicy! };
        chain.ChainPolicy.ExtraStore.AddRange(
            client.ServerOptions().ServerCertificateContext!.IntermediateCertificates.ToArray()
        );
        Assert.True(chain.Build(client.Certificate), string.Join(", ", chain.ChainStatus.Select(s => s.Status)));
        Assert.True(
            options.RemoteCertificateValidationCallback!(this, client.Certificate, chain, SslPolicyErrors.None)
        );
        Assert.Equal(AccessRole.Member, shown?.Role);
    }

    private sealed class ShiftedTime(int days) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddDays(days);
    }

    /// <summary>The holder of a credential has its key, and may issue whatever certificates that key can.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_viewer_cannot_issue_itself_more(bool byAnotherAuthority)
    {
        RoleCredential credential = Secret.Derive(new PeerAccess(AccessRole.Viewer)).Credential!;
        using ECDsa key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(credential.Key, out _);
        using X509Certificate2 bare = X509CertificateLoader.LoadCertificate(credential.Certificate);
        using X509Certificate2 viewer = bare.CopyWithPrivateKey(key);
        using ECDsa ownKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using ECDsa nodeKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 raisedBare = LeafCertificate.IssueRole(
            viewer,
            ownKey,
            PeerAccess.Full,
            DateTimeOffset.UtcNow
        );
        using X509Certificate2 raised = raisedBare.CopyWithPrivateKey(ownKey);
        using X509Certificate2 leaf = byAnotherAuthority
            ? LeafCertificate.Issue(raised, "a@x", DateTimeOffset.UtcNow, nodeKey)
            : raised;

        using TransportSecurity whole = TransportSecurity.FromSecret(Secret);
        using TlsIdentity voter = whole.CreateIdentity("voter@x", TimeProvider.System)!;
        PeerAccess? shown = null;
        SslServerAuthenticationOptions options = voter.ServerOptions(proof => shown = proof.Access);
        using X509Chain chain = new() { ChainPolicy = options.CertificateChainPolicy! };
        chain.ChainPolicy.ExtraStore.AddRange((X509Certificate2[])[bare, raisedBare]);
        bool built = chain.Build(leaf);
        bool accepted = options.RemoteCertificateValidationCallback!(
            this,
            leaf,
            chain,
            built ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors
        );
        if (byAnotherAuthority)
            Assert.False(accepted);
        Assert.True(shown is null or { Role: AccessRole.Viewer });
    }

    /// <summary>The fuzzer found the first one (tests/Default/Simulator/Fuzz).</summary>
    [Fact]
    public void A_credential_with_a_key_of_an_unknown_curve_or_of_another_is_none()
    {
        RoleCredential credential = Secret.Derive(new PeerAccess(AccessRole.Viewer)).Credential!;
        byte[] key = [.. credential.Key];
        key[key.AsSpan().IndexOf(Convert.FromHexString("2A8648CE3D030107")) + 7] = 0x51;
        Assert.Null(RoleCredential.Decode((credential with { Key = key }).Encode()));
        byte[] other = Secret.Derive(new PeerAccess(AccessRole.Viewer)).Credential!.Key;
        Assert.Null(RoleCredential.Decode((credential with { Key = other }).Encode()));
        Assert.NotNull(RoleCredential.Decode(credential.Encode()));
    }

    /// <summary>Each name and incarnation is in the store, for every member to read.</summary>
    [Theory]
    [InlineData("a@x")]
    [InlineData("z@x")]
    public async Task A_member_does_not_take_the_connection_of_another(string name)
    {
        TransportSecurity member = TransportSecurity.FromSecret(Secret.Derive(new PeerAccess(AccessRole.Member)));
        await using TestNode voter = new("m@x", security: TransportSecurity.FromSecret(Secret));
        await using TestNode victim = new(name, security: member);
        await victim.OpenAsync(voter);
        await voter.UntilConnectedAsync(name);
        await using TestNode thief = new(name, o => o with { Incarnation = victim.Options.Incarnation }, member);
        await thief.OpenAsync(voter);
        await thief.Log.UntilAsync("two nodes have the same name");
        Assert.Equal((1, 0), await voter.RunAsync(n => (n.Connects, n.Disconnects)));
    }

    [Theory]
    [InlineData("a@x")]
    [InlineData("z@x")]
    public async Task A_viewer_does_not_keep_out_the_member_whose_name_it_took(string name)
    {
        await using TestNode voter = new("m@x", security: TransportSecurity.FromSecret(Secret));
        await using TestNode viewer = new(
            name,
            security: TransportSecurity.FromSecret(Secret.Derive(new PeerAccess(AccessRole.Viewer)))
        );
        await viewer.OpenAsync(voter);
        await voter.UntilConnectedAsync(name);
        await using TestNode member = new(
            name,
            security: TransportSecurity.FromSecret(Secret.Derive(new PeerAccess(AccessRole.Member)))
        );
        await member.OpenAsync(voter);
        await member.UntilConnectedAsync("m@x");
        await viewer.Log.UntilAsync("two nodes have the same name");
        Assert.Equal("member", await AccessOf(voter, name));
    }

    /// <summary>Certificates of the operator, the authority's first, then what they allow together.</summary>
    [Theory]
    [InlineData("member", "paxtor-role:member")]
    [InlineData("viewer", "PAXTOR-ROLE:viewer")]
    [InlineData("viewer", "paxtor-role:viewer", "paxtor-role:operator")]
    [InlineData("member of the keys a…", "paxtor-keys:a")]
    [InlineData("member of the keys ab…", "paxtor-keys:a", "paxtor-keys:ab")]
    [InlineData("member of the keys ab…", "paxtor-keys:ab", "paxtor-keys:a")]
    [InlineData(null, "paxtor-keys:a", "paxtor-keys:b")]
    public void A_certificate_only_takes_away(string? expected, params string[] uris)
    {
        X509Certificate2[] chain = [.. uris.Select(Certificate)];
        Assert.Equal(expected, PeerAccess.Of(chain)?.ToString());
        foreach (X509Certificate2 certificate in chain)
            certificate.Dispose();
    }

    [Fact]
    public void A_role_of_a_later_version_is_refused()
    {
        using X509Certificate2 certificate = Certificate("paxtor-role:auditor");
        Assert.Null(PeerAccess.Of([certificate]));
        Assert.Throws<TransportException>(() => TransportSecurity.FromCertificates(certificate, [certificate]));
    }

    private static X509Certificate2 Certificate(string uri)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=x", key, HashAlgorithmName.SHA256);
        AsnWriter names = new(AsnEncodingRules.DER);
        using (names.PushSequence())
            names.WriteCharacterString(UniversalTagNumber.IA5String, uri, new Asn1Tag(TagClass.ContextSpecific, 6));
        request.CertificateExtensions.Add(new X509Extension("2.5.29.17", names.Encode(), critical: false));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
    }

    private static Task<string> AccessOf(TestNode node, string peer) =>
        node.RunAsync(n =>
            Enumerable.Range(0, 10).Select(i => new PeerId(i)).First(p => n.Network.NameOf(p) == peer) is var id
                ? n.Network.InfoOf(id).Access.ToString()
                : ""
        );
}
