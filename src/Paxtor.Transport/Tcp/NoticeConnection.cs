using System.Net.Sockets;

namespace Paxtor.Transport;

/// <summary>
/// A connection with a crash notice that is prepared but not yet sent. Another process inherits the socket, and sends
/// the notice after this process exits.
/// </summary>
/// <remarks>
/// This process must not write to the socket again, because the notice may be encrypted, and its encryption depends on
/// all preceding bytes. It reads only to detect that the connection has closed. All incoming data has been consumed;
/// otherwise, closing the socket would reset the connection and could lose the notice. This class is thread-safe.
/// </remarks>
internal sealed class NoticeConnection : IDisposable
{
    private readonly Socket socket;
    private readonly Stream stream;

    internal NoticeConnection(Socket socket, Stream stream, ReadOnlyMemory<byte> notice)
    {
        this.socket = socket;
        this.stream = stream;
        Notice = notice;
        Ended = WaitForEndAsync();
    }

    /// <summary>The handle of the non-blocking socket.</summary>
    public SafeSocketHandle Handle => socket.SafeHandle;

    /// <summary>The bytes that must be written to the socket.</summary>
    public ReadOnlyMemory<byte> Notice { get; }

    /// <summary>A task that completes when the connection closes. It never faults.</summary>
    public Task Ended { get; }

    /// <summary>Closes the connection, including for the process that inherited it.</summary>
    public void Dispose()
    {
        socket.Dispose();
        stream.Dispose();
    }

    private async Task WaitForEndAsync()
    {
        try
        {
            _ = await stream.ReadAsync(new byte[1]).ConfigureAwait(false);
        }
        catch (Exception e) when (TlsSocketTransport.IsBreak(e))
        {
            // That is its end.
        }
    }
}
