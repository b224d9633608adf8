using Paxtor.Foundation.Wire;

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
        writer.UInt64(1, SeenIndex);
        writer.Bool(2, Voters is not null);
        foreach (string name in Voters ?? [])
            writer.String(3, name);
        writer.String(4, Replaced);
        writer.String(5, Replacement);
        writer.Bool(6, IsForced);
        if (ReadmitAfter is { } readmit)
            writer.UInt64(7, (ulong)readmit.TotalSeconds + 1);
        if (ReplaceAfter is { } replace)
            writer.UInt64(8, (ulong)replace.TotalSeconds + 1);
        writer.UInt64(9, Signer);
        if (signed)
            writer.Bytes(10, Signature.Span);
        return writer.Written.ToArray();
    }

    /// <summary>Reads a command.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static MembershipCommand Read(ReadOnlySpan<byte> message)
    {
        ulong seen = 0,
            readmit = 0,
            replace = 0,
            signer = 0;
        bool hasVoters = false,
            isForced = false;
        List<string> voters = [];
        string replaced = "",
            replacement = "";
        byte[] signature = [];
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    seen = reader.UInt64();
                    break;
                case 2:
                    hasVoters = reader.Bool();
                    break;
                case 3:
                    voters.Add(reader.String());
                    break;
                case 4:
                    replaced = reader.String();
                    break;
                case 5:
                    replacement = reader.String();
                    break;
                case 6:
                    isForced = reader.Bool();
                    break;
                case 7:
                    readmit = reader.UInt64();
                    break;
                case 8:
                    replace = reader.UInt64();
                    break;
                case 9:
                    signer = reader.UInt64();
                    break;
                case 10:
                    signature = reader.Bytes().ToArray();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (readmit > int.MaxValue || replace > int.MaxValue || voters.Count > Paxtor.Raft.RaftConfiguration.MaxMembers)
            throw new WireFormatException("a membership command is out of range");
        return new MembershipCommand
        {
            SeenIndex = seen,
            Voters = hasVoters ? voters : null,
            Replaced = replaced,
            Replacement = replacement,
            IsForced = isForced,
            ReadmitAfter = readmit == 0 ? null : TimeSpan.FromSeconds(readmit - 1),
            ReplaceAfter = replace == 0 ? null : TimeSpan.FromSeconds(replace - 1),
            Signer = signer,
            Signature = signature,
        };
    }
}
