using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Paxtor.Transport.Tests;

public sealed class SocketPollerTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [NeedsLinux("epoll")]
    public async Task Frame_for_an_idle_node_is_handled_on_the_thread_of_the_poller(bool tls)
    {
        using TransportSecurity security = tls
            ? TransportSecurity.FromSecret(ClusterSecret.New())
            : TransportSecurity.None;
        await using var a = new TestNode("a@x", security: security);
        await using var b = new TestNode("b@x", security: security);
        using SemaphoreSlim handled = new(0);
        bool onPoller = false;
        b.OnFrameBytes = (_, _) =>
        {
            onPoller |= Thread.CurrentThread.Name == "Paxtor sockets";
            handled.Release();
        };
        PeerId peer = await a.OpenAsync(b);
        await a.UntilConnectedAsync("b@x");

        // A node that still does something else, such as a timer, handles the frame on that thread.
        using CancellationTokenSource limit = new(Wait.Limit);
        while (!onPoller)
        {
            Assert.True(await a.SendAsync(peer, "x"));
            await handled.WaitAsync(limit.Token);
        }
    }

    /// <summary>Otherwise each frame would wake two threads.</summary>
    [Fact]
    [NeedsLinux("epoll")]
    public async Task Socket_that_dotnet_has_waited_for_is_taken_from_its_event_thread()
    {
        (Socket near, Socket far) = await ConnectAsync();
        using Socket peer = far;
        Task<int> handshake = near.ReceiveAsync(new byte[1]);
        Assert.False(handshake.IsCompleted);
        await peer.SendAsync(new byte[1]);
        Assert.Equal(1, await handshake);
        int descriptor = (int)near.SafeHandle.DangerousGetHandle();
        Assert.Equal(1, PortsOf(descriptor));

        PlainSocketTransport transport = new(near);
        Assert.Equal(1, PortsOf(descriptor));
        TaskCompletionSource received = new(TaskCreationOptions.RunContinuationsAsynchronously);
        transport.SetCallbacks(received.SetResult, static () => { });
        Assert.True(transport.Receive(new byte[8], 0, 8));
        await peer.SendAsync(new byte[3]);
        await received.Task.WaitAsync(Wait.Limit);
        Assert.Equal(3, transport.Received);
        transport.Release();
    }

    /// <summary>
    /// The last bytes and the end of the stream may come as one event. After a short receive, no other event follows.
    /// </summary>
    [Fact]
    public async Task End_that_comes_together_with_the_last_bytes_is_noticed()
    {
        (Socket near, Socket far) = await ConnectAsync();
        PlainSocketTransport transport = new(near);
        await far.SendAsync(new byte[3]);
        far.Shutdown(SocketShutdown.Both);
        far.Dispose();
        Assert.True(near.Poll(Wait.Limit, SelectMode.SelectRead));
        foreach (int expected in (int[])[3, 0])
        {
            TaskCompletionSource received = new(TaskCreationOptions.RunContinuationsAsynchronously);
            transport.SetCallbacks(received.SetResult, static () => { });
            if (transport.Receive(new byte[8], 0, 8))
                await received.Task.WaitAsync(Wait.Limit);
            Assert.Equal(expected, transport.Received);
        }

        transport.Release();
    }

    [Fact]
    public async Task Abort_ends_a_receive_that_waits()
    {
        (Socket near, Socket far) = await ConnectAsync();
        using Socket peer = far;
        PlainSocketTransport transport = new(near);
        TaskCompletionSource received = new(TaskCreationOptions.RunContinuationsAsynchronously);
        transport.SetCallbacks(received.SetResult, static () => { });
        Assert.True(transport.Receive(new byte[8], 0, 8));
        transport.Abort();
        await received.Task.WaitAsync(Wait.Limit);
        Assert.Equal(-1, transport.Received);
        transport.Release();
    }

    private static async Task<(Socket Near, Socket Far)> ConnectAsync()
    {
        using Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        Socket far = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await far.ConnectAsync(listener.LocalEndPoint!);
        return (await listener.AcceptAsync(), far);
    }

    /// <summary>Returns how many event ports of this process wait for a descriptor.</summary>
    private static int PortsOf(int descriptor) =>
        Directory
            .GetFiles("/proc/self/fd")
            .Where(static path => new FileInfo(path).LinkTarget == "anon_inode:[eventpoll]")
            .Count(path =>
                File.ReadLines(path.Replace("/fd/", "/fdinfo/", StringComparison.Ordinal))
                    .Any(line =>
                        line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["tfd:", var target, ..]
                        && target == descriptor.ToString(CultureInfo.InvariantCulture)
                    )
            );
}
