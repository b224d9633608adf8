using Paxtor.Placing;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>Short jobs of a map are sent ahead, and still do not wait for a long one.</summary>
public sealed class BatchTests
{
    private static readonly LoadReport OneSlot = new(1, 1, 0, 0, 1, 0, 0, 0, 0);
    private readonly VirtualClock time = new();
    private readonly BatchPace pace;

    public BatchTests() => pace = new(time);

    [Fact]
    public async Task Map_WithEndlessJobsAmongShortOnes_ReturnsAllOthersFirst()
    {
        await using JobNetwork network = await JobNetwork.StartAsync(workers: 3, slots: [1, 1, 1, 1]);
        using CancellationTokenSource limit = new(Wait.Limit);
        HashSet<int> seen = [];

        await foreach (
            var each in network.Pool.MapAsync(Enumerable.Range(0, 1000), n => MostlyShortAsync(n), null, limit.Token)
        )
        {
            Assert.True(seen.Add(each.Result));
            Assert.Equal(1, each.Attempts);
            if (seen.Count == 998)
                Work.Gate(nameof(BatchTests)).SetResult("");
        }

        Assert.Equal(1000, seen.Count);
    }

    [Fact]
    public void BehindALongJob_JobsGoBack()
    {
        pace.Finished();
        PassHalfAWindow();
        Assert.False(pace.IsTooSlow(waiting: 9));

        PassHalfAWindow();

        Assert.True(pace.IsTooSlow(waiting: 9));
    }

    [Theory]
    [InlineData(8, false)]
    [InlineData(9, true)]
    public void JobsThatHaveBecomeSlower_GoBack_IfMoreThanASecondOfThemWaits(int waiting, bool goBack)
    {
        for (int number = 1; number <= 2; number++)
        {
            Assert.False(pace.IsTooSlow(waiting));
            pace.Finished();
            PassHalfAWindow();
        }

        Assert.Equal(goBack, pace.IsTooSlow(waiting));
    }

    [Theory]
    [InlineData("worker", 50, 1000, 10)]
    [InlineData("worker", 50, 8, 3)]
    [InlineData("worker", 50, 0, 0)]
    [InlineData("worker", 200, 1000, 0)]
    [InlineData("attached", 50, 1000, 0)]
    public void Batch_IsOfShortJobsOnAWorker_AndShrinksAtTheEnd(string member, int milliseconds, int left, int ahead)
    {
        LoadBalancer balancer = new(time, new Random(1));
        balancer.SetMembers([member]);
        balancer.Report(member, OneSlot);
        MapSlots slots = new(balancer, time, null) { TakesBatches = static m => m == "worker", Unfinished = left };
        for (int i = 0; i < 20; i++)
            slots.Return(slots.Take()!.Node, TimeSpan.FromMilliseconds(milliseconds));

        Assert.False(slots.Take()!.IsBatched);
        for (int i = 0; i < ahead; i++)
            Assert.True(slots.Take()!.IsBatched);
        Assert.Null(slots.Take());

        // A member that is stuck gets work only for a free slot.
        slots.Return(member, null);
        slots.GaveBack(member);
        Assert.Equal(ahead == 0, slots.HasFree());
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    public void Job_IsSentAhead_OnlyIfItMayRunAgain_AndTheSlotsAreKnown(bool reruns, bool hasReported, bool isSent)
    {
        LoadBalancer balancer = new(time, new Random(1));
        balancer.SetMembers(["w"]);
        if (hasReported)
            balancer.Report("w", OneSlot);
        MapSlots slots = new(balancer, time, null) { RerunsJobsOf = _ => reruns };
        for (int i = 0; i < 20; i++)
            slots.Return(slots.Take()!.Node, TimeSpan.FromMilliseconds(1));

        Assert.NotNull(slots.Take());

        Assert.Equal(isSent, slots.HasFree());
    }

    [Fact]
    public void Options_ThatRuleOutAMoveOrARerun_TurnBatchesOff()
    {
        MapOptions[] ruleOut =
        [
            new() { Node = "w" },
            new() { MaxConcurrency = 100 },
            new() { RunAgainWhenLost = false },
            new() { RunAgainWhenFailed = true },
            new() { MaxAttempts = 1 },
        ];

        Assert.True(new MapOptions().AllowsBatches);
        Assert.All(ruleOut, static options => Assert.False(options.AllowsBatches));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void JobThatCameBack_MayComeBackAgain_OnlyAfterABatch(bool wasBatched)
    {
        JobTries tries = new(null!, new MapOptions());
        tries.Begin();

        tries.TakeBack(new JobGivenBackException("w"), wasBatched);

        Assert.Equal((0, wasBatched), (tries.Count, tries.MayBeGivenBack));
    }

    public static async Task<int> MostlyShortAsync(int number)
    {
        if (number is 300 or 600)
            await Work.Gate(nameof(BatchTests)).Task;
        return number;
    }

    private void PassHalfAWindow()
    {
        time.After(BatchPace.Window.TotalSeconds / 2, static () => { });
        time.Step();
    }
}
