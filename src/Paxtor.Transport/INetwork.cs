namespace Paxtor.Transport;

/// <summary>Sends frames between a node and its peers, over one connection per pair of nodes.</summary>
/// <remarks>
/// Frames on a connection are delivered in order and at most once, and queued frames are lost if it breaks. Call all
/// members on the node's event loop. <see cref="TcpNetwork"/> is the production implementation; the simulator has its
/// own.
/// </remarks>
internal interface INetwork
{
    /// <summary>The name of this node, <c>name@host</c>.</summary>
    string LocalName { get; }

    /// <summary>The maximum size of a frame in bytes, head and body together.</summary>
    int MaxFrameBytes { get; }

    /// <summary>Connects to a peer, and reconnects with jittered backoff until <see cref="Close"/> is called.</summary>
    /// <param name="name">The name that the peer must prove in the handshake, <c>name@host</c>.</param>
    /// <param name="endpoint">
    /// The peer's address as <c>host:port</c>, or a comma-separated list of addresses to try in turn.
    /// </param>
    /// <returns>
    /// The peer's id, which is stable until the peer is closed. The id of a closed or inbound-only peer may be reused
    /// after it disconnects, so call <see cref="NameOf"/> in each <see cref="INetworkHandler.OnConnected"/>.
    /// </returns>
    /// <remarks>Calling it again only updates the endpoint. Incoming connections need no call.</remarks>
    PeerId Open(string name, string endpoint);

    /// <summary>
    /// Skips the remaining backoff, if any, and dials a peer that is known to be available again. Does nothing on a
    /// network without backoff.
    /// </summary>
    /// <param name="name">The name of the peer.</param>
    void DialNow(string name) { }

    /// <summary>Closes the connection to a peer and stops dialing it. Queued frames are discarded.</summary>
    /// <param name="peer">A peer of this network.</param>
    void Close(PeerId peer);

    /// <summary>Returns the name of a peer.</summary>
    /// <param name="peer">A peer of this network.</param>
    string NameOf(PeerId peer);

    /// <summary>Determines whether a peer is connected.</summary>
    /// <param name="peer">A peer of this network.</param>
    bool IsConnected(PeerId peer);

    /// <summary>Returns the information obtained about a peer during the handshake.</summary>
    /// <param name="peer">A connected peer.</param>
    PeerInfo InfoOf(PeerId peer);

    /// <summary>
    /// Queues a frame: <paramref name="head"/> followed by <paramref name="body"/>. Both are copied.
    /// <see cref="Flush"/> sends it.
    /// </summary>
    /// <param name="peer">A peer of this network.</param>
    /// <param name="head">The first part.</param>
    /// <param name="body">The second part; may be empty.</param>
    /// <returns>False if the frame was not queued because the peer is disconnected or its queue is full.</returns>
    /// <exception cref="ArgumentException">The frame is larger than <see cref="MaxFrameBytes"/>.</exception>
    bool TrySend(PeerId peer, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body = default);

    /// <summary>
    /// Copies a batch of frames to the send queue, either all or none, for <see cref="Flush"/> to send. Intended for
    /// senders that collect frames on other threads.
    /// </summary>
    /// <param name="peer">A peer of this network.</param>
    /// <param name="framed">
    /// The frames, each prefixed with its length as a 4-byte little-endian integer. None may exceed the peer's
    /// <see cref="PeerInfo.MaxFrameBytes"/>.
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
