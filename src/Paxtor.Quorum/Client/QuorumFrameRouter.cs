using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Quorum.Client;

/// <summary>
/// Routes the frames and connection events of a node's network to its voter, if it has one, and to its client of the
/// quorum.
/// </summary>
/// <param name="voter">The voter; null where none lives in the node.</param>
/// <param name="store">The client.</param>
internal sealed class QuorumFrameRouter(QuorumVoter? voter, QuorumStore store) : INetworkHandler
{
    /// <inheritdoc/>
    public void OnConnected(PeerId peer)
    {
        voter?.OnConnected(peer);
        store.OnConnected(peer);
    }

    /// <inheritdoc/>
    public void OnDisconnected(PeerId peer)
    {
        voter?.OnDisconnected(peer);
        store.OnDisconnected(peer);
    }

    /// <inheritdoc/>
    public void OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
    {
        if (frame.IsEmpty)
            throw new WireFormatException("a frame is empty");
        bool isForBoth = (FrameKind)frame[0] is FrameKind.Goodbye or FrameKind.VoterStatus;
        if (voter is not null && (isForBoth || IsOnlyForVoter(frame)))
        {
            voter.OnFrame(peer, frame);
            if (!isForBoth)
                return;
        }

        store.OnFrame(peer, frame);
    }

    private static bool IsOnlyForVoter(ReadOnlySpan<byte> frame) =>
        (FrameKind)frame[0] switch
        {
            FrameKind.Raft or FrameKind.SnapshotChunk or FrameKind.Formation => true,
            FrameKind.Request or FrameKind.WatchOpen or FrameKind.WatchClose => true,
            FrameKind.Response => (ResponseFrame.Read(frame[1..]).Id & RequestFrame.VoterRequestBit) != 0,
            _ => false,
        };
}
