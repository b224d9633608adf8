using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Sends the status of this voter to all connected nodes, when it changes and at a fixed interval. Also reports changes
/// to the owner of the voter.
/// </summary>
internal sealed class VoterStatusBroadcaster
{
    private readonly TimeProvider clock;
    private readonly PeerConnections connections;
    private readonly Outbox outbox;
    private readonly IQuorumVoterEvents owner;
    private readonly SoleVoterGuard guard;
    private readonly ILogger logger;
    private readonly long interval;
    private readonly MemoryCapacity memory;
    private long nextBroadcast;
    private RaftNode? core;
    private int leases;
    private long storedBytes;
    private IReadOnlyList<VoterAddress> voters = [];
    private string[]? voterNames;

    public VoterStatusBroadcaster(
        QuorumVoterOptions options,
        Id128 clusterId,
        TimeProvider clock,
        PeerConnections connections,
        Outbox outbox,
        IQuorumVoterEvents owner,
        SoleVoterGuard guard,
        MemoryCapacity memory,
        ILogger logger
    )
    {
        this.clock = clock;
        this.connections = connections;
        this.outbox = outbox;
        this.owner = owner;
        this.guard = guard;
        this.memory = memory;
        this.logger = logger;
        Status = new LocalVoterStatus { ClusterId = clusterId }; // 0 would tell others that the directory is empty
        interval = clock.ToTimestamp(options.StatusInterval);
    }

    /// <summary>The status that was last sent.</summary>
    public LocalVoterStatus Status { get; private set; }

    /// <summary>The latest list of members, committed or not; null until the cluster is formed.</summary>
    public QuorumMembers? Members
    {
        get;
        set
        {
            field = value;
            voterNames = value?.Members.Where(static m => m.IsVoter).Select(static m => m.Name).ToArray();
        }
    }

    /// <summary>The entry with the latest committed list of members; 0 for the founders.</summary>
    public ulong MembersIndex { get; private set; }

    /// <summary>Tells all nodes the voters in a new list. It is committed.</summary>
    public void SetMembers(ulong index, IReadOnlyList<VoterAddress> addresses)
    {
        (MembersIndex, voters) = (index, addresses);
        SendSoon();
    }

    /// <summary>Makes the next <see cref="Update"/> send the status, even if it is unchanged.</summary>
    public void SendSoon() => nextBroadcast = clock.GetTimestamp();

    /// <summary>Updates the status of the voter, and sends it if it has changed or is due.</summary>
    /// <param name="raft">
    /// The core. Null until the cluster is formed, and after it has removed this member.
    /// </param>
    /// <param name="clusterId">The id of the cluster.</param>
    /// <param name="problem">See <see cref="LocalVoterStatus.Problem"/>.</param>
    /// <param name="isLogNearlyFull">See <see cref="VoterStatusFrame.IsLogNearlyFull"/>.</param>
    /// <param name="store">Its store.</param>
    public void Update(RaftNode? raft, Id128 clusterId, string problem, bool isLogNearlyFull, StoreStateMachine store)
    {
        core = raft;
        (leases, storedBytes) = (store.Leases.Count, store.StoredBytes);
        long revision = store.Revision;
        bool changed = raft is null
            ? Status.Role != VoterRole.Forming || Status.ClusterId != clusterId || Status.Problem != problem
            : Status.IsLogNearlyFull != isLogNearlyFull
                || Status.IsSplit != guard.IsSplit
                || Status.Role != RoleOf(raft)
                || Status.Term != raft.Term
                || Status.HasQuorum != HasQuorum(raft)
                || !string.Equals(Status.Leader, LeaderOf(raft), StringComparison.Ordinal)
                || Status.Problem != problem
                || Status.ClusterId != clusterId;
        if (changed)
        {
            LocalVoterStatus before = Status;
            Status = Describe(raft, clusterId, problem) with { IsLogNearlyFull = isLogNearlyFull };
            if (raft is not null)
                Log(before, Status);
        }

        if (!changed && clock.GetTimestamp() < nextBroadcast)
            return;
        nextBroadcast = clock.GetTimestamp() + interval;
        for (int i = 0; i < connections.Count; i++)
        {
            if (connections.At(i) is { IsConnected: true } connection)
                Send(connection, revision);
        }

        if (connections.Local is { } local)
            Send(local, revision);
        if (changed)
            owner.OnStatusChanged(Status);
    }

