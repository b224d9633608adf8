using Paxtor.Placing;
using Paxtor.Pool.Load;

namespace Paxtor.Pool.Tests.Load;

public sealed class LoadBalancerTests
{
    private readonly VirtualClock clock = new();
    private readonly LoadBalancer balancer;
    private long number;

    public LoadBalancerTests()
    {
        balancer = new LoadBalancer(clock, new Random(1));
        balancer.SetMembers(["a", "b", "c"]);
    }

    [Fact]
    public void Choose_WithoutMembers_IsNull()
    {
        balancer.SetMembers([]);
        Assert.Null(balancer.Choose());
        Assert.Null(balancer.Place());
        Assert.Null(balancer.PlaceOn("a"));
    }

    [Fact]
    public void Choose_TakesTheLeastLoaded_AndCountsWhatWasPlaced()
    {
        balancer.Report("a", Report(5));
        balancer.Report("b", Report(2));
        balancer.Report("c", Report(4));
        Assert.Equal("b", balancer.Choose());
        Assert.Equal("b", balancer.Choose());
        Assert.Equal(["b", "c"], new[] { balancer.Choose(), balancer.Choose() }.Order());
        Assert.Equal(["a", "b", "c"], new[] { balancer.Choose(), balancer.Choose(), balancer.Choose() }.Order());
    }

    [Fact]
    public void NewMember_CountsAsLoadedUntilItReports()
    {
        balancer.Report("a", Report(1_000));
        for (int i = 0; i < 10; i++)
            Assert.Equal("a", balancer.Choose());
        balancer.Report("b", Report(0));
        Assert.Equal("b", balancer.Choose());
    }

    [Fact]
    public void WhereNobodyHasReported_AnyIsChosen()
    {
        string[] chosen = [.. Enumerable.Range(0, 100).Select(_ => balancer.Choose()!)];
        Assert.Equal(["a", "b", "c"], chosen.Distinct().Order());
    }

    [Fact]
    public void Ties_AreBrokenByChance()
    {
        int[] counts = new int[3];
        for (int i = 0; i < 900; i++)
        {
            foreach (string node in (string[])["a", "b", "c"])
                balancer.Report(node, Report(0, incarnation: node[0]));
            counts[balancer.Choose()![0] - 'a']++;
        }

        Assert.All(counts, static c => Assert.InRange(c, 200, 400));
    }

    [Fact]
    public void MoreCores_TakeMore()
    {
        balancer.SetMembers(["a", "b"]);
        balancer.Report("a", Report(0, cores: 1));
        balancer.Report("b", Report(0, cores: 8));
        string[] chosen = [.. Enumerable.Range(0, 90).Select(_ => balancer.Choose()!)];
        Assert.InRange(chosen.Count(static c => c == "b"), 79, 81);
    }

    [Fact]
    public void Report_OlderThanWhatIsKnown_IsNotTaken()
    {
        LoadReport old = Report(100);
        Assert.True(balancer.Report("a", Report(1)));
        Assert.False(balancer.Report("a", old));
        Assert.Equal(1, balancer.Read()[0].Report!.Running);
    }

    [Fact]
    public void ReportOfADeadNode_PlacesNoWork()
    {
        LoadReport late = Report(0, incarnation: 7);
        balancer.Report("a", Report(3, incarnation: 7));
        balancer.Report("b", Report(3));
        balancer.SetMembers(["b"]);
        Assert.False(balancer.Report("a", late));
        Assert.Equal("b", balancer.Choose());

        // A node of the same name joins: what the dead one had said, and comes only now, does not count for it.
        balancer.SetMembers(["a", "b"]);
        Assert.False(balancer.Report("a", Report(0, incarnation: 7)));
        Assert.Equal("b", balancer.Choose());
        Assert.True(balancer.Report("a", Report(0, incarnation: 8)));
        Assert.Equal("a", balancer.Choose());
    }

    [Fact]
    public void ReportOfANodeThatIsNotKnownYet_CountsOnceItIs()
    {
        balancer.SetMembers(["a"]);
        balancer.Report("a", Report(1));
        Assert.False(balancer.Report("b", Report(0)));
        Assert.Equal("a", balancer.Choose());
        balancer.SetMembers(["a", "b"]);
        Assert.Equal("b", balancer.Choose());
    }

    [Fact]
    public void ReportOfTheLifeBefore_ThatComesAfterTheNext_IsNotTaken()
    {
        balancer.Report("a", Report(3, incarnation: 1));
        Assert.True(balancer.Report("a", Report(2, incarnation: 2)));
        Assert.False(balancer.Report("a", Report(0, incarnation: 1)));
        Assert.Equal(2, balancer.Read()[0].Backlog);
    }

    [Fact]
    public void Answer_BringsNews_AndLeavesWhatIsUnderWay()
    {
        balancer.SetMembers(["a"]);
        balancer.Report("a", Report(0));
        Placement first = balancer.Place()!.Value;
        balancer.Place();
        balancer.Started(first, Report(1));
        Assert.Equal(2, balancer.Read()[0].Backlog);
    }

    [Fact]
    public void StartThatFailed_IsTakenBack_AndToldOnlyOnce()
    {
        balancer.SetMembers(["a"]);
        balancer.Report("a", Report(0));
        Placement placement = balancer.Place()!.Value;
        balancer.Failed(placement);
        Assert.Equal(0, balancer.Read()[0].Backlog);
        Assert.Throws<InvalidOperationException>(() => balancer.Failed(placement));
    }

