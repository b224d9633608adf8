using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Client;

namespace Paxtor.Quorum.Wire;

/// <summary>The roles of a voter, for its clients. The numbers are part of the wire format.</summary>
internal enum VoterRole
{
    /// <summary>The cluster is not formed yet.</summary>
    Forming = 0,

    /// <summary>The voter follows a leader, or waits for one.</summary>
    Follower = 1,

    /// <summary>The voter requests votes or pre-votes.</summary>
    Candidate = 2,

    /// <summary>The voter leads.</summary>
    Leader = 3,
}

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

    /// <summary>The size of its store. 0 in a frame of an older version.</summary>
    public long StoredBytes { get; init; }

    /// <summary>The size up to which its store takes claims of names. 0 in a frame of an older version.</summary>
    public long NameBytesMax { get; init; }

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

    /// <summary>
    /// The voters of its own cluster, in its latest list. Null if it has none, and in a frame of an older version.
    /// </summary>
    public IReadOnlyList<string>? VoterNames { get; init; }

    /// <summary>Whether it is a sole voter that serves nothing, because it has found another cluster.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)FrameKind.VoterStatus]);
        WriteMessage(writer);
    }

    /// <summary>Writes the frame without the byte of its kind, as the answer to a status request.</summary>
    public void WriteMessage(ProtoWriter writer)
    {
        writer.Fixed64(1, ClusterId.High);
        writer.Fixed64(2, ClusterId.Low);
        writer.UInt64(3, (ulong)Role);
        writer.String(4, Leader ?? "");
        writer.UInt64(5, Term);
        writer.Bool(6, HasQuorum);
        writer.Int64(7, AppliedRevision);
        writer.Int64(8, WatchRevision);
        writer.UInt64(9, CommitIndex);
        writer.UInt64(10, AppliedIndex);
        writer.UInt64(11, FirstIndex);
        writer.UInt64(12, LastIndex);
        writer.UInt64(13, SnapshotIndex);
        writer.UInt64(14, (ulong)Leases);
        writer.String(15, Problem ?? "");
        writer.Bool(16, IsLogNearlyFull);
        writer.UInt64(17, MembersIndex);
        foreach (VoterAddress voter in Voters ?? [])
        {
            int mark = writer.BeginMessage(18);
            writer.String(1, voter.Name);
            writer.String(2, voter.Endpoint);
            writer.EndMessage(mark);
        }

        foreach (string name in VoterNames ?? [])
            writer.String(19, name);
        writer.Bool(20, IsSplit);
        writer.Int64(21, StoredBytes);
        writer.Int64(22, NameBytesMax);
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static VoterStatusFrame Read(ReadOnlySpan<byte> message)
    {
        ulong high = 0,
            low = 0,
            term = 0;
        int role = 0;
        string leader = "";
        bool hasQuorum = false;
        long applied = 0,
            stored = 0,
            nameBytesMax = 0,
            watched = 0;
        ulong commit = 0,
            appliedIndex = 0,
            first = 0,
            last = 0,
            snapshot = 0;
        int leases = 0;
        string problem = "";
        bool isLogNearlyFull = false;
        ulong membersIndex = 0;
        List<VoterAddress>? voters = null;
        List<string>? voterNames = null;
        bool isSplit = false;
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    high = reader.Fixed64();
                    break;
                case 2:
                    low = reader.Fixed64();
                    break;
                case 3:
                    role = reader.Int32();
                    break;
                case 4:
                    leader = reader.String();
                    break;
                case 5:
                    term = reader.UInt64();
                    break;
                case 6:
                    hasQuorum = reader.Bool();
                    break;
                case 7:
                    applied = reader.Int64();
                    break;
                case 8:
                    watched = reader.Int64();
                    break;
                case 9:
                    commit = reader.UInt64();
                    break;
                case 10:
                    appliedIndex = reader.UInt64();
                    break;
                case 11:
                    first = reader.UInt64();
                    break;
                case 12:
                    last = reader.UInt64();
                    break;
                case 13:
                    snapshot = reader.UInt64();
                    break;
                case 14:
                    leases = reader.Int32();
                    break;
                case 15:
                    problem = reader.String();
                    break;
                case 16:
                    isLogNearlyFull = reader.Bool();
                    break;
                case 17:
                    membersIndex = reader.UInt64();
                    break;
                case 18:
                    (voters ??= []).Add(ReadVoter(reader.Bytes()));
                    break;
                case 19:
                    (voterNames ??= []).Add(reader.String());
                    break;
                case 20:
                    isSplit = reader.Bool();
                    break;
                case 21:
                    stored = reader.Int64();
                    break;
                case 22:
                    nameBytesMax = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new VoterStatusFrame
        {
            ClusterId = new Id128(high, low),
            Role = (VoterRole)role,
            Leader = leader,
            Term = term,
            HasQuorum = hasQuorum,
            AppliedRevision = applied,
            WatchRevision = watched,
            CommitIndex = commit,
            AppliedIndex = appliedIndex,
            FirstIndex = first,
            LastIndex = last,
            SnapshotIndex = snapshot,
            Leases = leases,
            Problem = problem,
            IsLogNearlyFull = isLogNearlyFull,
            MembersIndex = membersIndex,
            Voters = voters,
            VoterNames = voterNames,
            IsSplit = isSplit,
            StoredBytes = stored,
            NameBytesMax = nameBytesMax,
        };
    }

    private static VoterAddress ReadVoter(ReadOnlySpan<byte> message)
    {
        string name = "",
            endpoint = "";
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    name = reader.String();
                    break;
                case 2:
                    endpoint = reader.String();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new VoterAddress(name, endpoint);
    }
}

/// <summary>Says that the sender leaves in good order. The receiver need not wait for a new connection.</summary>
internal readonly ref struct GoodbyeFrame
{
    /// <summary>The reason, for people.</summary>
    public string Reason { get; init; }

    /// <summary>Writes the whole frame.</summary>
    public void Write(ProtoWriter writer)
    {
        writer.Raw([(byte)FrameKind.Goodbye]);
        writer.String(1, Reason ?? "");
    }

    /// <summary>Reads a frame, without the byte of its kind.</summary>
    /// <exception cref="WireFormatException">The frame is malformed.</exception>
    public static GoodbyeFrame Read(ReadOnlySpan<byte> message)
    {
        string reason = "";
        ProtoReader reader = new(message);
        while (reader.Next(out int field))
        {
            if (field == 1)
                reason = reader.String();
            else
                reader.Skip();
        }

        return new GoodbyeFrame { Reason = reason };
    }
}
