namespace Paxtor.Transport.Tests;

/// <summary>The token by which a node tells members from strangers before TLS.</summary>
public sealed class GateTokenTests
{
    private static readonly ClusterSecret Secret = ClusterSecret.New();

    private static GateToken Of(string node, ClusterSecret? secret = null, TimeSpan late = default) =>
        new((secret ?? Secret).GateKey, node, new ShiftedTime(late));

    [Fact]
    public void It_holds_once_and_for_the_node_that_it_was_made_for()
    {
        string token = Of("a@x").Create("b@x");
        GateToken b = Of("b@x");
        Assert.False(Of("c@x").TryUse(token));
        Assert.True(b.TryUse(token));
        Assert.False(b.TryUse(token));
        Assert.True(b.TryUse(Of("a@x").Create("b@x")));
    }

    [Fact]
    public void Another_secret_another_time_or_another_text_does_not_hold()
    {
        GateToken b = Of("b@x");
        string token = Of("a@x").Create("b@x");
        Assert.False(b.TryUse(Of("a@x", ClusterSecret.New()).Create("b@x")));
        Assert.False(b.TryUse(Of("a@x", late: TimeSpan.FromMinutes(6)).Create("b@x")));
        Assert.False(b.TryUse(Of("a@x", late: TimeSpan.FromMinutes(-6)).Create("b@x")));
        Assert.True(b.TryUse(Of("a@x", late: TimeSpan.FromMinutes(-4)).Create("b@x")));
        foreach (
            string text in (string[])
                [
                    "",
                    "paxtor",
                    token[1..],
                    token + "0",
                    token[..^1] + "g",
                    new('0', token.Length),
                    new('é', token.Length),
                ]
        )
            Assert.False(b.TryUse(text));
    }

    [Fact]
    public void Holders_of_a_credential_with_a_role_have_it_too()
    {
        ClusterSecret viewer = ClusterSecret.Parse(Secret.Derive(new PeerAccess(AccessRole.Viewer)).Reveal());
        Assert.True(Of("b@x").TryUse(Of("a@x", viewer).Create("b@x")));
    }

    /// <summary>Were it not sent, each member would be a stranger, and no other test would fail.</summary>
    [Fact]
    public async Task A_dialer_sends_it_and_goes_on_among_the_members()
    {
        using TransportSecurity secret = TransportSecurity.FromSecret(Secret);
        using TlsIdentity identity = secret.CreateIdentity("a@x", TimeProvider.System)!;
        await using var b = new TestNode("b@x", security: secret);
        using RawClient client = await RawClient.ConnectAsync(b);
        await using var tls = new System.Net.Security.SslStream(client.Stream);
        await tls.AuthenticateAsClientAsync(identity.ClientOptions("b@x"));

        // The handshake is not over, as there was no hello; and yet the node counts no stranger.
        Assert.Equal(0, b.Network.PendingHandshakes);
    }

    private sealed class ShiftedTime(TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + by;
    }
}
