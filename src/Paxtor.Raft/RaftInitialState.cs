namespace Paxtor.Raft;

/// <summary>
/// The state that a node starts with: either recovered from disk, or just a configuration for a new group.
/// </summary>
internal sealed record RaftInitialState
{
    /// <summary>The durable term and vote.</summary>
    public RaftHardState HardState { get; init; }

    /// <summary>The latest durable snapshot.</summary>
    /// <remarks>
    /// In a new group, every node starts with index 0, term 0 and the initial configuration. A node that joins an
    /// existing group starts with index 0, term 0 and the committed configuration that includes it. Its driver must
    /// retain that configuration's term and index until the first snapshot arrives, or a lagging voter that does not
    /// know the new member could tell it that it was removed.
    /// </remarks>
    public required RaftSnapshot Snapshot { get; init; }

    /// <summary>The durable entries after the snapshot, without gaps.</summary>
    public ReadOnlyMemory<RaftEntry> Entries { get; init; }

    /// <summary>
    /// The index of the last entry that the state machine has applied; entries up to it count as committed and are not
    /// delivered again. Must be at least the snapshot's index, or 0 to use that index.
    /// </summary>
    public ulong Applied { get; init; }
}
