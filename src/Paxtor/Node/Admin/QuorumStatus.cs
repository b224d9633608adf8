using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Wire;

namespace Paxtor;

/// <summary>The current members and target voters of the embedded quorum, as reported by the leader.</summary>
public sealed record QuorumStatus
{
    /// <summary>The voters and the learners, in the order in which they joined.</summary>
    public required IReadOnlyList<QuorumMemberStatus> Members { get; init; }

    /// <summary>
    /// The connected nodes with an empty data directory, which <see cref="PaxtorQuorum.SetVotersAsync"/> and
    /// <see cref="PaxtorQuorum.ReplaceAsync"/> can promote to voters.
    /// </summary>
    public required IReadOnlyList<QuorumMemberStatus> Willing { get; init; }

    /// <summary>The names of the target voters.</summary>
    public required IReadOnlyList<string> Goal { get; init; }

    /// <summary>Whether the current voters match <see cref="Goal"/>.</summary>
    public required bool IsReached { get; init; }

    /// <summary>What the next step of the change is waiting for, or null.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>The number of additional voters that can fail without losing the quorum.</summary>
    public required int Spare { get; init; }

    /// <summary>The policy for replacing unresponsive voters automatically.</summary>
    public required QuorumPolicy Policy { get; init; }

    internal static QuorumStatus Of(MembershipView view) =>
        new()
        {
            Members = [.. view.List.Members.Select((m, i) => QuorumMemberStatus.Of(m, view.States[i], view.Leader))],
            Willing =
            [
                .. view.Willing.Select(static n => QuorumMemberStatus.Of(n, new MemberState(true, default, 0), 0)),
            ],
            Goal = view.Goal,
            IsReached = view.IsReached,
            WaitsFor = view.WaitsFor.Length > 0 ? view.WaitsFor : null,
            Spare = view.Spare,
            Policy = new QuorumPolicy(Given(view.List.ReadmitAfter), Given(view.List.ReplaceAfter)),
        };

    private static TimeSpan? Given(TimeSpan time) => time > TimeSpan.Zero ? time : null;
}

/// <summary>A member of the quorum, or a node that can become one.</summary>
public sealed record QuorumMemberStatus
{
    /// <summary>The name of the node.</summary>
    public required string Name { get; init; }

    /// <summary>The endpoint at which other nodes reach this node.</summary>
    public required string Endpoint { get; init; }

    /// <summary>
    /// The id of its data directory, 16 hexadecimal digits. A node with a new directory is a new member.
    /// </summary>
    public required string Id { get; init; }

    /// <summary>The failure zone of the node, or null.</summary>
    public string? Zone { get; init; }

    /// <summary>
    /// Whether the node is a voter. A learner replicates the store, but does not count towards a quorum.
    /// </summary>
    public required bool IsVoter { get; init; }

    /// <summary>Whether the node is the Raft leader.</summary>
    public required bool IsLeader { get; init; }

    /// <summary>Whether the node is being replaced.</summary>
    public required bool IsLeaving { get; init; }

    /// <summary>Whether the leader has heard from the node within the last election timeout.</summary>
    public required bool IsHeard { get; init; }

    /// <summary>The time since the leader last heard from the node. A new leader counts from its election.</summary>
    public required TimeSpan Silence { get; init; }

    internal static QuorumMemberStatus Of(QuorumMember member, MemberState state, ulong leader) =>
        new()
        {
            Name = member.Name,
            Endpoint = member.Endpoint,
            Id = member.Id.ToString("x16", null),
            Zone = member.Zone.Length > 0 ? member.Zone : null,
            IsVoter = member.IsVoter,
            IsLeader = member.Id == leader,
            IsLeaving = member.IsLeaving,
            IsHeard = state.IsHeard,
            Silence = state.Silence,
        };
}

/// <summary>Specifies when unresponsive voters are replaced automatically. By default, they never are.</summary>
/// <param name="ReadmitAfter">
/// How long a voter must be unresponsive before a node with its name and an empty data directory replaces it; null for
/// never.
/// </param>
/// <param name="ReplaceAfter">
/// How long a voter must be unresponsive before any eligible node in the same failure zone replaces it; null for never.
/// </param>
/// <remarks>
/// Choose delays longer than any restart: a long restart looks like a lost machine, and each replacement copies the
/// whole store.
/// </remarks>
public sealed record QuorumPolicy(TimeSpan? ReadmitAfter = null, TimeSpan? ReplaceAfter = null);
