using static Paxtor.Raft.RaftInvariantException;

namespace Paxtor.Raft;

// Fault model: messages may be lost, copied, delayed without limit and reordered, but not forged. A node may stop at
// any time. It restarts with what it had reported as durable, and with a prefix of what it was writing. Time is only
// ticks, and no safety property depends on them.
//
// The core has: leader election with pre-vote and check-quorum (thesis 6.2, 9.6), log replication with backtracking by
// term (paper 5.3) and a window of unanswered appends, asynchronous writes (thesis 10.2.1), read-index reads (thesis
// 6.4), leadership transfer (thesis 3.10), snapshots (paper 7), and changes of one voter at a time, who is a learner
// before (thesis 4.1, 4.2).
//
// It deliberately does not have:
//  - I/O, clocks, threads and tasks. The driver writes, sends, transfers snapshots, and ticks.
//  - Reads by a leader's lease, because they depend on clocks. Each read needs a heartbeat round, which all reads of a
//    turn share.
//  - Forwarding of proposals and reads. The driver forwards whole requests to the leader.
//  - Entries that are applied before they are durable. A node applies entries that are committed and on its own disk.
//    Otherwise it could lose an applied entry in a crash. What watchers have seen, or a snapshot, would then be ahead
//    of its log. The wait is short, because the leader writes while it sends.
//  - Exactly-once proposals. A refused proposal is never in the log; an accepted one may or may not commit.

