using System.Net.Security;

namespace Paxtor.Transport.Tests;

/// <summary>Nodes change from one secret to the next while they run.</summary>
[Trait("Run", "Full")]
public sealed class SecretChangeTests
{
    private static readonly ClusterSecret[] Secrets = [.. Enumerable.Range(0, 6).Select(_ => ClusterSecret.New())];

    /// <summary>The secrets with these numbers, the newest last.</summary>
    private static TransportSecurity Of(string numbers) =>
        TransportSecurity.FromSecrets([.. numbers.Select(c => Secrets[c - '0'])]);

    [Theory]
    [InlineData("1", "12")]
    [InlineData("12", "1")]
    [InlineData("12", "2")]
    [InlineData("2", "12")]
    [InlineData("12", "21")]
    [InlineData("0123", "2145")]
    [InlineData("3210", "3")]
    public async Task Two_nodes_that_share_a_secret_connect_without_a_warning(string dialer, string listener)
    {
        await using var a = new TestNode("a@x", security: Of(dialer));
        await using var b = new TestNode("b@x", security: Of(listener));
        await a.OpenAsync(b);
        await a.UntilConnectedAsync("b@x");
        await b.UntilConnectedAsync("a@x");
        Assert.Equal(0, a.Log.CountOf("Warning") + b.Log.CountOf("Warning"));
    }

    [Fact]
    public async Task Nodes_without_a_common_secret_do_not_connect()
    {
        await using var a = new TestNode("a@x", security: Of("012"));
        await using var b = new TestNode("b@x", security: Of("345"));
        await a.OpenAsync(b);
        await b.Log.UntilAsync("check that both nodes have the same secret");
        await a.Log.UntilAsync("check that both nodes have the same secret");
        Assert.Equal(0, await b.RunAsync(n => n.Connects));
    }

