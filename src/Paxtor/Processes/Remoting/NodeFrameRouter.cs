using Paxtor.Foundation.Wire;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Paxtor.Processes;

/// <summary>
/// Routes the frames of a node's network. Kinds from <see cref="FirstKind"/> on go to the processes, the others to the
/// quorum. Both are notified when a connection is made or lost.
/// </summary>
/// <param name="quorum">Receives the frames of the embedded quorum. Null on another engine.</param>
/// <param name="processes">Receives the frames of the processes. Null for a node without processes.</param>
/// <param name="crashes">Receives the notices of crashed nodes.</param>
internal sealed class NodeFrameRouter(INetworkHandler? quorum, INetworkHandler? processes, CrashNotices crashes)
    : INetworkHandler
{
    /// <summary>The first kind of frames between processes. Lower kinds belong to the quorum.</summary>
    public const byte FirstKind = 32;

    /// <summary>The kind of frame by which a node of any engine says that it leaves.</summary>
    private const byte Goodbye = 11;

    /// <inheritdoc/>
    public void OnConnected(PeerId peer)
    {
        quorum?.OnConnected(peer);
        processes?.OnConnected(peer);
    }

    /// <inheritdoc/>
    public void OnDisconnected(PeerId peer)
    {
        quorum?.OnDisconnected(peer);
        processes?.OnDisconnected(peer);
    }

    /// <inheritdoc/>
    public void OnDialFailed(PeerId peer, string reason) => processes?.OnDialFailed(peer, reason);

    /// <inheritdoc/>
    public void OnWritable(PeerId peer) => processes?.OnWritable(peer);

    /// <inheritdoc/>
    public void OnNoticePrepared() => crashes.Rehearse();

    /// <inheritdoc/>
    public void OnNotice(string node, ulong incarnation, ReadOnlySpan<byte> notice) =>
        crashes.Receive(node, incarnation, notice);

    /// <inheritdoc/>
    public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
    {
        if (frame.IsEmpty)
            throw new WireFormatException("a frame is empty");
        if (frame[0] >= FirstKind)
            processes?.OnFrame(peer, frame);
        else if (quorum is not null)
            quorum.OnFrame(peer, frame);
        else if (frame[0] != Goodbye)
            throw new WireFormatException(
                "an embedded quorum frame arrived at a node that does not use the embedded quorum"
            );
    }
}
