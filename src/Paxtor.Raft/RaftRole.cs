namespace Paxtor.Raft;

/// <summary>The role of a node. A learner is a follower that never campaigns.</summary>
internal enum RaftRole
{
    /// <summary>The node follows a leader, or waits for one.</summary>
    Follower,

    /// <summary>The node asks whether it could win an election. No term changes (Raft thesis, section 9.6).</summary>
    PreCandidate,

    /// <summary>The node has incremented its term and is requesting votes.</summary>
    Candidate,

    /// <summary>The node is the leader of its term.</summary>
    Leader,
}
