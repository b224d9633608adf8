namespace Paxtor;

/// <summary>The latest status that a node has received from a voter or etcd member.</summary>
/// <remarks>
/// etcd members do not report their log range, snapshot or number of sessions, so those properties are 0.
/// </remarks>
public sealed record PaxtorVoterStatus
{
    /// <summary>The name of the voter.</summary>
    public required string Name { get; init; }

    /// <summary>The endpoint of the voter.</summary>
    public required string Endpoint { get; init; }

    /// <summary>
    /// Whether this node is connected to the voter and has received its status. If not, the properties that it reports
    /// are empty.
    /// </summary>
    public required bool IsReached { get; init; }

    /// <summary>
    /// The voter's role: <c>leader</c>, <c>follower</c>, <c>candidate</c>, <c>forming</c> until its cluster is
    /// bootstrapped, or <c>learner</c> while it catches up after the loss of its data, and does not vote.
    /// </summary>
    /// <remarks>
    /// The role is <c>unknown</c> if etcd denies this user a member's status, as 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11
    /// do for all but root. The leader is then null, and the indexes are 0.
    /// </remarks>
    public required string Role { get; init; }

    /// <summary>The leader that the voter knows, or null.</summary>
    public string? Leader { get; init; }

    /// <summary>
    /// Whether the voter has heard from a majority (as the leader) or from the leader (as a follower) within an
    /// election timeout. False if it belongs to a cluster that this node does not use.
    /// </summary>
    public bool HasQuorum { get; init; }

    /// <summary>The Raft term of the voter.</summary>
    public long Term { get; init; }

    /// <summary>The revision of the voter's store.</summary>
    public long Revision { get; init; }

    /// <summary>The last log entry that the voter knows to be committed.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The last log entry that the voter has applied.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>The first entry in the voter's log.</summary>
    public long FirstIndex { get; init; }

    /// <summary>The last entry in the voter's log.</summary>
    public long LastIndex { get; init; }

    /// <summary>The last entry in the voter's newest snapshot. 0 without a snapshot.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>The number of sessions in the store. Each running node has one, except viewers.</summary>
    public int Sessions { get; init; }

    /// <summary>
    /// The id of the cluster, 32 hexadecimal digits; with etcd, up to 16. Null until the cluster is bootstrapped.
    /// </summary>
    public string? ClusterId { get; init; }

    /// <summary>When the voter's certificate expires. Null when the nodes use a secret.</summary>
    public DateTimeOffset? CertificateExpires { get; init; }

    /// <summary>Why the voter cannot work with the others, or null.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether it counts towards a quorum now.</summary>
    internal bool IsHealthy => IsReached && HasQuorum && Role != Node.VoterRoleNames.Learner;
}
