using System.Net.Sockets;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Pool;

namespace Paxtor.Transport;

/// <summary>
/// The stream of a socket, below TLS. Its operations complete on the <see cref="EventThread"/>, but continue elsewhere,
/// because cryptography takes time: on the thread pool during the handshake, and on the loop after it. It does not own
/// the socket.
/// </summary>
internal sealed class SwitchingStream(Socket socket) : NetworkStream(socket, ownsSocket: false)
{
    private SocketOperation? reads;
    private SocketOperation? writes;
    private PolledSocket? polled;
    private MemoryStream? captured;

    /// <summary>
    /// Gives the stream to the loop after the handshake. From then on, operations allocate nothing, and do not need the
    /// thread pool.
    /// </summary>
    public void MoveTo(EventLoop loop)
    {
        reads = new SocketOperation(Socket, loop, isReceive: true);
        writes = new SocketOperation(Socket, loop, isReceive: false);
        polled = new PolledSocket(Socket, reads, writes);
    }

    /// <summary>Closes the socket at once, after <see cref="MoveTo"/>. Thread-safe.</summary>
    public void Abort() => polled!.Abort();

    /// <summary>Keeps all that is written from now on, instead of sending it.</summary>
    /// <returns>The stream that will contain it.</returns>
    public MemoryStream Capture() => captured = new MemoryStream();

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (reads is not null)
            return reads.ReceiveAsync(buffer);
        ValueTask<int> read = base.ReadAsync(buffer, cancellationToken);
        return read.IsCompleted ? read : SwitchAsync(read);
    }

    public long HandshakeBytesSent { get; private set; }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (writes is not null)
            return writes.SendAsync(buffer);
        if (captured is not null)
            return captured.WriteAsync(buffer, cancellationToken);
        HandshakeBytesSent += buffer.Length;
        ValueTask write = base.WriteAsync(buffer, cancellationToken);
        return write.IsCompleted ? write : SwitchAsync(write);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            polled?.Release();

        base.Dispose(disposing);
    }

    private static async ValueTask<int> SwitchAsync(ValueTask<int> read)
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        finally
        {
            await new PoolSwitch();
        }
    }

    private static async ValueTask SwitchAsync(ValueTask write)
    {
        try
        {
            await write.ConfigureAwait(false);
        }
        finally
        {
            await new PoolSwitch();
        }
    }
}
