using System.Net;

namespace Paxtor.Transport;

/// <summary>
/// An <see cref="INetwork"/> that a node starts and disposes. <see cref="TcpNetwork"/> is the production
/// implementation; test clusters use one without sockets.
/// </summary>
internal interface INodeNetwork : INetwork, IAsyncDisposable
{
    /// <summary>The listening endpoint, or null if the network does not listen or has not started.</summary>
    IPEndPoint? LocalEndPoint { get; }

    /// <summary>Starts listening and dialing. Call it only once.</summary>
    /// <param name="handler">Receives connections and frames, on the loop.</param>
    /// <exception cref="TransportException">The port is in use, or this machine does not have the address.</exception>
    void Start(INetworkHandler handler);
}
