using System.ComponentModel;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;

namespace Paxtor.Transport;

/// <summary>
/// A <see cref="SocketTransport"/> with TLS. Reads and writes of <see cref="SslStream"/> complete through pooled
/// sources.
/// </summary>
internal sealed class TlsSocketTransport : SocketTransport
{
    private readonly SslStream stream;
    private readonly SwitchingStream inner;
    private readonly Action onRead;
    private readonly Action onWritten;
    private ValueTask<int> read;
    private ValueTask write;
    private int writeCount;

    /// <param name="socket">The socket.</param>
    /// <param name="stream">The stream that encrypts. Its handshake must be complete.</param>
    /// <param name="inner">The stream below it, which belongs to the loop.</param>
    public TlsSocketTransport(Socket socket, SslStream stream, SwitchingStream inner)
        : base(socket)
    {
        this.stream = stream;
        this.inner = inner;
        onRead = OnRead;
        onWritten = OnWritten;
    }

    public override bool Receive(byte[] buffer, int offset, int count)
    {
        try
        {
            read = stream.ReadAsync(buffer.AsMemory(offset, count));
        }
        catch (Exception e) when (IsBreak(e))
        {
            read = ValueTask.FromException<int>(e);
        }

        if (!read.IsCompleted)
        {
            read.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(onRead);
            return true;
        }

        FinishRead();
        return false;
    }

    public override bool Send(byte[] buffer, int offset, int count)
    {
        writeCount = count;
        try
        {
            write = stream.WriteAsync(buffer.AsMemory(offset, count));
        }
        catch (Exception e) when (IsBreak(e))
        {
            write = ValueTask.FromException(e);
        }

        return AwaitWrite();
    }

    public override bool EndSend()
    {
        writeCount = 0;
        write = new ValueTask(EndSendAsync());
        return AwaitWrite();
    }

    public override void Abort() => inner.Abort();

    public override void Release()
    {
        Socket.Dispose();
        stream.Dispose();
    }

    /// <summary>
    /// Whether an <see cref="SslStream"/> throws this exception for a broken or malicious connection.
    /// </summary>
    public static bool IsBreak(Exception e) =>
        e
            is IOException
                or SocketException
                or ObjectDisposedException
                or AuthenticationException
                or OperationCanceledException
                or InvalidOperationException
                or CryptographicException
                or Win32Exception
                or NotSupportedException;

    private async Task EndSendAsync()
    {
        // The connection must stay readable until the peer has read all and closes it, but in TLS 1.2 a close_notify
        // ends both directions (RFC 5246, 7.2.1). Frames have lengths, so a truncated one is noticed without it.
        if (stream.SslProtocol == SslProtocols.Tls13)
            await stream.ShutdownAsync().ConfigureAwait(false);
        Socket.Shutdown(SocketShutdown.Send);
    }

    private bool AwaitWrite()
    {
        if (!write.IsCompleted)
        {
            write.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(onWritten);
            return true;
        }

        FinishWrite();
        return false;
    }

    private void OnRead()
    {
        FinishRead();
        ReceiveDone();
    }

    private void OnWritten()
    {
        FinishWrite();
        SendDone();
    }

#pragma warning disable VSTHRD002 // Both are asked for the result only once they are complete.
    private void FinishRead()
    {
        try
        {
            Received = read.GetAwaiter().GetResult();
        }
        catch (Exception e) when (IsBreak(e))
        {
            Error ??= e.Message;
            Received = -1;
        }
    }

    private void FinishWrite()
    {
        try
        {
            write.GetAwaiter().GetResult();
            Sent = writeCount;
        }
        catch (Exception e) when (IsBreak(e))
        {
            Error ??= e.Message;
            Sent = -1;
        }
    }
#pragma warning restore VSTHRD002
}
