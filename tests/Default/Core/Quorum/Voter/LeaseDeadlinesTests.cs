using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Leases;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Tests.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Tests.Voter;

public sealed class LeaseDeadlinesTests
{
    private readonly ManualTime time = new();
    private readonly StoreStateMachine machine = new(new StoreStateMachineOptions());
    private readonly LeaseDeadlines deadlines;

    public LeaseDeadlinesTests()
    {
        deadlines = new LeaseDeadlines(machine, time);
        machine.LeaseObserver = deadlines;
        deadlines.BeginLeading(1, 0);
    }

    [Fact]
    public void EndProposed_IsNeverRenewed()
    {
        Grant(1, 10);
        Assert.True(deadlines.MarkEnd(new LeaseId(1), 1));
        Assert.Equal(0, Renew(1));
        Assert.False(deadlines.MarkEnd(new LeaseId(1), 1));
    }

    [Fact]
    public void EndNotProposedAfterAll_IsRenewedAndExpiresOnce()
    {
        Grant(1, 10);
        deadlines.MarkEnd(new LeaseId(1), 1);
        deadlines.UnmarkEnd(new LeaseId(1));
        Assert.Equal(10, Renew(1));
        time.Seconds = 10;
        Assert.Equal([1], Expired());
        Assert.Empty(Expired());
    }

    [Fact]
    public void ExpiredOnce_IsNeitherRenewedNorExpiredAgain()
    {
        Grant(1, 10);
        time.Seconds = 10;
        Assert.Equal([1], Expired());
        Assert.Equal(0, Renew(1));
        time.Seconds = 100;
        Assert.Empty(Expired());
    }

    [Fact]
    public void NextTerm_ForgetsProposedEnds_AndExtends()
    {
        Grant(1, 10);
        time.Seconds = 10;
        Assert.Equal([1], Expired());
        deadlines.StopLeading();
        Assert.Empty(Expired());
        deadlines.BeginLeading(2, 1);
        Assert.Equal(10, Renew(1));
        time.Seconds = 19;
        Assert.Empty(Expired());
        time.Seconds = 20;
        Assert.Equal([1], Expired());
    }

    [Fact]
    public void NextTerm_GoesOnWithTheTimeThatWasRecorded()
    {
        Grant(1, 10);
        time.Seconds = 6;
        Record();
        time.Seconds = 7;
        deadlines.BeginLeading(2, 1);
        time.Seconds = 10;
        Record();
        time.Seconds = 11;
        Assert.Equal([1], Expired());
    }

    [Fact]
    public void RenewalAfterTheRecord_VoidsIt()
    {
        Grant(1, 10);
        time.Seconds = 9;
        Record();
        Assert.Equal(10, Renew(1));
        deadlines.BeginLeading(2, 1);
        time.Seconds = 18;
        Assert.Empty(Expired());
        time.Seconds = 19;
        Assert.Equal([1], Expired());
    }

    /// <summary>The leader of term 2 may be of an older version: it answers renewals and voids nothing.</summary>
    [Fact]
    public void RecordBehindWhichAnotherTermHasEntries_DoesNotCount()
    {
        Grant(1, 10);
        time.Seconds = 9;
        Record();
        deadlines.BeginLeading(3, 2);
        time.Seconds = 18;
        Assert.Empty(Expired());
        time.Seconds = 19;
        Assert.Equal([1], Expired());
    }

    [Fact]
    public void RecordOfAnEarlierGrantOfTheSameId_DoesNotCount()
    {
        Grant(1, 10);
        Revoke(1);
        Grant(1, 10);
        LeaseCheckpoint late = new(1, Grant: 1, RemainingMilliseconds: 0, IsEnding: true);
        machine.ApplyBytes(MachineKit.Encode(Operation.Put(LeaseCheckpoint.KeyOf(1), late.Encode(), new LeaseId(1))));
        deadlines.BeginLeading(2, 1);
        Assert.Empty(Expired());
        Assert.Equal(10, Renew(1));
    }

    [Fact]
    public void Stall_IsAddedToEveryLease()
    {
        Grant(1, 10);
        time.Seconds = 100;
        deadlines.ExtendAll(94_000);
        Assert.Empty(Expired());
        time.Seconds = 103;
        Assert.Empty(Expired());
        time.Seconds = 104;
        Assert.Equal([1], Expired());
    }