    [Fact]
    public void ExpectedLoad_DrainsAtTheMeasuredRate()
    {
        balancer.SetMembers(["a"]);
        balancer.Report("a", Report(10, cores: 2, rate: 4));
        Pass(1);
        Assert.Equal(6, balancer.Read()[0].Backlog!.Value, 6);
        Assert.Equal(4, balancer.Read()[0].RunQueue!.Value, 6);
        Pass(10);
        Assert.Equal(0, balancer.Read()[0].Backlog);
    }

    [Fact]
    public void HeldCore_IsExpectedBackAfterAsLongAgain()
    {
        balancer.SetMembers(["a"]);
        balancer.Report("a", Report(10, cores: 2, rate: 2) with { Held = 1, HeldSeconds = 3 });
        Pass(3);
        Assert.Equal(7, balancer.Read()[0].Backlog!.Value, 6);
        Pass(1);
        Assert.Equal(5, balancer.Read()[0].Backlog!.Value, 6);
    }

    [Fact]
    public void OthersWhoPlaceToo_MakeEachPlacementCountForMore()
    {
        balancer.SetMembers(["a", "b"]);
        balancer.Report("a", Report(0, incarnation: 1));
        balancer.Report("b", Report(0, incarnation: 2));
        for (int round = 1; round <= 50; round++)
        {
            balancer.Choose();
            balancer.Choose();
            balancer.Report("a", Report(0, incarnation: 1) with { Arrived = 2 * round });
            balancer.Report("b", Report(0, incarnation: 2) with { Arrived = 2 * round });
        }

        balancer.Choose();
        Assert.InRange(balancer.Read().Sum(static k => k.Backlog!.Value), 1.8, 2);
    }

    [Fact]
    public void LocalMember_TakesAJobThatWouldBeginAtOnce_AndNoneThatWouldWaitForLongerThanTheWay()
    {
        RunQueueStatistics queue = new(clock, new Random(1), cores: 2);
        LoadBalancer here = new(clock, new Random(1), "b", queue);
        here.SetMembers(["a", "b", "c"]);
        foreach (string node in (string[])["a", "b", "c"])
            here.Report(node, Report(0, cores: 2));
        for (int i = 0; i < 20; i++)
        {
            Placement placement = here.Place()!.Value;
            Assert.Equal("b", placement.Node);
            queue.Arrived();
            here.Started(placement, queue.Report());
            int slot = queue.Began();
            Pass(0.00001);
            queue.Ran(slot);
            queue.JobEnded();
        }

        // The way to the others takes 100 µs, as is seen by those that must go there.
        foreach (string node in (string[])["a", "c"])
        {
            Placement far = here.PlaceOn(node)!.Value;
            Pass(0.0001);
            here.Started(far, Report(0, cores: 2));
        }

        int local = 0;
        while (here.Place() is { Node: "b" } near)
        {
            queue.Arrived();
            here.Started(near, queue.Report());
            local++;
        }

        // 10 µs each on two cores: those that wait for 100 µs at most, and the two that run.
        Assert.InRange(local, 20, 22);
    }

    [Fact]
    public void LocalMember_IsKnownWithoutReports_AndIsNotPreferredForWhatOthersStart()
    {
        RunQueueStatistics queue = new(clock, new Random(1), cores: 1);
        LoadBalancer here = new(clock, new Random(1), "a", queue);
        here.SetMembers(["a", "b"]);
        here.Report("a", queue.Report());
        here.Report("b", Report(0));
        Assert.Equal(["a", "b"], new[] { here.Choose(), here.Choose() }.Order());
        here.Report("a", queue.Report());
        here.Report("b", Report(0));
        queue.Arrived();
        queue.Arrived();
        Assert.Equal("b", here.Place()!.Value.Node);
        Assert.Equal(2, here.Read()[0].Backlog);
    }

    [Fact]
    public void Members_ThatComeAndGo_KeepWhatIsKnownOfOthers()
    {
        balancer.Report("b", Report(3));
        balancer.SetMembers(["b", "d"]);
        Assert.Equal(["b", "d"], balancer.Read().Select(static k => k.Node));
        Assert.Equal(3, balancer.Read()[0].Backlog);
    }

    /// <summary>A member that is drained may leave only when every start on its way has had a reply.</summary>
    [Fact]
    public void Draining_GetsNoJobs_AndIsLeftAloneWhenItsStartsWereAnswered()
    {
        balancer.Report("a", Report(0));
        balancer.Report("b", Report(9));
        Placement first = balancer.PlaceOn("a")!.Value;
        Placement second = balancer.PlaceOn("a")!.Value;
        Assert.False(balancer.IsLeftAlone("a"));
        balancer.SetMembers(["a", "b"], new HashSet<string> { "a" });
        Assert.Equal("b", balancer.Place()!.Value.Node);
        Assert.Equal("b", balancer.Choose());
        Assert.Null(balancer.PlaceOn("a"));
        Assert.Equal(["b"], balancer.Read().Select(static k => k.Node));
        Assert.Equal(["a", "b"], balancer.Read(all: true).Select(static k => k.Node));

        balancer.Started(first, Report(1));
        Assert.False(balancer.IsLeftAlone("a"));
        balancer.Failed(second);
        Assert.True(balancer.IsLeftAlone("a"));

        // Another node has its name now.
        balancer.SetMembers(["a", "b"]);
        Assert.NotNull(balancer.PlaceOn("a"));
    }

    private LoadReport Report(int running, int cores = 1, double rate = 0, long incarnation = 1) =>
        new(incarnation, ++number, 0, running, cores, 0, rate, 0, 0);

    private void Pass(double seconds)
    {
        clock.After(seconds, static () => { });
        clock.Step();
    }
}
