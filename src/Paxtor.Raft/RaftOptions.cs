namespace Paxtor.Raft;

/// <summary>Options for a <see cref="RaftNode"/>. Sizes are in bytes, and durations in driver ticks.</summary>
internal sealed record RaftOptions
{
    /// <summary>The id of this node. Must be nonzero and never have been used by another node.</summary>
    public required ulong Id { get; init; }

    /// <summary>
    /// The election timeout, in ticks. Must be greater than <see cref="HeartbeatTicks"/>; the default is 10.
    /// </summary>
    /// <remarks>
    /// A voter campaigns after this long without a leader, plus up to 25% jitter, and a leader steps down after this
    /// long without a quorum. It also limits a leadership transfer. Use 50 or more, so that voters rarely campaign in
    /// the same tick.
    /// </remarks>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>
    /// The shorter election timeout, in ticks, that applies while no node has stalled recently. The default is 0, which
    /// always uses <see cref="ElectionTicks"/>.
    /// </summary>
    /// <remarks>
    /// <para>A nonzero value must be greater than <see cref="HeartbeatTicks"/> and at most <see cref="ElectionTicks"/>.
    /// After a stall, the timeout rises to four times the longest delay, up to <see cref="ElectionTicks"/>, for 250
    /// election timeouts. A node also uses the full timeout for its first 40 election timeouts.</para>
    /// <para>A fixed short timeout would mistake a long garbage collection or a VM migration for a failure, while a
    /// fixed long one would slow every failover.</para>
    /// </remarks>
    public int CalmElectionTicks { get; init; }

    /// <summary>
    /// The heartbeat interval, in ticks. Must be positive and less than <see cref="ElectionTicks"/>; the default is 1.
    /// </summary>
    public int HeartbeatTicks { get; init; } = 1;

    /// <summary>
    /// The maximum payload of an append, in bytes; a larger entry is sent on its own. Must be positive; the default is
    /// 1 MiB.
    /// </summary>
    public int MaxMessageBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The maximum number of unacknowledged appends per follower. Must be positive; the default is 256.
    /// </summary>
    public int MaxInflightMessages { get; init; } = 256;

    /// <summary>
    /// The maximum payload of unacknowledged appends per follower, in bytes. Must be at least
    /// <see cref="MaxMessageBytes"/>; the default is 16 MiB.
    /// </summary>
    public long MaxInflightBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The maximum number of proposed bytes that are not yet committed and durable on the leader. Must be positive; the
    /// default is 64 MiB.
    /// </summary>
    /// <remarks>
    /// Proposals beyond the limit are rejected, but one of any size is accepted if nothing is outstanding.
    /// </remarks>
    public long MaxUncommittedBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The maximum number of reads awaiting confirmation; further reads are rejected. Must be positive; the default is
    /// 65,536.
    /// </summary>
    public int MaxPendingReads { get; init; } = 65_536;

    /// <summary>
    /// Whether commit notices are deferred until <see cref="RaftNode.NotifyCommit"/>. The default is false.
    /// </summary>
    /// <remarks>
    /// The driver calls that method shortly after <see cref="RaftNode.CommitNoticeDue"/> becomes true, by which time an
    /// append or heartbeat has often carried the commit index already. Without deferral, each commit is sent
    /// immediately, and a busy leader sends two messages per entry and follower.
    /// </remarks>
    public bool DeferCommitNotices { get; init; }

    /// <summary>
    /// Whether only the fastest followers that form a quorum receive each entry immediately. The default is false.
    /// </summary>
    /// <remarks>
    /// The other followers are spares. After each append they wait for <see cref="RaftNode.ResumeSpares"/>, which the
    /// driver calls shortly after <see cref="RaftNode.SparesPause"/> becomes true, so they sync less often under load.
    /// A spare that overtakes another follower takes its place, so a follower that stalls delays one commit by a pause.
    /// </remarks>
    public bool PaceSpares { get; init; }

    /// <summary>
    /// The number of entries retained in memory below a snapshot, so that a slightly lagging follower can catch up
    /// without it. Must not be negative; the default is 1,024.
    /// </summary>
    public int SnapshotTailEntries { get; init; } = 1_024;

    /// <summary>
    /// The maximum payload of the entries retained by <see cref="SnapshotTailEntries"/>, in bytes. Must not be
    /// negative; the default is 16 MiB.
    /// </summary>
    public long SnapshotTailBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The maximum number of bytes that a leader retains in memory below a snapshot for followers that are catching up.
    /// Must not be negative; the default is 256 MiB.
    /// </summary>
    /// <remarks>A follower that needs more receives the next snapshot.</remarks>
    public long CatchUpBytes { get; init; } = 256 << 20;

    /// <summary>
    /// Parses the payload of a configuration entry. The default always throws, so membership cannot change.
    /// </summary>
    /// <remarks>
    /// The result's <see cref="RaftConfiguration.Data"/> must be that payload. The function may throw if the payload is
    /// malformed, in which case the entry is not appended.
    /// </remarks>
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
