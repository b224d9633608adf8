namespace Paxtor.Raft;

/// <summary>
/// A batch of state that the driver must make durable, and then report with <see cref="RaftNode.Persisted"/>.
/// </summary>
/// <param name="Sequence">The number of the batch, from 1 without gaps; 0 means that there is no batch.</param>
/// <param name="HardState">Term and vote. Written only if <paramref name="HardStateChanged"/> is true.</param>
/// <param name="HardStateChanged">Whether <paramref name="HardState"/> differs from that of the last batch.</param>
/// <param name="Entries">
/// The entries to append. If the first index already exists, they replace the log from that index on.
/// </param>
/// <param name="Snapshot">
/// A received snapshot to persist first, or null. It invalidates the entire log before this batch's entries, because
/// that log does not lead up to the snapshot.
/// </param>
/// <remarks>
/// Write the snapshot, the hard state and the entries, in that order, then sync once. Batches must be written in
/// sequence, but one may start before the previous one is durable. A crash may lose the latest unreported batches.
/// </remarks>
internal readonly record struct RaftPersistBatch(
    ulong Sequence,
    RaftHardState HardState,
    bool HardStateChanged,
    ReadOnlyMemory<RaftEntry> Entries,
    RaftSnapshot? Snapshot
)
{
    /// <summary>Whether there is no batch.</summary>
    public bool IsEmpty => Sequence == 0;
}
