using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Membership;

/// <summary>
/// A command of an operator that changes the members of the quorum: the payload of a
/// <see cref="Wire.RequestOperation.ChangeMembers"/>. The leader takes it only from a voter, who proves its key.
/// </summary>
internal sealed record MembershipCommand
{
    /// <summary>
    /// The entry with the list that the operator saw. The command is refused if there is a newer one, so that a late
    /// copy does no harm.
    /// </summary>
    public ulong SeenIndex { get; init; }

    /// <summary>The nodes that shall vote; null to leave the goal as it is.</summary>
    public IReadOnlyList<string>? Voters { get; init; }

    /// <summary>The voter that gives its place to another node; empty if none does.</summary>
    public string Replaced { get; init; } = "";

    /// <summary>
    /// The node that takes the place. Empty for the empty directory that came back under the same name.
    /// </summary>
    public string Replacement { get; init; } = "";

    /// <summary>Whether a majority of the next voters is enough for a step.</summary>
    public bool IsForced { get; init; }

    /// <summary>The new <see cref="QuorumMembers.ReadmitAfter"/>; null to leave it as it is.</summary>
    public TimeSpan? ReadmitAfter { get; init; }

    /// <summary>The new <see cref="QuorumMembers.ReplaceAfter"/>; null to leave it as it is.</summary>
    public TimeSpan? ReplaceAfter { get; init; }

    /// <summary>The id of the voter that commands.</summary>
    public ulong Signer { get; init; }

    /// <summary>The voter's signature over the cluster id and all fields before this one.</summary>
    public ReadOnlyMemory<byte> Signature { get; init; }

    /// <summary>Whether it names other voters. Otherwise it only changes the automatic replacement.</summary>
    public bool ChangesGoal => Voters is not null || Replaced.Length > 0;

    /// <summary>Writes the command, with or without its signature.</summary>
    public byte[] ToBytes(bool signed = true)
    {
        ProtoWriter writer = new(128);
        new MembershipCommandProto(SeenIndex, hasVoters: Voters is not null).Write(writer);
        foreach (string name in Voters ?? [])
            writer.String(MembershipCommandProto.VotersField, name);
        new MembershipCommandProto
        {
            Replaced = Replaced,
            Replacement = Replacement,
            Forced = IsForced,
            ReadmitAfterSPlus1 = ReadmitAfter is { } readmit ? (ulong)readmit.TotalSeconds + 1 : 0,
            ReplaceAfterSPlus1 = ReplaceAfter is { } replace ? (ulong)replace.TotalSeconds + 1 : 0,
            Signer = Signer,
            Signature = signed ? Signature.Span : default,
        }.Write(writer);
        return writer.Written.ToArray();
    }

    /// <summary>Reads a command.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static MembershipCommand Read(ReadOnlySpan<byte> message)
    {
        MembershipCommandProto command = MembershipCommandProto.Read(message);
        (ulong readmit, ulong replace) = (command.ReadmitAfterSPlus1, command.ReplaceAfterSPlus1);
        if (readmit > int.MaxValue || replace > int.MaxValue || command.Voters.Count > RaftConfiguration.MaxMembers)
            throw new WireFormatException("a membership command is out of range");
        string[] voters = command.Voters.Strings();
        return new MembershipCommand
        {
            SeenIndex = command.SeenIndex,
            Voters = command.HasVoters ? voters : null,
            Replaced = command.Replaced,
            Replacement = command.Replacement,
            IsForced = command.Forced,
            ReadmitAfter = readmit == 0 ? null : TimeSpan.FromSeconds(readmit - 1),
            ReplaceAfter = replace == 0 ? null : TimeSpan.FromSeconds(replace - 1),
            Signer = command.Signer,
            Signature = command.Signature.ToArray(),
        };
    }
}
