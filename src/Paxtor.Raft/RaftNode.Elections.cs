using static Paxtor.Raft.RaftInvariantException;

namespace Paxtor.Raft;

// Roles, campaigns and votes (paper 5.2, 5.4.1; thesis 9.6).
internal sealed partial class RaftNode
{
    /// <summary>
    /// The candidate to which this node last granted a vote or pre-vote; see <see cref="FavoursAnother"/>.
    /// </summary>
    private ulong favoured;

    /// <summary>The tick until which this node favours that candidate.</summary>
    private long favouredUntil;

    /// <summary>The campaigns since a leader was last heard or lost. Each makes the next wait longer.</summary>
    private int campaigns;

    /// <summary>
    /// The ticks until this node campaigns, unless it hears a leader before; <see cref="int.MaxValue"/> if it will not
    /// campaign. A driver that ticks seldom uses it to be on time for the campaign.
    /// </summary>
    public int TicksToCampaign =>
        Role == RaftRole.Leader || !Configuration.IsVoter(Id)
            ? int.MaxValue
            : Math.Max(0, CampaignTicks - electionElapsed);

    /// <summary>The time for which a node has the full patience after its start, in election timeouts.</summary>
    private const int FirstPatience = 40;

    /// <summary>The time for which a node remembers a delay, in election timeouts.</summary>
    private const int DelayMemory = 250;

    /// <summary>
    /// The silence, in ticks, after which this node counts its leader as failed. A short silence may be a pause: of the
    /// leader's process, its machine, or the network. An election would then cost more than it brings. So a group that
    /// shows pauses has the full patience, and a calm one reacts fast.
    /// </summary>
    private int patience;

    /// <summary>The tick at which the present patience ends, unless it is needed again before.</summary>
    private long patientUntil;

    /// <summary>The tick at which this node last heard its leader, and which node that was.</summary>
    private (ulong Leader, long Tick) heard;

    /// <summary>The ticks without a sign of the leader after which this node campaigns.</summary>
    private int CampaignTicks =>
        Leader == 0 ? electionTimeout : (int)((long)electionTimeout * patience / options.ElectionTicks);

    /// <summary>The usual duration of an election, in ticks: a tenth of the election timeout.</summary>
    private int Moment => Math.Max(1, options.ElectionTicks / 10);

    /// <summary>
    /// Handles a broken connection to the leader: this node campaigns after a short random delay instead of a full
    /// election timeout. If a majority still hears the leader, the pre-vote fails and the leader stays.
    /// </summary>
    public void LeaderUnreachable()
    {
        if (Role != RaftRole.Follower || Leader == 0)
            return;
        // Only without a leader can this node grant a pre-vote to another node that lost it, too. This is safe: its
        // vote in this term stays, so it cannot help to elect a second leader in it.
        Leader = 0;
        campaigns = 0;
        electionElapsed = 0;
        electionTimeout = 1 + random.Next(Math.Max(2, Moment));
    }

    /// <summary>
    /// Records that a node was late: this one, because its process or machine stood still, or its leader. A new leader
    /// may run where this node does now, so both count. A delay of an election timeout or more does not count, because
    /// it is a failure by any measure.
    /// </summary>
    /// <param name="ticks">The delay.</param>
    public void Late(int ticks)
    {
        if (options.CalmElectionTicks == 0 || ticks >= options.ElectionTicks)
            return;
        var needed = Math.Min(4 * ticks, options.ElectionTicks);
        if (needed >= patience)
            (patience, patientUntil) = (needed, now + (DelayMemory * (long)options.ElectionTicks));
    }

    private void BecomeFollower(ulong term, ulong leader)
    {
        Require(term >= Term, "Terms never go back.");
        Require(leader != Id, "A node does not follow itself.");
        // A follower that only learns of a higher term keeps its timer. Otherwise a server that cannot win could hold
        // back the others by asking again and again. A campaign that failed has set its own timer.
        if (Role == RaftRole.Leader || leader != 0)
            ResetElectionTimer();
        if (leader != 0)
            favouredUntil = 0; // that election is over
        if (Role == RaftRole.Leader)
            StopLeading();
        AdoptTerm(term);
        Role = RaftRole.Follower;
        Leader = leader;
    }

    /// <summary>Waits for a full election timeout, because there is a leader, or an election is under way.</summary>
    private void ResetElectionTimer()
    {
        campaigns = 0;
        electionElapsed = 0;
        electionTimeout = FullTimeout();
    }

    /// <summary>
    /// Sets when this node campaigns again if this campaign fails. The first wait is short, because the usual causes of
    /// a failure pass quickly: split votes, or a voter that has not yet noticed that the leader is gone. The waits grow
    /// with each failure up to a full election timeout, because a cluster with slow disks needs that time. A candidate
    /// waits longer than a pre-candidate, because its election waits for disks.
    /// </summary>
    private void SetRetryTimer()
    {
        electionElapsed = 0;
        var least = Role == RaftRole.Candidate ? 2 * Moment : 1;
        var spread = (long)Moment << Math.Min(campaigns, 16);
        electionTimeout = least + spread < options.ElectionTicks ? least + random.Next((int)spread + 1) : FullTimeout();
    }

    /// <summary>
    /// An election timeout plus up to a quarter. A wider spread would split fewer votes, but every election would begin
    /// later. Split votes cost little, because a failed campaign is soon repeated.
    /// </summary>
    private int FullTimeout() => options.ElectionTicks + random.Next(Math.Max(2, options.ElectionTicks / 4));

    private void AdoptTerm(ulong term)
    {
        if (term == Term)
            return;
        Term = term;
        vote = 0;
        persist.DropHeld();
    }

