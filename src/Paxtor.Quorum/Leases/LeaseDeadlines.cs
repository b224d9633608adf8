using System.Diagnostics.CodeAnalysis;
using Paxtor.Coordination;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.StateMachine;

namespace Paxtor.Quorum.Leases;

/// <summary>The outcome of <see cref="LeaseDeadlines.TryRenew"/>.</summary>
internal enum LeaseRenewal
{
    /// <summary>The lease is renewed, and the client may get its answer.</summary>
    Renewed,

    /// <summary>The lease does not exist, or its end is decided.</summary>
    Ended,

    /// <summary>
    /// The lease is renewed, but its checkpoint must be deleted before the client may get its answer. Try again then.
    /// </summary>
    MustVoid,
}

/// <summary>
/// The deadlines of leases, which a leader keeps in memory. The rules and their reasons:
/// <list type="bullet">
/// <item>A leader begins when it has applied an entry of its term. If the previous leader recorded a
/// <see cref="LeaseCheckpoint"/>, the lease gets the remaining time from it. Otherwise it gets its full time to live.
/// Without checkpoints, no lease would end if leaders changed more often than its time to live.</item>
/// <item>A checkpoint must not count after a later renewal was answered. So the leader that recorded it first deletes
/// it through the log, and then answers. Later leaders need not do so: a checkpoint counts only if no other term has an
/// entry after it in the log, and a leader answers only after it has applied such an entry.</item>
/// <item>A renewal counts when a quorum round that began after its arrival has confirmed the leader, and all earlier
/// entries are applied. Otherwise a deposed leader could promise time that its successor does not know of. A later
/// leader begins after that round.</item>
/// <item>A lease is never renewed in the term in which its end was proposed, because the proposal may commit at any
/// time. This rule begins with the election, before the leader has deadlines: a revocation can be proposed before the
/// first entry of the term is applied.</item>
/// <item>The end of a lease is a log entry with the term and the grant. So the decision of an earlier leader, or about
/// an earlier lease with the same id, has no effect.</item>
/// <item>If the loop of the leader stood still, the leader first adds that time to every lease. Renewals of that time
/// may wait unread in its sockets.</item>
/// </list>
/// The deadlines are in a heap that is corrected late, so a renewal costs only a few assignments.
/// </summary>
internal sealed class LeaseDeadlines(StoreStateMachine machine, TimeProvider clock) : ILeaseObserver
{
    private const int EndedTolerated = 1024;

    /// <summary>
    /// The time after which a new leader records leases that were not renewed. Nodes renew their leases every third of
    /// the time to live. So few leases need a checkpoint after a change of leader, and none at other times.
    /// </summary>
    private static readonly TimeSpan FirstCheckpoint = TimeSpan.FromSeconds(2);

    /// <summary>The minimum time between two checkpoints of a lease.</summary>
    private static readonly TimeSpan CheckpointPause = TimeSpan.FromSeconds(1);

    private readonly PriorityQueue<LeaseRecord, long> heap = new();
    private readonly Queue<LeaseRecord> checkpointsDue = new();
    private readonly List<LeaseRecord> voidsWanted = [];
    private ulong term;

    /// <summary>
    /// The number of entries in the heap. Ended leases stay in it until their deadline, or until there are too many.
    /// </summary>
    internal int Tracked => heap.Count;

    /// <summary>
    /// Whether this voter leads and has applied an entry of its term. Only then its deadlines are valid.
    /// </summary>
    public bool IsLeading { get; private set; }

    /// <summary>Whether a checkpoint must be recorded or deleted.</summary>
    public bool HasCheckpoints => checkpointsDue.Count + voidsWanted.Count > 0;

