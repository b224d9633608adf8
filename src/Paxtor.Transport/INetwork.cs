using System.ComponentModel;

namespace Paxtor.Transport;

/// <summary>
/// The network of a node. It sends frames to named peers, over one connection for each pair of nodes.
/// </summary>
/// <remarks>
/// While a connection lives, its frames arrive at most once and in order. When it breaks, the queued frames are lost.
/// Call all members on the node's event loop. <see cref="TcpNetwork"/> implements it for real nodes; the simulator has
/// another implementation.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INetwork
{
    /// <summary>The name of this node, <c>name@host</c>.</summary>
    string LocalName { get; }

    /// <summary>The maximum size of a frame in bytes, head and body together.</summary>
    int MaxFrameBytes { get; }

    /// <summary>
    /// Keeps a connection to a peer until <see cref="Close"/>. If the connection is lost, the network dials again after
    /// a random, growing pause. A second call only changes the endpoint. A peer that connects to this node needs no
    /// call.
    /// </summary>
    /// <param name="name">The name that the peer must prove in the handshake, <c>name@host</c>.</param>
    /// <param name="endpoint">
    /// The address of the peer, <c>host:port</c>. Several, separated by commas, are tried in turn.
    /// </param>
    /// <returns>
    /// The number of the peer. It stays the same until the peer is closed. The number of a peer that is closed, or that
    /// only connected to this node, may be used for another peer after it has disconnected. So ask <see cref="NameOf"/>
    /// at each <see cref="INetworkHandler.OnConnected"/>.
    /// </returns>
    PeerId Open(string name, string endpoint);

    /// <summary>
    /// Ends the pause before the next attempt to dial a peer, if there is one. For callers that know that the peer is
    /// back. A network without such pauses does nothing.
    /// </summary>
    /// <param name="name">The name of the peer.</param>
    void DialNow(string name) { }

    /// <summary>Ends the connection to a peer and stops dialing it. Frames queued for it are lost.</summary>
    /// <param name="peer">A peer of this network.</param>
    void Close(PeerId peer);

    /// <summary>Returns the name of a peer.</summary>
    /// <param name="peer">A peer of this network.</param>
    string NameOf(PeerId peer);

    /// <summary>Whether the peer is connected.</summary>
    /// <param name="peer">A peer of this network.</param>
    bool IsConnected(PeerId peer);

    /// <summary>Returns what this node learned about the peer when it connected.</summary>
    /// <param name="peer">A connected peer.</param>
    PeerInfo InfoOf(PeerId peer);

    /// <summary>
    /// Queues a frame: <paramref name="head"/> followed by <paramref name="body"/>. Both are copied.
    /// <see cref="Flush"/> sends it.
    /// </summary>
    /// <param name="peer">A peer of this network.</param>
    /// <param name="head">The first part.</param>
    /// <param name="body">The second part; may be empty.</param>
    /// <returns>False if the peer is not connected or its queue is full. Then the frame is not sent.</returns>
    /// <exception cref="ArgumentException">The frame is larger than <see cref="MaxFrameBytes"/>.</exception>
    bool TrySend(PeerId peer, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default);

    /// <summary>
    /// Queues many frames at once, all or none. Each begins with its length in four bytes, little-endian. They are
    /// copied. <see cref="Flush"/> sends them. For senders that gather frames on other threads.
    /// </summary>
    /// <param name="peer">A peer of this network.</param>
    /// <param name="framed">
    /// The frames. None may be larger than the peer's <see cref="PeerInfo.MaxFrameBytes"/>.
    /// </param>
    /// <param name="count">The number of frames.</param>
    /// <returns>
    /// False if the peer is not connected or its queue is full. If it is full, <see cref="INetworkHandler.OnWritable"/>
    /// is called when there is room again.
    /// </returns>
    bool TrySendFrames(PeerId peer, ReadOnlySpan<byte> framed, int count);

    /// <summary>
    /// Sends all queued frames, in one write for each connection. Call it at the end of each turn of the loop.
    /// </summary>
    void Flush();
}
