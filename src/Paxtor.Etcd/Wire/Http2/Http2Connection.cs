using System.Buffers;

namespace Paxtor.Etcd.Wire;

/// <summary>
/// An HTTP/2 connection for gRPC with two threads of its own: one connects and reads, the other writes and keeps the
/// timeouts. Thread-safe; no method waits for the network.
/// </summary>
/// <remarks>Calls are notified outside of the lock, because they may run the loop, which makes further calls.</remarks>
/// <param name="address">The member.</param>
/// <param name="tls">The settings for <c>https://</c>; null for those of the system.</param>
/// <param name="connectTimeout">The time in which the server's settings must arrive.</param>
/// <param name="sibling">Another connection to the member, which shows its limit of streams; or null.</param>
internal sealed class Http2Connection(Uri address, EtcdTls? tls, TimeSpan connectTimeout, Http2Connection? sibling)
{
    public const string WasClosed = "the connection was closed";
    public const string TimedOut = "the request timed out";

    private const int DefaultWindow = 65_535;

    /// <summary>The number of bytes that the server may send ahead, on each stream and in all.</summary>
    private const int ReceiveWindow = 1 << 22;

    /// <summary>The limit of a block of headers, and of the control frames that wait to be sent.</summary>
    private const int MaxBufferedBytes = 1 << 20;

    private const int MaxStreamsSetting = 3;
    private const int WindowSetting = 4;
    private const int SettingBytes = 6;
    private const int RefusedStreamError = 7;
    private const int CancelError = 8;

    /// <summary>The silence after which a connection without calls is closed, which frees its threads.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    private readonly object gate = new();
    private readonly BlockingDialer dialer = new(address, tls);
    private readonly string authority =
        address.HostNameType == UriHostNameType.Dns ? $"{address.IdnHost}:{address.Port}" : address.Authority;

    /// <summary>The calls without a stream. A call that has not ended is here or in <see cref="open"/>.</summary>
    private readonly List<Http2Call> waiting = [];

    private readonly Dictionary<int, Http2Call> open = [];

    /// <summary>Includes each open call that has bytes to send, once.</summary>
    private readonly Queue<Http2Call> sending = [];

    private readonly ArrayBufferWriter<byte> control = new();
    private readonly ArrayBufferWriter<byte> sentHeaders = new();
    private readonly ArrayBufferWriter<byte> receivedHeaders = new();
    private readonly Hpack hpack = new();
    private long window = DefaultWindow;
    private int streamWindow = DefaultWindow;

    /// <summary>The server's limit of concurrent streams; a guess until <see cref="hasSettings"/>.</summary>
    private int maxStreams = sibling?.maxStreams ?? 100;

    /// <summary>Whether the server's settings have arrived. Only one call is sent before.</summary>
    private bool hasSettings;

    /// <summary>Whether the preface is written. From then on, only the thread that writes does so.</summary>
    private bool hasPreface;

    /// <summary>Null until connected. The thread that writes disposes of it.</summary>
    private Stream? connected;

    /// <summary>The timestamp of the start, of the last received frame, or of a later ping.</summary>
    private long silentSince = TimeProvider.System.GetTimestamp();

    /// <summary>Whether nothing has arrived since the last ping.</summary>
    private bool isPinged;

    /// <summary>The number of waiting and open calls that are not unary.</summary>
    private int endlessCalls;

    private int consumed;
    private int nextId = 1;
    private bool isStarted;
    private bool isClosed;

    /// <summary>
    /// The silence before a ping, and the time for its answer. etcd closes connections that ping more often than every
    /// 5 s, or without a call. The probes notice a silent member earlier.
    /// </summary>
    public TimeSpan PingAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether it takes no more calls. Always true once it is closed.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>The number of further calls that need not wait for a stream. Negative if calls wait.</summary>
    public int FreeStreams
    {
        get
        {
            lock (gate)
                return maxStreams - open.Count - waiting.Count;
        }
    }

    /// <summary>Whether a call that waits gets a stream eventually.</summary>
    public bool MakesProgress => endlessCalls < maxStreams;

    /// <summary>Begins to connect, unless it has. Ends the calls if the system allows no more threads.</summary>
    public void EnsureStarted()
    {
        if (!Interlocked.Exchange(ref isStarted, true))
            Run(() => StartThread("Paxtor etcd out", Serve));
    }

