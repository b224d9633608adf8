using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Pool.Lifelines;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Transport;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>
/// Strangers at the port of the lifelines hold few threads, and none for long, and keep no worker out.
/// </summary>
public sealed class LifelineServerTests
{
    private const string Master = "master@127.0.0.1";
    private const string Worker = "worker@127.0.0.1";

    [Fact]
    [Trait("Run", "Full")]
    public async Task LifelineServer_FullOfDrippingStrangers_HangsUpOnTheOldest_AndServesAWorker()
    {
        using TransportSecurity secret = TransportSecurity.FromSecret(ClusterSecret.New());
        using LifelineServer server = new(
            IPAddress.Loopback,
            new LifelineSecurity(secret, Master, TimeProvider.System),
            TimeSpan.FromHours(1),
            static (_, _) => true,
            static (_, _) => { },
            NullLogger.Instance
        );
        List<Socket> strangers = [];
        for (int i = 0; i < 300; i++)
        {
            Socket stranger = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            strangers.Add(stranger);
            stranger.Bind(new IPEndPoint(IPAddress.Parse($"127.0.0.{2 + (i % 6)}"), 0));
            await stranger.ConnectAsync(IPAddress.Loopback, server.Port);

            // The beginning of a ClientHello.
            await stranger.SendAsync((byte[])[0x16, 0x03]);
        }

        Assert.True(await IsClosedAsync(strangers[0]).WaitAsync(Wait.Limit));

        using TlsIdentity identity = secret.CreateIdentity(Worker, TimeProvider.System)!;
        using TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, server.Port);
        await using SslStream lifeline = new(client.GetStream());
        await lifeline.AuthenticateAsClientAsync(identity.ClientOptions(Master));
        await lifeline.WriteAsync(LifelineFormat.Hello(Worker, incarnation: 1));
        await lifeline.WriteAsync((byte[])[LifelineFormat.Beat]);
        byte[] answer = new byte[1];
        await lifeline.ReadExactlyAsync(answer).AsTask().WaitAsync(Wait.Limit);
        Assert.Equal(LifelineFormat.Kept, answer[0]);
        foreach (Socket stranger in strangers)
            stranger.Dispose();
    }

    [Fact]
    public async Task LifelineStream_WithOneLimitForAllReads_EndsThoughEachByteComesInTime()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using TcpClient stranger = new();
        await stranger.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using Socket accepted = await listener.AcceptSocketAsync();
        Clock clock = new();
        await using LifelineStream stream = new(accepted, clock);
        stream.LimitAll(TimeSpan.FromSeconds(100));
        await stranger.GetStream().WriteAsync("abc"u8.ToArray());
        byte[] one = new byte[1];
        clock.Now += TimeSpan.FromSeconds(40);
        Assert.Equal(1, stream.Read(one));
        clock.Now += TimeSpan.FromSeconds(40);
        Assert.Equal(1, stream.Read(one));
        clock.Now += TimeSpan.FromSeconds(40);
        Assert.Throws<IOException>(() => stream.Read(one));
    }

    private static async Task<bool> IsClosedAsync(Socket socket)
    {
        try
        {
            return await socket.ReceiveAsync(new byte[1]) == 0;
        }
        catch (SocketException)
        {
            return true;
        }
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
