using static Paxtor.Raft.RaftInvariantException;

namespace Paxtor.Raft;

// The leader: proposals, commits, reads, leadership transfer, and stepping down without a quorum.
internal sealed partial class RaftNode
{
    private FollowerProgress[] followers = [];
    private ulong firstIndexOfTerm;
    private int heartbeatElapsed;
    private int transferElapsed;
    private bool heartbeatDue;
    private bool notifyCommit;
    private long responses;

    /// <summary>Appends an entry to the leader's log.</summary>
    /// <param name="kind">
    /// <see cref="RaftEntryKind.Normal"/>, or <see cref="RaftEntryKind.Configuration"/> for a change of the members.
    /// </param>
    /// <param name="data">The data. It is not copied.</param>
    /// <param name="index">
    /// The index of the entry, if accepted. The entry that commits at this index is this proposal only if it has the
    /// current term.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The entry has a kind that cannot be proposed, or a configuration that must not follow the current one: more than
    /// one voter changes, a voter becomes a learner, or this node leaves.
    /// </exception>
    public RaftProposeResult TryPropose(RaftEntryKind kind, ReadOnlyMemory<byte> data, out ulong index)
    {
        if (kind is not (RaftEntryKind.Normal or RaftEntryKind.Configuration))
            throw new ArgumentOutOfRangeException(nameof(kind), kind, "An entry of this kind cannot be proposed.");
        index = 0;
        if (Role != RaftRole.Leader)
            return RaftProposeResult.NotLeader;
        if (TransferTarget != 0)
            return RaftProposeResult.Transferring;
        if (UncommittedBytes > 0 && UncommittedBytes + data.Length > options.MaxUncommittedBytes)
            return RaftProposeResult.TooMuchUncommitted;
        RaftConfiguration? configuration = null;
        if (kind == RaftEntryKind.Configuration)
        {
            if (!CanChangeConfiguration)
                return RaftProposeResult.ConfigurationPending;
            configuration = ReadNextConfiguration(data);
        }

        index = log.LastIndex + 1;
        UncommittedBytes += data.Length;
        log.Append(new RaftEntry(index, Term, kind, data));
        if (configuration is not null)
            ChangeMembers(index, configuration);
        return RaftProposeResult.Accepted;
    }

    /// <summary>
    /// Requests a read index: the commit index, after a heartbeat round has confirmed that this node still leads. All
    /// requests of a turn share one round. The round begins when an entry of this term is committed, because only then
    /// a leader knows what is committed (thesis 6.4).
    /// </summary>
    /// <param name="context">Returned in <see cref="RaftReadState.Context"/>.</param>
    public RaftReadResult RequestReadIndex(ulong context)
    {
        if (Role != RaftRole.Leader)
            return RaftReadResult.NotLeader;
        if (reads.Count >= options.MaxPendingReads)
            return RaftReadResult.TooManyReads;
        reads.Add(context);
        return RaftReadResult.Accepted;
    }

    /// <summary>
    /// Transfers leadership to another voter. This node refuses proposals, sends the target the missing entries, and
    /// then asks it to campaign. It abandons the transfer after an election timeout.
    /// </summary>
    /// <returns>False if this node does not lead, or if the target is this node, a learner or unknown.</returns>
    public bool TransferLeadership(ulong target)
    {
        if (FindFollower(target) is not { IsLearner: false } follower)
            return false;
        if (TransferTarget == target)
            return true;
        TransferTarget = target;
        transferElapsed = 0;
        FinishTransferIfReady(follower);
        return true;
    }

    private void BecomeLeader()
    {
        Require(Role == RaftRole.Candidate, "Only a candidate becomes leader.");
        Require(vote == Id, "A leader has voted for itself.");
        Role = RaftRole.Leader;
        Leader = Id;
        heartbeatElapsed = 0;
        heartbeatDue = false;
        UncommittedBytes = 0;
        reads.Reset();
        followers = MakeFollowers();
        foreach (var follower in followers)
            follower.StartProbing(log.LastIndex, now);
        (committedBefore, committedSample, nextSampleTick) = (Commit, Commit, now + options.ElectionTicks);
        // A majority does not commit an entry of an earlier term (paper figure 8). This entry does, when it commits.
        firstIndexOfTerm = log.LastIndex + 1;
        log.Append(new RaftEntry(firstIndexOfTerm, Term, RaftEntryKind.Empty, default));
    }

    private void StopLeading()
    {
        reads.FailAll(readStates);
        followers = [];
        TransferTarget = 0;
        UncommittedBytes = 0;
        heartbeatDue = notifyCommit = CommitNoticeDue = SparesPause = false;
    }