    /// <summary>Begins, because this voter has applied an entry of the term that it leads.</summary>
    /// <param name="ledTerm">The term.</param>
    /// <param name="termBefore">The term of the entry before it in the log.</param>
    public void BeginLeading(ulong ledTerm, ulong termBefore)
    {
        StopLeading();
        IsLeading = true;
        term = ledTerm;
        long now = clock.GetTimestamp();
        foreach (LeaseRecord lease in machine.Leases)
        {
            LeaseState state = StateOf(lease);
            long timeToLive = TimeToLive(lease);
            state.Deadline = now + timeToLive;
            state.IdleSince = now;
            state.CheckpointAt = now + Math.Min(clock.ToTimestamp(FirstCheckpoint), timeToLive / 2);
            state.IsVoidWanted = false;
            state.IsEnding = false; // a proposal of an earlier term may not have committed
        }

        machine.ForEach(LeaseCheckpoint.All, record => TakeOver(record, termBefore, now));
        foreach (LeaseRecord lease in machine.Leases)
            Track(lease, StateOf(lease));
    }

    /// <summary>Ends, because this voter no longer leads.</summary>
    public void StopLeading()
    {
        IsLeading = false;
        heap.Clear();
        checkpointsDue.Clear();
        voidsWanted.Clear();
    }

    /// <summary>Extends every lease by the time for which the loop stood still.</summary>
    /// <param name="stoodStill">The time, as a difference of timestamps.</param>
    public void ExtendAll(long stoodStill)
    {
        if (!IsLeading)
            return;
        foreach (LeaseRecord lease in machine.Leases)
        {
            LeaseState state = StateOf(lease);
            state.Deadline += stoodStill;
            state.IdleSince += stoodStill;
            state.CheckpointAt += stoodStill;
        }
    }

    /// <summary>Renews a lease after its quorum round.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="seconds">Its time to live, if it has not ended.</param>
    public LeaseRenewal TryRenew(LeaseId id, out long seconds)
    {
        if (!IsLeading)
            throw new InvalidOperationException("Only a leader that has applied an entry of its term renews leases.");
        seconds = 0;
        LeaseRecord? lease = machine.FindLease(id);
        if (lease is null || StateOf(lease) is not { IsEnding: false } state || state.EndProposedTerm == term)
            return LeaseRenewal.Ended;
        seconds = lease.TimeToLiveSeconds;
        Begin(lease, state);
        if (state.CheckpointTerm != term)
            return LeaseRenewal.Renewed;
        if (!state.IsVoidWanted)
            voidsWanted.Add(lease);
        state.IsVoidWanted = true;
        return LeaseRenewal.MustVoid;
    }

    /// <summary>
    /// Returns the time until a lease ends unless it is renewed. Null if this voter does not know it, because it does
    /// not lead.
    /// </summary>
    /// <param name="lease">The lease.</param>
    /// <param name="now">The present timestamp.</param>
    public TimeSpan? TimeLeft(LeaseRecord lease, long now) =>
        IsLeading ? clock.GetElapsedTime(now, Math.Max(now, StateOf(lease).Deadline)) : null;

    /// <summary>
    /// Marks the end of a lease as decided, because its revocation is proposed. Returns false if the lease does not
    /// exist, or its end is already decided.
    /// </summary>
    public bool MarkEnd(LeaseId id, ulong proposedTerm)
    {
        LeaseRecord? lease = machine.FindLease(id);
        if (lease is null || StateOf(lease).EndProposedTerm == proposedTerm)
            return false;
        StateOf(lease).EndProposedTerm = proposedTerm;
        return true;
    }

    /// <summary>Takes back <see cref="MarkEnd"/>, because the revocation was not proposed.</summary>
    public void UnmarkEnd(LeaseId id)
    {
        if (machine.FindLease(id) is not { } lease)
            return;
        LeaseState state = StateOf(lease);
        state.EndProposedTerm = 0;
        if (IsLeading)
            Track(lease, state);
    }

