using System.Text;

namespace Paxtor.Raft;

/// <summary>The kinds of message. The numeric values are part of the wire format.</summary>
internal enum RaftMessageType : byte
{
    /// <summary>Not a message.</summary>
    None = 0,

    /// <summary>Leader to follower: the entries after (LogIndex, LogTerm), and the leader's commit index.</summary>
    Append = 1,

    /// <summary>
    /// The reply to an append. Accepted: up to LogIndex the follower's log matches and is durable. Rejected: LogIndex
    /// is the rejected index, and (RejectHint, LogTerm) is the last entry that could match.
    /// </summary>
    AppendResponse = 2,

    /// <summary>
    /// Leader to follower: asserts leadership. Context is the latest read round, and Commit is at most the follower's
    /// match index.
    /// </summary>
    Heartbeat = 3,

    /// <summary>The reply to a heartbeat, with its Context.</summary>
    HeartbeatResponse = 4,

    /// <summary>
    /// Asks whether the receiver would vote for the sender. Term is the one that the sender would campaign in. No node
    /// changes its own term.
    /// </summary>
    PreVote = 5,

    /// <summary>
    /// The reply to a pre-vote. A grant has the term of the request; a rejection has the sender's term.
    /// </summary>
    PreVoteResponse = 6,

    /// <summary>Requests a vote for a candidate. (LogIndex, LogTerm) is the last entry of its log.</summary>
    Vote = 7,

    /// <summary>The reply to a vote request.</summary>
    VoteResponse = 8,

    /// <summary>
    /// Leader to follower: install the snapshot named in Snapshot. The driver transfers its bytes. On the receiver it
    /// calls <see cref="RaftNode.Step"/> with the message only when all bytes have arrived.
    /// </summary>
    InstallSnapshot = 9,

    /// <summary>Leader to the target of a leadership transfer: start an election immediately.</summary>
    TimeoutNow = 10,

    /// <summary>
    /// Leader to follower: entries up to Commit, which is at most the follower's match index, are committed. There is
    /// no reply.
    /// </summary>
    CommitNotice = 11,
}

/// <summary>
/// A Raft protocol message. Fields that its type does not use are zero, and its entries are an immutable slice of the
/// sender's log.
/// </summary>
internal readonly record struct RaftMessage
{
    /// <summary>The type of the message.</summary>
    public RaftMessageType Type { get; init; }

    /// <summary>The sender.</summary>
    public ulong From { get; init; }

    /// <summary>The receiver.</summary>
    public ulong To { get; init; }

    /// <summary>The sender's term or, for a pre-vote and its grant, the term of the prospective election.</summary>
    public ulong Term { get; init; }

    /// <summary>A log index, whose meaning depends on the <see cref="RaftMessageType"/>.</summary>
    public ulong LogIndex { get; init; }

    /// <summary>
    /// The term of the entry at <see cref="LogIndex"/> or, in a rejection, at <see cref="RejectHint"/>.
    /// </summary>
    public ulong LogTerm { get; init; }

    /// <summary>The commit index that the receiver may rely on.</summary>
    public ulong Commit { get; init; }

    /// <summary>The read round, in a heartbeat and its reply.</summary>
    public ulong Context { get; init; }

    /// <summary>In the rejection of an append: the highest index at which the logs could match.</summary>
    public ulong RejectHint { get; init; }

    /// <summary>Whether a reply rejects the request.</summary>
    public bool Reject { get; init; }

    /// <summary>
    /// Whether a vote request is part of a leadership transfer, in which case voters consider it even though they have
    /// an active leader.
    /// </summary>
    public bool Transfer { get; init; }

    /// <summary>The entries of an append.</summary>
    public ReadOnlyMemory<RaftEntry> Entries { get; init; }

    /// <summary>The snapshot of an <see cref="RaftMessageType.InstallSnapshot"/>.</summary>
    public RaftSnapshot? Snapshot { get; init; }

    /// <summary>Returns a one-line description for logging.</summary>
    public override string ToString()
    {
        var text = new StringBuilder().Append($"{From}->{To} {Type} term:{Term}");
        if (LogIndex != 0 || LogTerm != 0)
            text.Append($" log:{LogIndex}@{LogTerm}");
        if (Entries.Length != 0)
            text.Append($" entries:{Entries.Span[0]}..{Entries.Span[^1]}");
        if (Commit != 0)
            text.Append($" commit:{Commit}");
        if (Context != 0)
            text.Append($" round:{Context}");
        if (Reject)
            text.Append(RejectHint == 0 ? " reject" : $" reject hint:{RejectHint}");
        if (Transfer)
            text.Append(" transfer");
        if (Snapshot is not null)
            text.Append($" snapshot:{Snapshot.Index}@{Snapshot.Term}");
        return text.ToString();
    }
}
