using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>The identity of a voter, in the file <c>meta</c> of its data directory.</summary>
internal sealed record StoredIdentity
{
    /// <summary>The name of the node.</summary>
    public required string NodeName { get; init; }

    /// <summary>The Raft id of the node; 0 as long as it is neither a founder nor a member.</summary>
    public required ulong NodeId { get; init; }

    /// <summary>The founders of the cluster, as configured.</summary>
    public required IReadOnlyList<StoredVoter> Voters { get; init; }

    /// <summary>The id of the cluster; 0 while the state is <see cref="FormationState.Empty"/>.</summary>
    public Id128 ClusterId { get; init; }

    /// <summary>The state of the cluster's formation.</summary>
    public FormationState State { get; init; }

    /// <summary>
    /// The list of members with which this node joined a cluster that existed already; empty for a founder.
    /// </summary>
    public ReadOnlyMemory<byte> Joined { get; init; }

    /// <summary>The entry as of which <see cref="Joined"/> was the list. The list may have been older.</summary>
    public ulong JoinedIndex { get; init; }

    /// <summary>The term of that entry.</summary>
    public ulong JoinedTerm { get; init; }

    /// <summary>
    /// Whether the log or a snapshot may have a list of members. An older program would pass over it and count wrongly.
    /// So it must not open the directory.
    /// </summary>
    /// <remarks>
    /// Set by a change of the voters or of their policy, by a restore and by a recovery. From then on the directory
    /// cannot be downgraded to a release without member lists.
    /// </remarks>
    public bool HasLists { get; init; }

    /// <summary>
    /// Whether the cluster has removed this member. At the next start its files are moved aside, and the directory is
    /// like a new one.
    /// </summary>
    public bool IsRemoved { get; init; }

    /// <summary>
    /// Whether the directory belonged to a member that was removed, or has heard of a cluster that works. Then it never
    /// founds a cluster. Otherwise the founders could found a second one, after all voters have moved to other nodes.
    /// </summary>
    public bool OnlyJoins { get; init; }

    /// <summary>Returns the members in a configuration of the core; the founders if it has no data.</summary>
    /// <exception cref="WireFormatException">The data of the configuration is malformed.</exception>
    public QuorumMembers MembersIn(RaftConfiguration configuration)
    {
        if (!configuration.Data.IsEmpty)
            return QuorumMembers.Read(configuration.Data.Span);
        return new QuorumMembers
        {
            Members = [.. Voters.Select(static v => new QuorumMember(v.Id, v.Name, v.EndPoint) { IsVoter = true })],
        };
    }
}

/// <summary>A voter that was configured when the directory was created.</summary>
/// <param name="Name">The name of the node.</param>
/// <param name="Id">The Raft id of the node, not 0.</param>
/// <param name="EndPoint">The address of the node. It may change later.</param>
internal sealed record StoredVoter(string Name, ulong Id, string EndPoint)
{
    /// <summary>
    /// The public key that the voter has shown while the cluster was formed. This node believes no other key, unless
    /// the list of members has one. Empty if the voter has not shown any.
    /// </summary>
    public ReadOnlyMemory<byte> PublicKey { get; init; }
}
