using Paxtor.Foundation.Loop;

namespace Paxtor.Transport;

/// <summary>
/// Receives the frames and events of an <see cref="INetwork"/>. Called on the node's event loop, never within a call to
/// the network.
/// </summary>
[OnLoop]
internal interface INetworkHandler
{
    /// <summary>Called when a peer has connected and both sides have authenticated.</summary>
    /// <param name="peer">The peer.</param>
    void OnConnected(PeerId peer);

    /// <summary>Called when a connection has closed. Frames in either direction may have been lost.</summary>
    /// <param name="peer">The peer.</param>
    void OnDisconnected(PeerId peer);

    /// <summary>
    /// Called when a connection attempt fails. The network retries with backoff unless the peer is closed.
    /// </summary>
    /// <param name="peer">The peer.</param>
    /// <param name="reason">A human-readable description of the failure.</param>
    void OnDialFailed(PeerId peer, string reason)
    {
        // Most handlers do not wait for a connection.
    }

    /// <summary>Called when a peer's full send queue has room again.</summary>
    /// <param name="peer">The peer.</param>
    void OnWritable(PeerId peer)
    {
        // Most handlers do not wait for room.
    }

    /// <summary>
    /// Called when another node has prepared a crash notice, which this node will receive if that node's process exits.
    /// </summary>
    void OnNoticePrepared()
    {
        // Most handlers own nothing that a crash would leave behind.
    }

    /// <summary>Called when a node's crash notice arrives, which proves that its process has exited.</summary>
    /// <param name="node">The authenticated name of the node.</param>
    /// <param name="incarnation">The incarnation of the node.</param>
    /// <param name="notice">The notice. It is valid only during the call.</param>
    /// <remarks>If the notice is malformed, throw <see cref="Foundation.Wire.WireFormatException"/>.</remarks>
    void OnNotice(string node, ulong incarnation, ReadOnlySpan<byte> notice)
    {
        // Most handlers own nothing that a crash would leave behind.
    }

    /// <summary>Called when a frame arrives.</summary>
    /// <param name="peer">The peer that sent it.</param>
    /// <param name="frame">The frame. It is valid only during the call.</param>
    /// <remarks>
    /// If the frame is malformed, throw <see cref="Foundation.Wire.WireFormatException"/>. The network then logs it and
    /// closes the connection.
    /// </remarks>
    void OnFrame(PeerId peer, ReadOnlySpan<byte> frame);
}
