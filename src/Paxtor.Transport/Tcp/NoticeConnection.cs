using System.ComponentModel;
using System.Net.Sockets;

namespace Paxtor.Transport;

/// <summary>
/// A connection on which a notice is prepared but not sent. Another process inherits the socket, and sends the notice
/// when this process has ended. Thread-safe.
/// </summary>
/// <remarks>
/// This process must write nothing more, because the notice may be encrypted, and its encryption depends on all bytes
/// before it. It reads only to notice the end of the connection. It has read all that the other node has sent.
/// Otherwise the socket would be reset when the other process closes it, and the notice could be lost.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NoticeConnection : IDisposable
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

    /// <summary>The socket. It does not block.</summary>
    public SafeSocketHandle Handle => socket.SafeHandle;

    /// <summary>The bytes that must be written to the socket.</summary>
    public ReadOnlyMemory<byte> Notice { get; }

    /// <summary>Completes when the connection has ended. Does not fail.</summary>
    public Task Ended { get; }

    /// <summary>Closes the connection, also for the process that has inherited it.</summary>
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
