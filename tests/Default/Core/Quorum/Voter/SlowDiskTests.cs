using Paxtor.Coordination;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Voter;

/// <summary>A majority with fast disks sets the pace. Without one, the leader stays.</summary>
public sealed class SlowDiskTests
{
    private static readonly TimeSpan Fast = TimeSpan.FromMilliseconds(20);

    [Theory]
    [InlineData(3, 40)]
    [InlineData(3, 300)]
    [InlineData(3, 600)]
    [InlineData(5, 300)]
    public void SlowLeader_HandsOverOnce_AndItsOwnClientIsFastToo(int voters, int milliseconds)
    {
        ClusterRun run = Start(voters);
        SimulatedNode slow = run.Leader!;
        ulong term = slow.Voter!.Status.Term;
        Observer observer = new();
        run.On(slow, s => Task.FromResult(s.Watch(new WatchRequest(KeyRange.Prefix(default), 1), observer)));
        Delay([slow, .. run.Followers.Take((voters / 2) - 1)], milliseconds);

        Work(run, seconds: 10);
        Assert.Equal(term + 1, run.Leader!.Voter!.Status.Term);
        Assert.Contains("disk is slow", slow.Voter.Status.Problem, StringComparison.Ordinal);
        foreach (SimulatedNode client in (SimulatedNode[])[run.Client, slow])
        {
            TimeSpan begun = run.Simulation.Now;
            long revision = run.Put(client, "k", "v");
            run.Until(() => observer.Revision >= revision, "the watch");
            Assert.InRange(run.Simulation.Now - begun, TimeSpan.Zero, Fast);
        }

        Delay(run.Voters, 1);
        Work(run, seconds: 20);
        Assert.Equal((term + 1, ""), (slow.Voter.Status.Term, slow.Voter.Status.Problem));
    }

    [Fact]
    public void SlowLeader_OfAClusterThatSeldomWrites_HandsOver()
    {
        ClusterRun run = Start(3);
        SimulatedNode slow = run.Leader!;
        Delay([slow], 300);
        for (int i = 0; i < 6; i++)
        {
            run.Put(run.Client, "k", "v");
            run.For(TimeSpan.FromSeconds(20));
        }

        Assert.NotEqual(slow, run.WaitForLeader());
    }

    [Theory]
    [InlineData(300)]
    [InlineData(3_600_000)]
    public void SlowFollower_DelaysNothing_AndReportsIt(int milliseconds)
    {
        ClusterRun run = Start(3);
        SimulatedNode slow = run.Followers.First();
        Delay([slow], milliseconds);
        Assert.InRange(Work(run, seconds: 5), TimeSpan.Zero, Fast);
        Assert.Equal([slow], run.Voters.Where(static v => v.Voter!.Status.Problem.Length > 0));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public void SlowMajority_KeepsItsLeader_AndReportsIt(int voters, int slowFollowers)
    {
        ClusterRun run = Start(voters);
        SimulatedNode leader = run.Leader!;
        ulong term = leader.Voter!.Status.Term;
        Delay([leader, .. run.Followers.Take(slowFollowers)], 200);
        Work(run, seconds: 60);
        Assert.Equal(term, leader.Voter.Status.Term);
        Assert.Contains("disk is slow", leader.Voter.Status.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void SlowDisk_ThatIsNearlyFullToo_ReportsBoth()
    {
        ClusterRun run = Start(1);
        run.Leader!.Disk!.Faults.FreeBytes = 100_000;
        Delay(run.Voters, 200);
        Work(run, seconds: 12);
        Assert.Matches("nearly full.* disk is slow", run.Leader.Voter!.DiskProblem);
    }

    [Fact]
    public void DisksThatAllStumbleNowAndThen_KeepTheirLeader()
    {
        ClusterRun run = Start(3);
        ulong term = run.Leader!.Voter!.Status.Term;
        Random random = new(1);
        for (int i = 0; i < 500; i++)
        {
            foreach (SimulatedNode voter in run.Voters)
                Delay([voter], random.Next(20) == 0 ? 300 : 1);
            run.Put(run.Client, "k", "v");
        }

        Assert.Equal(term, run.Leader!.Voter!.Status.Term);
    }

    /// <summary>Each snapshot that it accepts stays in memory until the disk has it.</summary>
    [Fact]
    public void FollowerWhoseDiskHangs_DoesNotCollectSnapshots()
    {
        ClusterRun run = ClusterRun.Started(options: new() { SnapshotEntries = 20, SnapshotTailEntries = 0 });
        SimulatedNode hung = run.Followers.First();
        Delay([hung], 100_000);
        HashSet<ulong> accepted = [];
        for (int i = 0; i < 5; i++)
        {
            run.Cluster.Partition([hung.Name], [.. run.Cluster.Nodes.Where(n => n != hung).Select(static n => n.Name)]);
            Work(run, seconds: 8);
            run.Cluster.Heal();
            run.For(TimeSpan.FromSeconds(8));
            accepted.Add(hung.Voter!.Raft!.Snapshot.Index);
        }

        Assert.Equal(2, accepted.Count(static index => index > 0));
        Delay([hung], 1);
        run.Until(
            () => hung.Voter!.Machine.Revision == run.Leader!.Voter!.Machine.Revision,
            "the follower to catch up",
            TimeSpan.FromMinutes(5)
        );
    }

    private static ClusterRun Start(int voters)
    {
        ClusterRun run = ClusterRun.Started(options: new SimulatedClusterOptions { Voters = voters });
        Delay(run.Voters, 1);
        Work(run, seconds: 1);
        return run;
    }

    private static void Delay(IEnumerable<SimulatedNode> voters, int milliseconds)
    {
        foreach (SimulatedNode voter in voters)
            voter.Disk!.Faults.SyncDelay = TimeSpan.FromMilliseconds(milliseconds);
    }

    /// <summary>Writes for a while, and returns the longest latency. No write may fail.</summary>
    private static TimeSpan Work(ClusterRun run, int seconds)
    {
        List<TimeSpan> latencies = [];
        for (TimeSpan end = run.Simulation.Now + TimeSpan.FromSeconds(seconds); run.Simulation.Now < end; )
        {
            TimeSpan begun = run.Simulation.Now;
            run.Put(run.Client, "k", "v");
            latencies.Add(run.Simulation.Now - begun);
            run.For(TimeSpan.FromMilliseconds(50));
        }

        return latencies.Max();
    }

    private sealed class Observer : IWatchObserver
    {
        public long Revision { get; private set; }

        public void OnEvents(IReadOnlyList<WatchEvent> events, long revision) => Revision = revision;

        public void OnEnded(StoreException reason) => Assert.Fail(reason.Message);
    }
}
