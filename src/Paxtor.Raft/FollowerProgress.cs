using static Paxtor.Raft.RaftInvariantException;

namespace Paxtor.Raft;

/// <summary>
/// The replication progress of a follower, as its leader knows it. 0 ≤ Match &lt; Next always holds. Match is durable
/// on the follower, and Next is the next index to send. In Probe and Snapshot, Next is a guess. In Replicate, it is
/// ahead of the replies.
/// </summary>
internal sealed class FollowerProgress(ulong id, bool isLearner, ulong joinedAt, RaftOptions options)
{
    private ulong matchAtLastHeartbeat;
    private bool stuck;

    public ulong Id { get; } = id;

    public bool IsLearner { get; set; } = isLearner;

    /// <summary>
    /// The entry with which it joined. It gets no entry before it, so that no configuration in its log is without it.
    /// </summary>
    public ulong JoinedAt { get; } = joinedAt;

    /// <summary>
    /// The leader's last tick at which it did not have what was committed an election timeout before.
    /// </summary>
    public long BehindTick { get; set; }

    public RaftPeerState State { get; private set; }

    public ulong Match { get; private set; }

    public ulong Next { get; private set; }

    public InflightWindow Inflight { get; } = new(options.MaxInflightMessages, options.MaxInflightBytes);

    /// <summary>In Probe: an append was sent. The next one waits for a reply to it or to a heartbeat.</summary>
    public bool ProbePaused { get; private set; }

    /// <summary>In Snapshot: the index of the snapshot that the follower receives.</summary>
    public ulong PendingSnapshot { get; private set; }

    /// <summary>The leader's tick at which it last heard the follower.</summary>
    public long LastHeardTick { get; set; }

    /// <summary>
    /// When it got to <see cref="Match"/>, in an order among the followers. Of two that are equally far, the earlier is
    /// the faster.
    /// </summary>
    public long MatchOrder { get; private set; }

    /// <summary>The latest read round that the follower confirmed.</summary>
    public ulong AckedRound { get; private set; }

    /// <summary>The highest commit index sent to the follower that it could use.</summary>
    public ulong SentCommit { get; private set; }

    /// <summary>
    /// Whether an append must be sent even if it is empty. If an earlier one was lost, this one is rejected.
    /// </summary>
    public bool AppendDue { get; private set; }

    public void StartProbing(ulong lastIndex, long now)
    {
        Match = 0;
        AckedRound = 0;
        LastHeardTick = BehindTick = now;
        matchAtLastHeartbeat = 0;
        BecomeProbe(lastIndex + 1);
    }

    public void BecomeProbe(ulong next, bool paused = false)
    {
        State = RaftPeerState.Probe;
        Next = Math.Max(next, Match + 1);
        ProbePaused = paused;
        PendingSnapshot = 0;
        AppendDue = false;
        stuck = false;
        SentCommit = 0;
        Inflight.Clear();
    }

    public void BecomeReplicate()
    {
        Require(State != RaftPeerState.Replicate, "A follower is made to replicate once.");
        BecomeProbe(Match + 1);
        State = RaftPeerState.Replicate;
    }

    public void BecomeSnapshot(ulong index)
    {
        Require(State != RaftPeerState.Snapshot, "One snapshot at a time is shipped to a follower.");
        Require(index > Match, "A snapshot is shipped only to one that lacks it.");
        BecomeProbe(Match + 1);
        State = RaftPeerState.Snapshot;
        PendingSnapshot = index;
    }

    /// <summary>Records an append that is sent.</summary>
    public void Sent(ulong lastIndex, long bytes, ulong commit)
    {
        Require(State != RaftPeerState.Snapshot, "No entries are sent while a snapshot is shipped.");
        AppendDue = false;
        if (State == RaftPeerState.Probe)
        {
            Require(!ProbePaused, "A paused probe sends nothing.");
            ProbePaused = true;
            return;
        }

        if (lastIndex >= Next)
        {
            Inflight.Add(lastIndex, bytes);
            Next = lastIndex + 1;
        }

        SentCommit = Math.Max(SentCommit, Math.Min(commit, lastIndex));
    }

    public void CommitSent(ulong commit) => SentCommit = Math.Max(SentCommit, commit);

    /// <summary>
    /// Records that the follower has all entries up to an index on disk. Returns whether this is new.
    /// </summary>
    public bool Accepted(ulong index, long order)
    {
        var news = index > Match;
        if (news)
        {
            (Match, MatchOrder) = (index, order);
            Next = Math.Max(Next, index + 1);
        }

        if (State == RaftPeerState.Replicate)
            Inflight.FreeThrough(index);
        Require(Match < Next, "Match < Next.");
        return news;
    }

    /// <summary>
    /// Records that the follower rejected an append after the index <paramref name="rejected"/>. Its log could match at
    /// <paramref name="hint"/>. Returns false for a late or repeated rejection, which does not fit the current state.
    /// </summary>
    public bool Rejected(ulong rejected, ulong hint)
    {
        switch (State)
        {
            case RaftPeerState.Replicate when rejected > Match:
                BecomeProbe(Math.Min(rejected, hint + 1));
                return true;
            case RaftPeerState.Probe when rejected == Next - 1 && rejected > Match:
                BecomeProbe(Math.Min(rejected, hint + 1));
                return true;
            default:
                return false;
        }
    }

    /// <summary>
    /// Records a heartbeat. If the follower has made no progress since the last one, an append may have been lost.
    /// </summary>
    public void HeartbeatSent(ulong lastIndex)
    {
        stuck = Match < lastIndex && Match == matchAtLastHeartbeat;
        matchAtLastHeartbeat = Match;
    }

    public void HeartbeatAnswered(ulong round)
    {
        AckedRound = Math.Max(AckedRound, round);
        ProbePaused = false;
        AppendDue |= stuck && State == RaftPeerState.Replicate;
        stuck = false;
    }
}

/// <summary>The unanswered appends to a follower, limited in number and in bytes.</summary>
internal sealed class InflightWindow(int maxMessages, long maxBytes)
{
    private readonly Queue<(ulong LastIndex, long Bytes)> appends = new();

    public int Count => appends.Count;

    public long Bytes { get; private set; }

    public bool IsFull => appends.Count >= maxMessages || Bytes >= maxBytes;

    public void Add(ulong lastIndex, long bytes)
    {
        Require(!IsFull, "Nothing is sent beyond the window.");
        appends.Enqueue((lastIndex, bytes));
        Bytes += bytes;
    }

    /// <summary>Removes the appends up to an index, because the follower has their entries.</summary>
    public void FreeThrough(ulong index)
    {
        while (appends.TryPeek(out var first) && first.LastIndex <= index)
        {
            appends.Dequeue();
            Bytes -= first.Bytes;
        }
    }

    public void Clear()
    {
        appends.Clear();
        Bytes = 0;
    }
}