    /// <summary>Sends the status to one node.</summary>
    public void Send(PeerConnection connection, long revision)
    {
        Frame(connection, revision).Write(outbox.Head);
        if (outbox.TrySend(connection)) // if there is no room, the next status follows soon
            connection.MembersSent = MembersIndex;
    }

    /// <summary>Makes the status frame for a connection.</summary>
    public VoterStatusFrame Frame(PeerConnection connection, long revision) =>
        new()
        {
            ClusterId = Status.ClusterId,
            Role = Status.Role,
            Leader = Status.Leader,
            Term = Status.Term,
            HasQuorum = Status.HasQuorum,
            AppliedRevision = revision,
            WatchRevision = connection.Watches?.NotifiedRevision(revision) ?? revision,
            CommitIndex = core?.Commit ?? 0,
            AppliedIndex = core?.Applied ?? 0,
            FirstIndex = core?.FirstIndex ?? 0,
            LastIndex = core?.LastIndex ?? 0,
            SnapshotIndex = core?.Snapshot.Index ?? 0,
            Leases = leases,
            StoredBytes = storedBytes,
            NameBytesMax = StoreShares.OfNames(memory.Smallest),
            StoreCapacity = memory.Own,
            Problem = Status.Problem,
            IsLogNearlyFull = Status.IsLogNearlyFull,
            MembersIndex = MembersIndex,
            Voters = connection.MembersSent == MembersIndex ? null : voters,
            VoterNames = voterNames,
            IsSplit = Status.IsSplit,
            IsLearner = core is not null && core.Configuration.IsLearner(core.Id),
        };

    private LocalVoterStatus Describe(RaftNode? raft, Id128 clusterId, string problem) =>
        raft is null
            ? new LocalVoterStatus { ClusterId = clusterId, Problem = problem }
            : new LocalVoterStatus
            {
                Role = RoleOf(raft),
                ClusterId = clusterId,
                Leader = LeaderOf(raft),
                Term = raft.Term,
                HasQuorum = HasQuorum(raft),
                IsSplit = guard.IsSplit,
                Problem = problem,
            };

    private void Log(LocalVoterStatus before, LocalVoterStatus now)
    {
        if (now.Role == VoterRole.Candidate && (before.Role != VoterRole.Candidate || before.Term != now.Term))
        {
            QuorumMetrics.Elections.Add(1);
            VoterLogMessages.ElectionBegun(logger, now.Term);
        }

        if (now.Leader.Length > 0 && (now.Leader != before.Leader || now.Term != before.Term))
        {
            QuorumMetrics.LeaderChanges.Add(1);
            VoterLogMessages.LeaderChanged(logger, now.Term, now.Leader);
        }

        if (before.HasQuorum && !now.HasQuorum && !guard.Halts)
            VoterLogMessages.QuorumLost(
                logger,
                before.Role == VoterRole.Leader
                    ? "a majority of the voters is not responding."
                    : $"the leader {before.Leader} is unreachable."
            );
        else if (!before.HasQuorum && now.HasQuorum)
            VoterLogMessages.QuorumBack(logger, now.Leader, now.Term);
    }

    private bool HasQuorum(RaftNode raft) => raft.Leader != 0 && raft.QuorumActive && !guard.Halts;

    private static VoterRole RoleOf(RaftNode raft) =>
        raft.Role switch
        {
            RaftRole.Leader => VoterRole.Leader,
            RaftRole.Follower => VoterRole.Follower,
            _ => VoterRole.Candidate,
        };

    private string LeaderOf(RaftNode raft) =>
        raft.Leader == 0 ? ""
        : raft.Leader == raft.Id ? connections.LocalName
        : Members?.Find(raft.Leader)?.Name ?? "";
}
