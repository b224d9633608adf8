using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Decides when the core's time stands still, because voters that it needs are connected but silent. That lengthens the
/// election timeout by <see cref="QuorumVoterOptions.StallAllowance"/> for a stall only. The first election, and one
/// after a broken connection, take no longer.
/// </summary>
internal sealed class StalledVoters(RaftNode raft, PeerConnections connections, QuorumVoterOptions options)
{
    /// <summary>The silence, in heartbeats, that counts as a stall. Less than the calm election timeout.</summary>
    private const int Silence = 2;

    private readonly Dictionary<ulong, (long Heartbeat, int Epoch)> heard = [];

    /// <summary>The heartbeats that the core has seen. So a leader waits only for voters that owe a response.</summary>
    private long heartbeat;
    private TimeSpan waited;

    public void Hear(PeerConnection from, RaftMessageType type)
    {
        // A voter that campaigns neither leads nor follows, so there is nothing to wait for.
        if (type == RaftMessageType.PreVote)
            heard.Remove(from.VoterId);
        else
            heard[from.VoterId] = (heartbeat, from.Epoch);
    }

    /// <summary>Ends a heartbeat interval. Returns whether to keep its ticks from the core.</summary>
    public bool SkipHeartbeat()
    {
        bool isStalled = raft.Role == RaftRole.Leader ? IsQuorumStalled() : SilenceOf(raft.Leader) >= Silence;
        waited = isStalled ? waited + options.HeartbeatInterval : TimeSpan.Zero;
        if (isStalled && waited <= options.StallAllowance)
            return true;
        heartbeat++;
        return false;
    }

    private bool IsQuorumStalled()
    {
        (int connected, int responsive) = (0, 0);
        foreach (ulong id in raft.Configuration.Voters)
        {
            long? silence = id == raft.Id ? 0 : SilenceOf(id);
            connected += silence is null ? 0 : 1;
            responsive += silence < Silence ? 1 : 0;
        }

        return responsive < raft.Configuration.QuorumSize && connected >= raft.Configuration.QuorumSize;
    }

    /// <summary>Returns the heartbeats since a voter was heard; null if not on its present connection.</summary>
    private long? SilenceOf(ulong id) =>
        heard.TryGetValue(id, out var last) && connections.Voter(id)?.Epoch == last.Epoch
            ? heartbeat - last.Heartbeat
            : null;
}
