using System.Collections.Concurrent;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>How many jobs run at the same time, where, and how often.</summary>
public sealed class LimitTests
{
    private static readonly ConcurrentDictionary<string, int> Starts = new();
    private static int running;
    private static int most;

    [Fact]
    public async Task Jobs_ThatAwaitOrBlock_HoldTheirSlots()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        Task[] runs = [.. Enumerable.Range(0, 100).Select(_ => network.Pool.RunAsync(() => AwaitAsync()))];
        await Task.WhenAll(runs).WaitAsync(Wait.Limit);
        List<Task> ends = [];
        for (int i = 0; i < 50; i++)
            ends.Add(network.Pool.Processes.WaitForExitAsync(await network.Pool.SpawnAsync(() => Block())));
        await Task.WhenAll(ends).WaitAsync(Wait.Limit);
        // The member has two slots.
        Assert.Equal(2, most);
    }

    [Fact]
    public async Task Job_ThatNeedsWhatNoMemberHas_IsRefusedWithTheReason()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        PoolException error = await Assert.ThrowsAnyAsync<PoolException>(() =>
            network.Pool.RunAsync(() => Work.Add(1, 2), new JobOptions { Labels = ["gpu"] })
        );
        Assert.Contains(
            "w1@localhost cannot run the job: it needs the label 'gpu'",
            error.Message,
            StringComparison.Ordinal
        );
        error = await Assert.ThrowsAnyAsync<PoolException>(async () =>
            await network.Pool.SpawnAsync(() => Work.Throw(""), new JobOptions { Processors = 3 })
        );
        Assert.Contains("it needs 3 slots, but the member has 2", error.Message, StringComparison.Ordinal);
        Assert.Equal(3, await network.Pool.RunAsync(() => Work.Add(1, 2), new JobOptions { Processors = 2 }));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() =>
            network.Pool.RunAsync(() => Work.Add(1, 2), new JobOptions { Processors = 0 })
        );
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() =>
            network.Pool.RunAsync(() => Work.Add(1, 2), new JobOptions { Labels = ["gpu,ssd"] })
        );
    }

    /// <summary>The master, the first, has the least load for its slots, and too few of them.</summary>
    [Fact]
    public async Task LinkedJob_GoesToAMemberThatHasWhatItNeeds()
    {
        await using JobNetwork network = await JobNetwork.StartAsync(masterTakesJobs: true, slots: [1, 2]);
        network.Dispatchers[1].Runner.Queue.Arrived();
        network.Settle(masterTakesJobs: true);
        TaskCompletionSource<Pid> job = new();
        Pid caller = network.Pool.Processes.Start(
            async (context, _) =>
                job.SetResult(
                    await network.Pool.SpawnLinkAsync(context, () => Work.Add(1, 2), new JobOptions { Processors = 2 })
                )
        );
        ExitReason end = await network.Pool.Processes.WaitForExitAsync(caller).WaitAsync(Wait.Limit);
        Assert.Equal(ExitReason.Normal, end);
        Assert.Equal("w1@localhost", (await job.Task).Node);
    }

    [Fact]
    public async Task JobsThatWaitBehindLongOnes_GoToAMemberThatJoins()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        Task<string>[] all =
        [
            .. Enumerable.Range(0, 4).Select(i => network.Pool.RunAsync(() => Work.WaitAsync($"long {i}", default))),
        ];
        await Wait.UntilAsync(() => network.Dispatchers[1].Runner.Slots.Waiting == 2);
        await network.JoinAsync();
        network.Settle();
        List<string> nodes = [];
        for (int i = 0; i < 4; i++)
            nodes.Add(Pid.Parse(await Work.Gate($"long {i} begun").Task.WaitAsync(Wait.Limit)).Node);
        Assert.Equal(["w1@localhost", "w1@localhost", "w2@localhost", "w2@localhost"], nodes.Order());
        for (int i = 0; i < 4; i++)
            Work.Gate($"long {i}").SetResult("done");
        await Task.WhenAll(all).WaitAsync(Wait.Limit);
    }

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(3, 1, 4)]
    [InlineData(9, 1, 60)]
    [InlineData(2, 300, 300)]
    public void PauseBeforeARetry_Doubles_AndIsNeverShorterThanAskedFor(int starts, int first, int pause) =>
        Assert.Equal(TimeSpan.FromSeconds(pause), JobTries.DelayAfter(starts, TimeSpan.FromSeconds(first)));

    [Fact]
    public async Task FailedJob_RunsAgainWhereThatIsAskedFor()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        JobOptions again = new() { RunAgainWhenFailed = true, RetryDelay = TimeSpan.FromMilliseconds(1) };
        Assert.Equal(3, await network.Pool.RunAsync(() => FailTwice("run"), again));
        await Assert.ThrowsAsync<JobFaultedException>(() => network.Pool.RunAsync(() => FailTwice("once")));
        Assert.Equal(1, Starts["once"]);
        await Assert.ThrowsAsync<JobFaultedException>(() =>
            network.Pool.RunAsync(() => FailTwice("twice"), again with { MaxAttempts = 2 })
        );
        Assert.Equal(2, Starts["twice"]);
        await foreach (
            JobResult<string, int> result in network.Pool.MapAsync(
                ["a", "b", "c"],
                key => FailTwice(key),
                new MapOptions { RunAgainWhenFailed = true, RetryDelay = TimeSpan.FromMilliseconds(1) }
            )
        )
            Assert.Equal((3, 3), (result.Result, result.Attempts));
    }

    internal static int FailTwice(string key)
    {
        int start = Starts.AddOrUpdate(key, 1, static (_, n) => n + 1);
        return start > 2 ? start : throw new InvalidDataException($"start {start}");
    }

    internal static async Task AwaitAsync()
    {
        Begin();
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(1));
        await work.WaitForNextTickAsync();
        Interlocked.Decrement(ref running);
    }

    internal static void Block()
    {
        Begin();
        using ManualResetEventSlim never = new();
        never.Wait(1);
        Interlocked.Decrement(ref running);
    }

    private static void Begin()
    {
        int now = Interlocked.Increment(ref running);
        for (int seen = most; now > seen; seen = most)
            Interlocked.CompareExchange(ref most, now, seen);
    }
}