    private void HearLeader(ulong leader)
    {
        Require(Role != RaftRole.Leader, "A term has one leader.");
        Require(Role != RaftRole.Follower || Leader == 0 || Leader == leader, "A term has one leader.");
        if (Role != RaftRole.Follower || Leader == 0)
            BecomeFollower(Term, leader);
        electionElapsed = 0;
        if (heard.Leader == leader)
            Late((int)Math.Min(now - heard.Tick - options.HeartbeatTicks, int.MaxValue));
        heard = (leader, now);
    }

    private void Campaign(RaftRole role, bool transfer)
    {
        Require(Role != RaftRole.Leader, "A leader does not campaign.");
        Require(Configuration.IsVoter(Id), "Only a voter campaigns.");
        Role = role;
        Leader = 0;
        SetRetryTimer();
        votes.Reset();
        if (role == RaftRole.PreCandidate)
        {
            campaigns++;
            AskForVotes(RaftMessageType.PreVote, Term + 1, transfer);
            Decide(votes.Record(Configuration, Id, granted: true));
            return;
        }

        AdoptTerm(Term + 1);
        vote = Id;
        // Both wait for the disk. The own vote must, because this node must not vote again in this term after a
        // restart. The requests must, too. Counter-example: a candidate of term 5 requests votes with entry 7 as its
        // last one, which is not yet durable. It restarts without entry 7 and without term 5, and campaigns in term 5
        // again. Then it counts a late vote that it got because of entry 7.
        AskForVotes(RaftMessageType.Vote, Term, transfer);
        SendDurably(
            new RaftMessage
            {
                Type = RaftMessageType.VoteResponse,
                From = Id,
                To = Id,
                Term = Term,
            }
        );
    }

    private void AskForVotes(RaftMessageType type, ulong term, bool transfer)
    {
        foreach (var voter in Configuration.Voters)
        {
            if (voter == Id)
                continue;
            var request = new RaftMessage
            {
                Type = type,
                From = Id,
                To = voter,
                Term = term,
                LogIndex = log.LastIndex,
                LogTerm = log.LastTerm,
                Transfer = transfer,
            };
            if (type == RaftMessageType.PreVote)
                Send(request);
            else
                SendDurably(request);
        }
    }

    private void AnswerVote(in RaftMessage message)
    {
        var pre = message.Type == RaftMessageType.PreVote;
        var free = vote == message.From || (vote == 0 && Leader == 0) || (pre && message.Term > Term);
        var type = pre ? RaftMessageType.PreVoteResponse : RaftMessageType.VoteResponse;
        var isAhead = !log.IsUpToDate(message.LogIndex, message.LogTerm);
        if (!free || isAhead || (pre && FavoursAnother(message)))
        {
            Send(Answer(message, type) with { Reject = true });
            // A spare follower often misses the leader first, but lacks its last entries. This node can win instead.
            // Not after repeated failures: two nodes that are ahead would campaign in step, and split the votes again.
            if (pre && isAhead && Role == RaftRole.Follower && Leader == 0 && campaigns < 3 && now >= favouredUntil)
                electionTimeout = Math.Min(electionTimeout, electionElapsed + 1);
            return;
        }

        favoured = message.From;
        if (pre)
        {
            favouredUntil = now + Moment;
            if (Role == RaftRole.PreCandidate)
                BecomeFollower(Term, 0); // let the other one win
            // The grant has the requested term, because a candidate ignores any other. It promises nothing, so it does
            // not wait for the disk.
            Send(Answer(message, type) with { Term = message.Term });
            return;
        }

        // The timer may be short, because the leader was lost. Counter-example if it stayed so: this voter campaigns
        // while the candidate that it voted for is being elected, and deposes it by a higher term.
        ResetElectionTimer();
        if (Role == RaftRole.PreCandidate)
            BecomeFollower(Term, 0);
        vote = message.From;
        favouredUntil = now + (2 * Moment);
        SendDurably(Answer(message, type));
    }

    /// <summary>
    /// Whether to reject a pre-vote because of another election that is under way. When several nodes lose their leader
    /// at once, all could win their pre-votes and raise their terms. They would split the votes, or depose the new
    /// leader. So this node prefers itself while it campaigns, and else the candidate to which it last granted a vote
    /// or pre-vote. It does so only for a short time; otherwise a node that cannot win would hold back the others. Of
    /// two pre-candidates with equal logs, the higher id wins.
    /// </summary>
    private bool FavoursAnother(in RaftMessage message) =>
        Role switch
        {
            RaftRole.Candidate => electionElapsed < 2 * Moment,
            RaftRole.PreCandidate => electionElapsed < Moment
                && Id > message.From
                && message.Term == Term + 1
                && message.LogIndex == log.LastIndex
                && message.LogTerm == log.LastTerm,
            _ => favoured != message.From && now < favouredUntil,
        };

    private void CountVote(in RaftMessage message)
    {
        var campaign = message.Type == RaftMessageType.PreVoteResponse ? RaftRole.PreCandidate : RaftRole.Candidate;
        if (Role != campaign)
            return;
        if (campaign == RaftRole.PreCandidate && !message.Reject && message.Term != Term + 1)
            return; // for an earlier campaign in another term
        Decide(votes.Record(Configuration, message.From, !message.Reject));
    }

    private void Decide(VoteResult result)
    {
        switch (result)
        {
            case VoteResult.Won when Role == RaftRole.PreCandidate:
                Campaign(RaftRole.Candidate, transfer: false);
                break;
            case VoteResult.Won:
                BecomeLeader();
                break;
            case VoteResult.Lost:
                BecomeFollower(Term, 0);
                break;
            default:
                break;
        }
    }
}
