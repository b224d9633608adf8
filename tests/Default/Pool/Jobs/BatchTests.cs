using Paxtor.Placing;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>Short jobs of a map travel together, and still do not wait for a long one.</summary>
public sealed class BatchTests
{
    private readonly VirtualClock time = new();
    private readonly List<long> sent = [];
    private readonly JobBatches batches;

    public BatchTests() => batches = new(time, (_, outcome) =>
        {
            sent.Add(outcome.Number);
            return Task.CompletedTask;
        });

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

    [Theory]
    [InlineData(true, false, 0)]
    [InlineData(true, true, 9)]
    [InlineData(false, false, 9)]
    public async Task Results_AreSentInOrder_WhenWorkRunsOutOrOneMustNotWait(bool isBatched, bool threw, int waiting)
    {
        Task held = Task.WhenAll(ReportAsync(1, waiting: 9), ReportAsync(2, waiting: 9));
        Assert.Empty(sent);

        await ReportAsync(3, waiting, isBatched, threw);

        Assert.Equal([1, 2, 3], sent);
        await held.WaitAsync(Wait.Limit);
    }

    [Fact]
    public void BehindALongJob_ResultsAreSent_AndJobsGoBack()
    {
        _ = ReportAsync(1, waiting: 9);
        PassHalfAWindow();
        Assert.Equal((false, 0), (batches.Check(waiting: 9), sent.Count));

        PassHalfAWindow();

        Assert.Equal((true, 1), (batches.Check(waiting: 9), sent.Count));
    }

    [Theory]
    [InlineData(8, false)]
    [InlineData(9, true)]
    public void JobsThatHaveBecomeSlower_GoBack_IfMoreThanASecondOfThemWaits(int waiting, bool goBack)
    {
        for (int number = 1; number <= 2; number++)
        {
            Assert.False(batches.Check(waiting));
            _ = ReportAsync(number, waiting);
            PassHalfAWindow();
        }

        Assert.Equal(goBack, batches.Check(waiting));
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
        time.After(JobBatches.Window.TotalSeconds / 2, static () => { });
        time.Step();
    }

    private Task ReportAsync(long number, int waiting, bool isBatched = true, bool threw = false)
    {
        JobRequest request = new()
        {
            Origin = "m",
            OutputNode = "m",
            Call = default,
            Number = number,
            IsBatched = isBatched,
        };
        JobOutcomeKind kind = threw ? JobOutcomeKind.Threw : JobOutcomeKind.Returned;
        return batches.ReportAsync(request, new JobOutcome(request, kind, default), waiting);
    }
}
