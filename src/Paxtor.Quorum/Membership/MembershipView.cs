using Paxtor.Foundation.Wire;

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
        writer.UInt64(1, Index);
        writer.Bytes(2, List.ToBytes());
        foreach (MemberState state in States)
        {
            int mark = writer.BeginMessage(3);
            writer.Bool(1, state.IsHeard);
            writer.UInt64(2, (ulong)state.Silence.TotalMilliseconds);
            writer.UInt64(3, state.MatchIndex);
            writer.EndMessage(mark);
        }

        foreach (QuorumMember node in Willing)
        {
            int mark = writer.BeginMessage(4);
            node.Write(writer);
            writer.EndMessage(mark);
        }

        writer.Bool(5, IsReached);
        writer.String(6, WaitsFor);
        writer.UInt64(7, (ulong)Spare);
        writer.UInt64(8, Leader);
    }

    /// <summary>Reads a view.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static MembershipView Read(ReadOnlySpan<byte> message)
    {
        ulong index = 0,
            leader = 0;
        QuorumMembers? list = null;
        List<MemberState> states = [];
        List<QuorumMember> willing = [];
        bool isReached = false;
        string waitsFor = "";
        int spare = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    index = reader.UInt64();
                    break;
                case 2:
                    list = QuorumMembers.Read(reader.Bytes());
                    break;
                case 3:
                    states.Add(ReadState(reader.Bytes()));
                    break;
                case 4:
                    willing.Add(QuorumMember.Read(reader.Bytes()));
                    break;
                case 5:
                    isReached = reader.Bool();
                    break;
                case 6:
                    waitsFor = reader.String();
                    break;
                case 7:
                    spare = reader.Int32();
                    break;
                case 8:
                    leader = reader.UInt64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (list is null || list.Members.Count != states.Count)
            throw new WireFormatException("a membership view is incomplete");
        return new MembershipView
        {
            Index = index,
            List = list,
            States = states,
            Willing = willing,
            IsReached = isReached,
            WaitsFor = waitsFor,
            Spare = spare,
            Leader = leader,
        };
    }

    private static MemberState ReadState(ReadOnlySpan<byte> message)
    {
        bool isHeard = false;
        ulong silence = 0,
            match = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    isHeard = reader.Bool();
                    break;
                case 2:
                    silence = reader.UInt64();
                    break;
                case 3:
                    match = reader.UInt64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new MemberState(isHeard, TimeSpan.FromMilliseconds(Math.Min(silence, long.MaxValue / 20_000)), match);
    }
}

/// <summary>The state of a member, as the leader knows it.</summary>
/// <param name="IsHeard">Whether the leader heard it within the last election time-out.</param>
/// <param name="Silence">The time since the leader last heard it. A new leader counts from its election.</param>
/// <param name="MatchIndex">The last entry that is known to be on its disk.</param>
internal readonly record struct MemberState(bool IsHeard, TimeSpan Silence, ulong MatchIndex);
