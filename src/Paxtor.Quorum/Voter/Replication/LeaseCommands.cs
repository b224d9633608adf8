using System.Runtime.InteropServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Proposes the leader's own commands about leases: their ends, and the checkpoints of <see cref="LeaseDeadlines"/>. It
/// proposes one step at a time. The next step follows after the last one was applied, and after other requests had a
/// turn.
/// </summary>
/// <remarks>
/// <para>A lease with few keys ends at one revision. The keys of a large lease are deleted in several steps, because a
/// voter handles no requests while it applies a step. The steps are ordinary transactions, which voters of every
/// version apply in the same way.</para>
/// <para>The first step writes the key that was attached first, and records that the lease is ending. That key is the
/// one of the session, and all requests of the session compare its mod revision. So no late request can commit. The
/// keys are deleted in the reverse order of their creation. So no later entry of the dead session becomes the first of
/// a lock's queue. The session's key is deleted in the last step. So when it is gone, the session has no other
/// key.</para>
/// </remarks>
internal sealed class LeaseCommands(
    QuorumVoterOptions options,
    StoreStateMachine machine,
    LeaseDeadlines deadlines,
    Responder responder
)
{
    /// <summary>
    /// The maximum keys of a transaction. If one is no longer attached to the lease, all of them are tried again.
    /// </summary>
    private const int KeysPerTransaction = 32;

    /// <summary>The maximum bytes of keys in a transaction. Each key is in it twice.</summary>
    private const int KeyBytesPerTransaction = 8 << 10;

    private readonly Queue<LeaseRecord> expired = new();
    private readonly Queue<LeaseRecord> large = new();
    private readonly List<(LeaseRecord Lease, RequestOrigin Origin)> revocations = [];
    private readonly List<LeaseRecord> voided = [];
    private readonly List<LeaseExpiry> expiries = [];
    private readonly List<StoreRecord> records = [];
    private readonly ProtoWriter command = new(4096);
    private int outstanding;

    /// <summary>Whether a command of the last step was refused. The next step then waits for the next tick.</summary>
    private bool refused;

    /// <summary>Whether there is a command to propose now.</summary>
    public bool HasWork =>
        deadlines.IsLeading
        && outstanding == 0
        && !refused
        && (deadlines.HasCheckpoints || expired.Count + large.Count > 0);

    /// <summary>Finds the leases that are due. Called at each tick of a leader with a quorum.</summary>
    public void Tick()
    {
        if (outstanding == 0)
            refused = false;
        deadlines.TakeExpired(expired);
    }

    /// <summary>
    /// Begins to end a revoked lease in steps, if it has more keys than a step may delete. Returns false for other
    /// leases.
    /// </summary>
    public bool TryRevoke(in RequestOrigin origin, LeaseId id)
    {
        if (machine.FindLease(id) is not { } lease || lease.KeyCount <= options.LeaseKeysPerStep)
            return false;
        revocations.Add((lease, origin));
        if (!large.Contains(lease))
            large.Enqueue(lease);
        return true;
    }

    /// <summary>Proposes the next step.</summary>
    public void Propose(LeaderBatcher batcher, RequestRouter router)
    {
        while (deadlines.TakeVoid(out LeaseRecord? lease))
        {
            Add(batcher, router, Transaction.Of(Operation.Delete(LeaseCheckpoint.KeyOf(lease.Id))));
            voided.Add(lease);
        }

        int room = options.LeaseKeysPerStep;
        for (; room > 0 && deadlines.TakeCheckpoint(out LeaseRecord? lease, out LeaseCheckpoint checkpoint); room--)
            Add(batcher, router, Transaction.Of(Put(lease, checkpoint)));
        if (room > 0)
            room = EndSmall(batcher, router, room);
        if (room > 0)
            EndLarge(batcher, router, room);
    }

    /// <summary>
    /// Records that commands of this class were applied, or were refused before they were in the log.
    /// </summary>
    public void Completed(int commands, bool applied)
    {
        outstanding -= commands;
        refused |= !applied;
        if (outstanding > 0)
            return;
        foreach (LeaseRecord lease in voided)
            LeaseDeadlines.VoidEnded(lease, applied: !refused);
        voided.Clear();
        AnswerRevocations(until: 0, "");
    }

    /// <summary>Answers overdue revocations. Their leases still end.</summary>
    public void Sweep(long now) => AnswerRevocations(now, "The lease has many keys, and they are still being deleted.");

    /// <summary>Ends all work, because this voter no longer leads or is stopping.</summary>
    public void Stop(string message)
    {
        AnswerRevocations(long.MaxValue, message);
        expired.Clear();
        large.Clear();
        voided.Clear();
        outstanding = 0;
        refused = false;
    }

    /// <summary>Ends small leases, as many as a step allows. Sets large ones aside.</summary>
    private int EndSmall(LeaderBatcher batcher, RequestRouter router, int room)
    {
        expiries.Clear();
        while (expired.TryPeek(out LeaseRecord? lease))
        {
            if (LeaseDeadlines.HasEnded(lease))
            {
                expired.Dequeue();
            }
            else if (lease.KeyCount > options.LeaseKeysPerStep)
            {
                expired.Dequeue();
                if (!large.Contains(lease))
                    large.Enqueue(lease);
            }
            else if (lease.KeyCount < room || expiries.Count == 0)
            {
                expired.Dequeue();
                deadlines.DecideEnd(lease);
                expiries.Add(new LeaseExpiry(lease.Id, lease.Grant));
                room -= lease.KeyCount + 1;
            }
            else
            {
                room = 0;
                break;
            }
        }

        if (expiries.Count > 0)
        {
            outstanding++;
            batcher.AddExpiry(CollectionsMarshal.AsSpan(expiries), router);
        }

        return room;
    }

    /// <summary>
    /// Deletes keys of the first large lease, or ends it if few are left. Large leases take turns, so that a lease with
    /// a million keys does not delay the others.
    /// </summary>
    private void EndLarge(LeaderBatcher batcher, RequestRouter router, int room)
    {
        while (large.TryDequeue(out LeaseRecord? lease))
        {
            if (!LeaseDeadlines.HasEnded(lease) && lease.KeyCount > options.LeaseKeysPerStep)
            {
                large.Enqueue(lease);
                DeleteSome(batcher, router, lease, room);
                return;
            }

            expired.Enqueue(lease); // the remaining keys are deleted at one revision
        }
    }

    private void DeleteSome(LeaderBatcher batcher, RequestRouter router, LeaseRecord lease, int room)
    {
        StoreKey own = LeaseCheckpoint.KeyOf(lease.Id);
        if (!IsMarked(lease, own))
        {
            StoreRecord first = lease.Last!;
            if (first.Key.SequenceEqual(own.Span))
                first = first.PreviousOnLease!;
            StoreKey key = StoreKey.Copy(first.Key);
            Transaction mark = new(
                [
                    Compare.ModIs(key, first.ModRevision),
                    Compare.Of(KeyRange.Single(key), CompareTarget.Lease, CompareOperator.Equal, lease.Id),
                ],
                [
                    Put(lease, deadlines.BeginEnding(lease)),
                    Operation.Put(key, first.Value.ToArray(), new LeaseId(lease.Id)),
                ],
                []
            );
            Add(batcher, router, mark);
            return;
        }

        records.Clear();
        int bytes = 0;
        for (StoreRecord? record = lease.First; record is not null && room > 0; record = record.NextOnLease)
        {
            if (record.Key.SequenceEqual(own.Span))
                continue;
            records.Add(record);
            bytes += record.Key.Length;
            room--;
            if (records.Count == KeysPerTransaction || bytes > KeyBytesPerTransaction)
                Flush();
        }

        Flush();

        void Flush()
        {
            if (records.Count == 0)
                return;
            command.Clear();
            RecordCodec.WriteDeleteOfLease(command, lease.Id, CollectionsMarshal.AsSpan(records));
            outstanding++;
            batcher.AddOwn(command.Written, router);
            records.Clear();
            bytes = 0;
        }
    }

    /// <summary>Whether it is recorded that a lease is ending. Then no later leader renews it.</summary>
    private bool IsMarked(LeaseRecord lease, StoreKey own) =>
        machine.Find(own.Span) is { } record
        && LeaseCheckpoint.TryDecode(record.Value) is { IsEnding: true } checkpoint
        && checkpoint.Grant == lease.Grant;

    private static Operation Put(LeaseRecord lease, in LeaseCheckpoint checkpoint) =>
        Operation.Put(LeaseCheckpoint.KeyOf(lease.Id), checkpoint.Encode(), new LeaseId(lease.Id));

    private void Add(LeaderBatcher batcher, RequestRouter router, Transaction transaction)
    {
        command.Clear();
        StoreCodec.WriteTransaction(command, transaction);
        outstanding++;
        batcher.AddOwn(command.Written, router);
    }

    /// <summary>
    /// Answers the revocations of leases that have ended, and those whose deadline has passed. The latter get an
    /// unknown outcome, because some keys may be deleted.
    /// </summary>
    private void AnswerRevocations(long until, string message)
    {
        for (int i = revocations.Count - 1; i >= 0; i--)
        {
            (LeaseRecord lease, RequestOrigin origin) = revocations[i];
            if (LeaseDeadlines.HasEnded(lease))
            {
                ProtoWriter answer = new(16);
                StoreCodec.WriteLeaseResult(answer, 0);
                responder.Answer(origin, ResponseStatus.Ok, null, answer.Written);
            }
            else if (!origin.IsWaiting || origin.Deadline <= until)
            {
                responder.Answer(origin, ResponseStatus.Unknown, message);
            }
            else
            {
                continue;
            }

            revocations.RemoveAt(i);
        }
    }
}
