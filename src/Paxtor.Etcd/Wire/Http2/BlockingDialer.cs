using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Paxtor.Etcd.Wire;

/// <summary>Connects to a member with blocking calls, which need no thread of the pool.</summary>
/// <param name="address">The member.</param>
/// <param name="tls">The settings for <c>https://</c>; null for those of the system.</param>
internal sealed class BlockingDialer(Uri address, EtcdTls? tls) : IDisposable
{
    /// <summary>The limit for a write. A thread that is blocked in one cannot time a ping.</summary>
    private const int SendMilliseconds = 20_000;

    /// <summary>A lookup cannot be cancelled. One runs per member, so a hung resolver strands few threads.</summary>
    private static readonly ConditionalWeakTable<Uri, SemaphoreSlim> Lookups = [];

    private readonly CancellationTokenSource disposal = new();
    private readonly Lock gate = new();
    private Socket? socket;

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
            disposal.Cancel();
        socket?.Dispose();
    }

    private Socket ConnectSocket()
    {
        SocketError failure = SocketError.HostNotFound;
        foreach (IPAddress host in Resolve())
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

    private IPAddress[] Resolve()
    {
        SemaphoreSlim turn = Lookups.GetValue(address, static _ => new(1));
        turn.Wait(disposal.Token);
        try
        {
            return Dns.GetHostAddresses(address.IdnHost);
        }
        finally
        {
            turn.Release();
        }
    }

    private Socket NextSocket(AddressFamily family)
    {
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(disposal.IsCancellationRequested, this);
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
