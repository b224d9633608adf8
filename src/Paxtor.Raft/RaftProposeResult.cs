namespace Paxtor.Raft;

/// <summary>The result of a proposal. A rejected proposal is never in the log.</summary>
internal enum RaftProposeResult
{
    /// <summary>
    /// The entry was appended to the leader's log. If it commits, it appears in <see cref="RaftOutput.Committed"/>.
    /// </summary>
    Accepted,

    /// <summary>This node is not the leader.</summary>
    NotLeader,

    /// <summary>Leadership is being transferred.</summary>
    Transferring,

    /// <summary>There is too much uncommitted data; see <see cref="RaftOptions.MaxUncommittedBytes"/>.</summary>
    TooMuchUncommitted,

    /// <summary>
    /// The configuration cannot change yet: the last change is not committed, or no entry of the leader's term is.
    /// </summary>
    ConfigurationPending,
}
