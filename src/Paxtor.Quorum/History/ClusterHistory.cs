using System.Globalization;
using Paxtor.Coordination;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Access;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.History;

/// <summary>
/// The events of the cluster, which each voter keeps in memory for people. It derives them from the entries that it
/// applies. So a new leader knows them too, and nothing is written for them.
/// </summary>
/// <param name="voter">The name of this voter.</param>
/// <param name="machine">The state machine. This object only reads it.</param>
/// <param name="access">Reads the records of sessions.</param>
/// <param name="clock">The clock of the loop.</param>
internal sealed class ClusterHistory(string voter, StoreStateMachine machine, IStoreAccess access, TimeProvider clock)
    : IStoreObserver
{
    /// <summary>
    /// The time after which a node that does not listen counts as joined. Commands such as <c>paxtor locks</c> end
    /// before, and would otherwise fill the list.
    /// </summary>
    private static readonly TimeSpan ShortStay = TimeSpan.FromSeconds(10);

    /// <summary>The time without a moved name after which the next one begins another event.</summary>
    private static readonly TimeSpan MovePause = TimeSpan.FromSeconds(5);

    /// <summary>The minimum time between two changes of an event about moved names.</summary>
    private static readonly TimeSpan MoveInterval = TimeSpan.FromSeconds(1);

    /// <summary>Above this number of leases, a report only has those that were not renewed for long.</summary>
    private const int MaxSessions = 10_000;

    private readonly EventList events = new();
    private readonly string source = $"{voter} {clock.GetUtcNow().Ticks.ToString(CultureInfo.InvariantCulture)}";
    private readonly List<(LeaseRecord Lease, DateTimeOffset At)> joining = [];
    private readonly List<Move> moves = [];

    /// <summary>The number of keys of large leases whose keys are being deleted in steps.</summary>
    private readonly Dictionary<long, int> large = [];

    /// <summary>The leases that a leader is about to revoke, and whether their nodes have crashed.</summary>
    private readonly Dictionary<long, bool> revoked = [];

    private readonly ProtoWriter sessions = new(256);
    private long sessionsUntil = long.MinValue;
    private ulong index;
    private int notes;
    private bool isLive;
    private bool hadQuorum;

    /// <summary>The timestamp at which this voter last lost its leader. Null if it has not since its start.</summary>
    private long? leaderlessSince;

    /// <summary>The time without a leader before the present one.</summary>
    private TimeSpan leaderless;

    /// <summary>The events.</summary>
    public IReadOnlyList<HistoryEvent> Events => events.All;

    /// <summary>Begins an entry of the log. What it changes is reported until the next one.</summary>
    /// <param name="entry">The index of the entry.</param>
    /// <param name="isNew">
    /// Whether this voter got the entry after its start. It cannot know when the events of others were, and leaves them
    /// out.
    /// </param>
    public void BeginEntry(ulong entry, bool isNew)
    {
        index = entry;
        isLive = isNew;
        notes = 0;
    }

    /// <summary>Records whether this voter knows a leader that a majority follows.</summary>
    public void SetQuorum(bool hasQuorum)
    {
        if (hasQuorum == hadQuorum)
            return;
        hadQuorum = hasQuorum;
        if (!hasQuorum)
            leaderlessSince = clock.GetTimestamp();
        else if (leaderlessSince is { } since)
            leaderless = clock.GetElapsedTime(since);
    }

    /// <summary>Records the leader of a term, because its first entry is applied.</summary>
    /// <param name="term">The term.</param>
    /// <param name="leader">The name of the leader; empty if it is not known.</param>
    public void OnTerm(ulong term, string leader)
    {
        if (!isLive)
            return;
        string pause =
            leaderless >= TimeSpan.FromSeconds(1) ? $", after {(long)leaderless.TotalSeconds} s without a leader" : "";
        leaderless = TimeSpan.Zero;
        string elected = leader.Length > 0 ? leader : "A voter";
        Add($"term {term}", HistoryKind.Election, leader, $"{elected} was elected leader{pause}.");
    }

    /// <summary>Records which nodes vote, because a list of members is applied.</summary>
    /// <param name="before">The list before.</param>
    /// <param name="now">The list.</param>
    public void OnMembers(QuorumMembers before, QuorumMembers now)
    {
        if (!isLive)
            return;
        foreach (QuorumMember member in now.Members)
        {
            if (member.IsVoter && before.Find(member.Id) is not { IsVoter: true })
                Add($"{index} {member.Id}", HistoryKind.VotersChanged, member.Name, $"{member.Name} became a voter.");
        }

        foreach (QuorumMember member in before.Members)
        {
            if (member.IsVoter && now.Find(member.Id) is not { IsVoter: true })
                Add(
                    $"{index} {member.Id}",
                    HistoryKind.VotersChanged,
                    member.Name,
                    $"{member.Name} is no longer a voter."
                );
        }
    }

    /// <summary>Adds the events that had to wait for others. Called at each tick.</summary>
    public void Tick()
    {
        if (joining.Count > 0)
            AddJoined();
        if (moves.Count > 0)
            AddMoves();
    }

    /// <summary>
    /// Returns the note that a leader writes before it revokes a lease. Null if the lease has no session, or if it is
    /// not known which node revokes it.
    /// </summary>
    /// <remarks>
    /// The other voters cannot derive this from the revocation: only the leader knows whether the session's own node
    /// requested it, or another node after a crash.
    /// </remarks>
    /// <param name="id">The lease.</param>
    /// <param name="sender">The node from which this voter received the request, or null.</param>
    /// <param name="isForwarded">Whether that node is a voter that forwarded it.</param>
    public LogNote? DescribeRevocation(LeaseId id, string? sender, bool isForwarded)
    {
        if (machine.FindLease(id) is not { } lease || FindSession(lease) is not { } session)
            return null;
        bool isOwn = sender == session.Node;
        return isOwn || !isForwarded ? new LogNote { Lease = id.Value, IsCrash = !isOwn } : null;
    }

    /// <summary>Adds the events of the leader that this voter has missed while it was down or cut off.</summary>
    public void Merge(VoterReport leader) => events.Merge(leader.Events);

    /// <summary>Writes the answer to a question for a <see cref="VoterReport"/>.</summary>
    /// <param name="writer">The writer.</param>
    /// <param name="question">The question.</param>
    /// <param name="deadlines">The deadlines of leases on this leader.</param>
    public void Write(ProtoWriter writer, ReportQuestion question, LeaseDeadlines deadlines)
    {
        VoterReport.Write(writer, source, events, question);
        long begun = clock.GetTimestamp();
        if (begun >= sessionsUntil)
        {
            sessions.Clear();
            bool onlySilent = machine.Leases.Count > MaxSessions;
            foreach (LeaseRecord lease in machine.Leases)
            {
                if (
                    deadlines.TimeLeft(lease, begun) is { } left
                    && !(onlySilent && left.TotalSeconds > lease.TimeToLiveSeconds / 2.0)
                )
                    VoterReport.WriteSession(sessions, lease.Id, left);
            }

            // With very many leases, this takes milliseconds. Several dashboards may ask.
            long now = clock.GetTimestamp();
            sessionsUntil = now + (100 * (now - begun));
        }

        writer.Raw(sessions.Written);
    }

    void IStoreObserver.OnLeaseGranted(LeaseRecord lease)
    {
        if (isLive)
            joining.Add((lease, clock.GetUtcNow()));
    }

    void IStoreObserver.OnLeaseEnding(LeaseRecord lease, bool isExpired)
    {
        int joined = joining.FindIndex(j => j.Lease == lease);
        bool isLarge = large.Remove(lease.Id, out int keys);
        bool? isCrash = revoked.Remove(lease.Id, out bool crash) ? crash : null;
        if (!isLive || FindSession(lease) is not { } session)
            return;
        string owned = isLarge
            ? $" It had {Number(keys, "key")} for its locks, lock requests and actors."
            : Owned(lease);
        if (joined >= 0)
        {
            DateTimeOffset at = joining[joined].At;
            joining.RemoveAt(joined);
            if (owned.Length == 0 && !session.Listens)
                return;
            Join(lease, session.Node, at);
        }

        // A large lease always ends as expired, also if it was revoked.
        // ClusterEvent.IsLoss looks for " crashed." and " expired.".
        string text =
            isCrash == true ? $"{session.Node} has crashed."
            : isCrash == false ? $"{session.Node} ended its session."
            : $"The session of {session.Node} {(isExpired ? "expired" : "ended")}.";
        Add($"{new LeaseId(lease.Id)} ended", HistoryKind.SessionEnded, session.Node, text + owned);
    }

    void IStoreObserver.OnMoved(StoreRecord from, StoreRecord to)
    {
        if (!isLive || to.Lease == 0)
            return;
        Move? move = moves.Find(m => m.From == from.Lease && m.To == to.Lease);
        if (move is null)
        {
            string? left = NodeOf(from.Lease);
            string? entered = NodeOf(to.Lease);
            if (left is null || entered is null || left == entered)
                return;
            move = new Move(from.Lease, to.Lease, $"moved {to.ModRevision}", clock.GetUtcNow(), left, entered);
            moves.Add(move);
        }

        move.Count++;
        move.LastAt = clock.GetTimestamp();
    }

    void IStoreObserver.OnSpecialKey(StoreRecord record)
    {
        if (
            record.Lease != 0
            && record.Key.StartsWith(LeaseCheckpoint.All.Start.Span)
            && LeaseCheckpoint.TryDecode(record.Value) is { IsEnding: true }
        )
            large.TryAdd(record.Lease, machine.FindLease(new LeaseId(record.Lease))!.KeyCount - 2);
    }

    void IStoreObserver.OnMissing(ReadOnlySpan<byte> key)
    {
        if (LogNote.TryRead(key) is not { } note)
            return;
        if (note.Lease != 0)
        {
            if (machine.FindLease(new LeaseId(note.Lease)) is not null)
                revoked[note.Lease] = note.IsCrash;
        }
        else if (isLive)
        {
            Add($"note {index} {++notes}", HistoryKind.Action, note.Node, note.Text);
        }
    }

    private static string Number(int count, string what) =>
        $"{count.ToString("N0", CultureInfo.InvariantCulture)} {what}{(count == 1 ? "" : "s")}";

    /// <summary>Says how many locks and names a lease has that ends.</summary>
    private static string Owned(LeaseRecord lease)
    {
        int locks = 0,
            names = 0;
        for (StoreRecord? record = lease.First; record is not null; record = record.NextOnLease)
        {
            ReadOnlySpan<byte> key = record.Key;
            if (key.StartsWith(WellKnownKeys.Locks.Span))
                locks++;
            else if (key is not [0, ..] && !key.StartsWith(WellKnownKeys.Sessions.Span))
                names++;
        }

        return (locks, names) switch
        {
            (0, 0) => "",
            (_, 0) => $" It held or awaited {Number(locks, "lock")}.",
            (0, _) => $" It hosted {Number(names, "actor")}.",
            _ => $" It held or awaited {Number(locks, "lock")}, and hosted {Number(names, "actor")}.",
        };
    }

    private void Add(string id, HistoryKind kind, string node, string text) =>
        events.Set(new HistoryEvent(id, clock.GetUtcNow(), kind, node, text));

    private void Join(LeaseRecord lease, string node, DateTimeOffset at) =>
        events.Set(
            new HistoryEvent($"{new LeaseId(lease.Id)} joined", at, HistoryKind.NodeJoined, node, $"{node} joined.")
        );

    private void AddJoined()
    {
        DateTimeOffset now = clock.GetUtcNow();
        for (int i = joining.Count - 1; i >= 0; i--)
        {
            (LeaseRecord lease, DateTimeOffset at) = joining[i];
            bool isOver = now - at >= ShortStay;
            bool exists = machine.FindLease(new LeaseId(lease.Id)) == lease;
            if (exists && FindSession(lease) is { } session && (session.Listens || isOver))
                Join(lease, session.Node, at);
            else if (exists && !isOver)
                continue;
            joining.RemoveAt(i);
        }
    }

    private void AddMoves()
    {
        long now = clock.GetTimestamp();
        for (int i = moves.Count - 1; i >= 0; i--)
        {
            Move move = moves[i];
            if (move.Count > move.Told && clock.GetElapsedTime(move.ToldAt, now) >= MoveInterval)
            {
                (move.Told, move.ToldAt) = (move.Count, now);
                string text = $"{Number(move.Count, "actor")} moved from {move.FromNode} to {move.ToNode}.";
                events.Set(new HistoryEvent(move.Id, move.At, HistoryKind.NamesMoved, move.ToNode, text));
            }

            if (move.Count == move.Told && clock.GetElapsedTime(move.LastAt, now) >= MovePause)
                moves.RemoveAt(i);
        }
    }

    private string? NodeOf(long lease) =>
        machine.FindLease(new LeaseId(lease)) is { } found ? FindSession(found)?.Node : null;

    /// <summary>Returns the session of a lease. Its key was attached first, or second after a checkpoint.</summary>
    private SessionOwner? FindSession(LeaseRecord lease)
    {
        for (StoreRecord? record = lease.Last; record is not null; record = record.PreviousOnLease)
        {
            if (record.Key.StartsWith(WellKnownKeys.Sessions.Span))
                return access.ReadSession(record.Value);
            if (record.Key is not [0, ..])
                break;
        }

        return null;
    }

    /// <summary>The names that move from one session to another.</summary>
    private sealed class Move(long from, long to, string id, DateTimeOffset at, string fromNode, string toNode)
    {
        public long From => from;

        public long To => to;

        public string Id => id;

        public DateTimeOffset At => at;

        public string FromNode => fromNode;

        public string ToNode => toNode;

        public int Count { get; set; }

        /// <summary>The timestamp of the last one.</summary>
        public long LastAt { get; set; }

        /// <summary>The number in the event.</summary>
        public int Told { get; set; }

        /// <summary>The timestamp at which the event was last changed.</summary>
        public long ToldAt { get; set; }
    }
}
