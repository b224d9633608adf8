using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// Does the disk work of a voter outside its loop, in the order of the calls, and reports to an
/// <see cref="ILogWorkerEvents"/>. The methods are called on the loop, and never block.
/// </summary>
internal interface ILogWorker : IDisposable
{
    /// <summary>Makes a batch durable. All waiting batches share one sync (group commit).</summary>
    void Enqueue(in PersistBatch batch);

    /// <summary>
    /// Makes a snapshot of this node's state durable, in steps between the batches. Then it records the snapshot in the
    /// log, and deletes what neither this snapshot nor the one before it needs.
    /// </summary>
    /// <exception cref="InvalidOperationException">Another snapshot is being written.</exception>
    void SaveSnapshot(SnapshotData snapshot);

    /// <summary>Reads the latest durable snapshot, to send it to a follower.</summary>
    void LoadSnapshot();

    /// <summary>
    /// Makes a change of identity durable. The change to <see cref="FormationState.Formed"/> also creates the log;
    /// batches are allowed only after it.
    /// </summary>
    void SaveIdentity(StoredIdentity identity);
}

/// <summary>
/// Receives the reports of an <see cref="ILogWorker"/>, in order. A real worker calls it on its own thread.
/// </summary>
internal interface ILogWorkerEvents
{
    /// <summary>All batches up to a sequence are durable.</summary>
    void Persisted(ulong sequence);

    /// <summary>The snapshot of an index is durable, and recorded in the log.</summary>
    void SnapshotSaved(ulong index);

    /// <summary>
    /// A snapshot could not be written, for example because the disk is full. The owner should try again later.
    /// </summary>
    void SnapshotRefused(Exception error);

    /// <summary>The free space on the disk is low, or enough again.</summary>
    void RoomChanged(DiskRoom room);

    /// <summary>The latest durable snapshot was read; null if there is none.</summary>
    void SnapshotLoaded(SnapshotData? snapshot);

    /// <summary>
    /// The latest snapshot could not be read. The node may continue; its next snapshot replaces this one.
    /// </summary>
    void SnapshotUnreadable(Exception error);

    /// <summary>The identity is durable.</summary>
    void IdentitySaved(StoredIdentity identity);

    /// <summary>
    /// A write or sync of the log has failed. This is the last report. The owner must end the node, because unreported
    /// batches may or may not be durable.
    /// </summary>
    void Fatal(Exception error);
}

/// <summary>
/// A batch of the core, with the bytes of its snapshot if it has one. Entries and bytes are not copied, so they must
/// not change until the batch is reported as durable.
/// </summary>
/// <param name="Raft">The batch of the core. It must not be empty.</param>
/// <param name="Snapshot">The bytes of <see cref="RaftPersistBatch.Snapshot"/>; null if the batch has none.</param>
internal readonly record struct PersistBatch(RaftPersistBatch Raft, SnapshotData? Snapshot = null);
