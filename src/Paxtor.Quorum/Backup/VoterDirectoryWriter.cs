using Paxtor.Quorum.Formation;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Backup;

/// <summary>Writes the data directory of a voter for a new cluster with a given initial state.</summary>
internal static class VoterDirectoryWriter
{
    /// <summary>The index of the log entry that stands for the initial state.</summary>
    public const ulong Index = 1;

    /// <summary>Fills an empty directory. The voter is then formed, and has one snapshot.</summary>
    /// <param name="disk">The directory. This method disposes it.</param>
    /// <param name="options">The limits of the storage.</param>
    /// <param name="name">The name of the voter.</param>
    /// <param name="voters">All voters.</param>
    /// <param name="clusterId">The new id of the cluster, the same for all voters.</param>
    /// <param name="state">The initial state, the same for all voters.</param>
    /// <exception cref="IOException">The disk is full, or fails.</exception>
    public static void Make(
        IDisk disk,
        StorageOptions options,
        string name,
        IReadOnlyList<VoterAddress> voters,
        Id128 clusterId,
        IReadOnlyList<ReadOnlyMemory<byte>> state
    )
    {
        StoredIdentity identity = VoterIdentity.Configured(name, voters);
        using VoterStorage storage = VoterStorage.Open(disk, options, identity);
        if (storage.Identity.State != FormationState.Empty)
            throw new StorageMismatchException($"The directory {disk.Directory} already belongs to a voter.");
        storage.SaveIdentity(identity with { ClusterId = clusterId, State = FormationState.Formed, HasLists = true });

        // With a list, clients learn these voters although their settings name the former ones.
        QuorumMembers members = identity.MembersIn(new RaftConfiguration(identity.Voters.Select(static v => v.Id)));
        RaftConfiguration configuration = QuorumMembers.ReadConfiguration((members with { Level = 1 }).ToBytes());
        SnapshotData snapshot = new(new RaftSnapshot(Index, 1, configuration), state);
        storage.Install(snapshot);
        RaftPersistBatch batch = new(1, new RaftHardState(1, 0), HardStateChanged: true, default, snapshot.Meta);
        int parts = 0;
        if (!storage.Log.TryAppend(batch, ref parts))
            throw storage.Log.Problem!;
        storage.Log.Write();
        storage.Log.Sync();
        storage.Marked(Index, before: 0, reset: true, snapshot.LengthBytes);
        if (storage.Log.Confirm())
            storage.Log.Sync();
    }
}
