using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Paxtor.Etcd.Wire;

/// <summary>Connects to a member with blocking calls, which need no thread of the pool.</summary>
/// <param name="address">The member.</param>
/// <param name="tls">The settings for <c>https://</c>; null for those of the system.</param>
internal sealed class BlockingDialer(Uri address, EtcdTls? tls) : IDisposable
{
    /// <summary>The limit for a write. A thread that is blocked in one cannot time a ping.</summary>
    private const int SendMilliseconds = 20_000;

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
            secure.AuthenticateAsClient(
                tls?.OptionsFor(address)
                    ?? new() { TargetHost = address.IdnHost, ApplicationProtocols = [SslApplicationProtocol.Http2] }
            );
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
        SocketError failure = SocketError.HostNotFound;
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
                failure = e.SocketErrorCode;
            }
        }

        throw new IOException($"{new SocketException((int)failure).Message} ({address.IdnHost}:{address.Port})");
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
                SendTimeout = SendMilliseconds,
            };
            return socket;
        }
    }
}
