using System.ComponentModel;

namespace Paxtor.Transport;

/// <summary>
/// Receives the frames and events of an <see cref="INetwork"/>. Called on the node's event loop, never within a call to
/// the network.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INetworkHandler
{
    /// <summary>The peer has connected, and both sides have authenticated.</summary>
    /// <param name="peer">The peer.</param>
    void OnConnected(PeerId peer);

    /// <summary>The connection has ended. Frames in both directions may be lost.</summary>
    /// <param name="peer">The peer.</param>
    void OnDisconnected(PeerId peer);

    /// <summary>
    /// An attempt to connect to a peer has failed. The network tries again after a pause, unless the peer is closed.
    /// </summary>
    /// <param name="peer">The peer.</param>
    /// <param name="reason">The reason, for people.</param>
    void OnDialFailed(PeerId peer, string reason)
    {
        // Most handlers do not wait for a connection.
    }

    /// <summary>The queue of a peer was full, and has room again.</summary>
    /// <param name="peer">The peer.</param>
    void OnWritable(PeerId peer)
    {
        // Most handlers do not wait for room.
    }

    /// <summary>A node has prepared a notice, which this node will get if the other one ends.</summary>
    void OnNoticePrepared()
    {
        // Most handlers own nothing that a crash would leave behind.
    }

    /// <summary>
    /// A notice has arrived that a node had prepared for its own end. The process of the node has certainly ended.
    /// </summary>
    /// <param name="node">The name that the node has proven.</param>
    /// <param name="incarnation">The incarnation of the node.</param>
    /// <param name="notice">The notice. It is valid only during the call.</param>
    /// <remarks>If the notice is malformed, throw <see cref="Foundation.Wire.WireFormatException"/>.</remarks>
    void OnNotice(string node, ulong incarnation, ReadOnlySpan<byte> notice)
    {
        // Most handlers own nothing that a crash would leave behind.
    }

    /// <summary>A frame has arrived.</summary>
    /// <param name="peer">The peer that sent it.</param>
    /// <param name="frame">The frame. It is valid only during the call.</param>
    /// <remarks>
    /// If the frame is malformed, throw <see cref="Foundation.Wire.WireFormatException"/>. The network then logs it and
    /// closes the connection.
    /// </remarks>
    void OnFrame(PeerId peer, ReadOnlySpan<byte> frame);
}
