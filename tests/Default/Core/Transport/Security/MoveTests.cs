using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Paxtor.Transport.Tests;

/// <summary>
/// Both nodes of a connection move to a new socket, or neither does. The test is the other node, step by step. It
/// moves as soon as it has both hellos.
/// </summary>
public sealed class MoveTests : IDisposable
{
    private static readonly ClusterSecret First = ClusterSecret.New(),
        Second = ClusterSecret.New();

    private readonly CancellationTokenSource limit = new(Wait.Limit);
    private readonly List<IDisposable> open = [];

    public void Dispose()
    {
        open.ForEach(static each => each.Dispose());
        limit.Dispose();
    }

    [Fact]
    public async Task A_socket_that_the_dialer_gives_up_does_not_break_the_connection()
    {
        await using TestNode b = Node("b@x", First);
        (SslStream old, ulong renewal) = await ConnectAsync(b, First);
        (SslStream givenUp, _) = await DialAsync(b, First, renewal);
        await givenUp.DisposeAsync();
        await PassAsync(old, b, "stays");

        (SslStream next, _) = await DialAsync(b, First, renewal);
        await MoveAsync(old);
        await PassAsync(next, b, "has moved");
        Assert.Equal((1, 0), await b.RunAsync(n => (n.Connects, n.Disconnects)));
        await next.DisposeAsync();
    }

    [Fact]
    public async Task An_acceptor_that_deletes_the_secret_after_its_hello_moves_and_asks_for_another()
    {
        await using TestNode b = Node("b@x", First, Second);
        (SslStream old, ulong renewal) = await ConnectAsync(b, First);
        (SslStream next, _) = await DialAsync(b, Second, renewal);
        await UseAsync(b, First);
        await MoveAsync(old);
        await UntilMarkAsync(next, FrameFormat.Renew);
        await PassAsync(next, b, "has moved");
        Assert.Equal((1, 0), await b.RunAsync(n => (n.Connects, n.Disconnects)));
        await next.DisposeAsync();
    }

    [Fact]
    public async Task A_dialer_that_deletes_the_secret_after_its_hello_moves_and_dials_again()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        await using TestNode a = Node("a@x", First);
        await a.OpenAsync("b@x", listener.LocalEndpoint.ToString()!);
        HandshakeMessage hello = new(Hello: RawClient.HelloOf("b@x", a) with { Target = "", Renewal = 7 });
        SslStream old = await AcceptAsync(listener, First);
        await SayAsync(old, hello);
        Assert.NotNull((await HandshakeStream.ReadAsync(old, limit.Token)).Decision);

        await UseAsync(a, Second);
        SslStream next = await AcceptAsync(listener, Second);
        await UseAsync(a, First);
        // The end of the old socket may overtake the hello on the new one.
        await old.WriteAsync(RawClient.Frame([], FrameFormat.Moved), limit.Token);
        await SayAsync(next, hello);
        await UntilMarkAsync(old, FrameFormat.Moved);
        await PassAsync(next, a, "has moved");

        SslStream last = await AcceptAsync(listener, First);
        await SayAsync(last, hello);
        await MoveAsync(next);
        await PassAsync(last, a, "has moved again");
        Assert.Equal((1, 0), await a.RunAsync(n => (n.Connects, n.Disconnects)));
        await last.DisposeAsync();
    }

    private static TestNode Node(string name, params ClusterSecret[] secrets) =>
        new(name, static o => o with { HandshakeTimeout = Wait.Limit }, TransportSecurity.FromSecrets(secrets));

    /// <summary>Leaves a node with one secret, and waits until its loop knows.</summary>
    private static async Task UseAsync(TestNode node, ClusterSecret secret)
    {
        node.Network.Use(TransportSecurity.FromSecret(secret));
        await node.RunAsync(static _ => true);
    }

    private async Task<(SslStream Stream, ulong Renewal)> ConnectAsync(TestNode node, ClusterSecret secret)
    {
        (SslStream stream, ulong renewal) = await DialAsync(node, secret, renewal: 0);
        await SayAsync(stream, new HandshakeMessage(Decision: new Decision(1)));
        await node.UntilConnectedAsync("a@x");
        return (stream, renewal);
    }

    /// <summary>Dials a node, and exchanges the hellos.</summary>
    private async Task<(SslStream Stream, ulong Renewal)> DialAsync(TestNode node, ClusterSecret secret, ulong renewal)
    {
        TcpClient client = Keep(new TcpClient());
        await client.ConnectAsync(IPAddress.Loopback, node.Port, limit.Token);
        SslStream tls = Keep(new SslStream(client.GetStream()));
        await tls.AuthenticateAsClientAsync(Identity("a@x", secret).ClientOptions(node.Name), limit.Token);
        await SayAsync(tls, new HandshakeMessage(Hello: RawClient.HelloOf("a@x", node) with { Renewal = renewal }));
        HandshakeMessage answer = await HandshakeStream.ReadAsync(tls, limit.Token);
        Assert.Null(answer.Refusal);
        return (tls, answer.Hello!.Renewal);
    }

    /// <summary>Accepts a socket, and reads the dialer's hello.</summary>
    private async Task<SslStream> AcceptAsync(TcpListener listener, ClusterSecret secret)
    {
        TcpClient client = Keep(await listener.AcceptTcpClientAsync(limit.Token));
        SslStream tls = Keep(new SslStream(client.GetStream()));
        await tls.AuthenticateAsServerAsync(Identity("b@x", secret).ServerOptions(), limit.Token);
        Assert.NotNull((await HandshakeStream.ReadAsync(tls, limit.Token)).Hello);
        return tls;
    }

    private Task SayAsync(Stream stream, HandshakeMessage message) =>
        HandshakeStream.WriteAsync(stream, HandshakeMessage.Encode(message), limit.Token);

    /// <summary>Leaves a socket, and waits until the node has left it too.</summary>
    private async Task MoveAsync(Stream old)
    {
        await old.WriteAsync(RawClient.Frame([], FrameFormat.Moved), limit.Token);
        await UntilMarkAsync(old, FrameFormat.Moved);
    }

    /// <summary>Sends a frame to the node, and has the node send one back.</summary>
    private async Task PassAsync(Stream stream, TestNode node, string text)
    {
        byte[] sent = Encoding.UTF8.GetBytes(text);
        await stream.WriteAsync(RawClient.Frame(sent), limit.Token);
        await node.UntilAsync(n => n.Disconnects > 0 || n.Frames.Any(frame => frame.Text == text));
        Assert.True(await node.SendAsync(new PeerId(0), text), "The connection is lost.");
        await UntilMarkAsync(stream, (uint)sent.Length);
        byte[] received = new byte[sent.Length];
        await stream.ReadExactlyAsync(received, limit.Token);
        Assert.Equal(sent, received);
    }

    /// <summary>Reads up to a mark or a frame's length. Only marks that a node repeats may come before it.</summary>
    private async Task UntilMarkAsync(Stream stream, uint wanted)
    {
        byte[] header = new byte[FrameFormat.HeaderBytes];
        uint read;
        do
        {
            await stream.ReadExactlyAsync(header, limit.Token);
            read = BinaryPrimitives.ReadUInt32LittleEndian(header);
        } while (read != wanted && read is FrameFormat.Alive or FrameFormat.Renew);

        Assert.Equal(wanted, read);
    }

    private TlsIdentity Identity(string name, ClusterSecret secret) =>
        Keep(Keep(TransportSecurity.FromSecret(secret)).CreateIdentity(name, TimeProvider.System)!);

    private T Keep<T>(T each)
        where T : IDisposable
    {
        open.Add(each);
        return each;
    }
}
