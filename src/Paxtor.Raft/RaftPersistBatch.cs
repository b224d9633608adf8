using System.ComponentModel;

namespace Paxtor.Raft;

/// <summary>
/// Data that the driver must make durable: it writes the snapshot, the hard state and the entries, in this order, and
/// then syncs once. Batches are written in the order of their sequence. The next may begin before the last is durable.
/// The driver reports each by <see cref="RaftNode.Persisted"/>. A crash may lose the latest batches not yet reported.
/// </summary>
/// <param name="Sequence">The number of the batch, from 1 without gaps; 0 means that there is no batch.</param>
/// <param name="HardState">Term and vote. Written only if <paramref name="HardStateChanged"/> is true.</param>
/// <param name="HardStateChanged">Whether <paramref name="HardState"/> differs from that of the last batch.</param>
/// <param name="Entries">
/// The entries to append. If the index of the first was written before, it replaces everything from that index on.
/// </param>
/// <param name="Snapshot">
/// A received snapshot to make durable first, or null. It also voids the whole log before the entries of this batch,
/// because that log does not lead to the snapshot.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct RaftPersistBatch(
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
