using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// The status of a voter. It sends it to all connected nodes, on each change and at least twice a second.
/// </summary>
internal readonly record struct VoterStatusFrame
{
    /// <summary>The id of the cluster; 0 until the cluster is formed.</summary>
    public Id128 ClusterId { get; init; }

    /// <summary>The role of the voter.</summary>
    public VoterRole Role { get; init; }

    /// <summary>The name of the leader; empty if it is not known.</summary>
    public string Leader { get; init; }

    /// <summary>The voter's term.</summary>
    public ulong Term { get; init; }

    /// <summary>Whether, within an election time-out, a leader has heard a quorum, or a follower its leader.</summary>
    public bool HasQuorum { get; init; }

    /// <summary>The revision of this voter's store.</summary>
    public long AppliedRevision { get; init; }

    /// <summary>
    /// The revision up to which all confirmed watches of this connection have got their changes. The voter confirms a
    /// watch with a first, empty <see cref="WatchEventsFrame"/>.
    /// </summary>
    public long WatchRevision { get; init; }

    /// <summary>The last entry known to be committed.</summary>
    public ulong CommitIndex { get; init; }

    /// <summary>The last entry that is applied to its store.</summary>
    public ulong AppliedIndex { get; init; }

    /// <summary>The first entry in its log.</summary>
    public ulong FirstIndex { get; init; }

    /// <summary>The last entry in its log.</summary>
    public ulong LastIndex { get; init; }

    /// <summary>The last entry in its latest snapshot; 0 without one.</summary>
    public ulong SnapshotIndex { get; init; }

    /// <summary>The number of leases in its store. Each node with a session has one.</summary>
    public int Leases { get; init; }

    /// <summary>The size of its store.</summary>
    public long StoredBytes { get; init; }

    /// <summary>The size up to which its store takes claims of names.</summary>
    public long NameBytesMax { get; init; }

    /// <summary>The capacity of the store that its own memory allows; 0 if it does not tell.</summary>
    public long StoreCapacity { get; init; }

    /// <summary>See <see cref="Voter.LocalVoterStatus.Problem"/>.</summary>
    public string Problem { get; init; }

    /// <summary>
    /// Whether its log is nearly full, on a disk that is full. If this is so on many voters, the leader refuses
    /// requests that make the store grow.
    /// </summary>
    public bool IsLogNearlyFull { get; init; }

    /// <summary>The entry with the latest committed list of members that the voter knows; 0 for the founders.</summary>
    public ulong MembersIndex { get; init; }

    /// <summary>
    /// The voters in that list. Null if the voter has sent them on this connection before, or if the cluster never
    /// changed its voters.
    /// </summary>
    public IReadOnlyList<VoterAddress>? Voters { get; init; }

    /// <summary>The voters of its own cluster, in its latest list. Null if it has none.</summary>
    public IReadOnlyList<string>? VoterNames { get; init; }

    /// <summary>Whether it is a sole voter that serves nothing, because it has found another cluster.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Whether it does not vote yet. It may have the name of a listed voter that has lost its disk.</summary>
    public bool IsLearner { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)FrameKind.VoterStatus]);
        WriteMessage(writer);
    }

    /// <summary>Writes the frame without the byte of its kind, as the answer to a status request.</summary>
    public void WriteMessage(ProtoWriter writer)
    {
        new VoterStatusProto
        {
            ClusterHigh = ClusterId.High,
            ClusterLow = ClusterId.Low,
            Role = Role,
            Leader = Leader,
            Term = Term,
            HasQuorum = HasQuorum,
            AppliedRevision = AppliedRevision,
            WatchRevision = WatchRevision,
            CommitIndex = CommitIndex,
            AppliedIndex = AppliedIndex,
            FirstIndex = FirstIndex,
            LastIndex = LastIndex,
            SnapshotIndex = SnapshotIndex,
            Leases = Leases,
            Problem = Problem,
            LogNearlyFull = IsLogNearlyFull,
            MembersIndex = MembersIndex,
        }.WriteFields(writer);
        foreach (VoterAddress voter in Voters ?? [])
            new VoterAddressProto(voter.Name, voter.Endpoint).Write(writer, VoterStatusProto.VotersField);
        foreach (string name in VoterNames ?? [])
            writer.String(VoterStatusProto.VoterNamesField, name);
        new VoterStatusProto(
            split: IsSplit,
            storedBytes: StoredBytes,
            nameBytesMax: NameBytesMax,
            learner: IsLearner,
            storeCapacity: StoreCapacity
        ).WriteFields(writer);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static VoterStatusFrame Read(ReadOnlySpan<byte> message)
    {
        VoterStatusProto status = VoterStatusProto.Read(message);
        return new VoterStatusFrame
        {
            ClusterId = new Id128(status.ClusterHigh, status.ClusterLow),
            Role = status.Role,
            Leader = status.Leader,
            Term = status.Term,
            HasQuorum = status.HasQuorum,
            AppliedRevision = status.AppliedRevision,
            WatchRevision = status.WatchRevision,
            CommitIndex = status.CommitIndex,
            AppliedIndex = status.AppliedIndex,
            FirstIndex = status.FirstIndex,
            LastIndex = status.LastIndex,
            SnapshotIndex = status.SnapshotIndex,
            Leases = status.Leases,
            Problem = status.Problem,
            IsLogNearlyFull = status.LogNearlyFull,
            MembersIndex = status.MembersIndex,
            Voters = status.Voters.Count == 0 ? null : status.Voters.Select(ReadVoter),
            VoterNames = status.VoterNames.Count == 0 ? null : status.VoterNames.Strings(),
            IsSplit = status.Split,
            IsLearner = status.Learner,
            StoredBytes = status.StoredBytes,
            NameBytesMax = status.NameBytesMax,
            StoreCapacity = status.StoreCapacity,
        };
    }

    private static VoterAddress ReadVoter(ReadOnlySpan<byte> message)
    {
        VoterAddressProto voter = VoterAddressProto.Read(message);
        return new VoterAddress(voter.Name, voter.Endpoint);
    }
}
