using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Paxtor.Etcd.Wire;

/// <summary>Connects to a member with blocking calls, which need no thread of the pool.</summary>
/// <param name="address">The member.</param>
/// <param name="tls">The TLS settings. Needed only for <c>https://</c>.</param>
internal sealed class BlockingDialer(Uri address, EtcdTls? tls) : IDisposable
{
    /// <summary>
    /// The longest silence on a connection. Callers give up earlier, but those whose timers need the thread pool would
    /// otherwise keep the threads of a dead connection for as long as the pool is blocked.
    /// </summary>
    private const int SilenceMilliseconds = 120_000;

    private readonly Lock gate = new();
    private Socket? socket;
    private bool disposed;

    /// <summary>Resolves the host, connects, and completes the TLS handshake.</summary>
    public Stream Connect()
    {
        NetworkStream plain = new(ConnectSocket());
        if (address.Scheme != Uri.UriSchemeHttps)
            return plain;
        SslStream secure = new(plain);
        try
        {
            secure.AuthenticateAsClient(tls!.OptionsFor(address));
            return secure;
        }
        catch
        {
            secure.Dispose();
            throw;
        }
    }

    /// <summary>Closes the socket, which ends the calls that block on it. Thread-safe.</summary>
    public void Dispose()
    {
        lock (gate)
            disposed = true;
        socket?.Dispose();
    }

    private Socket ConnectSocket()
    {
        SocketException failure = new((int)SocketError.HostNotFound);
        foreach (IPAddress host in Dns.GetHostAddresses(address.IdnHost))
        {
            try
            {
                Socket next = NextSocket(host.AddressFamily);
                next.Connect(host, address.Port);
                return next;
            }
            catch (SocketException e)
            {
                failure = e;
            }
        }

        throw failure;
    }

    private Socket NextSocket(AddressFamily family)
    {
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(disposed, this);
            socket?.Dispose();
            socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp)
            {
                NoDelay = true,
                ReceiveTimeout = SilenceMilliseconds,
                SendTimeout = SilenceMilliseconds,
            };
            return socket;
        }
    }
}
