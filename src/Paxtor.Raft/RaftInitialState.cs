using System.ComponentModel;

namespace Paxtor.Raft;

/// <summary>The state that a node starts with: what its disk has, or only a configuration for a new group.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftInitialState
{
    /// <summary>The durable term and vote.</summary>
    public RaftHardState HardState { get; init; }

    /// <summary>
    /// The latest durable snapshot. In a new group every node starts with the same one: index 0, term 0, and the first
    /// configuration. A new member of an old group starts with index 0, term 0, and the committed configuration that
    /// names it. Its driver must keep term and index of that configuration until the first snapshot arrives. Otherwise
    /// a voter that is behind, and does not know the new member yet, could tell it that it was removed.
    /// </summary>
    public required RaftSnapshot Snapshot { get; init; }

    /// <summary>The durable entries after the snapshot, without gaps.</summary>
    public ReadOnlyMemory<RaftEntry> Entries { get; init; }

    /// <summary>
    /// The last entry that the state machine has applied, not below the snapshot's index. Entries up to it are
    /// committed, and are not handed out again. 0 means the snapshot's index.
    /// </summary>
    public ulong Applied { get; init; }
}
