using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Transport;

namespace Paxtor.Quorum.Voter;

// The frames of peers. A malformed frame only closes the connection of its peer.
internal sealed partial class QuorumVoter
{
    private void OnFrameGuarded(PeerConnection from, ReadOnlySpan<byte> frame)
    {
        try
        {
            OnFrame(from, frame);
        }
        catch (WireFormatException)
        {
            throw; // the network drops the connection
        }
#pragma warning disable CA1031 // Reported to the owner. This voter stops.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fail(e);
        }
    }

    private void OnFrame(PeerConnection from, ReadOnlySpan<byte> frame)
    {
        if (frame.IsEmpty)
            throw new WireFormatException("a frame is empty");
        ReadOnlySpan<byte> message = frame[1..];
        switch ((FrameKind)frame[0])
        {
            case FrameKind.Raft:
                OnRaft(from, message);
                break;
            case FrameKind.SnapshotChunk:
                OnSnapshotChunk(from, message);
                break;
            case FrameKind.Formation:
                OnFormation(from, FormationFrame.Read(message));
                break;
            case FrameKind.Request:
                router.OnRequest(from, RequestFrame.Read(message));
                break;
            case FrameKind.Response:
                router.OnResponse(from, ResponseFrame.Read(message));
                break;
            case FrameKind.WatchOpen:
                watches.Open(from, WatchOpenFrame.Read(message));
                break;
            case FrameKind.WatchClose:
                WatchServer.Close(from, WatchCloseFrame.Read(message));
                break;
            case FrameKind.Goodbye:
                OnGoodbye(from, GoodbyeFrame.Read(message));
                break;
            case FrameKind.VoterStatus:
                OnVoterStatus(from, message);
                break;
            default:
                break; // for the client in this node, or of a later version
        }
    }

    private void OnRaft(PeerConnection from, ReadOnlySpan<byte> bytes)
    {
        RaftMessage message = RaftCodec.Read(bytes);
        if (driver is null || !from.IsBound)
            return;
        if (message.From != from.VoterId || message.To != driver.Raft.Id)
            return; // it is for or from a data directory that the node had before
        driver.Step(from, message);
    }

    private void OnVoterStatus(PeerConnection from, ReadOnlySpan<byte> message)
    {
        if (from.Access.Role != AccessRole.Operator)
            return;

        // Also to voters that this node does not know: an empty directory offers itself to them, and a member that was
        // away while all others were replaced hears it from them.
        VoterStatusFrame frame = VoterStatusFrame.Read(message);
        formation.OnStatus(frame);
        guard.OnStatus(from.Name, frame);
        formation.Introduce(from);

        if (from.VoterId == 0)
            return;
        from.Term = frame.Term;
        bool isNearlyFull = frame.IsLogNearlyFull;
        if (from.IsLogNearlyFull == isNearlyFull)
            return;
        from.IsLogNearlyFull = isNearlyFull;
        driver?.CheckLogs();
    }

    private void OnSnapshotChunk(PeerConnection from, ReadOnlySpan<byte> bytes)
    {
        SnapshotChunkFrame frame = SnapshotChunkFrame.Read(bytes);
        if (driver is null || !from.IsBound)
            return;
        if (frame.Answer == SnapshotAnswer.None)
            driver.SnapshotsIn.OnPart(from, frame);
        else
            driver.SnapshotsOut.OnAnswer(from, frame);
    }

    private void OnFormation(PeerConnection from, FormationFrame frame)
    {
        if (from.Access.Role != AccessRole.Operator)
            throw new WireFormatException($"a node with the credential of a {from.Access} acts as a voter");
        bool wasBound = from.IsBound;
        formation.OnFrame(from, frame);
        if (!frame.IsRemoved)
            TellIfRemoved(from);
        if (driver is not null && from.IsBound != wasBound)
            driver.RouteChanged = true;
    }

    private void OnGoodbye(PeerConnection from, GoodbyeFrame frame)
    {
        if (!from.IsBound || driver is null)
            return;
        VoterLogMessages.PeerLeaves(logger, from.Name, frame.Reason);
        driver.Raft.PeerUnreachable(from.VoterId);
        LeaderLost(from, driver.Raft);
    }
}
