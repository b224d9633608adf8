using Paxtor.Placing;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>Jobs and slots when their member is lost in the very moment.</summary>
public sealed class LostMemberTests
{
    [Fact]
    public void Slots_OfAMemberThatHasJustLeft_AreOfAnother()
    {
        VirtualClock time = new();
        LoadBalancer balancer = new(time, new Random(1));
        balancer.SetMembers(["a", "b"]);
        balancer.Report("a", new LoadReport(1, 1, 0, 0, 2, 0, 0, 0, 0));
        balancer.Report("b", new LoadReport(2, 1, 1, 1, 2, 2, 0, 0, 0));
        MapSlots slots = new(balancer, time, null);
        Assert.Equal("a", slots.Take()!.Node);
        slots.Return("a", null);
        balancer.SetMembers(["b"]);
        Assert.Equal("b", slots.Take()!.Node);
        slots.Return("b", null);
        balancer.SetMembers([]);
        Assert.Null(slots.Take());
        Assert.False(slots.HasMembers());
    }

    [Fact]
    public void Slots_OfAMemberThatCannotBeReached_AreFreeAgainAfterAPause()
    {
        LoadBalancer balancer = new(TimeProvider.System, new Random(1));
        balancer.SetMembers(["a"]);
        MapSlots slots = new(balancer, TimeProvider.System, null);
        TimeSpan all = default;
        for (int i = 1; i <= 10; i++)
        {
            Assert.Equal("a", slots.Take()!.Node);
            slots.Return("a", null);
            all += slots.Pause("a")!.Value;
            Assert.Null(slots.Pause("a"));
            Assert.Null(slots.Take());
            Assert.Equal(i < 10, slots.HasMembers());
            slots.Resume("a");
        }

        Assert.Null(slots.Take());
        Assert.InRange(all, TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(30));
    }

    [Fact]
    public void Slots_AreCountedForWhatEachJobTakes_AndAReplacedMemberMayGetJobs()
    {
        LoadBalancer balancer = new(TimeProvider.System, new Random(1));
        balancer.SetMembers(["a"]);
        balancer.Report("a", new LoadReport(1, 1, 0, 0, 4, 0, 0, 0, 0));
        MapSlots slots = new(balancer, TimeProvider.System, null, processors: 2);
        Assert.NotNull(slots.Take());
        Assert.NotNull(slots.Take());
        Assert.Null(slots.Take());
        slots.Return("a", null);
        slots.Refuse("a");
        Assert.Null(slots.Take());
        slots.ReadAgain();
        Assert.NotNull(slots.Take());
    }

    [Fact]
    public void Jobs_WaitedIfEarlierOnesOfTheirMapTookAllSlots()
    {
        MapLine one = new(new object(), AtOnce: 2);
        MapLine other = new(new object(), AtOnce: 2);
        PendingJob[] jobs =
        [
            new(1, null!) { Line = one },
            new(2, null!, isAlone: true) { Line = other },
            new(3, null!),
            new(4, null!) { Line = one },
            new(5, null!) { Line = other },
            new(6, null!) { Line = one },
            new(7, null!),
        ];
        MemberJobs memberJobs = new("a", 1);
        Assert.All(Enumerable.Reverse(jobs), job => Assert.True(memberJobs.TryAdd(job)));

        memberJobs.MarkWaiting();
        // Each interrupted start marks again, after others have failed.
        memberJobs.Take(1);
        memberJobs.MarkWaiting();

        Assert.Equal([5, 6], jobs.Where(static j => j.IsBehindOthers).Select(static j => j.Number));
    }

    [Fact]
    public void Job_WhoseStartIsNotAnsweredWhenItsMemberIsLost_IsStillKnown()
    {
        MemberJobs memberJobs = new("a", 1);
        PendingJob unanswered = new(2, null!);
        Assert.True(memberJobs.TryAdd(unanswered));
        Assert.Empty(memberJobs.End());

        // The start was sent once more when the connection was back. The job's end comes before the reply to that, or
        // just after it.
        Assert.False(memberJobs.Started(unanswered, default));
        Assert.Same(unanswered, memberJobs.Take(2));
        Assert.False(unanswered.Task.IsCompleted);
    }
}