/// <summary>
/// A member of a Raft group. Its inputs are messages, ticks and proposals. Its outputs are messages, writes and
/// committed entries; see <see cref="TakeOutput"/>. The same inputs and random seed give the same outputs. Not
/// thread-safe.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>The approximate memory that an entry needs besides its data.</summary>
    private const int EntryOverheadBytes = 64;

    private readonly RaftOptions options;
    private readonly Random random;
    private readonly RaftLog log;
    private readonly ConfigurationHistory configurations;
    private readonly PersistQueue persist;
    private readonly VoteTally votes = new();
    private readonly ReadIndexQueue reads = new();

    private long now;
    private ulong vote;
    private int electionElapsed;
    private int electionTimeout;

    /// <summary>The entries up to this index leave memory when no follower needs them.</summary>
    private ulong compactedTo;
    private readonly List<RaftMessage> released = [];
    private List<RaftMessage> messages = [];
    private List<RaftReadState> readStates = [];
    private RaftHardState sealedHardState;
    private ulong sealedIndex;
    private RaftSnapshot? unsealedSnapshot;
    private RaftSnapshot? restore;

    /// <summary>Starts a node with its durable state.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="initial">The durable state. In a new group it is empty.</param>
    /// <param name="random">Spreads the election timeouts. Nothing else is random.</param>
    /// <exception cref="ArgumentException">A setting is out of range.</exception>
    /// <exception cref="RaftInvariantException">The durable state contradicts itself.</exception>
    public RaftNode(RaftOptions options, RaftInitialState initial, Random random)
    {
        options.Validate();
        this.options = options;
        this.random = random;
        Snapshot = initial.Snapshot;
        configurations = new ConfigurationHistory(Snapshot.Index, Snapshot.Configuration);
        foreach (ref readonly RaftEntry entry in initial.Entries.Span)
        {
            if (entry.Kind == RaftEntryKind.Configuration)
                configurations.Add(entry.Index, options.ReadConfiguration(entry.Data));
        }

        log = new RaftLog(Snapshot.Index, Snapshot.Term, initial.Entries.Span);
        Term = initial.HardState.Term;
        vote = initial.HardState.Vote;
        Applied = Math.Max(initial.Applied, Snapshot.Index);
        Commit = Applied;
        Require(initial.Applied == 0 || initial.Applied >= Snapshot.Index, "What is applied includes the snapshot.");
        Require(Applied <= log.LastIndex, "What is applied is durable.");
        Require(Term >= log.LastTerm, "The term was durable before its entries.");
        persist = new PersistQueue(log.LastIndex);
        sealedIndex = log.LastIndex;
        sealedHardState = initial.HardState;
        shown = (Role, Term, Leader);
        patience = options.ElectionTicks;
        patientUntil = options.CalmElectionTicks == 0 ? long.MaxValue : FirstPatience * (long)options.ElectionTicks;
        ResetElectionTimer();
    }

    /// <summary>The id of this node.</summary>
    public ulong Id => options.Id;

    /// <summary>The role of this node.</summary>
    public RaftRole Role { get; private set; }

    /// <summary>
    /// The latest term that this node has seen. It is durable before any message that depends on it is sent.
    /// </summary>
    public ulong Term { get; private set; }

    /// <summary>The leader of <see cref="Term"/>; 0 if this node does not know it.</summary>
    public ulong Leader { get; private set; }

    /// <summary>The last entry known to be committed. It may not be durable on this node yet.</summary>
    public ulong Commit { get; private set; }

    /// <summary>The last entry handed out to be applied. It is committed, and durable on this node.</summary>
    public ulong Applied { get; private set; }

    /// <summary>The last entry of the log.</summary>
    public ulong LastIndex => log.LastIndex;

    /// <summary>The term of the last entry of the log.</summary>
    public ulong LastTerm => log.LastTerm;

    /// <summary>The first entry in memory; <see cref="LastIndex"/> + 1 if there is none.</summary>
    public ulong FirstIndex => log.FirstIndex;

    /// <summary>The last entry that is durable on this node.</summary>
    public ulong DurableIndex => persist.DurableIndex;

    /// <summary>
    /// The current configuration: the last one in the log, even if it is not committed yet (thesis 4.1).
    /// </summary>
    public RaftConfiguration Configuration => configurations.Latest;

    /// <summary>
    /// The entry with the current configuration; at most the snapshot's index if the snapshot has it.
    /// </summary>
    public ulong ConfigurationIndex => configurations.LatestIndex;

    /// <summary>The latest snapshot. A follower that is too far behind gets it.</summary>
    public RaftSnapshot Snapshot { get; private set; }

    /// <summary>The node that leadership is being transferred to; 0 if there is none.</summary>
    public ulong TransferTarget { get; private set; }

    /// <summary>
    /// Whether this node heard from a quorum within the last election timeout. On a follower: whether it heard from a
    /// leader.
    /// </summary>
    public bool QuorumActive => Role == RaftRole.Leader ? ActiveVoters() >= Configuration.QuorumSize : HearsLeader;

    /// <summary>Whether this node leads and an entry of its term is committed. Only then it can serve reads.</summary>
    public bool OwnTermCommitted => Role == RaftRole.Leader && Commit >= firstIndexOfTerm;

    /// <summary>
    /// On a leader: the proposed data of this term, in bytes, that is not yet both committed and durable on this node.
    /// <see cref="RaftOptions.MaxUncommittedBytes"/> limits it.
    /// </summary>
    public long UncommittedBytes { get; private set; }

    /// <summary>The log, for tests.</summary>
    internal RaftLog Log => log;

    /// <summary>
    /// Whether this node heard its leader lately, and has not lost it since.
    /// </summary>
    private bool HearsLeader => Leader != 0 && electionElapsed < patience;

    /// <summary>
    /// Returns the progress of a follower; null if this node does not lead, or does not know the follower.
    /// </summary>
    public RaftPeerProgress? GetProgress(ulong peer)
    {
        if (FindFollower(peer) is not { } found)
            return null;
        return new RaftPeerProgress(
            found.Id,
            found.State,
            found.Match,
            found.Next,
            found.Inflight.Count,
            found.Inflight.Bytes,
            IsActive(found),
            found.IsLearner
        );
    }

    /// <summary>Advances the logical time by one tick.</summary>
    public void Tick()
    {
        now++;
        if (now == patientUntil)
            patience = options.CalmElectionTicks;
        if (log.OffsetIndex < compactedTo && LowestNeeded(above: 0) >= compactedTo)
            DropThrough(compactedTo);
        if (Role == RaftRole.Leader)
        {
            TickLeader();
            return;
        }

        electionElapsed++;
        if (electionElapsed >= CampaignTicks && Configuration.IsVoter(Id))
            Campaign(RaftRole.PreCandidate, transfer: false);
    }

    /// <summary>Describes the snapshot of a state machine that has applied the entries up to an index.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The index is not applied yet, or no longer in the log.</exception>
    public RaftSnapshot DescribeSnapshot(ulong index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, Applied);
        if (!log.TryTermAt(index, out var term))
            throw new ArgumentOutOfRangeException(nameof(index), index, "The term of the entry is no longer known.");
        // Not the latest configuration: its entry may be after the index, and may still be overwritten.
        return new RaftSnapshot(index, term, configurations.At(index));
    }

    /// <summary>
    /// Removes entries from memory, because the driver's snapshot of this index is durable. Some entries below it stay
    /// (<see cref="RaftOptions.SnapshotTailEntries"/>). Followers that need older ones get the snapshot. Does nothing
    /// if the index is not above the latest snapshot.
    /// </summary>
    /// <remarks>
    /// A leader also keeps the entries that an active follower still needs, up to
    /// <see cref="RaftOptions.CatchUpBytes"/>. Otherwise a follower could never catch up under steady writes. Example:
    /// it receives the snapshot of 100. Meanwhile the snapshot of 200 is durable, and the entries up to 200 are
    /// removed. The follower needs entry 101, so it receives the snapshot of 200, and so on.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">The index is not applied yet.</exception>
    public void CompactTo(ulong index)
    {
        if (index <= Snapshot.Index)
            return;
        Snapshot = DescribeSnapshot(index);
        var kept = index;
        long bytes = 0;
        while (
            kept > log.OffsetIndex
            && index - kept < (ulong)options.SnapshotTailEntries
            && (bytes += log[kept].Data.Length) <= options.SnapshotTailBytes
        )
        {
            kept--;
        }

        compactedTo = kept;
        DropThrough(Math.Min(kept, LowestNeeded(above: LowestAffordable())));
        Require(log.OffsetIndex <= Snapshot.Index, "Snapshot and log leave no gap.");
    }

    /// <summary>Whether this node would install a snapshot. The driver asks before it receives the bytes.</summary>
    /// <param name="term">The term of the message that names the snapshot.</param>
    /// <param name="index">The index of the snapshot.</param>
    public bool WantsSnapshot(ulong term, ulong index) => term >= Term && index > Commit && Role != RaftRole.Leader;

    private void DropThrough(ulong index)
    {
        log.DropThrough(index);
        configurations.DropBefore(log.OffsetIndex);
    }

    /// <summary>The lowest offset of the log that is within <see cref="RaftOptions.CatchUpBytes"/>.</summary>
    private ulong LowestAffordable()
    {
        ulong lowest = compactedTo;
        long bytes = 0;
        while (
            lowest > log.OffsetIndex && (bytes += log[lowest].Data.Length + EntryOverheadBytes) <= options.CatchUpBytes
        )
            lowest--;
        return lowest;
    }

    /// <summary>
    /// On a leader: the lowest index, from a given one on, after which an active follower needs entries.
    /// </summary>
    private ulong LowestNeeded(ulong above)
    {
        ulong lowest = ulong.MaxValue;
        if (Role != RaftRole.Leader)
            return lowest;
        foreach (FollowerProgress follower in followers)
        {
            ulong next = follower.State switch
            {
                RaftPeerState.Snapshot => follower.PendingSnapshot,
                RaftPeerState.Probe => follower.Next - 1,
                _ => follower.Match,
            };
            if (next < lowest && next >= Math.Max(above, log.OffsetIndex) && IsActive(follower))
                lowest = next;
        }

        return lowest;
    }

    private void AdvanceCommit(ulong index)
    {
        if (index <= Commit)
            return;
        Require(
            index <= log.LastIndex,
            "What a leader calls committed is in the log: this node has lost entries it had acknowledged."
        );
        Commit = index;
    }

    // Messages, and the rules of terms that apply to all of them.

    /// <summary>Handles a message. Messages may be lost, copied, late and out of order.</summary>
    /// <exception cref="RaftInvariantException">
    /// The message contradicts a committed entry, is malformed, or is not for this node.
    /// </exception>
    public void Step(in RaftMessage message)
    {
        Require(message.To == Id, "A message is for the node it is given to.");
        Require(message.From != Id && message.From != 0, "A message comes from another node.");
        if (message.Term > Term && !StepHigherTerm(message))
            return;
        if (message.Term < Term)
        {
            StepLowerTerm(message);
            return;
        }

        StepCurrent(message);
    }

    /// <summary>
    /// Adopts the higher term of a message, if it must. Returns whether to handle the message further.
    /// </summary>
    private bool StepHigherTerm(in RaftMessage message)
    {
        switch (message.Type)
        {
            case RaftMessageType.Vote or RaftMessageType.PreVote when !message.Transfer && HearsLeaderOrLeads:
                // A server that was removed or cut off campaigns again and again. A node that leads or hears a leader
                // does not adopt its term (thesis 4.2.3). It rejects a pre-vote, so that the server ends its campaign
                // sooner.
                if (message.Type == RaftMessageType.PreVote)
                    Send(Answer(message, RaftMessageType.PreVoteResponse) with { Reject = true });
                return false;
            case RaftMessageType.PreVote:
                return true; // the sender is not in that term yet
            case RaftMessageType.PreVoteResponse when !message.Reject:
                return true; // the term that this node asked for
            case RaftMessageType.Append
            or RaftMessageType.Heartbeat
            or RaftMessageType.InstallSnapshot
            or RaftMessageType.CommitNotice
            or RaftMessageType.TimeoutNow:
                BecomeFollower(message.Term, message.From);
                return true;
            default:
                BecomeFollower(message.Term, 0);
                return true;
        }
    }

    /// <summary>
    /// Replies to a message of an old term with the current term. Without the reply, a node could stay out for ever: it
    /// raised its term while it was cut off, so it ignores the leader. The others follow that leader, so they grant no
    /// pre-vote. The reply makes the leader step down, and the next election, in a higher term, includes the node.
    /// </summary>
    private void StepLowerTerm(in RaftMessage message)
    {
        switch (message.Type)
        {
            case RaftMessageType.Append or RaftMessageType.Heartbeat or RaftMessageType.InstallSnapshot:
                Send(Answer(message, RaftMessageType.AppendResponse) with { Reject = true });
                break;
            case RaftMessageType.PreVote:
                Send(Answer(message, RaftMessageType.PreVoteResponse) with { Reject = true });
                break;
            case RaftMessageType.Vote:
                Send(Answer(message, RaftMessageType.VoteResponse) with { Reject = true });
                break;
            default:
                break; // replies and notices of an old term have no meaning
        }
    }

    private void StepCurrent(in RaftMessage message)
    {
        switch (message.Type)
        {
            case RaftMessageType.PreVote or RaftMessageType.Vote:
                AnswerVote(message);
                break;
            case RaftMessageType.PreVoteResponse or RaftMessageType.VoteResponse:
                CountVote(message);
                break;
            case RaftMessageType.Append:
                HearLeader(message.From);
                FollowAppend(message);
                break;
            case RaftMessageType.Heartbeat:
                HearLeader(message.From);
                AdvanceCommit(message.Commit);
                Send(Answer(message, RaftMessageType.HeartbeatResponse) with { Context = message.Context });
                break;
            case RaftMessageType.CommitNotice:
                HearLeader(message.From);
                AdvanceCommit(message.Commit);
                break;
            case RaftMessageType.InstallSnapshot:
                HearLeader(message.From);
                FollowSnapshot(message);
                break;
            case RaftMessageType.TimeoutNow:
                if (Role != RaftRole.Leader && Configuration.IsVoter(Id))
                    Campaign(RaftRole.Candidate, transfer: true);
                break;
            case RaftMessageType.AppendResponse:
                LeadAppendResponse(message);
                break;
            case RaftMessageType.HeartbeatResponse:
                LeadHeartbeatResponse(message);
                break;
            default:
                throw new RaftInvariantException($"A message has a known type, not {message.Type}.");
        }
    }

    private bool HearsLeaderOrLeads => Role == RaftRole.Leader || HearsLeader;

    private RaftMessage Answer(in RaftMessage message, RaftMessageType type) =>
        new()
        {
            Type = type,
            From = Id,
            To = message.From,
            Term = Term,
        };

    // The output: messages, batches to persist, entries to apply.

    private (RaftRole Role, ulong Term, ulong Leader) shown;

    private RaftHardState HardState => new(Term, vote);

    private bool HasUnsealed =>
        sealedIndex < log.LastIndex || unsealedSnapshot is not null || HardState != sealedHardState;

    /// <summary>
    /// Records that all batches up to a sequence are durable. The next output has the messages that waited for them.
    /// </summary>
    public void Persisted(ulong sequence)
    {
        restore = persist.Complete(sequence) ?? restore;
        released.Clear();
        persist.Release(released);
        foreach (var message in released)
        {
            if (message.To != Id)
                messages.Add(message);
            else if (Role == RaftRole.Candidate && message.Term == Term)
                Decide(votes.Record(Configuration, Id, granted: true));
        }

        if (Role == RaftRole.Leader)
            CommitByMajority();
    }

    /// <summary>Takes the work that the driver must do; see <see cref="RaftOutput"/>.</summary>
    /// <param name="output">The output to fill. The driver passes the same object in each turn.</param>
    /// <returns>Whether there is any work.</returns>
    public bool TakeOutput(RaftOutput output)
    {
        output.Clear();
        if (Role == RaftRole.Leader)
            SendAsLeader();
        (output.MessageList, messages) = (messages, output.MessageList);
        (output.ReadStateList, readStates) = (readStates, output.ReadStateList);
        if (HasUnsealed)
            output.Persist = Seal();
        TakeCommitted(output);
        var status = (Role, Term, Leader);
        output.StatusChanged = status != shown;
        shown = status;
        AssertInvariants();
        return !output.IsEmpty;
    }

    private RaftPersistBatch Seal()
    {
        var hardState = HardState;
        var batch = new RaftPersistBatch(
            persist.Seal(log.LastIndex, unsealedSnapshot),
            hardState,
            hardState != sealedHardState,
            log.Slice(sealedIndex + 1, log.LastIndex),
            unsealedSnapshot
        );
        sealedHardState = hardState;
        sealedIndex = log.LastIndex;
        unsealedSnapshot = null;
        return batch;
    }

    private void TakeCommitted(RaftOutput output)
    {
        if (restore is { } restored)
        {
            Require(restored.Index > Applied, "A snapshot never takes the state machine back.");
            output.RestoreSnapshot = restored;
            Applied = restored.Index;
            restore = null;
        }

        // While a newer snapshot is being written, the log no longer has the entries before it.
        var to = Math.Min(Commit, persist.DurableIndex);
        if (Applied < log.OffsetIndex || to <= Applied)
            return;
        output.Committed = log.Slice(Applied + 1, to);
        Applied = to;
        if (Role == RaftRole.Leader)
            SettleProposed(output.Committed.Span);
    }

    /// <summary>
    /// Subtracts entries from <see cref="UncommittedBytes"/> when they are committed and on this node's disk. If the
    /// commit were enough, a leader with a slow disk and two fast followers could run out of memory.
    /// </summary>
    private void SettleProposed(ReadOnlySpan<RaftEntry> entries)
    {
        foreach (ref readonly var entry in entries)
            UncommittedBytes -= entry.Index >= firstIndexOfTerm ? entry.Data.Length : 0;
        Require(UncommittedBytes >= 0, "No more is settled than was proposed.");
    }

    /// <summary>Sends a message with the next output. Only for messages that depend on no unfinished write.</summary>
    private void Send(in RaftMessage message) => messages.Add(message);

    /// <summary>Sends a message when all that this node has decided until now is durable.</summary>
    private void SendDurably(in RaftMessage message)
    {
        var sequence = persist.SealedSequence + (HasUnsealed ? 1UL : 0UL);
        if (sequence > persist.DurableSequence)
            persist.Hold(message, sequence);
        else
            Send(message);
    }

    private void AssertInvariants()
    {
        Require(Commit <= log.LastIndex, "Commit ≤ last index.");
        Require(Applied <= Commit, "Applied ≤ commit.");
        Require(persist.DurableIndex <= log.LastIndex, "Durable ≤ last index.");
        Require(sealedIndex <= log.LastIndex, "Nothing is written that is not in the log.");
        Require(Snapshot.Index >= log.OffsetIndex, "Snapshot and log leave no gap.");
        Require(log.LastTerm <= Term, "No entry is of a term to come.");
        Require((Role == RaftRole.Leader) == (Leader == Id), "A leader knows that it leads.");
        Require(
            Role == RaftRole.Leader || (reads.Count == 0 && TransferTarget == 0),
            "Only a leader reads and transfers."
        );
        Require(Role == RaftRole.Follower || Configuration.IsVoter(Id), "Only a voter campaigns and leads.");
        Require(configurations.LatestIndex <= log.LastIndex, "The current configuration is in the log.");
    }
}
