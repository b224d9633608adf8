using Paxtor.Foundation.Loop;
using Paxtor.Testing;
using Paxtor.Tests.State;

namespace Paxtor.Tests.Loop;

/// <summary>A test's synchronization context or task scheduler never reaches the code of a node.</summary>
public sealed class CallerContextTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static TheoryData<string> Callers => ["context", "scheduler"];

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task FakeClock_LeavesAsyncCodeOnItsLoop(string caller)
    {
        ManualTime time = new();
        TaskCompletionSource<Task<bool>> waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using SerialLoop loop = new(time, 1, waiting.SetException);
        loop.Post(l => waiting.SetResult(IsOnLoopAfterAnHourAsync(l)), loop);
        Task<bool> isOnLoop = await waiting.Task;
        await Wait.UntilAsync(() => loop.IsIdle);
        await CallAsync(caller, () => time.Advance(Hour));
        Assert.True(await isOnLoop.WaitAsync(Wait.Limit));
    }

    [Theory]
    [MemberData(nameof(Callers))]
    public Task Simulation_StaysOnItsThread(string caller) => CallAsync(caller, static () =>
        {
            SimulatedCluster cluster = new(new Simulation(seed: 1));
            cluster.Start();
            SimulatedNode node = cluster["c1@sim"];
            Task work = node.Run(async () => await (await node.Locks.AcquireAsync("report")).DisposeAsync());
            Assert.True(cluster.Simulation.RunUntil(() => work.IsCompletedSuccessfully, TimeSpan.FromMinutes(1)));
        });

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task Advance_FiresTimersAsARealClockDoes(string caller)
    {
        await using TestCluster cluster = new();
        (SynchronizationContext?, TaskScheduler?) seen = default;
        await using ITimer timer = cluster.Time.CreateTimer(
            _ => seen = (SynchronizationContext.Current, TaskScheduler.Current),
            null,
            Hour,
            Timeout.InfiniteTimeSpan
        );
        await AwaitAsync(caller, () => cluster.AdvanceAsync(Hour));
        Assert.Equal((null, TaskScheduler.Default), seen);
    }

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task EveryMemberOfATestCluster_Works(string caller)
    {
        TestCluster cluster = new();
        PaxtorNode node = null!;
        await AwaitAsync(caller, async () =>
            node = await cluster.StartNodeAsync("a", static o => o.Processes.Add<Ledger>())
        );
        await AwaitAsync(caller, () => cluster.AdvanceAsync(Hour));
        Assert.Equal(1, await node.Names.Get<ILedger>("ada").AddAsync("first"));

        PaxtorNode other = await cluster.StartNodeAsync("b");
        Action<string>[] faults = [cluster.CutOff, cluster.Pause, cluster.Kill];
        foreach (Action<string> fault in faults)
        {
            LockHandle held = await node.Locks.AcquireAsync("report", Wait.Limit);
            await CallAsync(caller, () => fault("a"));
            await using LockHandle next = await other.Locks.AcquireAsync("report", Wait.Limit);
            await CallAsync(caller, cluster.Heal);
            await Wait.UntilAsync(() => held.Lost.IsCancellationRequested);
            await held.DisposeAsync();
            await AwaitAsync(caller, () => cluster.AdvanceAsync(Hour));
        }

        await AwaitAsync(caller, () => cluster.DisposeAsync().AsTask());
        Assert.Null(node.Failure!.Error);
        Assert.Null(other.Failure!.Error);
    }

    private static async Task<bool> IsOnLoopAfterAnHourAsync(EventLoop loop)
    {
        await WaitAsync().ConfigureAwait(false);
        return loop.IsCurrent;

        async Task WaitAsync()
        {
            LoopCompletion<bool> due = new(loop);
            loop.CreateTimer(_ => due.TrySetResult(true), null).Arm(Hour);
            await due.Task.ConfigureAwait(false);
        }
    }

    private static Task CallAsync(string caller, Action call) => AwaitAsync(caller, () =>
        {
            call();
            return Task.CompletedTask;
        });

    private static Task AwaitAsync(string caller, Func<Task> call)
    {
        if (caller == "scheduler")
        {
            TaskScheduler scheduler = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
            return Task
                .Factory.StartNew(call, default, TaskCreationOptions.None, scheduler)
                .Unwrap()
                .WaitAsync(Wait.Limit);
        }

        return Task.Run(() =>
            {
                SynchronizationContext.SetSynchronizationContext(new FrameworkContext());
                return call();
            })
            .WaitAsync(Wait.Limit);
    }

    private sealed class FrameworkContext : SynchronizationContext;
}
