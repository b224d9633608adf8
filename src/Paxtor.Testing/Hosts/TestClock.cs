using System.Diagnostics;
using Paxtor.Foundation.Time;

namespace Paxtor.Testing.Hosts;

/// <summary>
/// The clock of a <see cref="TestCluster"/>. It runs like a real one, and can be set ahead. Timers that are due then
/// fire at once. Thread-safe.
/// </summary>
/// <param name="start">The date and time at which it begins. Null for the present.</param>
internal sealed class TestClock(DateTimeOffset? start) : TimeProvider
{
    /// <summary>It stands still at a breakpoint, so that no call times out there.</summary>
    private static readonly TimeProvider Real = Debugger.IsAttached
        ? PausingClock.StartUnlimited()
        : BootTimeProvider.Instance;

    private readonly Lock gate = new();
    private readonly HashSet<Timer> armed = [];
    private readonly DateTimeOffset startDate = start ?? Real.GetUtcNow();
    private readonly long startTimestamp = Real.GetTimestamp();
    private long ahead;

    public override long TimestampFrequency => Real.TimestampFrequency;

    public override long GetTimestamp() => Real.GetTimestamp() + Volatile.Read(ref ahead);

    public override DateTimeOffset GetUtcNow() => startDate + GetElapsedTime(startTimestamp);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        Timer timer = new(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>
    /// Sets the clock ahead. Timers that are due fire in this call, in the order of their times. Each fires once, also
    /// if it was due several times.
    /// </summary>
    public void Advance(TimeSpan span)
    {
        Timer[] due;
        lock (gate)
        {
            Interlocked.Add(ref ahead, this.ToTimestamp(span));
            long now = GetTimestamp();
            due = [.. armed.Where(t => t.Due <= now).OrderBy(static t => t.Due)];
            foreach (Timer timer in armed.Except(due))
                timer.ArmReal(now);
        }

        foreach (Timer timer in due)
            timer.Fire();
    }

    private sealed class Timer : ITimer
    {
        private readonly TestClock clock;
        private readonly TimerCallback callback;
        private readonly object? state;
        private readonly ITimer real;
        private TimeSpan period;
        private bool ended;

        public Timer(TestClock clock, TimerCallback callback, object? state)
        {
            this.clock = clock;
            this.callback = callback;
            this.state = state;
            real = Real.CreateTimer(
                static s => ((Timer)s!).Fire(),
                this,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan
            );
        }

        /// <summary>The timestamp at which it is due. Only meaningful while it is armed.</summary>
        public long Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan newPeriod)
        {
            lock (clock.gate)
            {
                if (ended)
                    return false;
                period = newPeriod;
                Arm(dueTime);
                return true;
            }
        }

        /// <summary>Calls the callback if the timer is due. On any thread.</summary>
        public void Fire()
        {
            lock (clock.gate)
            {
                long now = clock.GetTimestamp();
                if (!clock.armed.Contains(this))
                    return;
                if (Due > now)
                {
                    ArmReal(now);
                    return;
                }

                Arm(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan);
            }

            callback(state);
        }

        /// <summary>Arms the real timer for the time that is left. Under the lock.</summary>
        public void ArmReal(long now) =>
            real.Change(
                TimeSpan.FromMilliseconds(
                    Math.Min(
                        Math.Ceiling(clock.GetElapsedTime(now, Math.Max(now, Due)).TotalMilliseconds),
                        int.MaxValue
                    )
                ),
                Timeout.InfiniteTimeSpan
            );

        public void Dispose()
        {
            lock (clock.gate)
            {
                ended = true;
                clock.armed.Remove(this);
            }

            real.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Arm(TimeSpan dueTime)
        {
            if (dueTime == Timeout.InfiniteTimeSpan)
            {
                clock.armed.Remove(this);
                real.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                return;
            }

            long now = clock.GetTimestamp();
            Due = now + clock.ToTimestamp(dueTime);
            clock.armed.Add(this);
            ArmReal(now);
        }
    }
}
