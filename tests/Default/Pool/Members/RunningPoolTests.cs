using Paxtor.Pool.Tests.Jobs;
using Paxtor.Pools;

namespace Paxtor.Pool.Tests.Members;

/// <summary>What a reader outside of the pool sees of it.</summary>
public sealed class RunningPoolTests
{
    [Fact]
    public async Task View_HasMembersAndFailures_UntilThePoolHasStopped()
    {
        IPoolView shown;
        await using (WorkerPool pool = await WorkerPool.StartAsync(new PoolOptions { Name = "shown", Hosts = [] }))
        {
            shown = Assert.Single(RunningPools.All, static p => p.Read().Name == "shown");
            Assert.Equal(3, await pool.RunAsync(() => Work.Add(1, 2)));
            await Assert.ThrowsAsync<JobFaultedException>(() => pool.RunAsync(() => Work.Throw("one\n two")));
            await foreach (JobResult<int, byte[]> one in pool.MapAsync([-1, 1], n => Work.Bytes(n)))
                Assert.Equal(one.Input < 0, one.Error is not null);

            PoolView view = shown.Read();
            Assert.Equal((2, 2), (view.Succeeded, view.Failed));
            Assert.Equal(["Work.Bytes(Int32)", "Work.Throw(String)"], view.Failures.Select(static f => f.Job));
            FailedJob failure = view.Failures[1];
            Assert.Equal(
                ("shown-master@localhost", "System.IO.InvalidDataException", "one  two"),
                (failure.Node, failure.Error, failure.Message)
            );
            Assert.True(failure.RanSeconds > 0);
            PoolMemberView master = Assert.Single(view.Members);
            Assert.Equal((view.Master, "master", false), (master.Node, master.Kind, master.IsDraining));
            Assert.Equal(Environment.ProcessorCount, master.Slots);
        }

        Assert.DoesNotContain(shown, RunningPools.All);
    }

    [Fact]
    public async Task Failures_AreTheLastFifty_AndNoCancelledJob()
    {
        await using JobNetwork network = await JobNetwork.StartAsync();
        using CancellationTokenSource cancelled = new();
        Task<string> waits = network.Pool.RunAsync(() => Work.WaitAsync("counted", cancelled.Token));
        await Work.Gate("counted begun").Task;
        await cancelled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waits);
        for (int i = 0; i < 60; i++)
            await Assert.ThrowsAsync<JobFaultedException>(() => network.Pool.RunAsync(() => Work.ThrowMuch(1000 + i)));
        (long count, IReadOnlyList<FailedJob> last) = network.Pool.Jobs.Results.Failures();
        Assert.Equal((60, 50), (count, last.Count));
        Assert.All(last, static f => Assert.Equal(501, f.Message.Length));
        Assert.Equal(last.OrderByDescending(static f => f.At), last);
    }
}
