using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Paxtor.Etcd.Wire;

namespace Paxtor.Etcd.Tests.Servers;

/// <summary>Passes HTTP/2 on to a member of etcd, and rewrites the responses that fill one frame.</summary>
internal sealed class RewritingProxy : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly int target;
    private readonly Func<string, byte[], byte[]> rewrite;

    /// <param name="member">The member.</param>
    /// <param name="rewrite">Gets what the client has sent on the stream, as Latin-1, and the response.</param>
    public RewritingProxy(EtcdMember member, Func<string, byte[], byte[]> rewrite)
    {
        target = new Uri(member.ClientUrl).Port;
        this.rewrite = rewrite;
        listener.Start();
        _ = AcceptAsync();
    }

    public string Url => $"http://{listener.LocalEndpoint}";

    public void Dispose() => listener.Dispose();

    private static async Task PassAsync(Stream from, Stream to, Func<int, Http2FrameType, byte[], byte[]> change)
    {
        byte[] head = new byte[9];
        while (true)
        {
            await from.ReadExactlyAsync(head);
            byte[] payload = new byte[BinaryPrimitives.ReadInt32BigEndian(head) >> 8];
            await from.ReadExactlyAsync(payload);
            payload = change(BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(5)), (Http2FrameType)head[3], payload);
            BinaryPrimitives.WriteInt32BigEndian(head, (payload.Length << 8) | head[3]);
            await to.WriteAsync((byte[])[.. head, .. payload]);
        }
    }

    private async Task AcceptAsync()
    {
        while (true)
            _ = ServeAsync(await listener.AcceptTcpClientAsync());
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using TcpClient client = accepted;
        using TcpClient server = new();
        client.NoDelay = server.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, target);
        byte[] preface = new byte["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".Length];
        await client.GetStream().ReadExactlyAsync(preface);
        await server.GetStream().WriteAsync(preface);
        ConcurrentDictionary<int, string> sent = [];
        await Task.WhenAny(
            PassAsync(client.GetStream(), server.GetStream(), OnRequest),
            PassAsync(server.GetStream(), client.GetStream(), OnResponse)
        );

        // The client does not compress its headers, so the method can be found in the text.
        byte[] OnRequest(int stream, Http2FrameType type, byte[] payload)
        {
            if (stream != 0)
                sent[stream] = sent.GetValueOrDefault(stream) + Encoding.Latin1.GetString(payload);
            return payload;
        }

        byte[] OnResponse(int stream, Http2FrameType type, byte[] payload)
        {
            if (
                type != Http2FrameType.Data
                || payload is not [0, _, _, _, _, .. var message]
                || BinaryPrimitives.ReadInt32BigEndian(payload.AsSpan(1)) != message.Length
            )
                return payload;
            byte[] frame = [0, 0, 0, 0, 0, .. rewrite(sent[stream], message)];
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - GrpcFrame.HeaderBytes);
            return frame;
        }
    }
}
