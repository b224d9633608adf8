using System.Net;
using System.Net.Sockets;

namespace Paxtor.Transport;

/// <summary>Listens on the port of a node, and begins the handshake of each connection.</summary>
internal sealed class Listener : IDisposable
{
    /// <summary>
    /// The length of the system's queue of new connections. If it is full, the system drops new ones, and a member
    /// tries again after a second or more. Linux allows 4,096 by default.
    /// </summary>
    private const int Backlog = 4096;
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(100);

    private readonly Socket socket;
    private readonly TransportLogMessages log;

    public Listener(Socket socket, TransportLogMessages log)
    {
        this.socket = socket;
        EventThread.Use(socket);
        this.log = log;
        LocalEndPoint = (IPEndPoint)socket.LocalEndPoint!;
    }

    public IPEndPoint LocalEndPoint { get; }

    /// <exception cref="TransportException">The node cannot listen on the endpoint.</exception>
    public static Listener Open(string text, bool loopbackOnly, TransportLogMessages log)
    {
        Endpoint endpoint = Endpoint.Parse(text);
        try
        {
            IPAddress address = AddressOf(endpoint, loopbackOnly);
            bool isDualMode = endpoint.IsAny && address.AddressFamily == AddressFamily.InterNetworkV6;
            return new Listener(Bind(new IPEndPoint(address, endpoint.Port), isDualMode), log);
        }
        catch (SocketException e)
        {
            string why = e.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => "the port is in use, perhaps by another node on this machine",
                SocketError.AddressNotAvailable => "the address does not belong to this machine",
                SocketError.AccessDenied => "this user is not permitted to use the port",
                _ => e.Message,
            };
            throw new TransportException(
                $"Cannot listen on '{text}': {why}. Set Paxtor:Listen; without it, a voter listens on the port of its endpoint in Paxtor:Quorum.",
                e
            );
        }
    }

    /// <summary>Takes an endpoint. That includes listening: until then, another socket can bind to it too.</summary>
    public static Socket Bind(EndPoint endpoint, bool isDualMode = false)
    {
        var opened = new Socket(
            endpoint.AddressFamily,
            SocketType.Stream,
            endpoint is IPEndPoint ? ProtocolType.Tcp : ProtocolType.Unspecified
        );
        try
        {
            if (isDualMode)
                opened.DualMode = true;
            opened.Bind(endpoint);
            opened.Listen(Backlog);
            return opened;
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    /// <summary>Accepts connections until it is disposed.</summary>
    public async Task RunAsync(
        HandshakeGate gate,
        WorkTracker work,
        Func<HandshakePlace, Task> accepted,
        TimeProvider time,
        CancellationToken stopping
    )
    {
        while (!stopping.IsCancellationRequested)
        {
            Socket incoming;
            try
            {
                incoming = await EventThread.AcceptAsync(socket, stopping).ConfigureAwait(false);
            }
            catch (Exception e)
                when (stopping.IsCancellationRequested
                    && e is OperationCanceledException or ObjectDisposedException or SocketException
                )
            {
                return;
            }
            catch (SocketException e)
            {
                // For example, there are too many open files. This may end when connections close, so try again after a
                // pause.
                log.AcceptFailed(e.Message);
                await Task.Delay(PauseAfterFailure, time, stopping)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                continue;
            }

            HandshakePlace place = gate.Enter(incoming, incoming.Available);
            bool begun = work.Run(async () =>
            {
                try
                {
                    await accepted(place).ConfigureAwait(false);
                }
                finally
                {
                    gate.Leave(place);
                }
            });
            if (!begun)
                incoming.Dispose();
        }
    }

    public void Dispose() => socket.Dispose();

    private static IPAddress AddressOf(Endpoint endpoint, bool loopbackOnly)
    {
        if (endpoint.IsAny)
            return Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;
        if (endpoint.Address is { } address)
            return address;
        IPAddress[] addresses = Dns.GetHostAddresses(endpoint.Host);
        if (loopbackOnly)
            addresses = Array.FindAll(addresses, IPAddress.IsLoopback);
        return Array.Find(addresses, a => a.AddressFamily == AddressFamily.InterNetwork)
            ?? (addresses.Length > 0 ? addresses[0] : throw new SocketException((int)SocketError.HostNotFound));
    }
}
