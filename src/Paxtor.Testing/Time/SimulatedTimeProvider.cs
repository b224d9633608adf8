namespace Paxtor.Testing;

/// <summary>The monotonic clock and the wall clock of a simulated node.</summary>
/// <remarks>
/// The monotonic clock can drift and jump ahead. The wall clock runs at the same rate, starts up to 100 ms ahead, and
/// can be set to any time.
/// </remarks>
public sealed class SimulatedTimeProvider : TimeProvider
{
    private const long Million = 1_000_000;

    /// <summary>By how much the wall clock of a node is ahead at the start, at most: 100 ms.</summary>
    private const long MaxWallSkew = TimeSpan.TicksPerSecond / 10;

    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Simulation simulation;
    private readonly SimulatedLoop loop;
    private long baseTrue;
    private long baseNode;
    private long wallOffset;

    internal SimulatedTimeProvider(Simulation simulation, SimulatedLoop loop, long start)
    {
        this.simulation = simulation;
        this.loop = loop;
        baseTrue = simulation.NowTicks;
        baseNode = start;
        wallOffset = baseTrue + (start % MaxWallSkew) - start;
    }

    /// <summary>The clock drift in parts per million: positive if fast, negative if slow.</summary>
    public long DriftPartsPerMillion { get; private set; }

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <inheritdoc/>
    public override long GetTimestamp() => NodeTime(simulation.NowTicks);

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => Start.AddTicks(GetTimestamp() + wallOffset);

    /// <summary>Creates a timer whose callback runs on the node's loop.</summary>
    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        var timer = new PlatformTimer(loop, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Changes the rate of the clocks from now on.</summary>
    /// <param name="partsPerMillion">
    /// The drift in parts per million: positive for fast, negative for slow. Must be greater than -1,000,000.
    /// </param>
    public void SetDrift(long partsPerMillion)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(partsPerMillion, -Million);
        Rebase(0);
        DriftPartsPerMillion = partsPerMillion;
        loop.ClockChanged();
    }

    /// <summary>Moves both clocks ahead, as if only this machine had been suspended.</summary>
    /// <param name="span">The time to skip, zero or more.</param>
    public void LeapAhead(TimeSpan span)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero);
        Rebase(span.Ticks);
        loop.ClockChanged();
    }

    /// <summary>Shifts the wall clock, without affecting the monotonic clock.</summary>
    /// <param name="span">The offset to add; a negative one sets the clock back.</param>
    public void SetWallClock(TimeSpan span) => wallOffset += span.Ticks;

    /// <summary>
    /// Returns the first moment of true time at which the monotonic clock shows at least a given time.
    /// </summary>
    internal long TrueTimeOf(long nodeTime)
    {
        if (nodeTime <= baseNode)
            return baseTrue;
        long passed = nodeTime - baseNode;
        long at = baseTrue + (long)((Int128)passed * Million / (Million + DriftPartsPerMillion));
        while (NodeTime(at) < nodeTime)
            at++;
        return at;
    }

    private long NodeTime(long trueTime)
    {
        long passed = trueTime - baseTrue;
        return baseNode + passed + (long)((Int128)passed * DriftPartsPerMillion / Million);
    }

    private void Rebase(long leap)
    {
        simulation.AssertThread();
        long here = simulation.NowTicks;
        baseNode = NodeTime(here) + leap;
        baseTrue = here;
    }

    private sealed class PlatformTimer : ITimer
    {
        private readonly Foundation.Loop.LoopTimer timer;
        private readonly TimerCallback callback;
        private readonly object? state;
        private TimeSpan period;
        private bool stopped;

        public PlatformTimer(SimulatedLoop loop, TimerCallback callback, object? state)
        {
            this.callback = callback;
            this.state = state;
            timer = loop.CreateTimer(static s => ((PlatformTimer)s!).Fire(), this);
        }

        public bool Change(TimeSpan dueTime, TimeSpan newPeriod)
        {
            if (stopped)
                return false;
            period = newPeriod;
            if (dueTime == Timeout.InfiniteTimeSpan)
                timer.Cancel();
            else
                timer.Arm(dueTime);
            return true;
        }

        public void Dispose()
        {
            stopped = true;
            timer.Cancel();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Fire()
        {
            if (period > TimeSpan.Zero)
                timer.Arm(period);
            callback(state);
        }
    }
}