    /// <summary>Takes a call and sets its <see cref="Http2Call.Connection"/>, unless it is retired.</summary>
    public void Offer(Http2Call call)
    {
        lock (gate)
        {
            if (IsRetired)
                return;
            call.Connection = this;
            waiting.Add(call);
            endlessCalls += call.IsUnary ? 0 : 1;
            // Streams have odd ids of 31 bits, which are never used again.
            IsRetired = nextId + (2L * waiting.Count) >= int.MaxValue;
            Monitor.Pulse(gate);
        }
    }

    /// <summary>Queues a framed message of a call.</summary>
    public void Send(Http2Call call, byte[] frame)
    {
        lock (gate)
        {
            if (call.Id != 0 && call.Outgoing.Count == 0)
                sending.Enqueue(call);
            call.Outgoing.Enqueue(frame);
            Monitor.Pulse(gate);
        }
    }

    /// <summary>Ends a call as broken, unless it has ended.</summary>
    /// <param name="call">The call.</param>
    /// <param name="why">The reason.</param>
    /// <param name="isRefused">Whether the server guarantees that it has not processed the call.</param>
    public void Cancel(Http2Call call, string why, bool isRefused = false)
    {
        if (Remove(call, resets: true))
            call.End(GrpcReply.Broken(why, call.Sent && !isRefused));
    }

    /// <summary>Takes no more calls and ends the streams. The connection closes after the last unary call.</summary>
    public void Retire() => Retire(static call => !call.IsUnary, WasClosed);

    private static string Describe(Exception e) =>
        e is EndOfStreamException ? "it closed the connection"
        : e.InnerException is { } inner && !e.Message.Contains(inner.Message, StringComparison.Ordinal)
            ? $"{e.Message} ({inner.Message})"
        : e.Message;

    private void Retire(Func<Http2Call, bool> ends, string why, int lastProcessed = int.MaxValue)
    {
        Http2Call[] ended;
        lock (gate)
        {
            IsRetired = true;
            ended = [.. waiting.Concat(open.Values).Where(ends)];
        }

        foreach (Http2Call call in ended)
            Cancel(call, why, isRefused: call.Id > lastProcessed);
        CloseIfDrained();
    }

    private void Close(string why)
    {
        lock (gate)
        {
            if (isClosed)
                return;
            IsRetired = isClosed = true;
            Monitor.Pulse(gate);
        }

        dialer.Dispose();
        Retire(static _ => true, why);
    }

    private void CloseIfDrained()
    {
        lock (gate)
        {
            if (!IsRetired || waiting.Count + open.Count > 0)
                return;
        }

        Close(WasClosed);
    }

    /// <returns>Whether the call had not ended. Then the caller must end it.</returns>
    private bool Remove(Http2Call call, bool resets)
    {
        lock (gate)
        {
            if (!(call.Id == 0 ? waiting.Remove(call) : open.Remove(call.Id)))
                return false;
            endlessCalls -= call.IsUnary ? 0 : 1;
            if (resets && call.Id != 0)
                Http2Frame.Write(control, Http2FrameType.Reset, call.Id, CancelError);
            WakeWriterIfNeeded();
        }

        CloseIfDrained();
        return true;
    }

    /// <summary>Under the lock. Most received frames give the writer no work, and waking it is costly.</summary>
    private void WakeWriterIfNeeded()
    {
        if (control.WrittenCount + waiting.Count + sending.Count > 0)
            Monitor.Pulse(gate);
    }

    private Thread StartThread(string name, Action work)
    {
        Thread thread = new(() => Run(work)) { IsBackground = true, Name = name };
        thread.UnsafeStart();
        return thread;
    }

