using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// The identity of a voter. Voters send it first on each connection between them, and again when their state changes.
/// The sender has made its state durable before.
/// </summary>
internal sealed record FormationFrame
{
    /// <summary>For protocol 2: it rejects a frame without a version.</summary>
    private const uint FixedVersion = 1;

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

    /// <summary>The Raft id under which the sender is a member. 0 if it is none yet.</summary>
    public ulong MemberId { get; init; }

    /// <summary>The public key in the sender's data directory.</summary>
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

    /// <summary>The newest <see cref="QuorumMembers.Level"/> that the sender knows.</summary>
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
        new FormationProto(FixedVersion, Name, ClusterId.High, ClusterId.Low, State).Write(writer);
        foreach (FormationVoter voter in Voters)
            new FormationVoterProto(voter.Name, voter.Id).Write(writer, FormationProto.VotersField);
        new FormationProto
        {
            Refusal = Refusal,
            MemberId = MemberId,
            PublicKey = PublicKey.Span,
            Proof = Proof.Span,
            Endpoint = Endpoint,
            Zone = Zone,
            Level = Level,
            Invitation = Invitation.Span,
            AppliedIndex = AppliedIndex,
            AppliedTerm = AppliedTerm,
            Removed = IsRemoved,
        }.WriteFields(writer);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static FormationFrame Read(ReadOnlySpan<byte> message)
    {
        FormationProto frame = FormationProto.Read(message);
        if (
            frame.Stage is < FormationState.Empty or > FormationState.Formed
            || frame.Voters.Count > 64
            || frame.Refusal.Length > 4096
            || frame.Level < 0
            || frame.PublicKey.Length > 1024
        )
            throw new WireFormatException("a formation frame is out of range");
        Id128 cluster = new(frame.ClusterHigh, frame.ClusterLow);
        if ((cluster == 0) != (frame.Stage == FormationState.Empty))
            throw new WireFormatException($"a formation frame of stage {(int)frame.Stage} has cluster id {cluster}");
        return new FormationFrame
        {
            Name = frame.Name,
            ClusterId = cluster,
            State = frame.Stage,
            Voters = frame.Voters.Select(ReadVoter),
            Refusal = frame.Refusal,
            MemberId = frame.MemberId,
            PublicKey = frame.PublicKey.ToArray(),
            Proof = frame.Proof.ToArray(),
            Endpoint = frame.Endpoint,
            Zone = frame.Zone,
            Level = frame.Level,
            Invitation = frame.Invitation.ToArray(),
            AppliedIndex = frame.AppliedIndex,
            AppliedTerm = frame.AppliedTerm,
            IsRemoved = frame.Removed,
        };
    }

    private static FormationVoter ReadVoter(ReadOnlySpan<byte> message)
    {
        FormationVoterProto voter = FormationVoterProto.Read(message);
        return new FormationVoter(voter.Name, voter.Id);
    }
}

/// <summary>A voter in a <see cref="FormationFrame"/>.</summary>
/// <param name="Name">The name.</param>
/// <param name="Id">The Raft id.</param>
internal sealed record FormationVoter(string Name, ulong Id);
