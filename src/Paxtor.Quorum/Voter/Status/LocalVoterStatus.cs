using Paxtor.Foundation.Loop;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>The status of this node's voter.</summary>
internal sealed record LocalVoterStatus
{
    /// <summary>The voter's role.</summary>
    public VoterRole Role { get; init; }

    /// <summary>The id of the cluster; 0 until the cluster is formed.</summary>
    public Id128 ClusterId { get; init; }

    /// <summary>The name of the leader; empty if it is not known.</summary>
    public string Leader { get; init; } = "";

    /// <summary>The voter's term.</summary>
    public ulong Term { get; init; }

    /// <summary>Whether, within an election time-out, a leader has heard a quorum, or a follower its leader.</summary>
    public bool HasQuorum { get; init; }

    /// <summary>See <see cref="VoterStatusFrame.IsLogNearlyFull"/>.</summary>
    public bool IsLogNearlyFull { get; init; }

    /// <summary>See <see cref="VoterStatusFrame.IsSplit"/>.</summary>
    public bool IsSplit { get; init; }

    /// <summary>
    /// A sentence that says why this voter cannot work with the others, such as a lost disk or another list of voters.
    /// Empty if it can.
    /// </summary>
    public string Problem { get; init; } = "";
}

/// <summary>The events of a <see cref="QuorumVoter"/>, for the code that runs it. Called on the loop.</summary>
[OnLoop]
internal interface IQuorumVoterEvents
{
    /// <summary>
    /// The voter has stopped, because its disk failed or an invariant does not hold. Called once. The node must end.
    /// Acknowledged changes are safe.
    /// </summary>
    void OnFatal(Exception error);

    /// <summary>The cluster has removed this voter. The node goes on as a client.</summary>
    void OnRemoved();

    /// <summary>The status has changed. Called at most once in a turn of the loop.</summary>
    void OnStatusChanged(LocalVoterStatus status);
}
