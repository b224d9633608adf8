using System.ComponentModel;
using System.Net;

namespace Paxtor.Transport;

/// <summary>
/// An <see cref="INetwork"/> that a node starts and ends. <see cref="TcpNetwork"/> implements it for real nodes. Nodes
/// of a test cluster have another one, without sockets.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INodeNetwork : INetwork, IAsyncDisposable
{
    /// <summary>The address and port on which it listens. Null if it only dials, or has not started.</summary>
    IPEndPoint? LocalEndPoint { get; }

    /// <summary>Begins to listen and to dial. Call it once.</summary>
    /// <param name="handler">Receives connections and frames, on the loop.</param>
    /// <exception cref="TransportException">The port is in use, or this machine does not have the address.</exception>
    void Start(INetworkHandler handler);
}
