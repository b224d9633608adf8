using System.Net;
using System.Net.Sockets;

namespace Paxtor.Transport;

/// <summary>
/// Receives and sends the bytes of one connection, plain or encrypted. At most one receive and one send run at a time,
/// and their completions allocate nothing for each frame.
/// </summary>
/// <remarks>
/// <see cref="Receive"/> and <see cref="Send"/> return true if the operation is still running. Then the callback is
/// called once, on any thread. They return false if the operation is complete. Then the outcome is set, and there is no
/// callback.
/// </remarks>
internal abstract class SocketTransport(Socket socket)
{
    private protected readonly Socket Socket = socket;
    private protected Action ReceiveDone = static () => { };
    private protected Action SendDone = static () => { };

    /// <summary>
    /// The outcome of the last receive: the number of bytes, 0 at the end of the stream, -1 after an error.
    /// </summary>
    public int Received { get; private protected set; }

    /// <summary>The outcome of the last send: the number of bytes, or -1 after an error.</summary>
    public int Sent { get; private protected set; }

    /// <summary>The error that broke the connection, for the log; null if there is none.</summary>
    public string? Error { get; private protected set; }

    /// <summary>The address of the peer, for the log.</summary>
    public string Remote { get; } = SocketSettings.RemoteOf(socket)?.ToString() ?? "?";

    /// <summary>Sets the callbacks. Call it before the first operation.</summary>
    public void SetCallbacks(Action receiveDone, Action sendDone)
    {
        ReceiveDone = receiveDone;
        SendDone = sendDone;
    }

    public abstract bool Receive(byte[] buffer, int offset, int count);

    public abstract bool Send(byte[] buffer, int offset, int count);

    /// <summary>Informs the peer that nothing follows. Counts as a send; its outcome has no meaning.</summary>
    public abstract bool EndSend();

    /// <summary>
    /// Closes the socket at once. Running operations end with an error. Thread-safe. More calls do nothing.
    /// </summary>
    public abstract void Abort();

    /// <summary>Frees all resources. No operation may be running.</summary>
    public abstract void Release();
}

/// <summary>The settings of the sockets between nodes.</summary>
internal static class SocketSettings
{
    /// <summary>
    /// Returns the remote address of a socket, or null. <see cref="Socket.RemoteEndPoint"/> throws if it is first read
    /// after the peer has reset the connection. On the loop, such an exception would end the node.
    /// </summary>
    public static EndPoint? RemoteOf(Socket socket)
    {
        try
        {
            return socket.RemoteEndPoint;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return null;
        }
    }

    /// <summary>
    /// Sends small frames without delay. Lets the operating system detect a dead peer, in addition to the pings.
    /// </summary>
    public static void Apply(Socket socket, KeepAlive keepAlive)
    {
        EventThread.Use(socket);
        socket.NoDelay = true;
        keepAlive.Apply(socket);
    }
}