    private void Serve()
    {
        Thread reader = StartThread("Paxtor etcd in", () => Read(Connect()));
        Run(Write);
        reader.Join();
        connected?.Dispose();
    }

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
            Close(Describe(e));
        }
    }

    private BufferedStream Connect()
    {
        Stream stream = connected = dialer.Connect();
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
        stream.Write(batch.WrittenSpan);
        lock (gate)
        {
            hasPreface = true;
            Monitor.Pulse(gate);
        }

        return new BufferedStream(stream, Http2Frame.MaxPayloadBytes);
    }

    private void Write()
    {
        ArrayBufferWriter<byte> batch = new();
        while (WaitForBatch(batch))
        {
            connected!.Write(batch.WrittenSpan);
            batch.ResetWrittenCount();
        }
    }

    /// <returns>False once the connection is closed.</returns>
    private bool WaitForBatch(ArrayBufferWriter<byte> batch)
    {
        lock (gate)
        {
            while (!isClosed)
            {
                TimeSpan wait = CheckSilence();
                if (hasPreface && Fill(batch))
                    return true;
                Monitor.Wait(gate, (int)wait.TotalMilliseconds + 1);
            }

            return false;
        }
    }

    /// <summary>Queues a ping if one is due, and returns the time until the next check. Under the lock.</summary>
    /// <exception cref="TimeoutException">The connection must be closed.</exception>
    private TimeSpan CheckSilence()
    {
        bool isIdle = !isPinged && waiting.Count + open.Count == 0;
        TimeSpan limit =
            !hasSettings ? connectTimeout
            : isIdle ? IdleTimeout
            : PingAfter;
        TimeSpan left = limit - TimeProvider.System.GetElapsedTime(silentSince);
        if (left > TimeSpan.Zero)
            return left;
        if (!hasSettings || isIdle || isPinged)
        {
            IsRetired = true;
            throw new TimeoutException(isPinged ? "it did not respond to a ping in time" : TimedOut);
        }

        // A ping must not overtake the first call. The check after that is sent queues it.
        if (open.Count > 0)
        {
            (silentSince, isPinged) = (TimeProvider.System.GetTimestamp(), true);
            Http2Frame.Write(control, Http2FrameType.Ping, 0, 0, new byte[8]);
        }

        return PingAfter;
    }

    /// <summary>Adds all that may be sent now. Under the lock.</summary>
    private bool Fill(ArrayBufferWriter<byte> batch)
    {
        batch.Write(control.WrittenSpan);
        control.ResetWrittenCount();
        int begun = 0;
        for (; begun < waiting.Count && open.Count < (hasSettings ? maxStreams : 1); begun++)
            Begin(waiting[begun], batch);
        waiting.RemoveRange(0, begun);
        for (int left = sending.Count; left > 0 && window > 0; left--)
        {
            Http2Call call = sending.Dequeue();
            if (!open.ContainsKey(call.Id))
                continue;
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

            if (call.Outgoing.Count > 0)
                sending.Enqueue(call);
        }

        return batch.WrittenCount > 0;
    }

    private void Begin(Http2Call call, ArrayBufferWriter<byte> batch)
    {
        (call.Id, call.Window) = (nextId, streamWindow);
        nextId += 2;
        open.Add(call.Id, call);
        if (call.Outgoing.Count > 0)
            sending.Enqueue(call);
        ArrayBufferWriter<byte> block = sentHeaders;
        block.ResetWrittenCount();
        Hpack.Write(block, ":method", "POST");
        Hpack.Write(block, ":scheme", address.Scheme);
        Hpack.Write(block, ":authority", authority);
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
                (silentSince, isPinged) = (TimeProvider.System.GetTimestamp(), false);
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
                    bool sent = call.Sent && frame.NumberAt(0) != RefusedStreamError;
                    call.End(GrpcReply.Broken($"it reset the stream with HTTP/2 error {frame.NumberAt(0)}", sent));
                    break;
                case Http2FrameType.GoAway:
                    int last = frame.NumberAt(0);
                    Retire(c => !c.IsUnary || c.Id == 0 || c.Id > last, "it is closing the connection", last);
                    break;
                default:
                    break;
            }
        }
    }

    private ReadOnlySpan<byte> ReadBlock(Http2Frame frame, Stream stream, byte[] buffer)
    {
        ArrayBufferWriter<byte> block = receivedHeaders;
        block.ResetWrittenCount();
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
        WakeWriterIfNeeded();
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
        if (!hasSettings)
            (hasSettings, maxStreams) = (true, int.MaxValue);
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
                Cancel(call, call.NoStatus);
        }
        catch (InvalidDataException e)
        {
            Cancel(call, e.Message);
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
