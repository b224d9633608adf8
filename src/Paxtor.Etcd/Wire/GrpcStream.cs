using System.Net;
using System.Threading.Channels;
using Paxtor.Foundation.Loop;

namespace Paxtor.Etcd.Wire;

/// <summary>A bidirectional stream of messages. On the loop.</summary>
/// <remarks>
/// A separate task reads and posts each message to the loop. If the loop is slow, reading and the server wait.
/// </remarks>
internal sealed class GrpcStream
{
    private const int MessagesAhead = 32;

    private readonly EventLoop loop;
    private readonly IGrpcStreamHandler handler;
    private readonly int maxBytes;
    private readonly CancellationTokenSource closing = new();
    private readonly Channel<byte[]> outgoing = Channel.CreateUnbounded<byte[]>(
        new UnboundedChannelOptions { SingleReader = true, SingleWriter = true }
    );
    private readonly SemaphoreSlim room = new(MessagesAhead);

    /// <summary>The call, if the stream is on a <see cref="ThreadedChannel"/>.</summary>
    private Http2Call? threaded;

    private bool closed;

    private GrpcStream(EventLoop loop, IGrpcStreamHandler handler, int maxBytes)
    {
        this.loop = loop;
        this.handler = handler;
        this.maxBytes = maxBytes;
    }

    /// <summary>The user's token, or null. It stays the same when the node gets a newer one.</summary>
    public string? Token { get; private init; }

    /// <summary>Opens a stream.</summary>
    public static GrpcStream Open(
        EventLoop loop,
        GrpcChannel channel,
        string method,
        string? token,
        int maxBytes,
        IGrpcStreamHandler handler
    )
    {
        GrpcStream stream = new(loop, handler, maxBytes) { Token = token };
        if (channel.Threaded is { } own)
            own.Begin(stream.threaded = new Http2Call(method, token, maxBytes, stream.Deliver, stream.PostEnd));
        else
            _ = stream.RunAsync(channel, method, token);
        return stream;
    }

    /// <summary>Sends a framed message. Messages that are not sent when the stream ends are lost.</summary>
    public void Send(byte[] frame)
    {
        loop.AssertCurrent();
        if (threaded is null)
            outgoing.Writer.TryWrite(frame);
        else
            threaded.Send(frame);
    }

    /// <summary>Ends the stream. The handler is not called any more.</summary>
    public void Close()
    {
        loop.AssertCurrent();
        if (closed)
            return;
        closed = true;
        outgoing.Writer.TryComplete();
        closing.Cancel();
        threaded?.Cancel();
    }

    private async Task RunAsync(GrpcChannel channel, string method, string? token)
    {
        GrpcReply end;
        try
        {
            using OutgoingContent content = new(outgoing.Reader);
            using HttpResponseMessage response = await channel
                .OpenAsync(method, content, token, closing.Token)
                .ConfigureAwait(false);
            Stream stream = await response.Content.ReadAsStreamAsync(closing.Token).ConfigureAwait(false);
            await using (stream.ConfigureAwait(false))
            {
                byte[] header = new byte[GrpcFrame.HeaderBytes];
                while (
                    await GrpcFrame.ReadAsync(stream, header, maxBytes, closing.Token).ConfigureAwait(false)
                        is { } message
                )
                {
                    await room.WaitAsync().ConfigureAwait(false);
                    loop.PostInline(new Incoming(this, message));
                }
            }

            end = GrpcStatus.Read(response) is { } status
                ? GrpcReply.Of(status.Code, status.Message, [])
                : GrpcReply.Broken(
                    $"the stream was closed without a gRPC status (HTTP {(int)response.StatusCode})",
                    sent: true
                );
        }
        catch (GrpcTooLargeException e)
        {
            end = GrpcReply.TooLarge(e.Message);
        }
#pragma warning disable CA1031 // The call fails. HttpClient also passes on what the application's listeners throw.
        catch (Exception e)
#pragma warning restore CA1031
        {
            end = GrpcReply.Broken(GrpcChannel.Describe(e), sent: true);
        }

        PostEnd(end);
    }

    private void Deliver(byte[] message)
    {
        room.Wait(CancellationToken.None);
        loop.PostInline(new Incoming(this, message));
    }

    private void PostEnd(GrpcReply end)
    {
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
            stream.room.Release();
            if (!stream.closed)
                stream.handler.OnMessage(stream, message);
        }
    }

    /// <summary>The content of the request: sends the messages as they come, and flushes when none is ready.</summary>
    private sealed class OutgoingContent : HttpContent
    {
        private readonly ChannelReader<byte[]> messages;

        public OutgoingContent(ChannelReader<byte[]> messages)
        {
            this.messages = messages;
            Headers.ContentType = UnaryContent.Media;
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream,
            TransportContext? context,
            CancellationToken cancellationToken
        )
        {
            await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
            while (await messages.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
            {
                while (messages.TryRead(out byte[]? message))
                    await stream.WriteAsync(message, cancellationToken).ConfigureAwait(false);
                await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}

/// <summary>Handles what comes on a stream. Called on the loop.</summary>
internal interface IGrpcStreamHandler
{
    /// <summary>Handles a message.</summary>
    void OnMessage(GrpcStream stream, byte[] message);

    /// <summary>Handles the end of the stream. Not called after <see cref="GrpcStream.Close"/>.</summary>
    void OnEnded(GrpcStream stream, GrpcReply reason);
}