    /// <summary>The steps of the dialer and of the listener, each with the secrets of the node.</summary>
    [Theory]
    [InlineData("12,2", "12,2")]
    [InlineData("12", "12,2")]
    [InlineData("12,2", "12")]
    public async Task A_connection_outlives_the_secret_that_it_began_with(string dialer, string listener)
    {
        await using var a = new TestNode("a@x", security: Of("1"));
        await using var b = new TestNode("b@x", security: Of("1"));
        await a.OpenAsync(b);
        await b.UntilConnectedAsync("a@x");
        await a.UntilConnectedAsync("b@x");
        string[] here = dialer.Split(','),
            there = listener.Split(',');
        Use(a, here[0]);
        Use(b, there[0]);
        foreach (string last in here.Skip(1))
            Use(a, last);
        foreach (string last in there.Skip(1))
            Use(b, last);
        await UntilProvenAsync(a, "2");
        await UntilProvenAsync(b, "2");
        PeerId peer = await b.RunAsync(n => new PeerId(0));
        Assert.True(await a.SendAsync(peer, "there"));
        Assert.True(await b.SendAsync(peer, "and back"));
        await b.UntilAsync(n => n.Frames.Count == 1);
        await a.UntilAsync(n => n.Frames.Count == 1);
        Assert.Equal((1, 0), await a.RunAsync(n => (n.Connects, n.Disconnects)));
        Assert.Equal((1, 0), await b.RunAsync(n => (n.Connects, n.Disconnects)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_renewal_that_has_failed_is_tried_again(bool isDialerFirst)
    {
        // A connection that is not renewed stays for twice this time.
        static TcpNetworkOptions Patient(TcpNetworkOptions o) => o with { HandshakeTimeout = Wait.Limit };
        await using var a = new TestNode("a@x", Patient, Of("1"));
        await using var b = new TestNode("b@x", Patient, Of("1"));
        await a.OpenAsync(b);
        await b.UntilConnectedAsync("a@x");
        await a.UntilConnectedAsync("b@x");
        Use(isDialerFirst ? a : b, "2");
        await b.Log.UntilAsync("check that both nodes have the same secret");
        Use(isDialerFirst ? b : a, "12");
        await UntilProvenAsync(a, "2");
        await UntilProvenAsync(b, "2");
        Assert.Equal((1, 0), await a.RunAsync(n => (n.Connects, n.Disconnects)));
        Assert.Equal((1, 0), await b.RunAsync(n => (n.Connects, n.Disconnects)));
    }

    [Fact]
    public async Task A_credential_with_a_role_is_renewed_beside_the_secret()
    {
        PeerAccess orders = new(AccessRole.Member, ["orders/"]);
        ClusterSecret old = Secrets[1].Derive(orders),
            next = Secrets[2].Derive(orders);
        await using var voter = new TestNode("v@x", security: Of("1"));
        await using var member = new TestNode("m@x", security: TransportSecurity.FromSecret(old));
        await member.OpenAsync(voter);
        await voter.UntilConnectedAsync("m@x");
        await member.UntilConnectedAsync("v@x");
        member.Network.Use(TransportSecurity.FromSecrets([old, next]));
        Use(voter, "12");
        Use(voter, "2");
        await UntilProvenAsync(voter, "2");
        await UntilProvenAsync(member, "2");
        Assert.Equal(orders.ToString(), await voter.RunAsync(n => n.Network.InfoOf(new PeerId(0)).Access.ToString()));
        Assert.Equal((1, 0), await voter.RunAsync(n => (n.Connects, n.Disconnects)));
    }

    /// <summary>Frames of all sizes travel both ways, and are neither lost nor late.</summary>
    [Fact]
    public async Task A_connection_moves_again_and_again_under_load()
    {
        const int Changes = 30;
        await using var a = new TestNode("a@x", security: Of("1"));
        await using var b = new TestNode("b@x", security: Of("1"));
        Counter fromA = new(b),
            fromB = new(a);
        await a.OpenAsync(b);
        await b.UntilConnectedAsync("a@x");
        await a.UntilConnectedAsync("b@x");
        using CancellationTokenSource enough = new();
        a.Loop.Post(static s => s.fromA.Pump(s.a, s.enough.Token), (fromA, a, enough));
        b.Loop.Post(static s => s.fromB.Pump(s.b, s.enough.Token), (fromB, b, enough));
        try
        {
            for (int i = 0; i < Changes; i++)
            {
                string next = i % 2 == 0 ? "2" : "1";
                Use(a, "12");
                Use(b, "12");
                Use(i % 3 == 0 ? a : b, next);

                // Either node may move first. The other one refuses the new socket if it deletes its secret meanwhile.
                await UntilProvenAsync(a, next);
                await UntilProvenAsync(b, next);
                int seen = await a.RunAsync(_ => fromB.Received);
                await a.UntilAsync(_ => fromB.Received > seen);
            }
        }
        finally
        {
            // A pump outlives its node. After a failure it would go on allocating, and fail the tests that count that.
            await enough.CancelAsync();
        }

        await b.UntilAsync(_ => fromA.Received == fromA.Sent);
        await a.UntilAsync(_ => fromB.Received == fromB.Sent);
        Assert.Equal((1, 0), await a.RunAsync(n => (n.Connects, n.Disconnects)));
        Assert.Equal((1, 0), await b.RunAsync(n => (n.Connects, n.Disconnects)));
    }

    /// <summary>Either socket may break at any step of the move.</summary>
    [Fact]
    public async Task A_connection_that_is_cut_while_it_moves_is_made_again()
    {
        await using var a = new TestNode(
            "a@x",
            o => o with { DialBackoffMax = TimeSpan.FromMilliseconds(50) },
            Of("1")
        );
        await using var b = new TestNode("b@x", security: Of("1"));
        await using var proxy = new Proxy(b.Port);
        PeerId peer = await a.OpenAsync("b@x", proxy.Endpoint);
        for (int round = 0; round < 30; round += TestOptions.Scale(5, 1))
        {
            await ArriveAsync(a, peer, b, $"before {round}");
            Use(a, "12");
            Use(b, "12");
            Use(round % 3 == 0 ? a : b, round % 2 == 0 ? "2" : "1");
            for (int turn = 0; turn < round * 4; turn++)
                await b.RunAsync(static _ => true);
            proxy.Cut();
            await ArriveAsync(a, peer, b, $"after {round}");
        }
    }

    private static Task ArriveAsync(TestNode from, PeerId peer, TestNode to, string text) =>
        Wait.UntilAsync(async () =>
        {
            await from.SendAsync(peer, text);
            return await to.RunAsync(n => n.Frames.Contains((from.Name, text)));
        });

    /// <summary>Numbers the frames to a node, and checks their order and length when they arrive.</summary>
    private sealed class Counter
    {
        private static readonly byte[] Zeros = new byte[100_000];
        private readonly TestNode to;

        public Counter(TestNode to)
        {
            this.to = to;
            to.OnFrameBytes = (_, bytes) =>
            {
                Assert.Equal(Received, BitConverter.ToInt32(bytes));
                Assert.Equal(LengthOf(Received), bytes.Length - sizeof(int));
                Received++;
            };
        }

        public int Sent { get; private set; }

        public int Received { get; private set; }

        /// <summary>Sends a few frames in each turn of the sender's loop.</summary>
        public void Pump(TestNode from, CancellationToken enough)
        {
            if (enough.IsCancellationRequested)
                return;
            for (int i = 0; i < 5 && Sent - Received < 200; i++)
            {
                if (!from.Network.TrySend(new PeerId(0), BitConverter.GetBytes(Sent), Zeros.AsSpan(0, LengthOf(Sent))))
                    Assert.Fail($"{from.Name} cannot send frame {Sent}. Log:\n{string.Join('\n', from.Log.Lines)}");
                Sent++;
            }

            from.Loop.Post(static s => s.Item1.Pump(s.from, s.enough), (this, from, enough));
        }

        private static int LengthOf(int number) => number % 50 == 0 ? Zeros.Length : number % 100;
    }

    [Fact]
    public async Task A_node_with_only_the_deleted_secret_loses_its_connection_and_gets_no_other()
    {
        await using var b = new TestNode("b@x", o => o with { HandshakeTimeout = TimeSpan.FromSeconds(3) }, Of("12"));
        await using var left = new TestNode("left@x", security: Of("1"));
        await using var member = new TestNode("member@x", security: Of("12"));
        await left.OpenAsync(b);
        await member.OpenAsync(b);
        await b.UntilConnectedAsync("left@x");
        await b.UntilConnectedAsync("member@x");
        Use(b, "2");
        await b.UntilAsync(n => !n.IsConnectedTo("left@x"));
        await left.Log.UntilAsync("check that both nodes have the same secret");
        await b.Log.UntilAsync("check that both nodes have the same secret");

        // The member had connected with the new secret already.
        Assert.Equal((2, 1), await b.RunAsync(n => (n.Connects, n.Disconnects)));
    }

    /// <summary>The listener must not let in a handshake that began before the secret was deleted.</summary>
    [Fact]
    public async Task A_handshake_that_is_under_way_ends_with_the_secret()
    {
        using TransportSecurity old = Of("1");
        using TlsIdentity identity = old.CreateIdentity("a@x", TimeProvider.System)!;
        await using var b = new TestNode("b@x", security: Of("12"));
        using RawClient client = await RawClient.ConnectAsync(b);
        await using SslStream tls = new(client.Stream);
        await tls.AuthenticateAsClientAsync(identity.ClientOptions("b@x"));
        Use(b, "2");
        await tls.WriteAsync(HandshakeMessage.Encode(new HandshakeMessage(Hello: RawClient.HelloOf("a@x", b))));
        HandshakeMessage answer = await HandshakeStream.ReadAsync(tls, CancellationToken.None).WaitAsync(Wait.Limit);
        Assert.Equal(RefusalCode.Name, answer.Refusal?.Code);
        Assert.Equal(0, await b.RunAsync(n => n.Connects));
    }

    [Fact]
    public void A_text_may_hold_several_secrets()
    {
        string[] texts = [.. Secrets.Select(s => s.Reveal())];
        string both = $"\n{texts[0]}\r\n\n  {texts[1]}\n{texts[0]}";
        Assert.Equal(texts[..2], ClusterSecret.ParseAll(both).Select(s => s.Reveal()));
        Assert.Equal(Secrets[..2].Select(s => s.Id), Of("01").Accepted);
        Assert.Contains("Line 2 of 2", Refusal($"{texts[0]}\n{texts[1][..^3]}"));
        Assert.Contains("at most 4", Refusal(string.Join('\n', texts)));
        Assert.Contains("must be generated by", Refusal("\n"));
        ClusterSecret member = Secrets[1].Derive(new PeerAccess(AccessRole.Member));
        Assert.Equal(Secrets[1].Id, member.Id);
        Assert.Contains("a node can have only one role", Refusal($"{texts[0]}\n{member.Reveal()}"));

        static string Refusal(string text) =>
            Assert.Throws<TransportException>(() => ClusterSecret.ParseAll(text)).Message;
    }

    private static void Use(TestNode node, string secrets) => node.Network.Use(Of(secrets));

    /// <summary>Waits until the only peer of a node has proven a secret.</summary>
    private static async Task UntilProvenAsync(TestNode node, string secret)
    {
        string id = Of(secret).Accepted[0];
        await Wait.UntilAsync(() => node.RunAsync(n => n.Network.InfoOf(new PeerId(0)).Proof!.Authority == id));
    }
}
