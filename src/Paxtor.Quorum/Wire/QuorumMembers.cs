using Paxtor.Foundation.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// The members of the quorum, and the voters that an operator wants. It is the data of a configuration entry in the
/// log. The first configuration of a cluster has no data; then the members are its founders.
/// </summary>
internal sealed record QuorumMembers
{
    /// <summary>The newest level of the protocol between voters that this program knows.</summary>
    public const int NewestLevel = 1;

    /// <summary>
    /// The level that all members know. They write and send nothing of a later one. Level 1 has changes of members.
    /// </summary>
    public int Level { get; init; }

    /// <summary>All members, in the order in which they joined.</summary>
    public required IReadOnlyList<QuorumMember> Members { get; init; }

    /// <summary>The names of the nodes that shall vote. Empty if no operator has named any.</summary>
    public IReadOnlyList<string> Goal { get; init; } = [];

    /// <summary>Whether a majority of the next voters is enough for a step towards the goal.</summary>
    public bool IsForced { get; init; }

    /// <summary>
    /// The time after which the empty directory that came back under the name of a silent voter takes its place; zero
    /// if an operator must ask for it.
    /// </summary>
    public TimeSpan ReadmitAfter { get; init; }

    /// <summary>
    /// The time after which any willing node takes the place of a silent voter; zero if an operator must ask for it.
    /// </summary>
    public TimeSpan ReplaceAfter { get; init; }

    /// <summary>Whether the members are the voters that an operator wants, and none of them leaves.</summary>
    public bool IsAtGoal =>
        Members.All(static m => m is { IsVoter: true, IsLeaving: false })
        && (Goal.Count == 0 || Members.Select(static m => m.Name).ToHashSet().SetEquals(Goal));

    /// <summary>Reads the configuration of the core in the data of an entry.</summary>
    /// <exception cref="WireFormatException">The data is malformed.</exception>
    public static RaftConfiguration ReadConfiguration(ReadOnlyMemory<byte> data)
    {
        QuorumMembers members = Read(data.Span);
        try
        {
            return new RaftConfiguration(
                members.Members.Where(static m => m.IsVoter).Select(static m => m.Id),
                members.Members.Where(static m => !m.IsVoter).Select(static m => m.Id),
                data
            );
        }
        catch (ArgumentException e)
        {
            throw new WireFormatException("a membership list is invalid", e);
        }
    }

    /// <summary>
    /// Returns the member that a name means: not one that leaves, because another node may have its name already.
    /// </summary>
    public QuorumMember? Find(string name) =>
        Members.FirstOrDefault(m => !m.IsLeaving && string.Equals(m.Name, name, StringComparison.Ordinal));

    /// <summary>Returns the member with an id, or null.</summary>
    /// <remarks>A follower calls it in each turn of its loop, so it allocates nothing.</remarks>
    public QuorumMember? Find(ulong id)
    {
        for (int i = 0; i < Members.Count; i++)
        {
            if (Members[i].Id == id)
                return Members[i];
        }

        return null;
    }

    /// <summary>Returns a copy in which a member is replaced.</summary>
    public QuorumMembers With(QuorumMember changed) =>
        this with
        {
            Members = [.. Members.Select(m => m.Id == changed.Id ? changed : m)],
        };

    /// <summary>Writes the data of a configuration entry.</summary>
    public byte[] ToBytes()
    {
        ProtoWriter writer = new(256);
        new MembersProto((ulong)Level).Write(writer);
        foreach (string name in Goal)
            writer.String(MembersProto.GoalField, name);
        new MembersProto
        {
            Forced = IsForced,
            ReadmitAfterS = (ulong)ReadmitAfter.TotalSeconds,
            ReplaceAfterS = (ulong)ReplaceAfter.TotalSeconds,
        }.Write(writer);
        foreach (QuorumMember member in Members)
            member.Write(writer, MembersProto.MembersField);
        return writer.Written.ToArray();
    }

    /// <summary>Reads the data of a configuration entry.</summary>
    /// <exception cref="WireFormatException">The data is malformed.</exception>
    public static QuorumMembers Read(ReadOnlySpan<byte> data)
    {
        MembersProto list = MembersProto.Read(data);
        if (list.Level > int.MaxValue || list.ReadmitAfterS > int.MaxValue || list.ReplaceAfterS > int.MaxValue)
            throw new WireFormatException("a membership list is out of range");
        return new QuorumMembers
        {
            Level = (int)list.Level,
            Goal = list.Goal.Strings(),
            IsForced = list.Forced,
            ReadmitAfter = TimeSpan.FromSeconds(list.ReadmitAfterS),
            ReplaceAfter = TimeSpan.FromSeconds(list.ReplaceAfterS),
            Members = list.Members.Select(QuorumMember.Read),
        };
    }
}

/// <summary>A member of the quorum. It votes, or it is a learner, which gets the log and counts for nothing.</summary>
/// <param name="Id">
/// Its Raft id. It belongs to the data directory, not to the name: a node with a new directory is a new member.
/// </param>
/// <param name="Name">The name of its node.</param>
/// <param name="Endpoint">The last known address of its node.</param>
internal sealed record QuorumMember(ulong Id, string Name, string Endpoint)
{
    /// <summary>Its public key, by which it proves its id. Empty for a founder that has not shown one yet.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; init; }

    /// <summary>The failure zone of its node; empty if it has none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Whether it votes.</summary>
    public bool IsVoter { get; init; }

    /// <summary>Whether another node takes its place.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Writes it as a field of another message.</summary>
    public void Write(ProtoWriter writer, int field) =>
        new MemberProto(Id, Name, Endpoint, PublicKey.Span, Zone, IsVoter, IsLeaving).Write(writer, field);

    /// <summary>Reads the fields.</summary>
    /// <exception cref="WireFormatException">They are malformed.</exception>
    public static QuorumMember Read(ReadOnlySpan<byte> message)
    {
        MemberProto member = MemberProto.Read(message);
        return new QuorumMember(member.Id, member.Name, member.Endpoint)
        {
            PublicKey = member.PublicKey.ToArray(),
            Zone = member.Zone,
            IsVoter = member.Votes,
            IsLeaving = member.Leaves,
        };
    }
}
