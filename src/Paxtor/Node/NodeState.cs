using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>The state of the node in the cluster, as the loop has last published it for other threads.</summary>
internal sealed record NodeState(string Role, string Leader, bool HasQuorum, long Revision, string Problem)
{
    /// <summary>See <see cref="Quorum.Client.QuorumStore.MeetsOnlyAnotherCluster"/>.</summary>
    public bool MeetsOnlyAnotherCluster { get; init; }

    /// <summary>See <see cref="Quorum.Client.QuorumStore.IsSplit"/>.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Whether a store that the node has used has an <see cref="IStorePresence.Absence"/>.</summary>
    public bool HasLostStore { get; init; }

    /// <summary>The status of this node's voter. Null when the node does not vote.</summary>
    public PaxtorVoterStatus? Voter { get; init; }

    /// <summary>See <see cref="QuorumVoter.SpareVoters"/>. Null when this node does not lead.</summary>
    public int? SpareVoters { get; init; }

    /// <summary>See <see cref="QuorumVoter.DownVoters"/>.</summary>
    public int? DownVoters { get; init; }
}

/// <summary>The values of <see cref="PaxtorNodeStatus.Role"/>.</summary>
internal static class VoterRoleNames
{
    public const string Client = "client";
    public const string Starting = "starting";
    public const string Learner = "learner";

    /// <summary>The role of a member of etcd that denies its status to this user.</summary>
    public const string Unknown = "unknown";

    public static string Of(LocalVoterStatus? status) => status is null ? Client : Of(status.Role);

    public static string Of(VoterStatusFrame status) => status.IsLearner ? Learner : Of(status.Role);

    public static string Of(VoterRole role) =>
        role switch
        {
            VoterRole.Leader => "leader",
            VoterRole.Candidate => "candidate",
            VoterRole.Follower => "follower",
            _ => "forming",
        };
}
