using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Paxtor.Transport;

namespace Paxtor.Pool.Lifelines;

/// <summary>
/// The master's end of the lifelines. It has its own threads, with blocking calls. A job on the master may take all
/// threads of the pool, and the workers must not believe then that the master is gone.
/// </summary>
internal sealed partial class LifelineServer : IDisposable
{
    private const int StackBytes = 256 * 1024;
    private const int MaxConnections = 4_096;
    private const int MaxHandshakes = 256;
    private const int MaxHandshakesPerAddress = 64;
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private static TimeProvider Time => TimeProvider.System;

    private readonly Lock gate = new();
    private readonly HashSet<Socket> connections = [];
    private readonly Socket listener;
    private readonly LifelineSecurity security;
    private readonly TimeSpan silence;
    private readonly Func<string, long, bool?> isKept;
    private readonly Action<string, long> ended;
    private readonly ILogger log;
    private readonly AcceptLoop accepting;
    private readonly HandshakeGate handshakes;
    private bool closed;

    /// <param name="address">The address to listen on.</param>
    /// <param name="security">Proves the master's identity, and checks that of workers. Owned by this object.</param>
    /// <param name="grace">A worker that is silent for twice this time is gone.</param>
    /// <param name="isKept">
    /// Whether this incarnation of a node is a member, or is being started. Null if this node is not the master now.
    /// Then the connection is closed. Called on any thread.
    /// </param>
    /// <param name="ended">Called when a node has said farewell, or its connection is gone. On any thread.</param>
    /// <param name="log">The logger.</param>
    public LifelineServer(
        IPAddress address,
        LifelineSecurity security,
        TimeSpan grace,
        Func<string, long, bool?> isKept,
        Action<string, long> ended,
        ILogger log
    )
    {
        this.security = security;
        this.isKept = isKept;
        this.ended = ended;
        this.log = log;
        silence = grace * 2;
        handshakes = new HandshakeGate(
            MaxHandshakes,
            MaxHandshakesPerAddress,
            new TransportLogMessages(log, "The lifeline port", Time),
            Time
        );
        listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (address.Equals(IPAddress.IPv6Any))
            listener.DualMode = true;
        listener.Bind(new IPEndPoint(address, 0));
        listener.Listen();
        Port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        accepting = new AcceptLoop(listener.Accept, Take, log);
        Start(accepting.Run, "paxtor pool lifelines");
    }

    public int Port { get; }

    /// <summary>Closes all lifelines. Workers that cannot open theirs again end themselves.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            if (closed)
                return;
            closed = true;
            foreach (Socket connection in connections)
                connection.Dispose();
        }

        accepting.Dispose();
        listener.Dispose();
        security.Dispose();
    }

    private static void Start(ThreadStart run, string name) =>
        new Thread(run, StackBytes) { IsBackground = true, Name = name }.Start();

    private void Take(Socket connection)
    {
        HandshakePlace place = handshakes.Enter(connection);
        lock (gate)
        {
            if (closed || connections.Count >= MaxConnections)
            {
                handshakes.Leave(place);
                connection.Dispose();
                return;
            }

            connections.Add(connection);
        }

        try
        {
            Start(() => Serve(connection, place), "paxtor pool lifeline");
        }
        catch
        {
            handshakes.Leave(place);
            lock (gate)
                connections.Remove(connection);
            connection.Dispose();
            throw;
        }
    }

    private void Serve(Socket connection, HandshakePlace place)
    {
        string? name = null;
        long incarnation = 0;
        try
        {
            connection.NoDelay = true;
            LifelineStream bytes = new(connection, Time);
            bytes.LimitAll(HandshakeTimeout);
            using Stream stream = security.AsMaster(connection, bytes, isMember =>
                handshakes.TryBeginTls(place, isMember)
            );
            if (LifelineFormat.ReadHello(stream) is not { } said || !security.Names(stream, said.Name))
                return;
            if (handshakes.TryProve(place) is not null)
                return;
            (name, incarnation) = said;
            handshakes.Leave(place);
            bytes.LimitEach(silence);
            while (stream.ReadByte() == LifelineFormat.Beat)
            {
                if (isKept(name, incarnation) is not { } kept)
                    return;
                stream.WriteByte(kept ? LifelineFormat.Kept : LifelineFormat.Struck);
                if (!kept)
                    return;
            }
        }
#pragma warning disable CA1031 // What a stranger sends must not end the process.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogEnded(log, name ?? "an unknown peer", e.Message);
        }
        finally
        {
            handshakes.Leave(place);
            lock (gate)
                connections.Remove(connection);
            connection.Dispose();
            if (name is not null)
                ended(name, incarnation);
        }
    }

    [LoggerMessage(EventId = 510, Level = LogLevel.Debug, Message = "The lifeline of {Node} was closed: {Reason}")]
    private static partial void LogEnded(ILogger log, string node, string reason);
}

