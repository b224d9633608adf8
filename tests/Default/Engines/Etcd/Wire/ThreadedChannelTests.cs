using System.Net;
using System.Net.Sockets;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Etcd.Wire;
using Paxtor.Tests.Conformance;

namespace Paxtor.Etcd.Tests.Wire;

/// <summary>Tests the HTTP/2 client that needs no thread pool. The conformance suite runs on it too.</summary>
[Collection(nameof(OneMember))]
public sealed class ThreadedChannelTests(OneMember cluster)
{
    private const string Status200 = "00000101040000000188";

    /// <summary>The bytes exceed the windows of both directions, and the calls etcd's limit of streams.</summary>
    [Fact]
    public async Task ManyLargeCalls_Complete()
    {
        using EtcdCluster etcd = new(1, "http", "--max-concurrent-streams=8");
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(etcd.Options());
        await host.OnLoop(async () =>
            {
                store.Pool.Pin(isStarved: true);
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
    public async Task Switching_LosesNeitherCallsNorEvents()
    {
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(cluster.Options("switching/"));
        await host.OnLoop(async () =>
            {
                StoreKey key = StoreKey.FromText("k");
                Transaction put = Transaction.Of(Operation.Put(key, "1"u8.ToArray()));
                LeaseId lease = new(0x5317C4);
                await store.GrantLeaseAsync(lease, TimeSpan.FromMinutes(5));
                List<long> revisions = [(await store.CommitAsync(put)).Revision];
                WatchRecorder watch = new(store, new WatchRequest(KeyRange.Single(key), revisions[0]));
                for (int i = 0; i < 10; i++)
                {
                    ValueTask<TransactionResult> written = store.CommitAsync(put);
                    ValueTask<TimeSpan> renewed = store.KeepAliveAsync(lease);
                    store.Pool.Pin(!store.Pool.IsStarved);
                    revisions.Add((await written).Revision);
                    Assert.True(await renewed > TimeSpan.Zero);
                }

                await watch.Await(revisions.Count, Wait.Limit);
                Assert.Equal(revisions, watch.Events.Select(static e => e.Item.ModRevision));
            })
            .WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task RefusedConnection_ProvesThatNothingWasSent()
    {
        using ThreadedChannel channel = new(new Uri($"http://127.0.0.1:{OwnPorts.Take()}"), tls: null);
        Assert.Equal(CallVerdict.Refused, EtcdErrors.Of(await CallAsync(channel, CancellationToken.None)));
    }

    [Theory]
    [InlineData("", "the request timed out")]
    [InlineData("485454502f312e3120343030", "not valid HTTP/2")] // HTTP/1.1 400
    [InlineData("00000101050000000180", "headers are malformed")]
    [InlineData("0000010105000000018d", "without a gRPC status (HTTP 404)")]
    [InlineData("00000403000000000100000002", "reset the stream")]
    [InlineData("0000080700000000000000000000000000", "closing the connection")]
    [InlineData(Status200 + "000005000000000001007fffffff", "the limit is 1000")]
    [InlineData(Status200 + "0000050000000000010100000000", "compressed")]
    [InlineData(Status200 + "00000100080000000109", "not valid HTTP/2")] // more padding than payload
    [InlineData(Status200 + "000000000100000001", "without a gRPC status")]
    public async Task BadResponse_EndsTheCall_AndTheConnectionClosesWithTheChannel(string response, string message)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using ThreadedChannel channel = new(new Uri($"http://{listener.LocalEndpoint}"), tls: null);
        using CancellationTokenSource abandon = new();
        Task<GrpcReply> call = CallAsync(channel, abandon.Token);
        using TcpClient server = await listener.AcceptTcpClientAsync();
        NetworkStream stream = server.GetStream();
        await stream.ReadExactlyAsync(new byte["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".Length]);
        await stream.WriteAsync(Convert.FromHexString("000000040000000000"));
        byte[] frame = new byte[9];
        do
        {
            await stream.ReadExactlyAsync(frame);
            await stream.ReadExactlyAsync(new byte[(frame[1] << 8) | frame[2]]);
        } while (frame[3] != (byte)Http2FrameType.Data);
        await stream.WriteAsync(Convert.FromHexString(response));
        if (response.Length == 0)
            abandon.Cancel();

        GrpcReply reply = await call.WaitAsync(Wait.Limit);
        Assert.True(reply is { IsOk: false, Sent: true });
        Assert.Contains(message, reply.Message, StringComparison.Ordinal);
        channel.Dispose();
        Exception? end = await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null).WaitAsync(Wait.Limit));
        Assert.True(end is null or IOException, $"{end}");
    }

    private static Task<GrpcReply> CallAsync(ThreadedChannel channel, CancellationToken cancellationToken) =>
        channel.CallAsync(GrpcMethod.Put, MaintenanceCodec.Empty, token: null, maxBytes: 1000, cancellationToken);
}