    private FollowerProgress[] MakeFollowers()
    {
        var made = new List<FollowerProgress>();
        foreach (var voter in Configuration.Voters)
        {
            if (voter != Id)
                made.Add(MakeFollower(voter, isLearner: false));
        }

        foreach (var learner in Configuration.Learners)
            made.Add(MakeFollower(learner, isLearner: true));
        return [.. made];
    }

    private FollowerProgress MakeFollower(ulong id, bool isLearner) =>
        new(id, isLearner, configurations.JoinedAt(id), options);

    private FollowerProgress? FindFollower(ulong id) => followers.Find(id);

    private bool IsActive(FollowerProgress follower) => now - follower.LastHeardTick < options.ElectionTicks;

    private int ActiveVoters()
    {
        var active = 1;
        foreach (var follower in followers)
            active += !follower.IsLearner && IsActive(follower) ? 1 : 0;
        return active;
    }

    private void TickLeader()
    {
        if (!QuorumActive)
        {
            // Check-quorum: the others may have elected another leader by now.
            BecomeFollower(Term, 0);
            return;
        }

        if (TransferTarget != 0 && ++transferElapsed >= options.ElectionTicks)
            TransferTarget = 0;
        if (++heartbeatElapsed < options.HeartbeatTicks)
            return;
        heartbeatElapsed = 0;
        heartbeatDue = true;
        ResumeSpares();
        WatchLearners();
        foreach (var follower in followers)
            follower.HeartbeatSent(LastFor(follower));
    }

    private void LeadAppendResponse(in RaftMessage message)
    {
        if (FindFollower(message.From) is not { } follower)
            return;
        follower.LastHeardTick = now;
        if (message.Reject)
        {
            follower.Rejected(message.LogIndex, ProbeFrom(message));
            return;
        }

        Require(message.LogIndex <= log.LastIndex, "A follower acknowledges only what its leader has sent.");
        var news = follower.Accepted(message.LogIndex, ++responses);
        switch (follower.State)
        {
            case RaftPeerState.Probe when news || message.LogIndex == follower.Match:
            case RaftPeerState.Snapshot when follower.Match >= log.OffsetIndex: // the log has all that it needs
                follower.BecomeReplicate();
                break;
            default:
                break;
        }

        if (news)
            CommitByMajority();
        FinishTransferIfReady(follower);
    }

    /// <summary>
    /// The index to try after a rejection: the follower's hint, or a lower one, by the terms of the leader's own log.
    /// </summary>
    private ulong ProbeFrom(in RaftMessage message) =>
        message.RejectHint > log.OffsetIndex && message.LogTerm > 0
            ? log.FindConflictByTerm(message.RejectHint, message.LogTerm)
            : message.RejectHint;

    private void LeadHeartbeatResponse(in RaftMessage message)
    {
        if (FindFollower(message.From) is not { } follower)
            return;
        Require(message.Context <= reads.Round, "Only a round that was begun is confirmed.");
        follower.LastHeardTick = now;
        follower.HeartbeatAnswered(message.Context);
        ConfirmReads();
    }

    private void ConfirmReads()
    {
        if (reads.Count == 0)
            return;
        Span<ulong> rounds = stackalloc ulong[Configuration.Voters.Length];
        followers.CollectFromVoters(rounds, reads.Round, static follower => follower.AckedRound);
        reads.Confirm(QuorumMath.ReachedByMajority(rounds), readStates);
    }

    /// <summary>
    /// Commits the entries that a majority has on disk. This node counts like any other. The last of them must be of
    /// this term, because an older entry can still be overwritten although a majority has it (paper figure 8).
    /// </summary>
    private void CommitByMajority()
    {
        Require(Role == RaftRole.Leader, "Only a leader counts.");
        Span<ulong> durable = stackalloc ulong[Configuration.Voters.Length];
        followers.CollectFromVoters(durable, persist.DurableIndex, static follower => follower.Match);
        var reached = QuorumMath.ReachedByMajority(durable);
        if (reached <= Commit || !log.Matches(reached, Term))
            return;
        AdvanceCommit(reached);
    }

    private void FinishTransferIfReady(FollowerProgress follower)
    {
        if (TransferTarget == follower.Id && follower.Match == log.LastIndex)
            Send(
                new RaftMessage
                {
                    Type = RaftMessageType.TimeoutNow,
                    From = Id,
                    To = follower.Id,
                    Term = Term,
                }
            );
    }

    // The follower: entries and snapshots of its leader (paper 5.3, 7).

