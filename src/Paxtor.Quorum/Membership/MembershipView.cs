using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Membership;

/// <summary>
/// What the leader knows of the members: the answer to a <see cref="Wire.RequestOperation.Members"/> and to a
/// <see cref="Wire.RequestOperation.ChangeMembers"/>.
/// </summary>
internal sealed record MembershipView
{
    /// <summary>The entry with the list, for the next command.</summary>
    public ulong Index { get; init; }

    /// <summary>The list.</summary>
    public required QuorumMembers List { get; init; }

    /// <summary>The names of the nodes that shall vote. Those are the voters if no operator has named any.</summary>
    public IReadOnlyList<string> Goal =>
        List.Goal.Count > 0 ? List.Goal : [.. List.Members.Where(static m => m.IsVoter).Select(static m => m.Name)];

    /// <summary>The state of each member, in the order of the list.</summary>
    public required IReadOnlyList<MemberState> States { get; init; }

    /// <summary>The nodes that have an empty data directory and can become members.</summary>
    public IReadOnlyList<QuorumMember> Willing { get; init; } = [];

    /// <summary>Whether the voters are those of the goal.</summary>
    public bool IsReached { get; init; }

    /// <summary>A sentence that says what the next step waits for; empty if it waits for nothing.</summary>
    public string WaitsFor { get; init; } = "";

    /// <summary>The number of voters that may still fail without a loss of the quorum.</summary>
    public int Spare { get; init; }

    /// <summary>The id of the leader, which gives this view.</summary>
    public ulong Leader { get; init; }

    /// <summary>Writes the view.</summary>
    public void Write(ProtoWriter writer)
    {
        new MembershipViewProto(Index, List.ToBytes()).Write(writer);
        foreach (MemberState state in States)
        {
            MemberStateProto sent = new(state.IsHeard, (ulong)state.Silence.TotalMilliseconds, state.MatchIndex);
            sent.Write(writer, MembershipViewProto.StatesField);
        }

        foreach (QuorumMember node in Willing)
            node.Write(writer, MembershipViewProto.WillingField);
        new MembershipViewProto(reached: IsReached, waitsFor: WaitsFor, spare: Spare, leader: Leader).Write(writer);
    }

    /// <summary>Reads a view.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static MembershipView Read(ReadOnlySpan<byte> message)
    {
        MembershipViewProto view = MembershipViewProto.Read(message);
        QuorumMembers list = QuorumMembers.Read(view.List);
        if (!view.HasList || list.Members.Count != view.States.Count)
            throw new WireFormatException("a membership view is incomplete");
        return new MembershipView
        {
            Index = view.Index,
            List = list,
            States = view.States.Select(ReadState),
            Willing = view.Willing.Select(QuorumMember.Read),
            IsReached = view.Reached,
            WaitsFor = view.WaitsFor,
            Spare = view.Spare,
            Leader = view.Leader,
        };
    }

    private static MemberState ReadState(ReadOnlySpan<byte> message)
    {
        MemberStateProto state = MemberStateProto.Read(message);
        TimeSpan silence = TimeSpan.FromMilliseconds(Math.Min(state.SilenceMs, long.MaxValue / 20_000));
        return new MemberState(state.Heard, silence, state.MatchIndex);
    }
}

/// <summary>The state of a member, as the leader knows it.</summary>
/// <param name="IsHeard">Whether the leader heard it within the last election time-out.</param>
/// <param name="Silence">The time since the leader last heard it. A new leader counts from its election.</param>
/// <param name="MatchIndex">The last entry that is known to be on its disk.</param>
internal readonly record struct MemberState(bool IsHeard, TimeSpan Silence, ulong MatchIndex);
