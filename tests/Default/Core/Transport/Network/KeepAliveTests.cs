using System.Net;
using System.Net.Sockets;

namespace Paxtor.Transport.Tests.Network;

public sealed class KeepAliveTests
{
    private readonly TestLog log = new();

    [Fact]
    public void Apply_SetsTheOptions_AndLogsNothing()
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);

        KeepAliveOf(TimeSpan.FromSeconds(7)).Apply(socket);

        Assert.NotEqual(0, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(7, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        Assert.Empty(log.Lines);
    }

    /// <summary>Linux refuses times above 32,767 s.</summary>
    [Fact]
    public async Task Apply_OptionsThatTheSystemRefuses_AreLeftOut_AndLoggedOnce()
    {
        using Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.LocalEndPoint!, TestContext.Current.CancellationToken);
        KeepAlive keepAlive = KeepAliveOf(TimeSpan.FromHours(10));

        keepAlive.Apply(socket);
        keepAlive.Apply(socket);

        Assert.True(socket.Connected);
        Assert.Equal(3, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount));
        if (OperatingSystem.IsLinux())
            Assert.Contains(
                "cannot set the socket options TCP_KEEPIDLE",
                Assert.Single(log.Lines),
                StringComparison.Ordinal
            );
    }

    private KeepAlive KeepAliveOf(TimeSpan ping) =>
        new(
            new TcpNetworkOptions
            {
                LocalName = "a@host",
                Incarnation = 1,
                PingInterval = ping,
            },
            new TransportLogMessages(log, "a@host", TimeProvider.System)
        );
}