    private void FollowAppend(in RaftMessage message)
    {
        if (message.LogIndex < Commit)
        {
            // A late copy. The committed entries match those of every later leader, so accept them.
            Accept(message, Commit);
            return;
        }

        if (!log.Matches(message.LogIndex, message.LogTerm))
        {
            RejectAppend(message);
            return;
        }

        var last = TakeEntries(message);
        AdvanceCommit(Math.Min(message.Commit, last));
        Accept(message, last);
    }

    /// <summary>
    /// Appends new entries, and replaces conflicting ones. Returns the last index that matches the leader.
    /// </summary>
    private ulong TakeEntries(in RaftMessage message)
    {
        var entries = message.Entries.Span;
        var index = message.LogIndex;
        var term = message.LogTerm;
        var appending = false;
        foreach (ref readonly var entry in entries)
        {
            Require(entry.Index == index + 1, "The entries of an append follow each other.");
            Require(
                entry.Term >= term && entry.Term <= message.Term,
                "Terms never go down along the log, nor beyond the leader's."
            );
            Require(entry.Kind <= RaftEntryKind.Configuration, "The kind of every entry is known.");
            index = entry.Index;
            term = entry.Term;
            if (!appending)
            {
                if (log.Matches(index, term))
                    continue;
                appending = true;
                if (index <= log.LastIndex)
                    Overwrite(index);
            }

            var configuration =
                entry.Kind == RaftEntryKind.Configuration ? options.ReadConfiguration(entry.Data) : null;
            log.Append(entry);
            if (configuration is not null)
                configurations.Add(index, configuration);
        }

        return index;
    }

    private void Overwrite(ulong from)
    {
        Require(from > Commit, "A committed entry is never replaced.");
        log.TruncateFrom(from);
        if (from <= configurations.LatestIndex)
            configurations.TruncateFrom(from);
        persist.Overwritten(from);
        sealedIndex = Math.Min(sealedIndex, from - 1);
    }

    private void Accept(in RaftMessage message, ulong match)
    {
        Require(match <= log.LastIndex, "What is acknowledged is in the log.");
        SendDurably(Answer(message, RaftMessageType.AppendResponse) with { LogIndex = match });
    }

    /// <summary>
    /// Rejects an append, with a hint how far the logs can match. Both sides skip whole terms. Example: this log has
    /// the terms 1 1 1 4 4 4, and the leader asks for entry 6 of term 3. No entry of term 4 can match, so the hint is
    /// entry 3 of term 1. The committed entries match those of every leader, so the hint is never below them.
    /// </summary>
    private void RejectAppend(in RaftMessage message)
    {
        var hint = Math.Max(Commit, log.FindConflictByTerm(message.LogIndex, message.LogTerm));
        Require(log.TryTermAt(hint, out var hintTerm), "The term of a hint is known.");
        Send(
            Answer(message, RaftMessageType.AppendResponse) with
            {
                Reject = true,
                LogIndex = message.LogIndex,
                RejectHint = hint,
                LogTerm = hintTerm,
            }
        );
    }

    private void FollowSnapshot(in RaftMessage message)
    {
        var snapshot = message.Snapshot;
        Require(snapshot is not null, "An install-snapshot names its snapshot.");
        if (snapshot.Index <= Commit)
        {
            Accept(message, Commit);
            return;
        }

        if (log.Matches(snapshot.Index, snapshot.Term))
        {
            // The log has this entry already. So keep the entries after it.
            AdvanceCommit(snapshot.Index);
            Accept(message, snapshot.Index);
            return;
        }

        persist.ReplacedBySnapshot(Commit);
        log.ResetTo(snapshot.Index, snapshot.Term);
        sealedIndex = snapshot.Index;
        unsealedSnapshot = snapshot;
        Snapshot = snapshot;
        configurations.ResetTo(snapshot.Index, snapshot.Configuration);
        Commit = snapshot.Index;
        Accept(message, snapshot.Index);
    }

    // The leader's messages. They are made once a turn, in TakeOutput, so that the proposals of a turn share appends.

    /// <summary>
    /// Records that the driver has transferred the snapshot of an <see cref="RaftMessageType.InstallSnapshot"/>.
    /// </summary>
    public void SnapshotSent(ulong peer)
    {
        // It may not be installed yet. So probe after it, but only when the follower is heard again.
        if (FindFollower(peer) is { State: RaftPeerState.Snapshot } found)
            found.BecomeProbe(found.PendingSnapshot + 1, paused: true);
    }

    /// <summary>Records that the transfer of a snapshot failed. It begins again when the follower is heard.</summary>
    public void SnapshotFailed(ulong peer)
    {
        if (FindFollower(peer) is { State: RaftPeerState.Snapshot } found)
            found.BecomeProbe(found.Match + 1, paused: true);
    }