    /// <summary>
    /// The leader of term 2 takes a revocation in its first turn and proposes it behind its empty entry. When that
    /// entry is applied and deadlines begin, the revocation is still on its way, and will commit.
    /// </summary>
    [Fact]
    public void EndProposedBeforeTheTermsFirstEntryIsApplied_IsNotRenewedAfterIt()
    {
        Grant(1, 10);
        deadlines.StopLeading();
        Assert.True(deadlines.MarkEnd(new LeaseId(1), 2));
        deadlines.BeginLeading(2, 1);
        Assert.Equal(0, Renew(1));
        time.Seconds = 10;
        Assert.Empty(Expired());
    }

    [Fact]
    public void LongLeasesRevokedAtOnce_AreNotKeptForTheirTime()
    {
        Grant(1, 10);
        for (int id = 2; id < 10_000; id++)
        {
            Grant(id, 1_000_000);
            Revoke(id);
            Assert.Empty(Expired());
            Assert.InRange(deadlines.Tracked, 1, 1100);
        }

        time.Seconds = 10;
        Assert.Equal([1], Expired());
    }

    [Fact]
    public void Follower_RenewsNothing()
    {
        Grant(1, 10);
        deadlines.StopLeading();
        Assert.Throws<InvalidOperationException>(() => deadlines.TryRenew(new LeaseId(1), out _));
    }

    [Fact]
    public void RandomGrantsRenewalsAndEnds_ExpireAsANaiveKeeperSays()
    {
        Random random = new(5);
        Dictionary<long, long> naive = [];
        for (int step = 0; step < 20_000; step++)
        {
            time.Seconds += random.Next(2);
            long id = random.Next(1, 200);
            long ttl = random.Next(2, 60);
            switch (random.Next(5))
            {
                case 0 when !naive.ContainsKey(id):
                    Grant(id, ttl);
                    naive[id] = time.Seconds + ttl;
                    break;
                case 1 or 2 when naive.ContainsKey(id):
                    naive[id] = time.Seconds + Renew(id);
                    break;
                case 3 when naive.ContainsKey(id) && random.Next(4) == 0:
                    Revoke(id);
                    naive.Remove(id);
                    break;
                default:
                    long[] due = [.. naive.Where(p => p.Value <= time.Seconds).Select(static p => p.Key).Order()];
                    Assert.Equal(due, Expired().Order());
                    foreach (long over in due)
                    {
                        Revoke(over);
                        naive.Remove(over);
                    }

                    break;
            }
        }
    }

    private void Grant(long id, long seconds)
    {
        ProtoWriter command = new();
        StoreCodec.WriteGrantLease(command, new LeaseId(id), TimeSpan.FromSeconds(seconds));
        machine.Apply(command.Written, 1, null);
    }

    private void Revoke(long id)
    {
        ProtoWriter command = new();
        StoreCodec.WriteRevokeLease(command, new LeaseId(id));
        machine.Apply(command.Written, 1, null);
    }

    /// <summary>Renews, and voids first what must be voided; the time to live, or 0.</summary>
    private long Renew(long id)
    {
        LeaseRenewal renewal = deadlines.TryRenew(new LeaseId(id), out long seconds);
        if (renewal != LeaseRenewal.MustVoid)
            return seconds;
        while (deadlines.TakeVoid(out LeaseRecord? lease))
        {
            machine.ApplyBytes(MachineKit.Encode(Operation.Delete(LeaseCheckpoint.KeyOf(lease.Id))));
            LeaseDeadlines.VoidEnded(lease, applied: true);
        }

        Assert.Equal(LeaseRenewal.Renewed, deadlines.TryRenew(new LeaseId(id), out seconds));
        return seconds;
    }

    /// <summary>Records what is due, as the leader does.</summary>
    private void Record()
    {
        Assert.Empty(Expired());
        while (deadlines.TakeCheckpoint(out LeaseRecord? lease, out LeaseCheckpoint checkpoint))
            machine.ApplyBytes(
                MachineKit.Encode(
                    Operation.Put(LeaseCheckpoint.KeyOf(lease.Id), checkpoint.Encode(), new LeaseId(lease.Id))
                )
            );
    }

    private long[] Expired()
    {
        Queue<LeaseRecord> expired = [];
        deadlines.TakeExpired(expired);
        return [.. expired.Select(static e => e.Id)];
    }

    private sealed class ManualTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Seconds * 1000;
    }
}
