using System.Globalization;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Storage;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// The identity of a voter. Voters send it first on each connection between them, and again when their state changes.
/// The sender has made its state durable before.
/// </summary>
internal sealed record FormationFrame
{
    /// <summary>The version of the protocol between voters.</summary>
    public const uint CurrentVersion = 1;

    /// <summary>The version of the sender.</summary>
    public uint Version { get; init; } = CurrentVersion;

    /// <summary>The name of the sender.</summary>
    public string Name { get; init; } = "";

    /// <summary>The id of the sender's cluster; 0 if it has none.</summary>
    public Id128 ClusterId { get; init; }

    /// <summary>The state of the sender.</summary>
    public FormationState State { get; init; }

    /// <summary>The voters that the sender has, sorted by name.</summary>
    public IReadOnlyList<FormationVoter> Voters { get; init; } = [];

    /// <summary>The reason why the sender refuses the receiver; empty if it does not.</summary>
    public string Refusal { get; init; } = "";

    /// <summary>
    /// The Raft id under which the sender is a member. 0 if it is none yet, and in a frame of an older version.
    /// </summary>
    public ulong MemberId { get; init; }

    /// <summary>The public key in the sender's data directory. Empty in a frame of an older version.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; init; }

    /// <summary>
    /// The sender's signature, which proves on this connection that it has the key; see
    /// <see cref="Membership.MemberProof"/>. TLS protects the other fields.
    /// </summary>
    public ReadOnlyMemory<byte> Proof { get; init; }

    /// <summary>The address at which other nodes reach the sender; empty if it does not know one.</summary>
    public string Endpoint { get; init; } = "";

    /// <summary>The sender's failure zone; empty if it has none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The newest <see cref="Membership.QuorumMembers.Level"/> that the sender knows.</summary>
    public int Level { get; init; }

    /// <summary>
    /// The committed list of members in which the leader names the receiver, so that it joins. Empty otherwise.
    /// </summary>
    public ReadOnlyMemory<byte> Invitation { get; init; }

    /// <summary>Whether the list of members is without the receiver.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>
    /// In an invitation or a removal: the last entry that the sender has applied. The list is as of that entry.
    /// </summary>
    public ulong AppliedIndex { get; init; }

    /// <summary>The term of that entry.</summary>
    public ulong AppliedTerm { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)FrameKind.Formation]);
        writer.UInt64(1, Version);
        writer.String(2, Name);
        writer.Fixed64(3, ClusterId.High);
        writer.Fixed64(4, ClusterId.Low);
        writer.UInt64(5, (ulong)State);
        foreach (FormationVoter voter in Voters)
        {
            int mark = writer.BeginMessage(6);
            writer.String(1, voter.Name);
            writer.UInt64(2, voter.Id);
            writer.EndMessage(mark);
        }

        writer.String(7, Refusal);
        writer.UInt64(8, MemberId);
        writer.Bytes(9, PublicKey.Span);
        writer.Bytes(10, Proof.Span);
        writer.String(11, Endpoint);
        writer.String(12, Zone);
        writer.UInt64(13, (ulong)Level);
        writer.Bytes(14, Invitation.Span);
        writer.UInt64(15, AppliedIndex);
        writer.UInt64(16, AppliedTerm);
        writer.Bool(17, IsRemoved);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static FormationFrame Read(ReadOnlySpan<byte> message)
    {
        ulong high = 0,
            low = 0,
            version = 0;
        int stage = 0;
        string name = "",
            refusal = "",
            endpoint = "",
            zone = "";
        ulong member = 0,
            appliedIndex = 0,
            appliedTerm = 0;
        bool isRemoved = false;
        int level = 0;
        byte[] key = [],
            proof = [],
            invitation = [];
        List<FormationVoter> voters = [];
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    version = reader.UInt64();
                    break;
                case 2:
                    name = reader.String();
                    break;
                case 3:
                    high = reader.Fixed64();
                    break;
                case 4:
                    low = reader.Fixed64();
                    break;
                case 5:
                    stage = reader.Int32();
                    break;
                case 6:
                    voters.Add(ReadVoter(reader.Bytes()));
                    break;
                case 7:
                    refusal = reader.String();
                    break;
                case 8:
                    member = reader.UInt64();
                    break;
                case 9:
                    key = reader.Bytes().ToArray();
                    break;
                case 10:
                    proof = reader.Bytes().ToArray();
                    break;
                case 11:
                    endpoint = reader.String();
                    break;
                case 12:
                    zone = reader.String();
                    break;
                case 13:
                    level = reader.Int32();
                    break;
                case 14:
                    invitation = reader.Bytes().ToArray();
                    break;
                case 15:
                    appliedIndex = reader.UInt64();
                    break;
                case 16:
                    appliedTerm = reader.UInt64();
                    break;
                case 17:
                    isRemoved = reader.Bool();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (
            version is 0 or > int.MaxValue
            || stage is < (int)FormationState.Empty or > (int)FormationState.Formed
            || voters.Count > 64
            || refusal.Length > 4096
            || level < 0
            || key.Length > 1024
        )
            throw new WireFormatException("a formation frame is out of range");
        Id128 cluster = new(high, low);
        if ((cluster == 0) != (stage == (int)FormationState.Empty))
            throw new WireFormatException(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"a formation frame of stage {stage} has cluster id {cluster:x32}"
                )
            );
        return new FormationFrame
        {
            Version = (uint)version,
            Name = name,
            ClusterId = cluster,
            State = (FormationState)stage,
            Voters = voters,
            Refusal = refusal,
            MemberId = member,
            PublicKey = key,
            Proof = proof,
            Endpoint = endpoint,
            Zone = zone,
            Level = level,
            Invitation = invitation,
            AppliedIndex = appliedIndex,
            AppliedTerm = appliedTerm,
            IsRemoved = isRemoved,
        };
    }

    private static FormationVoter ReadVoter(ReadOnlySpan<byte> message)
    {
        string name = "";
        ulong id = 0;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    name = reader.String();
                    break;
                case 2:
                    id = reader.UInt64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new FormationVoter(name, id);
    }
}

/// <summary>A voter in a <see cref="FormationFrame"/>.</summary>
/// <param name="Name">The name.</param>
/// <param name="Id">The Raft id.</param>
internal sealed record FormationVoter(string Name, ulong Id);
