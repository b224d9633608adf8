using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Processes;
using Paxtor.Testing;

namespace Paxtor.Tests.Processes;

/// <summary>The monitor of a pool that is idle at first, and never runs a probe. In virtual time.</summary>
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

    private sealed class FakePool(TimeProvider time) : ProcessScheduler
    {
        public bool IsIdle { get; set; } = true;

        public int Queued { get; private set; }

        public override TimeProvider Time => time;

        public override bool HasSpareThread => IsIdle;

        public override void Queue(IThreadPoolWorkItem item) => Queued++;
    }
}
