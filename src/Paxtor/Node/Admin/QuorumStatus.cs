using Paxtor.Quorum.Membership;

namespace Paxtor;

/// <summary>
/// The members of the embedded quorum, and the voters that an operator wants, as the leader knows them.
/// </summary>
public sealed record QuorumStatus
{
    /// <summary>The voters and the learners, in the order in which they joined.</summary>
    public required IReadOnlyList<QuorumMemberStatus> Members { get; init; }

    /// <summary>
    /// The connected nodes that have an empty data directory. <see cref="PaxtorQuorum.SetVotersAsync"/> and
    /// <see cref="PaxtorQuorum.ReplaceAsync"/> can make voters of them.
    /// </summary>
    public required IReadOnlyList<QuorumMemberStatus> Willing { get; init; }

    /// <summary>The names of the nodes that shall vote.</summary>
    public required IReadOnlyList<string> Goal { get; init; }

    /// <summary>Whether exactly the nodes of <see cref="Goal"/> vote.</summary>
    public required bool IsReached { get; init; }

    /// <summary>What the next step towards the goal waits for. Null if it waits for nothing.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>
    /// How many voters may still fail without a loss of the quorum. A voter that has failed already is counted out.
    /// </summary>
    public required int Spare { get; init; }

    /// <summary>The replacement of silent voters without an operator.</summary>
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

    /// <summary>The address at which other nodes reach it.</summary>
    public required string Endpoint { get; init; }

    /// <summary>
    /// The id of its data directory, 16 hexadecimal digits. A node with a new directory is a new member.
    /// </summary>
    public required string Id { get; init; }

    /// <summary>The failure zone of the node, or null.</summary>
    public string? Zone { get; init; }

    /// <summary>Whether it votes. A learner does not: it gets a copy of the data and counts for nothing.</summary>
    public required bool IsVoter { get; init; }

    /// <summary>Whether it leads.</summary>
    public required bool IsLeader { get; init; }

    /// <summary>Whether another node takes its place.</summary>
    public required bool IsLeaving { get; init; }

    /// <summary>Whether the leader has heard it within the last election time-out.</summary>
    public required bool IsHeard { get; init; }

    /// <summary>The time since the leader last heard it. A new leader counts from its election.</summary>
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

/// <summary>
/// When silent voters are replaced without an operator. Both times are off by default, because a long restart looks
/// like a lost machine, and each replacement costs a whole copy of the data.
/// </summary>
/// <param name="ReadmitAfter">
/// The silence after which the empty data directory that came back under the voter's name takes its place. Null: never.
/// </param>
/// <param name="ReplaceAfter">
/// The silence after which any willing node of the same failure zone takes its place. Null: never.
/// </param>
public sealed record QuorumPolicy(TimeSpan? ReadmitAfter = null, TimeSpan? ReplaceAfter = null);
