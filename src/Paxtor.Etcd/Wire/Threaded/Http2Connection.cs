using System.Buffers;

namespace Paxtor.Etcd.Wire;

/// <summary>
/// An HTTP/2 connection for gRPC with two threads of its own: one connects and writes, the other reads. Thread-safe;
/// no method waits for the network.
/// </summary>
/// <remarks>Calls are notified outside of the lock, because they may run the loop, which makes further calls.</remarks>
internal sealed class Http2Connection(Uri address, BlockingDialer dialer)
{
    private const int DefaultWindow = 65_535;

    /// <summary>The number of bytes that the server may send ahead, on each stream and in all.</summary>
    private const int ReceiveWindow = 1 << 22;

    /// <summary>The limit of a block of headers, and of the control frames that wait to be sent.</summary>
    private const int MaxBufferedBytes = 1 << 20;

    private const int MaxStreamsSetting = 3;
    private const int WindowSetting = 4;
    private const int SettingBytes = 6;

    private readonly object gate = new();
    private readonly List<Http2Call> waiting = [];
    private readonly Dictionary<int, Http2Call> open = [];
    private readonly ArrayBufferWriter<byte> control = new();
    private readonly Hpack hpack = new();
    private long window = DefaultWindow;
    private int streamWindow = DefaultWindow;

    /// <summary>The server's limit of concurrent streams. Null until its settings have arrived.</summary>
    private int? maxStreams;

    private int consumed;
    private int nextId = 1;
    private bool isRetired;
    private bool isClosed;

    /// <summary>Begins to connect.</summary>
    public void Start() => new Thread(ConnectAndWrite) { IsBackground = true, Name = "Paxtor etcd out" }.UnsafeStart();

    /// <summary>Takes a call, unless the connection is retired or closed.</summary>
    public bool TryAdd(Http2Call call)
    {
        lock (gate)
        {
            if (isRetired || isClosed || nextId + (2L * waiting.Count) >= int.MaxValue)
                return false;
            call.Connection = this;
            waiting.Add(call);
            Monitor.Pulse(gate);
            return true;
        }
    }

    /// <summary>Queues a framed message of a call.</summary>
    public void Send(Http2Call call, byte[] frame)
    {
        lock (gate)
        {
            call.Outgoing.Enqueue(frame);
            Monitor.Pulse(gate);
        }
    }

    /// <summary>Ends a call as broken, unless it has ended.</summary>
    public void Cancel(Http2Call call, string why)
    {
        if (Remove(call, resets: true))
            call.End(GrpcReply.Broken(why, call.Sent));
    }

    /// <summary>Takes no more calls and ends the streams. The connection closes after the last unary call.</summary>
    public void Retire() => Retire(static call => !call.IsUnary, "the connection was closed");

    private void Retire(Func<Http2Call, bool> ends, string why)
    {
        Http2Call[] ended;
        lock (gate)
        {
            isRetired = true;
            ended = [.. waiting.Concat(open.Values).Where(ends)];
        }

        foreach (Http2Call call in ended)
            Cancel(call, why);
        CloseIfDrained();
    }

    private void Close(string why)
    {
        lock (gate)
        {
            if (isClosed)
                return;
            isClosed = true;
            Monitor.Pulse(gate);
        }

        dialer.Dispose();
        Retire(static _ => true, why);
    }

    private void CloseIfDrained()
    {
        lock (gate)
        {
            if (!isRetired || waiting.Count + open.Count > 0)
                return;
        }

        Close("the connection was closed");
    }

    /// <returns>Whether the call had not ended. Then the caller must end it.</returns>
    private bool Remove(Http2Call call, bool resets)
    {
        const int Cancelled = 8;
        lock (gate)
        {
            if (!(call.Id == 0 ? waiting.Remove(call) : open.Remove(call.Id)))
                return false;
            if (resets && call.Id != 0)
                Http2Frame.Write(control, Http2FrameType.Reset, call.Id, Cancelled);
            Monitor.Pulse(gate);
        }

        CloseIfDrained();
        return true;
    }

    private void ConnectAndWrite() =>
        Run(() =>
        {
            using Stream stream = dialer.Connect();
            Thread reader = new(() => Run(() => Read(stream))) { IsBackground = true, Name = "Paxtor etcd in" };
            reader.UnsafeStart();
            Run(() => Write(stream));
            reader.Join();
        });