    /// <summary>
    /// Takes the expired leases, and marks their end as decided. Also finds the leases that need a checkpoint.
    /// </summary>
    /// <param name="expired">The queue to which they are added.</param>
    public void TakeExpired(Queue<LeaseRecord> expired)
    {
        if (!IsLeading)
            return;
        if (heap.Count > (2 * machine.Leases.Count) + EndedTolerated)
            ForgetEnded();
        long now = clock.GetTimestamp();
        while (heap.TryPeek(out LeaseRecord? lease, out long due) && due <= now)
        {
            heap.Dequeue();
            LeaseState state = StateOf(lease);
            if (state.HasEnded || state.EndProposedTerm == term)
                continue;
            if (state.Deadline <= now)
            {
                state.EndProposedTerm = term;
                expired.Enqueue(lease);
                continue;
            }

            if (state.CheckpointAt <= now)
            {
                // The pause grows with the idle time. So a lease of a year is not recorded every second, and a change
                // of leader still adds little time.
                state.CheckpointAt = now + Math.Max(clock.ToTimestamp(CheckpointPause), (now - state.IdleSince) / 4);
                checkpointsDue.Enqueue(lease);
            }

            Track(lease, state);
        }
    }

    /// <summary>Takes a lease whose checkpoint must be deleted. Its renewals wait for that.</summary>
    public bool TakeVoid([NotNullWhen(true)] out LeaseRecord? lease)
    {
        lease = null;
        while (voidsWanted.Count > 0 && lease is null)
        {
            lease = voidsWanted[^1];
            voidsWanted.RemoveAt(voidsWanted.Count - 1);
            if (StateOf(lease).HasEnded)
                lease = null;
        }

        return lease is not null;
    }

    /// <summary>Records that the deletion of a checkpoint was applied or refused; see <see cref="TakeVoid"/>.</summary>
    public static void VoidEnded(LeaseRecord lease, bool applied)
    {
        LeaseState state = StateOf(lease);
        state.IsVoidWanted = false;
        if (applied)
            state.CheckpointTerm = 0;
    }

    /// <summary>
    /// Takes the next checkpoint to record. From then on, renewals of the lease wait for its deletion.
    /// </summary>
    public bool TakeCheckpoint([NotNullWhen(true)] out LeaseRecord? lease, out LeaseCheckpoint checkpoint)
    {
        long now = clock.GetTimestamp();
        while (checkpointsDue.TryDequeue(out lease))
        {
            LeaseState state = StateOf(lease);
            if (state.HasEnded || state.EndProposedTerm == term || state.IsVoidWanted)
                continue;
            state.CheckpointTerm = term;
            checkpoint = new LeaseCheckpoint(term, lease.Grant, Milliseconds(state.Deadline - now), state.IsEnding);
            return true;
        }

        checkpoint = default;
        return false;
    }

    /// <summary>
    /// Marks a lease whose end is proposed, so that it is not renewed in this term. Also sets its deadline to now, if
    /// it was revoked before. So it is due again after <see cref="UnmarkEnd"/>.
    /// </summary>
    public void DecideEnd(LeaseRecord lease)
    {
        LeaseState state = StateOf(lease);
        state.EndProposedTerm = term;
        state.Deadline = Math.Min(state.Deadline, clock.GetTimestamp());
    }

    /// <summary>
    /// Returns the checkpoint for a lease whose keys are deleted from now on. The lease is never renewed again.
    /// </summary>
    public LeaseCheckpoint BeginEnding(LeaseRecord lease)
    {
        DecideEnd(lease);
        StateOf(lease).IsEnding = true;
        return new LeaseCheckpoint(term, lease.Grant, 0, IsEnding: true);
    }

    /// <summary>Whether a lease has ended.</summary>
    public static bool HasEnded(LeaseRecord lease) => StateOf(lease).HasEnded;

    void ILeaseObserver.OnLeaseGranted(LeaseRecord lease)
    {
        if (!IsLeading)
            return;
        LeaseState state = StateOf(lease);
        Begin(lease, state);
        Track(lease, state);
    }

