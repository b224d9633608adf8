using System.Text;
using static Paxtor.Transport.Tests.TlsPlatforms;

namespace Paxtor.Transport.Tests;

/// <summary>Clusters in which some platforms have no TLS 1.3.</summary>
public sealed class TlsVersionTests
{
    private const string Tls12 = "uses TLS 1.2 with";

    private readonly ClusterSecret secret = ClusterSecret.New();

    private TransportSecurity Security => TransportSecurity.FromSecret(secret);

    [Theory]
    [InlineData("macOS", "Linux", true)]
    [InlineData("Linux", "macOS", true)]
    [InlineData("Windows 10", "Linux", true)]
    [InlineData("Linux", "Windows 10", true)]
    [InlineData("Windows 10", "macOS", true)]
    [InlineData("Linux", "Linux", false)]
    [InlineData("Windows 11", "Linux", false)]
    [InlineData("Linux", "Windows 11", false)]
    public async Task Nodes_use_the_highest_version_that_both_have(string dialer, string listener, bool isTls12)
    {
        await using TestNode a = NodeOn("a@x", dialer, Security);
        await using TestNode b = NodeOn("b@x", listener, Security);
        await using Proxy wire = new(b.Port);
        await TalkAsync(a, b, wire.Endpoint);
        Assert.Equal((isTls12, isTls12), (a.Log.Has(Tls12), b.Log.Has(Tls12)));

        // What docs/deploy/certificates.md says that an observer sees.
        string seen = Encoding.Latin1.GetString(wire.Recorded);
        Assert.Equal(isTls12, seen.Contains("paxtor:a@x", StringComparison.Ordinal));
        Assert.DoesNotContain("from the dialer", seen, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("macOS", "Linux")]
    [InlineData("Linux", "macOS")]
    [InlineData("macOS", "macOS")]
    public async Task A_role_is_proven_over_TLS_12(string dialer, string listener)
    {
        PeerAccess access = new(AccessRole.Member, ["orders/"]);
        await using TestNode a = NodeOn("a@x", dialer, TransportSecurity.FromSecret(secret.Derive(access)));
        await using TestNode b = NodeOn("b@x", listener, TransportSecurity.FromSecret(secret.Derive(access)));
        await TalkAsync(a, b, b.Endpoint);
        Assert.Equal(access.ToString(), (await InfoAsync(a)).Access.ToString());
        Assert.Equal(access.ToString(), (await InfoAsync(b)).Access.ToString());
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Certificates_with_either_kind_of_key_work_over_TLS_12(bool dialerHasRsa, bool listenerHasRsa)
    {
        using TestAuthority authority = new();
        await using TestNode a = NodeOn("a@x", "macOS", authority.SecurityOf("a@x", dialerHasRsa));
        await using TestNode b = NodeOn("b@x", "Windows 10", authority.SecurityOf("b@x", listenerHasRsa));
        await TalkAsync(a, b, b.Endpoint);
    }

    [Fact]
    public async Task A_secret_is_rotated_over_TLS_12_on_the_same_connection()
    {
        ClusterSecret next = ClusterSecret.New();
        await using TestNode a = NodeOn("a@x", "macOS", Security);
        await using TestNode b = NodeOn("b@x", "Windows 10", Security);
        await TalkAsync(a, b, b.Endpoint);
        foreach (
            ClusterSecret[] secrets in (ClusterSecret[][])
                [
                    [secret, next],
                    [next],
                ]
        )
        {
            a.Network.Use(TransportSecurity.FromSecrets(secrets));
            b.Network.Use(TransportSecurity.FromSecrets(secrets));
        }

        await Wait.UntilAsync(async () => (await InfoAsync(b)).Proof!.Authority == next.Id);
        Assert.Equal((1, 0), await a.RunAsync(static n => (n.Connects, n.Disconnects)));
    }

    [Fact]
    public async Task Another_secret_is_not_blamed_on_the_version()
    {
        await using TestNode a = NodeOn("a@x", "macOS", TransportSecurity.FromSecret(ClusterSecret.New()));
        await using TestNode b = NodeOn("b@x", "macOS", Security);
        await a.OpenAsync(b);
        await a.Log.UntilAsync("check that both nodes have the same secret");
        await b.Log.UntilAsync("check that both nodes have the same secret");
        Assert.False(a.Log.Has("TLS 1.") || b.Log.Has("TLS 1."));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Peers_without_a_common_version_name_the_requirement(bool strictDials)
    {
        const string Remedy = "both machines must allow";
        await using TestNode strict = NodeOn("a@x", "only TLS 1.3", Security);
        await using TestNode mac = NodeOn("b@x", "macOS", Security);
        await (strictDials ? strict.OpenAsync(mac) : mac.OpenAsync(strict));
        await mac.Log.UntilAsync(Remedy);
        TransportException error = await Assert.ThrowsAsync<TransportException>(() =>
            mac.Network.PrepareNoticeAsync(strict.Name, strict.Endpoint, [1], CancellationToken.None)
        );
        Assert.Contains(Remedy, error.Message, StringComparison.Ordinal);
    }

    /// <summary>
    /// By this mark a dialer that has offered TLS 1.3 notices that the offer was lost on the way, before it sends its
    /// certificate in clear. A listener that enabled only the version of the ClientHello would not set it.
    /// </summary>
    [Fact]
    public async Task A_listener_with_TLS_13_marks_a_handshake_with_less()
    {
        await using TestNode b = NodeOn("b@x", "Linux", Security);
        await using TestNode a = NodeOn("a@x", "macOS", Security);
        await using Proxy wire = new(b.Port);
        await TalkAsync(a, b, wire.Endpoint);
        byte[] sent = wire.Recorded;
        using RawClient client = await RawClient.ConnectAsync(b);
        await client.SendAsync(sent[..(5 + (sent[3] << 8) + sent[4])]);

        // The headers of record and message, the version, and the random bytes, which end with the mark.
        byte[] answer = new byte[5 + 4 + 2 + 32];
        await client.Stream.ReadExactlyAsync(answer).AsTask().WaitAsync(Wait.Limit);
        Assert.Equal("DOWNGRD\u0001"u8.ToArray(), answer[^8..]);
    }

    /// <summary>On Windows and macOS their keys are files, which would outlast the process.</summary>
    [Fact]
    public void Replaced_identities_are_disposed_with_the_last_ones()
    {
        TlsIdentity first = Security.CreateIdentity("a@x", TimeProvider.System)!;
        using (TlsIdentities identities = new([first]))
        {
            identities.Replace([Security.CreateIdentity("a@x", TimeProvider.System)!]);
            Assert.NotEqual(0, first.Certificate.Handle);
        }

        Assert.Equal(0, first.Certificate.Handle);
    }

    [Fact]
    public void Only_the_last_replaced_identities_are_kept()
    {
        using TlsIdentity first = Security.CreateIdentity("a@x", TimeProvider.System)!;
        using (TlsIdentities identities = new([first]))
        {
            for (int i = 0; i <= TlsIdentities.MaxRetired; i++)
                identities.Replace([Security.CreateIdentity("a@x", TimeProvider.System)!]);
        }

        Assert.NotEqual(0, first.Certificate.Handle);
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task The_tests_of_connections_and_credentials_pass_without_TLS_13()
    {
        string[] classes =
        [
            "Certificate",
            "ConnectionBinding",
            "GateToken",
            "Move",
            "Notice",
            "Role",
            "SecretChange",
            "TlsConnection",
        ];
        await using ChildProcess tests = ChildProcess.Start(
            typeof(TlsVersionTests).Assembly.GetName().Name!,
            ["-noColor", .. classes.SelectMany(static name => new[] { "-class", $"*.{name}Tests" })],
            static start => start.Environment[TestNode.WithoutTls13] = "1"
        );
        (int code, string output, _) = await tests.EndAsync();
        Assert.True(code == 0, output);
        Assert.Matches(@"Total: [1-9]\d+, Errors: 0, Failed: 0", output);
    }

    private static async Task TalkAsync(TestNode dialer, TestNode listener, string endpoint)
    {
        PeerId peer = await dialer.OpenAsync(listener.Name, endpoint);
        await dialer.UntilConnectedAsync(listener.Name);
        await listener.UntilConnectedAsync(dialer.Name);
        Assert.True(await dialer.SendAsync(peer, "from the dialer"));
        Assert.True(await listener.SendAsync(new PeerId(0), "from the listener"));
        await listener.UntilAsync(n => n.Frames.Contains((dialer.Name, "from the dialer")));
        await dialer.UntilAsync(n => n.Frames.Contains((listener.Name, "from the listener")));
        Assert.Equal((await InfoAsync(dialer)).Binding.ToArray(), (await InfoAsync(listener)).Binding.ToArray());
    }

    private static Task<PeerInfo> InfoAsync(TestNode node) =>
        node.RunAsync(static n => n.Network.InfoOf(new PeerId(0)));
}