    private void Run(Action work)
    {
        try
        {
            work();
        }
#pragma warning disable CA1031 // The calls report it. Unhandled on this thread, it would terminate the process.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Close(e is EndOfStreamException ? "it closed the connection" : GrpcChannel.Describe(e));
        }
    }

    private void Write(Stream stream)
    {
        ArrayBufferWriter<byte> batch = new();
        batch.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        ReadOnlySpan<byte> noPush = [0, 2, 0, 0, 0, 0];
        Http2Frame.Write(
            batch,
            Http2FrameType.Settings,
            0,
            0,
            [.. noPush, 0, WindowSetting, 0, ReceiveWindow >> 16, 0, 0]
        );
        Http2Frame.Write(batch, Http2FrameType.WindowUpdate, 0, ReceiveWindow - DefaultWindow);
        while (true)
        {
            stream.Write(batch.WrittenSpan);
            batch.ResetWrittenCount();
            lock (gate)
            {
                while (!isClosed && !Fill(batch))
                    Monitor.Wait(gate);
                if (isClosed)
                    return;
            }
        }
    }

    /// <summary>Adds all that may be sent now. Under the lock.</summary>
    private bool Fill(ArrayBufferWriter<byte> batch)
    {
        batch.Write(control.WrittenSpan);
        control.ResetWrittenCount();
        int begun = 0;
        for (; begun < waiting.Count && open.Count < maxStreams; begun++)
            Begin(waiting[begun], batch);
        waiting.RemoveRange(0, begun);
        foreach (Http2Call call in open.Values)
        {
            while (window > 0 && call.Window > 0 && call.Outgoing.TryPeek(out byte[]? frame))
            {
                int room = (int)Math.Min(Math.Min(window, call.Window), Http2Frame.MaxPayloadBytes);
                ReadOnlySpan<byte> part = frame.AsSpan(call.Offset, Math.Min(room, frame.Length - call.Offset));
                window -= part.Length;
                call.Window -= part.Length;
                call.Sent = true;
                call.Offset = (call.Offset + part.Length) % frame.Length;
                if (call.Offset == 0)
                    call.Outgoing.Dequeue();
                int flags = call is { IsUnary: true, Offset: 0 } ? Http2Frame.EndStream : 0;
                Http2Frame.Write(batch, Http2FrameType.Data, flags, call.Id, part);
            }
        }

        return batch.WrittenCount > 0;
    }

    private void Begin(Http2Call call, ArrayBufferWriter<byte> batch)
    {
        (call.Id, call.Window) = (nextId, streamWindow);
        nextId += 2;
        open.Add(call.Id, call);
        ArrayBufferWriter<byte> block = new();
        Hpack.Write(block, ":method", "POST");
        Hpack.Write(block, ":scheme", address.Scheme);
        Hpack.Write(
            block,
            ":authority",
            address.HostNameType == UriHostNameType.Dns ? $"{address.IdnHost}:{address.Port}" : address.Authority
        );
        Hpack.Write(block, ":path", $"/{call.Method}");
        Hpack.Write(block, "content-type", "application/grpc");
        Hpack.Write(block, "te", "trailers");
        if (GrpcMethod.NeedsLeader(call.Method))
            Hpack.Write(block, "hasleader", "true");
        if (call.Token is { } token)
            Hpack.Write(block, "token", token);
        ReadOnlySpan<byte> rest = block.WrittenSpan;
        for (Http2FrameType type = Http2FrameType.Headers; !rest.IsEmpty; type = Http2FrameType.Continuation)
        {
            int count = Math.Min(rest.Length, Http2Frame.MaxPayloadBytes);
            Http2Frame.Write(batch, type, count == rest.Length ? Http2Frame.EndHeaders : 0, call.Id, rest[..count]);
            rest = rest[count..];
        }
    }

    private void Read(Stream stream)
    {
        byte[] buffer = new byte[Http2Frame.MaxPayloadBytes];
        while (true)
        {
            Http2Frame frame = Http2Frame.Read(stream, buffer);
            Http2Call? call;
            lock (gate)
            {
                open.TryGetValue(frame.Stream, out call);
                Account(frame, call);
            }

            switch (frame.Type)
            {
                case Http2FrameType.Data when call is not null:
                    OnData(frame, call);
                    break;
                case Http2FrameType.Headers:
                    // Also those of abandoned calls, since they change the table.
                    Dictionary<string, string> headers = hpack.Read(ReadBlock(frame, stream, buffer));
                    if (call?.Receive(headers) is { } reply && frame.Has(Http2Frame.EndStream))
                        End(call, reply);
                    break;
                case Http2FrameType.Reset when call is not null && Remove(call, resets: false):
                    call.End(GrpcReply.Broken($"it reset the stream with HTTP/2 error {frame.NumberAt(0)}", call.Sent));
                    break;
                case Http2FrameType.GoAway:
                    int last = frame.NumberAt(0);
                    Retire(c => !c.IsUnary || c.Id == 0 || c.Id > last, "it is closing the connection");
                    break;
                default:
                    break;
            }
        }
    }

    private static ReadOnlySpan<byte> ReadBlock(Http2Frame frame, Stream stream, byte[] buffer)
    {
        ArrayBufferWriter<byte> block = new();
        block.Write(frame.Content);
        while (!frame.Has(Http2Frame.EndHeaders))
        {
            frame = Http2Frame.Read(stream, buffer);
            if (frame.Type != Http2FrameType.Continuation || block.WrittenCount > MaxBufferedBytes)
                throw Http2Frame.Malformed();
            block.Write(frame.Payload.Span);
        }

        return block.WrittenSpan;
    }

    /// <summary>Handles what a frame means for flow control, and queues the reply to it. Under the lock.</summary>
    private void Account(Http2Frame frame, Http2Call? call)
    {
        switch (frame.Type)
        {
            case Http2FrameType.Data:
                consumed = GiveRoom(0, consumed + frame.Payload.Length);
                call?.Consumed = GiveRoom(call.Id, call.Consumed + frame.Payload.Length);
                break;
            case Http2FrameType.WindowUpdate when frame.Stream == 0:
                window += frame.NumberAt(0);
                break;
            case Http2FrameType.WindowUpdate when call is not null:
                call.Window += frame.NumberAt(0);
                break;
            case Http2FrameType.Settings when !frame.Has(Http2Frame.Acknowledge):
                OnSettings(frame);
                break;
            case Http2FrameType.Ping when !frame.Has(Http2Frame.Acknowledge):
                Http2Frame.Write(control, Http2FrameType.Ping, Http2Frame.Acknowledge, 0, frame.Payload.Span);
                break;
            case Http2FrameType.Reset when frame.Payload.Length != sizeof(int):
                throw Http2Frame.Malformed();
            default:
                return;
        }

        if (control.WrittenCount > MaxBufferedBytes)
            throw new InvalidDataException("it sends, but does not read");
        Monitor.Pulse(gate);
    }

    /// <returns>The number of bytes for which the server gets room later.</returns>
    private int GiveRoom(int stream, int bytes)
    {
        if (bytes < ReceiveWindow / 4)
            return bytes;
        Http2Frame.Write(control, Http2FrameType.WindowUpdate, stream, bytes);
        return 0;
    }

    private void OnSettings(Http2Frame frame)
    {
        maxStreams ??= int.MaxValue;
        for (int at = 0; at < frame.Payload.Length; at += SettingBytes)
        {
            int value = frame.NumberAt(at + 2);
            int setting = frame.NumberAt(at) >> 16;
            if (setting == MaxStreamsSetting)
                maxStreams = frame.Payload.Span[at + 2] >= 0x80 ? int.MaxValue : value;
            if (setting != WindowSetting)
                continue;
            foreach (Http2Call call in open.Values)
                call.Window += value - streamWindow;
            streamWindow = value;
        }

        Http2Frame.Write(control, Http2FrameType.Settings, Http2Frame.Acknowledge, 0, []);
    }

    private void OnData(Http2Frame frame, Http2Call call)
    {
        try
        {
            call.Receive(frame.Content);
            if (frame.Has(Http2Frame.EndStream))
                Cancel(call, "it responded without a gRPC status");
        }
        catch (GrpcTooLargeException e)
        {
            if (Remove(call, resets: true))
                call.End(GrpcReply.TooLarge(e.Message));
        }
    }

    private void End(Http2Call call, GrpcReply reply)
    {
        // A stream counts against the server's limit until both sides have closed it.
        bool resets;
        lock (gate)
            resets = !call.IsUnary || call.Outgoing.Count > 0;
        if (Remove(call, resets))
            call.End(reply);
    }
}
