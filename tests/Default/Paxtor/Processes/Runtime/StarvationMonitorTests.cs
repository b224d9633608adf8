using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Processes;
using Paxtor.Testing;

namespace Paxtor.Tests.Processes;

/// <summary>The monitor of a pool that is idle at first, and runs a probe only when told to. In virtual time.</summary>
public sealed class StarvationMonitorTests
{
    private readonly Simulation simulation = new(1);
    private readonly SimulatedLoop loop;
    private readonly FakePool pool;
    private readonly StarvationMonitor monitor;

    public StarvationMonitorTests()
    {
        loop = simulation.CreateLoop("node");
        pool = new FakePool(loop.Time);
        monitor = new StarvationMonitor(loop, pool, NullLogger.Instance);
        loop.RunNow(monitor.Start);
        simulation.RunFor(TimeSpan.FromSeconds(60.6));
    }

    [Fact]
    public void IdlePool_IsNotProbed() => Assert.Equal((0, false), (pool.Queued, monitor.IsStarved));

    [Fact]
    public void PoolThatLosesItsSpareThread_IsFoundStarved()
    {
        pool.IsIdle = false;
        simulation.RunFor(monitor.Limit);
        Assert.False(monitor.IsStarved);
        simulation.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(monitor.IsStarved);
    }

    [Fact]
    public void ProbeBeforeAStart_IsTimed_AlsoIfThePoolSeemsIdle()
    {
        Task<bool> probe = null!;
        loop.RunNow(() => probe = monitor.ProbeAsync(static () => true).AsTask());
        simulation.RunFor(monitor.Limit + TimeSpan.FromMilliseconds(10));
        Assert.True(monitor.IsStarved);
        Assert.True(probe.IsCompletedSuccessfully);
    }

    [Fact]
    public void AnswerRightAfterATick_EndsTheWait()
    {
        Task<bool> probe = null!;
        loop.RunNow(() =>
        {
            // Due with the monitor's tick, which posts the waiter's continuation behind this answer.
            loop.CreateTimer(_ => pool.Run(), null).Arm(TimeSpan.FromMilliseconds(500));
            probe = monitor.ProbeAsync(static () => true).AsTask();
        });
        simulation.RunFor(TimeSpan.FromMilliseconds(600));
        loop.RunNow(pool.Run);
        simulation.RunFor(TimeSpan.FromSeconds(10));
        Assert.True(probe.IsCompletedSuccessfully);
    }

    private sealed class FakePool(TimeProvider time) : ProcessScheduler
    {
        private readonly Queue<IThreadPoolWorkItem> waiting = new();

        public bool IsIdle { get; set; } = true;

        public int Queued => waiting.Count;

        public override TimeProvider Time => time;

        public override bool HasSpareThread => IsIdle;

        public override void Queue(IThreadPoolWorkItem item) => waiting.Enqueue(item);

        public void Run()
        {
            while (waiting.TryDequeue(out IThreadPoolWorkItem? item))
                item.Execute();
        }
    }
}
