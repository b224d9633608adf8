using System.ComponentModel;

namespace Paxtor.Raft;

/// <summary>The settings of a Raft node. Sizes are in bytes, times in ticks of the driver.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftOptions
{
    /// <summary>The id of this node. It must not be 0, nor one that another node has ever had.</summary>
    public required ulong Id { get; init; }

    /// <summary>
    /// The election timeout. After this time without a leader, plus up to a quarter at random, a voter campaigns. After
    /// this time without a quorum, a leader steps down. It also limits a leadership transfer. Choose 50 or more, so
    /// that voters seldom campaign in the same tick. Default 10.
    /// </summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>
    /// The election timeout of a voter in a group where no node was late for some minutes. A voter that has seen delays
    /// waits four times the longest one, and at most <see cref="ElectionTicks"/>. 0: all wait that long. Default 0.
    /// </summary>
    /// <remarks>
    /// A fixed short timeout would mistake a long garbage collection or the migration of a virtual machine for a
    /// failure. A fixed long one would slow every failover.
    /// </remarks>
    public int CalmElectionTicks { get; init; }

    /// <summary>The time between heartbeats of a leader; less than <see cref="ElectionTicks"/>. Default 1.</summary>
    public int HeartbeatTicks { get; init; } = 1;

    /// <summary>The maximum data of an append. A larger entry is sent in an append of its own. Default 1 MiB.</summary>
    public int MaxMessageBytes { get; init; } = 1 << 20;

    /// <summary>The maximum number of unanswered appends to a follower. Default 256.</summary>
    public int MaxInflightMessages { get; init; } = 256;

    /// <summary>The maximum data of unanswered appends to a follower. Default 16 MiB.</summary>
    public long MaxInflightBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The maximum proposed data that is not yet committed and durable on the leader. Beyond it, proposals are refused.
    /// If there is no such data, a proposal of any size is accepted. Default 64 MiB.
    /// </summary>
    public long MaxUncommittedBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The maximum number of reads that wait for confirmation. Beyond it, reads are refused. Default 65,536.
    /// </summary>
    public int MaxPendingReads { get; init; } = 65_536;

    /// <summary>
    /// Whether commit notices wait for <see cref="RaftNode.NotifyCommit"/>. The driver calls that a little after
    /// <see cref="RaftNode.CommitNoticeDue"/>. By then the next append or heartbeat has often carried the commit index
    /// already. If false, each commit is sent at once, and a busy leader sends two messages for each entry and
    /// follower. Default false.
    /// </summary>
    public bool DeferCommitNotices { get; init; }

    /// <summary>
    /// Whether only the fastest followers that make a majority get each entry at once. The others are spares: after an
    /// append, they get the next one only after <see cref="RaftNode.ResumeSpares"/>, which the driver calls a little
    /// after <see cref="RaftNode.SparesPause"/>. So under load they sync less often, and a spare that overtakes a
    /// follower takes its place. Default false.
    /// </summary>
    public bool PaceSpares { get; init; }

    /// <summary>
    /// The number of entries that stay in memory below a snapshot. So a follower that is a little behind gets entries
    /// instead of the whole snapshot. Default 1,024.
    /// </summary>
    public int SnapshotTailEntries { get; init; } = 1_024;

    /// <summary>The maximum data of these entries. Default 16 MiB.</summary>
    public long SnapshotTailBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The maximum data that a leader keeps in memory below a snapshot for followers that are catching up. A follower
    /// that needs more gets the next snapshot. Default 256 MiB.
    /// </summary>
    public long CatchUpBytes { get; init; } = 256 << 20;

    /// <summary>
    /// Reads the data of an entry with a configuration. The result has the same data. It may throw if the data is
    /// malformed; then the entry is not taken. Default: configurations cannot change.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, RaftConfiguration> ReadConfiguration { get; init; } =
        static _ => throw new RaftInvariantException("Only a group with ReadConfiguration changes its members.");

    /// <summary>Throws if a setting is out of range, or contradicts another.</summary>
    /// <exception cref="ArgumentException">The message names the setting and its limit.</exception>
    public void Validate()
    {
        Check(Id != 0, nameof(Id), "must not be 0");
        Check(HeartbeatTicks >= 1, nameof(HeartbeatTicks), "must be at least 1");
        Check(ElectionTicks > HeartbeatTicks, nameof(ElectionTicks), "must be greater than HeartbeatTicks");
        Check(
            CalmElectionTicks == 0 || (CalmElectionTicks > HeartbeatTicks && CalmElectionTicks <= ElectionTicks),
            nameof(CalmElectionTicks),
            "must be 0, or greater than HeartbeatTicks and at most ElectionTicks"
        );
        Check(MaxMessageBytes >= 1, nameof(MaxMessageBytes), "must be at least 1");
        Check(MaxInflightMessages >= 1, nameof(MaxInflightMessages), "must be at least 1");
        Check(MaxInflightBytes >= MaxMessageBytes, nameof(MaxInflightBytes), "must be at least MaxMessageBytes");
        Check(MaxUncommittedBytes >= 1, nameof(MaxUncommittedBytes), "must be at least 1");
        Check(MaxPendingReads >= 1, nameof(MaxPendingReads), "must be at least 1");
        Check(SnapshotTailEntries >= 0, nameof(SnapshotTailEntries), "must not be negative");
        Check(SnapshotTailBytes >= 0, nameof(SnapshotTailBytes), "must not be negative");
        Check(CatchUpBytes >= 0, nameof(CatchUpBytes), "must not be negative");
    }

    private static void Check(bool holds, string name, string sentence)
    {
        if (!holds)
            throw new ArgumentException($"{nameof(RaftOptions)}.{name} {sentence}.", name);
    }
}
