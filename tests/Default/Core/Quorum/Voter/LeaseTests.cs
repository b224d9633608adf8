using Paxtor.Coordination;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Tests.StateMachine;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Voter;

/// <summary>The rules of leases, each by its story.</summary>
public sealed class LeaseTests
{
    private static readonly LeaseId Lease = new(77);

    [Fact]
    public void Lease_NotRenewed_EndsAfterItsTimeToLive_NeverBefore()
    {
        ClusterRun run = ClusterRun.Started();
        TimeSpan granted = Grant(run, 5);
        run.Put(run.Client, "k", "v", Lease);
        run.Until(() => !Exists(run), "the lease to end");
        TimeSpan lived = run.Simulation.Now - granted;
        Assert.InRange(lived, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5.5));
        Assert.Null(run.Get(run.Client, "k"));
    }

    [Fact]
    public void Lease_Renewed_LivesATimeToLiveFromTheRenewal()
    {
        ClusterRun run = ClusterRun.Started();
        Grant(run, 5);
        TimeSpan renewed = default;
        for (int i = 0; i < 4; i++)
        {
            run.For(TimeSpan.FromSeconds(3));
            renewed = run.Simulation.Now;
            Assert.Equal(TimeSpan.FromSeconds(5), run.On(run.Client, s => s.KeepAliveAsync(Lease).AsTask()));
        }

        run.Until(() => !Exists(run), "the lease to end");
        Assert.InRange(run.Simulation.Now - renewed, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5.5));
    }

    [Fact]
    public void NewLeader_GoesOnWithTheTimeThatWasLeft()
    {
        ClusterRun run = ClusterRun.Started();
        Grant(run, 10);
        run.For(TimeSpan.FromSeconds(8));
        SimulatedNode old = run.Leader!;
        old.Kill();
        run.WaitForLeader(old);
        TimeSpan elected = run.Simulation.Now;
        run.Until(() => !Exists(run), "the lease to end");
        Assert.InRange(run.Simulation.Now - elected, TimeSpan.FromSeconds(1.9), TimeSpan.FromSeconds(4));
    }

    /// <summary>No leader leads for as long as the lease lives, and the lease ends all the same.</summary>
    [Fact]
    public void LeadersThatChangeMoreOftenThanTheTimeToLive_EndALeaseAllTheSame()
    {
        ClusterRun run = ClusterRun.Started();
        Grant(run, 10);
        for (int i = 0; i < 6 && Exists(run); i++)
        {
            SimulatedNode old = run.WaitForLeader();
            run.For(TimeSpan.FromSeconds(4));
            old.Kill();
            run.WaitForLeader(old);
            old.Start();
        }

        Assert.False(Exists(run));
    }

    /// <summary>
    /// The renewal comes when the time left was recorded already, and the next leader must not believe that record.
    /// </summary>
    [Fact]
    public void RenewalAnsweredByAnOldLeader_HoldsAtTheNext()
    {
        ClusterRun run = ClusterRun.Started();
        Grant(run, 10);
        run.For(TimeSpan.FromSeconds(9));
        Assert.Equal(TimeSpan.FromSeconds(10), run.On(run.Client, s => s.KeepAliveAsync(Lease).AsTask()));
        TimeSpan renewed = run.Simulation.Now;
        SimulatedNode old = run.Leader!;
        old.Kill();
        run.WaitForLeader(old);
        run.Until(() => !Exists(run), "the lease to end");
        Assert.InRange(run.Simulation.Now - renewed, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(13));
    }

    [Fact]
    public void LeaderThatStoodStill_AddsThatTime()
    {
        // A lone voter: nobody takes over meanwhile.
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Voters = 1 });
        Grant(run, 5);
        run.For(TimeSpan.FromSeconds(2));
        run.Leader!.Pause(TimeSpan.FromSeconds(30));
        run.For(TimeSpan.FromSeconds(30));
        TimeSpan back = run.Simulation.Now;
        run.For(TimeSpan.FromSeconds(2.8));
        Assert.True(Exists(run));
        run.Until(() => !Exists(run), "the lease to end");
        Assert.InRange(run.Simulation.Now - back, TimeSpan.FromSeconds(2.8), TimeSpan.FromSeconds(3.5));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LeaseWithManyKeys_GivesThemUpInSteps_TheFirstOneLast(bool revoked)
    {
        ClusterRun run = new();
        run.Cluster.AdjustVoter = static options => options with { LeaseKeysPerStep = 100 };
        run.Cluster.Start();
        run.WaitForLeader();
        Grant(run, 5);
        run.Put(run.Client, "the first", "", Lease);
        run.On(run.Client, s =>
            Task.WhenAll(
                Enumerable
                    .Range(0, 1_000)
                    .Select(i =>
                        s.CommitAsync(Transaction.Of(Operation.Put(StoreKey.FromText($"k{i}"), default, Lease)))
                            .AsTask()
                    )
            )
        );
        long before = run.Leader!.Voter!.Machine.Revision;
        if (revoked)
            run.On(run.Client, s => s.RevokeLeaseAsync(Lease).AsTask());
        run.Until(() => !Exists(run), "the lease to end");
        run.Until(
            () => run.Voters.All(v => v.Voter!.Machine.Revision == run.Leader!.Voter!.Machine.Revision),
            "all voters to know"
        );
        Assert.Null(run.Get(run.Client, "k7"));

        WatchSpy spy = new();
        WatchHub watches = run.Leader!.Voter!.Machine.Watches;
        watches.Resume(watches.Open(KeyRange.Prefix(default), before + 1, spy, 0));
        WatchEvent[] events =
        [
            .. spy.Events.Where(static e => e.Item.Key.ToString() is { } key && (key == "the first" || key[0] == 'k')),
        ];

        // Written again before the others go, so that no request that compares its mod revision can commit any more.
        Assert.Equal(("the first", WatchEventKind.Put), (events[0].Item.Key.ToString(), events[0].Kind));
        Assert.Equal(1_001, events.Skip(1).Count(static e => e.Kind == WatchEventKind.Delete));
        Assert.Equal(
            events[^1].Item.ModRevision,
            events.Last(static e => e.Item.Key.ToString() == "the first").Item.ModRevision
        );
        Assert.InRange(events.GroupBy(static e => e.Item.ModRevision).Max(static g => g.Count()), 2, 100);
    }

    /// <summary>The locks of one dead session waited until another one had given up a million.</summary>
    [Fact]
    public void LeasesWithManyKeys_EndSideBySide()
    {
        ClusterRun run = new();
        run.Cluster.AdjustVoter = static options => options with { LeaseKeysPerStep = 10 };
        run.Cluster.Start();
        run.WaitForLeader();
        LeaseId small = new(78);
        Grant(run, 60);
        run.On(run.Client, s => s.GrantLeaseAsync(small, TimeSpan.FromSeconds(60)).AsTask());
        run.On(run.Client, s =>
            Task.WhenAll(
                Enumerable
                    .Range(0, 2_000)
                    .Select(i =>
                        s.CommitAsync(
                                Transaction.Of(
                                    Operation.Put(StoreKey.FromText($"k{i}"), default, i < 30 ? small : Lease)
                                )
                            )
                            .AsTask()
                    )
            )
        );
        Task revoked = run.Client.Run(() => run.Client.Store!.RevokeLeaseAsync(Lease).AsTask());
        run.Until(
            () => run.Leader!.Voter!.Machine.FindLease(Lease)!.KeyCount < 1_900,
            "the end of the large lease to have begun"
        );
        run.On(run.Client, s => s.RevokeLeaseAsync(small).AsTask());
        Assert.True(Exists(run));
        run.Until(() => revoked.IsCompleted && !Exists(run), "the large lease to end");
    }

    /// <summary>At once, the end of this lease would keep every voter busy for 200 ms.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LeaseWithManyKeys_Ends_AndOthersAreServedMeanwhile(bool revoked)
    {
        ClusterRun run = new();
        run.Cluster.TimePerKey = TimeSpan.FromMicroseconds(10);
        run.Cluster.Start();
        run.WaitForLeader();
        Grant(run, 5);
        run.On(run.Client, async s =>
        {
            for (int i = 0; i < 20_000; i += 100)
                await s.CommitAsync(
                        Transaction.Of([
                            .. Enumerable
                                .Range(i, 100)
                                .Select(static k => Operation.Put(StoreKey.FromText($"k{k}"), default, Lease)),
                        ])
                    )
                    .ConfigureAwait(true);
        });
        SimulatedNode other = run.Cluster["c2@sim"];
        TimeSpan longest = default;
        int served = 0;
        Task asking = other.Run(async () =>
        {
            for (; Exists(run); served++)
            {
                TimeSpan asked = run.Simulation.Now;
                await other
                    .Store!.CommitAsync(Transaction.Of(Operation.Put(StoreKey.FromText("other"), default)))
                    .ConfigureAwait(true);
                longest = Max(longest, run.Simulation.Now - asked);
            }
        });
        if (revoked)
            run.On(run.Client, s => s.RevokeLeaseAsync(Lease).AsTask());
        run.Until(() => asking.IsCompleted, "the lease to end");
        asking.GetAwaiter().GetResult();
        Assert.True(served > 20, $"Only {served} requests were served.");
        Assert.InRange(longest, TimeSpan.Zero, TimeSpan.FromMilliseconds(50));

        static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;
    }

    [Fact]
    public void DeposedLeader_AnswersNoRenewal()
    {
        ClusterRun run = ClusterRun.Started();
        Grant(run, 5);
        SimulatedNode old = run.Leader!;
        run.Cluster.Partition([old.Name], [.. run.Cluster.Nodes.Where(n => n != old).Select(static n => n.Name)]);
        int refused = 0;
        Task renewing = old.Run(async () =>
        {
            for (int i = 0; i < 20; i++)
            {
                try
                {
                    await old.Store!.KeepAliveAsync(Lease).ConfigureAwait(true);
                    Assert.Fail("A renewal was answered without a quorum.");
                }
                catch (NoQuorumException)
                {
                    refused++;
                }

                await old.Delay(TimeSpan.FromMilliseconds(100)).ConfigureAwait(true);
            }
        });
        run.Until(() => renewing.IsCompleted, "the renewals to be refused");
        renewing.GetAwaiter().GetResult();
        Assert.Equal(20, refused);
    }

    [Fact]
    public void Renewal_OfALeaseThatEnded_SaysSo()
    {
        ClusterRun run = ClusterRun.Started();
        Grant(run, 2);
        run.On(run.Client, s => s.RevokeLeaseAsync(Lease).AsTask());
        Assert.Throws<LeaseNotFoundException>(() => run.On(run.Client, s => s.KeepAliveAsync(Lease).AsTask()));
        Assert.Throws<LeaseNotFoundException>(() => run.On(run.Client, s => s.RevokeLeaseAsync(Lease).AsTask()));
    }

    [Fact]
    [Trait("Run", "Full")]
    public void TenThousandLeases_EndTogether()
    {
        ClusterRun run = ClusterRun.Started();
        run.On(run.Client, s =>
            Task.WhenAll(
                Enumerable
                    .Range(1, 10_000)
                    .Select(i => s.GrantLeaseAsync(new LeaseId(i), TimeSpan.FromSeconds(8)).AsTask())
            )
        );
        Assert.Equal(10_000, run.Leader!.Voter!.Machine.Leases.Count(static l => l.Id <= 10_000)); // beside those of the nodes' sessions
        run.Until(() => !run.Leader!.Voter!.Machine.Leases.Any(static l => l.Id <= 10_000), "all leases to end");
    }

    private static TimeSpan Grant(ClusterRun run, int seconds)
    {
        run.On(run.Client, s => s.GrantLeaseAsync(Lease, TimeSpan.FromSeconds(seconds)).AsTask());
        return run.Simulation.Now;
    }

    private static bool Exists(ClusterRun run) =>
        run.Voters.Any(static v => v.IsRunning && v.Voter!.Machine.FindLease(Lease) is not null);
}