/// <summary>
/// The bytes of a lifeline. Its asynchronous calls block too. The reason is that .NET shows the
/// ClientHello only to an asynchronous TLS handshake, and the handshake must never need the thread pool.
/// </summary>
internal sealed class LifelineStream(Socket socket, TimeProvider time) : NetworkStream(socket, ownsSocket: false)
{
    private readonly long begunAt = time.GetTimestamp();
    private TimeSpan? limit;

    /// <summary>Limits the time for all reads and writes together, from the creation of this object on.</summary>
    public void LimitAll(TimeSpan all) => limit = all;

    /// <summary>Limits the time for each read and each write from now on.</summary>
    public void LimitEach(TimeSpan each)
    {
        limit = null;
        Socket.ReceiveTimeout = Socket.SendTimeout = (int)each.TotalMilliseconds;
    }

    public override int Read(Span<byte> buffer)
    {
        LimitNext();
        return Socket.Receive(buffer, SocketFlags.None);
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(Read(buffer.Span));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        LimitNext();
        Socket.Send(buffer, SocketFlags.None);
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    private void LimitNext()
    {
        if (limit is not { } all)
            return;
        double left = (all - time.GetElapsedTime(begunAt)).TotalMilliseconds;
        if (left < 1)
            throw new IOException($"the handshake did not complete within {all.TotalSeconds} s");
        Socket.ReceiveTimeout = Socket.SendTimeout = (int)left;
    }
}

/// <summary>
/// Accepts connections on its own thread, until it is disposed of. No error ends it. A peer may be gone again, or the
/// process may be out of files or threads for a moment. Later connections must be accepted all the same.
/// </summary>
/// <param name="accept">Waits for a connection. Throws when no more can come.</param>
/// <param name="take">Takes a connection. If it throws, it has closed the connection.</param>
/// <param name="log">The logger.</param>
internal sealed partial class AcceptLoop(Func<Socket> accept, Action<Socket> take, ILogger log) : IDisposable
{
    /// <summary>
    /// The pause after an error. While nothing can be accepted, the waiting connection makes each attempt fail at once.
    /// </summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly ManualResetEvent closed = new(initialState: false);

    /// <summary>Returns when this object is disposed of, and the wait for a connection has ended.</summary>
    public void Run()
    {
        bool failing = false;
        while (!closed.WaitOne(0))
        {
            try
            {
                take(accept());
                failing = false;
            }
            catch (SocketException e)
                when (e.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
            {
                // The peer was gone before its connection was accepted.
                LogGone(log, e.Message);
            }
#pragma warning disable CA1031 // Out of memory, files or threads: on this thread it would end the process.
            catch (Exception e)
#pragma warning restore CA1031
            {
                if (closed.WaitOne(0))
                    return;
                // Logged once, not twenty times a second.
                if (!failing)
                    LogFailing(log, e.Message);
                failing = true;
                closed.WaitOne(Pause);
            }
        }
    }

    public void Dispose() => closed.Set();

    [LoggerMessage(
        EventId = 511,
        Level = LogLevel.Error,
        Message = "The master cannot accept lifeline connections and will retry: {Reason}"
    )]
    private static partial void LogFailing(ILogger log, string reason);

    [LoggerMessage(
        EventId = 512,
        Level = LogLevel.Debug,
        Message = "A lifeline connection was closed before it was accepted: {Reason}"
    )]
    private static partial void LogGone(ILogger log, string reason);
}