    /// <summary>
    /// Records that messages to a follower may be lost, because a connection broke or a queue was full. The leader
    /// probes the follower again.
    /// </summary>
    public void PeerUnreachable(ulong peer)
    {
        if (FindFollower(peer) is not { } found)
            return;
        if (found.State == RaftPeerState.Replicate)
            found.BecomeProbe(found.Match + 1);
        else if (found.State == RaftPeerState.Snapshot)
            SnapshotFailed(peer);
    }

    /// <summary>
    /// Whether a follower has committed entries on its disk, but does not know yet that they are committed. Only with
    /// <see cref="RaftOptions.DeferCommitNotices"/>.
    /// </summary>
    public bool CommitNoticeDue { get; private set; }

    /// <summary>Adds the missing commit notices to the next output.</summary>
    public void NotifyCommit() => notifyCommit = Role == RaftRole.Leader;

    /// <summary>Whether spare followers get no entries for now. See <see cref="RaftOptions.PaceSpares"/>.</summary>
    public bool SparesPause { get; private set; }

    /// <summary>Adds the entries that spare followers lack to the next output.</summary>
    public void ResumeSpares() => SparesPause = false;

    private void SendAsLeader()
    {
        CommitNoticeDue = false;
        if (reads.HasWaiting && OwnTermCommitted)
        {
            reads.BeginRound(Commit);
            heartbeatDue = true;
            ConfirmReads(); // a single voter is a majority
        }

        var (paces, pauses) = (options.PaceSpares && TransferTarget == 0, SparesPause);
        foreach (var follower in followers)
        {
            if (heartbeatDue)
                SendHeartbeat(follower);
            var isSpare =
                paces && follower.Next <= log.LastIndex && followers.IsSpare(follower, Configuration.QuorumSize);
            if (isSpare && pauses)
                continue;
            SparesPause |= isSpare;
            Replicate(follower);
        }

        heartbeatDue = false;
        notifyCommit = false;
    }

    private void SendHeartbeat(FollowerProgress follower)
    {
        // Not above the follower's match index, because a heartbeat does not check that the logs match.
        var commit = Math.Min(Commit, follower.Match);
        Send(
            new RaftMessage
            {
                Type = RaftMessageType.Heartbeat,
                From = Id,
                To = follower.Id,
                Term = Term,
                Commit = commit,
                Context = reads.Round,
            }
        );
        follower.CommitSent(commit);
    }

    private void Replicate(FollowerProgress follower)
    {
        while (
            follower.State == RaftPeerState.Replicate
            || (follower.State == RaftPeerState.Probe && !follower.ProbePaused)
        )
        {
            var previous = follower.Next - 1;
            ulong previousTerm = 0;
            if (previous < follower.JoinedAt || !log.TryTermAt(previous, out previousTerm))
            {
                SendSnapshot(follower);
                return;
            }

            long bytes = 0;
            var entries = follower.Inflight.IsFull
                ? default
                : log.SliceUpTo(follower.Next, LastFor(follower), options.MaxMessageBytes, out bytes);
            if (entries.IsEmpty && follower.State == RaftPeerState.Replicate && !follower.AppendDue)
                break;
            Send(
                new RaftMessage
                {
                    Type = RaftMessageType.Append,
                    From = Id,
                    To = follower.Id,
                    Term = Term,
                    LogIndex = previous,
                    LogTerm = previousTerm,
                    Entries = entries,
                    Commit = Commit,
                }
            );
            follower.Sent(previous + (ulong)entries.Length, bytes, Commit);
        }

        var commit = Math.Min(Commit, follower.Match);
        if (follower.State != RaftPeerState.Replicate || follower.SentCommit >= commit)
            return;
        if (options.DeferCommitNotices && !notifyCommit)
        {
            CommitNoticeDue = true;
            return;
        }

        Send(
            new RaftMessage
            {
                Type = RaftMessageType.CommitNotice,
                From = Id,
                To = follower.Id,
                Term = Term,
                Commit = commit,
            }
        );
        follower.CommitSent(commit);
    }

    private void SendSnapshot(FollowerProgress follower)
    {
        if (!IsActive(follower))
            return; // sent when the follower answers a heartbeat
        if (Snapshot.Index < follower.JoinedAt)
        {
            SnapshotNeeded = follower.JoinedAt;
            return;
        }

        Require(Snapshot.Index >= log.OffsetIndex, "What is no longer in the log is in the snapshot.");
        Require(Snapshot.Index > follower.Match, "A snapshot is sent only to one that lacks it.");
        follower.BecomeSnapshot(Snapshot.Index);
        Send(
            new RaftMessage
            {
                Type = RaftMessageType.InstallSnapshot,
                From = Id,
                To = follower.Id,
                Term = Term,
                Snapshot = Snapshot,
            }
        );
    }
}
