using System.Net;
using System.Net.Sockets;
using Paxtor.Etcd.Wire;

namespace Paxtor.Etcd.Tests.Wire;

/// <summary>
/// Tests malformed responses of a gRPC server. They must not reach the loop, where they would end the node.
/// </summary>
public sealed class MalformedAnswerTests
{
    private const string OnlyHeader = "0A080801100118012001";

    private static readonly byte[] Settings = [0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 4, 1, 0, 0, 0, 0];
    private static readonly byte[] Status200 = [0, 0, 1, 1, 4, 0, 0, 0, 1, 0x88];
    private static readonly byte[] GrpcOk = [0, 0, 15, 1, 5, 0, 0, 0, 1, 0, 11, .. "grpc-status"u8, 1, (byte)'0'];

    [Theory]
    [InlineData(GrpcMethod.Authenticate, "1201FF")] // a token that is not UTF-8
    [InlineData(GrpcMethod.Status, "2201")]
    [InlineData(GrpcMethod.MemberList, "1201FF")]
    [InlineData(GrpcMethod.LeaseGrant, "18FFFFFFFFFFFFFFFF7F")] // longer than a TimeSpan
    [InlineData(GrpcMethod.LeaseRevoke, "0A0118")]
    [InlineData(GrpcMethod.Range, "0801")]
    [InlineData(GrpcMethod.Authenticate, "")]
    [InlineData(GrpcMethod.Authenticate, OnlyHeader)]
    [InlineData(GrpcMethod.Status, OnlyHeader)]
    [InlineData(GrpcMethod.MemberList, OnlyHeader)]
    [InlineData(GrpcMethod.LeaseTimeToLive, OnlyHeader)]
    [InlineData(GrpcMethod.Compact, "")]
    public async Task Answer_ThatIsNone_IsABrokenCall(string method, string answer)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using GrpcChannel channel = new(
            new Uri($"http://127.0.0.1:{((IPEndPoint)listener.LocalEndpoint).Port}"),
            tls: null,
            TimeSpan.FromSeconds(30)
        );
        Task<GrpcReply> call = channel.CallAsync(
            method,
            new byte[GrpcFrame.HeaderBytes],
            token: null,
            maxBytes: 1000,
            CancellationToken.None
        );
        using TcpClient server = await listener.AcceptTcpClientAsync();
        await AnswerAsync(server.GetStream(), Convert.FromHexString(answer));
        GrpcReply reply = await call;
        Assert.Equal((GrpcEnd.Broken, true), (reply.End, reply.Sent));
        Assert.Contains("is malformed", reply.Message, StringComparison.Ordinal);
    }

    /// <summary>Responds to one call with minimal HTTP/2.</summary>
    private static async Task AnswerAsync(NetworkStream stream, byte[] answer)
    {
        await stream.ReadExactlyAsync(new byte["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".Length]);
        await stream.WriteAsync(Settings);
        byte[] frame = new byte[9];
        do
        {
            await stream.ReadExactlyAsync(frame);
            await stream.ReadExactlyAsync(new byte[(frame[0] << 16) | (frame[1] << 8) | frame[2]]);
        } while (frame[3] != 1);
        byte[] data = [0, 0, (byte)(answer.Length + 5), 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, (byte)answer.Length, .. answer];
        await stream.WriteAsync((byte[])[.. Status200, .. data, .. GrpcOk]);
    }
}
