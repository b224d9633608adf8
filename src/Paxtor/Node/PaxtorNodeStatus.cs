namespace Paxtor;

/// <summary>A snapshot of a node's role, quorum and session.</summary>
/// <param name="Name">The name of the node.</param>
/// <param name="Role">
/// <c>leader</c>, <c>follower</c> or <c>candidate</c> for a voter, <c>forming</c> for a voter whose cluster is not
/// bootstrapped yet, <c>client</c> for a node that does not vote, or <c>starting</c> for a node that has not started
/// yet.
/// </param>
/// <param name="Leader">The name of the leader that this node knows, or null.</param>
/// <param name="HasQuorum">Whether this node reaches a quorum.</param>
/// <param name="SessionValid">Whether the node has a session. Without one it owns nothing.</param>
/// <param name="SessionId">The lease id of the session, 16 hexadecimal digits, or null.</param>
/// <param name="Revision">The last revision of the store that this node knows.</param>
/// <param name="Problem">
/// Why the node has failed, cannot work with the other voters or cannot use the cluster; null if there is no problem.
/// </param>
public sealed record PaxtorNodeStatus(
    string Name,
    string Role,
    string? Leader,
    bool HasQuorum,
    bool SessionValid,
    string? SessionId,
    long Revision,
    string? Problem
);
