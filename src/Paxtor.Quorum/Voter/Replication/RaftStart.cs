using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Telemetry;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;
using Paxtor.Transport;

namespace Paxtor.Quorum.Voter;

/// <summary>Keeps the state from the disk until the voter starts, and builds the Raft core from it.</summary>
internal sealed class RaftStart(QuorumVoterOptions options, RecoveredState? fromDisk, ILogger logger)
{
    private RecoveredState? recovered = fromDisk;

    /// <summary>The recovered snapshot, or an empty one with the first members.</summary>
    public RaftSnapshot BaseSnapshot(StoredIdentity identity)
    {
        RaftConfiguration first = identity.Joined.IsEmpty
            ? new RaftConfiguration(identity.Voters.Select(static v => v.Id))
            : QuorumMembers.ReadConfiguration(identity.Joined);
        return recovered?.Snapshot?.Meta ?? new RaftSnapshot(0, 0, first);
    }

    /// <summary>Restores the state machine, and hands over the rest of the recovered state. Call it once.</summary>
    public RaftInitialState Restore(StoredIdentity identity, RaftSnapshot snapshot, StoreStateMachine machine)
    {
        foreach (string note in recovered?.Notes ?? [])
            VoterLogMessages.Recovery(logger, note);
        if (recovered?.Snapshot is not null)
            machine.Restore(recovered.Snapshot.Chunks);
        RaftInitialState initial = new()
        {
            HardState = recovered?.HardState ?? default,
            Snapshot = snapshot,
            Entries = recovered?.Entries ?? default,
        };
        bool foundsCluster = recovered is null && identity.Joined.IsEmpty;
        if (foundsCluster)
        {
            string founders = string.Join(", ", identity.Voters.Select(static v => v.Name));
            AuditTrail.LogFounded(options.AuditLog, ClusterIdOf(identity), founders);
        }

        recovered = null; // frees its buffers
        return initial;
    }

    public RaftNode CreateCore(StoredIdentity identity, RaftInitialState initial, INetwork network, Random random)
    {
        RaftOptions raftOptions = new()
        {
            Id = identity.NodeId,
            ElectionTicks = options.ElectionTicks,
            CalmElectionTicks = options.CalmElectionTicks,
            HeartbeatTicks = QuorumVoterOptions.TicksPerHeartbeat,
            MaxMessageBytes = Math.Min(1 << 20, network.MaxFrameBytes / 2),
            MaxUncommittedBytes = options.MaxUncommittedBytes,
            SnapshotTailEntries = options.SnapshotTailEntries,
            DeferCommitNotices = true,
            PaceSpares = true,
            ReadConfiguration = QuorumMembers.ReadConfiguration,
        };
        return new RaftNode(raftOptions, initial, random);
    }

    /// <summary>Logs the start. A sole voter campaigns at once, since there is no other leader to wait for.</summary>
    public void Complete(StoredIdentity identity, RaftNode raft, QuorumMembers members)
    {
        string clusterId = ClusterIdOf(identity);
        string voters = string.Join(", ", members.Members.Where(static m => m.IsVoter).Select(static m => m.Name));
        if (identity.Joined.IsEmpty)
            VoterLogMessages.Formed(logger, clusterId, voters);
        else
            VoterLogMessages.Joined(logger, clusterId, voters);

        bool isAlone = raft.Configuration.Voters.Length == 1 && raft.Configuration.IsVoter(raft.Id);
        if (!isAlone)
            return;
        for (int i = 0; i < 2 * options.ElectionTicks && raft.Role == RaftRole.Follower; i++)
            raft.Tick();
    }

    private static string ClusterIdOf(StoredIdentity identity) =>
        identity.ClusterId.ToString("x32", CultureInfo.InvariantCulture);
}
