namespace Paxtor.Raft;

/// <summary>The replication state of a follower.</summary>
internal enum RaftPeerState
{
    /// <summary>The leader does not know where the logs match. It sends one append at a time.</summary>
    Probe,

    /// <summary>The logs match. The leader pipelines appends, up to the in-flight limits.</summary>
    Replicate,

    /// <summary>The follower needs entries that the leader no longer has. It receives a snapshot.</summary>
    Snapshot,
}

/// <summary>The replication progress of a follower, as its leader knows it.</summary>
/// <param name="Id">The id of the follower.</param>
/// <param name="State">The replication state.</param>
/// <param name="Match">The last index known to be durable there. Always below <paramref name="Next"/>.</param>
/// <param name="Next">The next index to send.</param>
/// <param name="InflightMessages">The number of unacknowledged appends.</param>
/// <param name="InflightBytes">The size of their data in bytes.</param>
/// <param name="Active">Whether the leader has heard from it within the last election timeout.</param>
/// <param name="IsLearner">Whether it is a learner.</param>
internal readonly record struct RaftPeerProgress(
    ulong Id,
    RaftPeerState State,
    ulong Match,
    ulong Next,
    int InflightMessages,
    long InflightBytes,
    bool Active,
    bool IsLearner
);
