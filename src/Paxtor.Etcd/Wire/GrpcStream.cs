using Paxtor.Foundation.Loop;

namespace Paxtor.Etcd.Wire;

/// <summary>A bidirectional stream of messages.</summary>
/// <remarks>
/// The connection's thread posts each message to the loop. If the loop is slow, reading and the server wait.
/// </remarks>
[OnLoop]
internal sealed class GrpcStream
{
    private const int MessagesAhead = 32;

    private readonly EventLoop loop;
    private readonly IGrpcStreamHandler handler;
    private readonly Http2Call call;

    /// <summary>Counts the messages that may still be posted before the loop has taken one.</summary>
    private readonly SemaphoreSlim credit = new(MessagesAhead);

    private bool closed;

    /// <summary>Opens a stream.</summary>
    public GrpcStream(
        EventLoop loop,
        GrpcChannel channel,
        string method,
        string? token,
        int maxBytes,
        IGrpcStreamHandler handler
    )
    {
        this.loop = loop;
        this.handler = handler;
        call = new Http2Call(method, token, maxBytes, Deliver, PostEnd);
        channel.Begin(call);
    }

    /// <summary>The user's token, or null. It stays the same when the node gets a newer one.</summary>
    public string? Token => call.Token;

    /// <summary>Sends a framed message. Messages that are not sent when the stream ends are lost.</summary>
    public void Send(byte[] frame) => call.Send(frame);

    /// <summary>Ends the stream. The handler is not called any more.</summary>
    public void Close()
    {
        loop.AssertCurrent();
        closed = true;
        call.Cancel();
    }

    /// <summary>On the thread of the connection.</summary>
    private void Deliver(byte[] message)
    {
        credit.Wait(CancellationToken.None);
        loop.PostInline(new Incoming(this, message));
    }

    /// <summary>On the thread of the connection.</summary>
    private void PostEnd(GrpcReply end)
    {
        // A loop that has failed takes no message, and the connection's thread must get past its last frame.
        credit.Release(Http2Frame.MaxPayloadBytes);
        loop.Post(
            static s =>
            {
                if (s.Stream.closed)
                    return;
                s.Stream.Close();
                s.Stream.handler.OnEnded(s.Stream, s.End);
            },
            (Stream: this, End: end)
        );
    }

    private sealed class Incoming(GrpcStream stream, byte[] message) : LoopItem
    {
        public override void Run()
        {
            stream.credit.Release();
            if (!stream.closed)
                stream.handler.OnMessage(stream, message);
        }
    }
}

/// <summary>Handles what comes on a stream. Called on the loop.</summary>
[OnLoop]
internal interface IGrpcStreamHandler
{
    /// <summary>Handles a message.</summary>
    void OnMessage(GrpcStream stream, byte[] message);

    /// <summary>Handles the end of the stream. Not called after <see cref="GrpcStream.Close"/>.</summary>
    void OnEnded(GrpcStream stream, GrpcReply reason);
}