    void ILeaseObserver.OnLeaseEnded(LeaseRecord lease) => StateOf(lease).HasEnded = true;

    void ILeaseObserver.OnLeasesReplaced() => StopLeading();

    /// <summary>Applies the checkpoint that an earlier leader recorded.</summary>
    private void TakeOver(StoreRecord record, ulong termBefore, long now)
    {
        if (
            LeaseCheckpoint.TryDecode(record.Value) is not { } checkpoint
            || machine.FindLease(new LeaseId(record.Lease)) is not { } lease
            || lease.Grant != checkpoint.Grant
        )
            return;
        LeaseState state = StateOf(lease);
        state.IsEnding = checkpoint.IsEnding;
        if (checkpoint.Term != termBefore)
            return;
        long left = clock.ToTimestamp(
            TimeSpan.FromMilliseconds(Math.Min(checkpoint.RemainingMilliseconds, lease.TimeToLiveSeconds * 1000))
        );
        state.Deadline = Math.Min(state.Deadline, now + left);
        checkpointsDue.Enqueue(lease); // again in this term, because the next leader ignores those of earlier terms
    }

    /// <summary>Removes ended leases. Otherwise a lease of a year would stay for a year after it was revoked.</summary>
    private void ForgetEnded()
    {
        heap.Clear();
        foreach (LeaseRecord lease in machine.Leases)
        {
            LeaseState state = StateOf(lease);
            if (state.EndProposedTerm != term)
                Track(lease, state);
        }
    }

    private static LeaseState StateOf(LeaseRecord lease)
    {
        if (lease.DriverState is LeaseState state)
            return state;
        state = new LeaseState();
        lease.DriverState = state;
        return state;
    }

    /// <summary>Gives a lease its full time to live.</summary>
    private void Begin(LeaseRecord lease, LeaseState state)
    {
        long now = clock.GetTimestamp();
        long timeToLive = TimeToLive(lease);
        state.Deadline = now + timeToLive;
        state.IdleSince = now;
        state.CheckpointAt = now + (timeToLive / 2);
    }

    private void Track(LeaseRecord lease, LeaseState state) =>
        heap.Enqueue(lease, Math.Min(state.Deadline, state.CheckpointAt));

    private long TimeToLive(LeaseRecord lease) => clock.ToTimestamp(TimeSpan.FromSeconds(lease.TimeToLiveSeconds));

    /// <summary>Converts to milliseconds, rounded up: a checkpoint must not shorten a lease.</summary>
    private long Milliseconds(long units) =>
        Math.Max(0, (long)Math.Ceiling(clock.GetElapsedTime(0, units).TotalMilliseconds));
}

/// <summary>The state of a lease on the leader.</summary>
internal sealed class LeaseState
{
    /// <summary>The timestamp from which it may end.</summary>
    public long Deadline { get; set; }

    /// <summary>The timestamp of the last renewal that this leader answered.</summary>
    public long IdleSince { get; set; }

    /// <summary>The timestamp of its next checkpoint.</summary>
    public long CheckpointAt { get; set; }

    /// <summary>
    /// The last term in which this voter proposed its end; 0 for none. It is not renewed in that term.
    /// </summary>
    public ulong EndProposedTerm { get; set; }

    /// <summary>
    /// The term of a <see cref="LeaseCheckpoint"/> that this voter proposed and has not deleted; 0 for none.
    /// </summary>
    public ulong CheckpointTerm { get; set; }

    /// <summary>
    /// Whether a renewal waits for the deletion of that checkpoint. Until then, no new one is recorded.
    /// </summary>
    public bool IsVoidWanted { get; set; }

    /// <summary>Whether a leader has begun to delete its keys. Then no leader renews it.</summary>
    public bool IsEnding { get; set; }

    /// <summary>Whether it has ended.</summary>
    public bool HasEnded { get; set; }
}
