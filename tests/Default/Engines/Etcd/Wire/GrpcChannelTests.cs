using System.Net;
using System.Net.Sockets;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Etcd.Wire;
using Paxtor.Tests.Conformance;

namespace Paxtor.Etcd.Tests.Wire;

/// <summary>Tests the HTTP/2 client.</summary>
public sealed class GrpcChannelTests
{
    private const string Status200 = "00000101040000000188";

    /// <summary>The bytes exceed the windows of both directions, and the calls etcd's limit of streams.</summary>
    [Theory]
    [Trait("Run", "Full")]
    [InlineData(8)]
    [InlineData(1)] // the watch takes a whole connection
    public async Task ManyLargeCalls_Complete(int streams)
    {
        using EtcdCluster etcd = new(1, "http", $"--max-concurrent-streams={streams}");
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(etcd.Options());
        await host.OnLoop(async () =>
            {
                StoreKey key = StoreKey.FromText("k");
                WatchRecorder watch = new(store, new WatchRequest(KeyRange.Single(key), 1));
                Transaction put = Transaction.Of(Operation.Put(key, new byte[60_000]));
                ValueTask<TransactionResult>[] puts = [.. Enumerable.Range(0, 100).Select(_ => store.CommitAsync(put))];
                foreach (ValueTask<TransactionResult> one in puts)
                    await one;
                await watch.Await(100, Wait.Limit);
                Assert.All(watch.Events, static e => Assert.Equal(60_000, e.Item.Value.Length));
            })
            .WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task RefusedConnection_ProvesThatNothingWasSent()
    {
        Uri address = new($"http://127.0.0.1:{OwnPorts.Take()}");
        using GrpcChannel channel = new(address, tls: null, Wait.Limit);
        GrpcReply reply = await CallAsync(channel, CancellationToken.None);
        Assert.Equal(CallVerdict.Refused, EtcdErrors.Of(reply));
        string refused = new SocketException((int)SocketError.ConnectionRefused).Message;
        Assert.Equal($"{refused} ({address.Authority})", reply.Message);
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task SilentServer_TimesOut(string scheme)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using GrpcChannel channel = new(
            new Uri($"{scheme}://{listener.LocalEndpoint}"),
            null,
            TimeSpan.FromSeconds(0.3)
        );
        GrpcReply reply = await CallAsync(channel, CancellationToken.None).WaitAsync(Wait.Limit);
        Assert.Equal("the request timed out", reply.Message);
        Assert.False(reply.Sent && scheme == "https");
    }

    [Fact]
    public async Task UnansweredPing_EndsAStream()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        Http2Connection connection = new(new Uri($"http://{listener.LocalEndpoint}"), null, Wait.Limit, null)
        {
            PingAfter = TimeSpan.FromMilliseconds(50),
        };
        TaskCompletionSource<GrpcReply> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        connection.Offer(new Http2Call(GrpcMethod.Watch, null, 1000, static _ => { }, ended.SetResult));
        connection.EnsureStarted();
        using TcpClient server = await listener.AcceptTcpClientAsync();
        await server.GetStream().WriteAsync(Convert.FromHexString("000000040000000000"));
        Assert.Equal("it did not respond to a ping in time", (await ended.Task.WaitAsync(Wait.Limit)).Message);
    }

    [Theory]
    [InlineData("", "the request timed out")]
    [InlineData("485454502f312e3120343030", "not valid HTTP/2")] // HTTP/1.1 400
    [InlineData("00000101050000000180", "headers are malformed")]
    [InlineData("0000010105000000018d", "without a gRPC status (HTTP 404)")]
    [InlineData("00000403000000000100000002", "reset the stream")]
    [InlineData("0000080700000000000000000000000000", "closing the connection", false)]
    [InlineData("0000080700000000000000000100000000" + "00000403000000000100000002", "reset the stream")]
    [InlineData("00000403000000000100000007", "reset the stream", false)] // REFUSED_STREAM
    [InlineData("0000010104000000018e" + "0000060001000000013c68746d6c3e", "(HTTP 500)")] // an error page
    [InlineData(Status200 + "000005000000000001007fffffff", "the limit is 1000")]
    [InlineData(Status200 + "0000050000000000010100000000", "compressed")]
    [InlineData(Status200 + "00000100080000000109", "not valid HTTP/2")] // more padding than payload
    [InlineData(Status200 + "000000000100000001", "without a gRPC status")]
    public async Task BadResponse_EndsTheCall_AndTheConnectionClosesWithTheChannel(
        string response,
        string message,
        bool mayHaveRun = true
    )
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using GrpcChannel channel = new(new Uri($"http://{listener.LocalEndpoint}"), tls: null, Wait.Limit);
        using CancellationTokenSource abandon = new();
        Task<GrpcReply> call = CallAsync(channel, abandon.Token);
        using TcpClient server = await listener.AcceptTcpClientAsync();
        NetworkStream stream = server.GetStream();
        await stream.ReadExactlyAsync(new byte["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".Length]);
        byte[] frame = new byte[9];
        do
        {
            await stream.ReadExactlyAsync(frame);
            await stream.ReadExactlyAsync(new byte[(frame[1] << 8) | frame[2]]);
        } while (frame[3] != (byte)Http2FrameType.Data);
        // The first call has arrived without waiting for these settings.
        await stream.WriteAsync(Convert.FromHexString("000000040000000000" + response));
        if (response.Length == 0)
            abandon.Cancel();

        GrpcReply reply = await call.WaitAsync(Wait.Limit);
        Assert.Equal((false, mayHaveRun), (reply.IsOk, reply.Sent));
        Assert.Contains(message, reply.Message, StringComparison.Ordinal);
        channel.Dispose();
        Exception? end = await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null).WaitAsync(Wait.Limit));
        Assert.True(end is null or IOException, $"{end}");
    }

    private static Task<GrpcReply> CallAsync(GrpcChannel channel, CancellationToken cancellationToken) =>
        channel.CallAsync(GrpcMethod.Put, MaintenanceCodec.Empty, token: null, maxBytes: 1000, cancellationToken);
}
