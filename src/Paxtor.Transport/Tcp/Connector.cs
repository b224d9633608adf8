using System.Net;
using System.Net.Sockets;
using Paxtor.Foundation.Pool;

namespace Paxtor.Transport;

/// <summary>Opens a TCP connection to an endpoint. It tries all addresses of the name.</summary>
internal static class Connector
{
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="loopbackOnly">Whether only loopback addresses are allowed.</param>
    /// <param name="limit">The time-out for all addresses together.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="SocketException">No address has accepted the connection.</exception>
    public static async Task<Socket> ConnectAsync(
        Endpoint endpoint,
        bool loopbackOnly,
        TimeSpan limit,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (HostAddresses.TunnelTo(endpoint.Host, endpoint.Port) is { } tunnel)
            endpoint = endpoint with { Address = tunnel.Address, Port = tunnel.Port };
        IPAddress[] addresses = endpoint.Address is { } known
            ? [known]
            : await ResolveAsync(endpoint.Host, cancellationToken).ConfigureAwait(false);
        if (loopbackOnly)
            addresses = Array.FindAll(addresses, IPAddress.IsLoopback);
        SocketException? failure = null;
        foreach (IPAddress address in addresses)
        {
            var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            bool connected = false;
            using var timeout = new CancellationTokenSource(limit / addresses.Length, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                await EventThread
                    .ConnectAsync(socket, new IPEndPoint(address, endpoint.Port), either.Token)
                    .ConfigureAwait(false);
                connected = true;
                return socket;
            }
            catch (SocketException e)
            {
                failure = e;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                failure = new SocketException((int)SocketError.TimedOut);
            }
            finally
            {
                if (!connected)
                    socket.Dispose();
            }
        }

        throw failure ?? new SocketException((int)SocketError.HostNotFound);
    }

    /// <summary>
    /// Resolves a name on a separate thread. <see cref="Dns"/> would block a thread of the pool, and may have to wait
    /// for one.
    /// </summary>
    private static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        Task<IPAddress[]> resolution = Task.Factory.StartNew(
            static name => HostAddresses.Of((string)name!),
            host,
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            return await resolution.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await new PoolSwitch();
        }
    }
}
