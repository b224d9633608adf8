namespace Paxtor.Foundation.Time;

/// <summary>
/// A clock whose timestamps and timers stand still while this process is paused, as at a breakpoint. The date goes on.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A thread reads the clock all the time, so a long gap between two readings is a pause. The first reading after it
/// leaves the gap out, on whichever thread that is: no code sees a jump.
/// </remarks>
internal sealed class PausingClock : TimeProvider, IDisposable
{
    /// <summary>The longest gap that is no pause. It is short, since each step in a debugger is a pause.</summary>
    public static readonly TimeSpan LongestGap = TimeSpan.FromMilliseconds(100);

    private readonly Lock gate = new();
    private readonly ManualResetEventSlim disposed = new(initialState: false, spinCount: 0);
    private readonly Queue<(long At, long Length)> recent = [];
    private readonly TimeProvider real;
    private readonly long longestGap;
    private readonly long window;
    private long allowance;
    private long lastRead;
    private long leftOut;
    private volatile bool skipsPauses = true;

    /// <param name="real">The clock that goes on.</param>
    /// <param name="allowance">The most time that is left out within any <paramref name="window"/>.</param>
    /// <param name="window">A time by this clock.</param>
    public PausingClock(TimeProvider real, TimeSpan allowance, TimeSpan window)
    {
        this.real = real;
        this.allowance = real.ToTimestamp(allowance);
        this.window = real.ToTimestamp(window);
        longestGap = real.ToTimestamp(LongestGap);
        lastRead = real.GetTimestamp();
    }

    /// <summary>Whether pauses are left out at present.</summary>
    public bool SkipsPauses
    {
        get => skipsPauses;
        set => skipsPauses = value;
    }

    public override long TimestampFrequency => real.TimestampFrequency;

    /// <summary>Makes a running clock that leaves out pauses of any length.</summary>
    public static PausingClock StartUnlimited() =>
        new PausingClock(BootTimeProvider.Instance, TimeSpan.FromDays(365), TimeSpan.Zero).Start();

    /// <summary>Starts the thread that reads the clock.</summary>
    public PausingClock Start()
    {
        new Thread(() =>
        {
            while (!disposed.Wait(LongestGap / 4))
                GetTimestamp();
        })
        {
            IsBackground = true,
            Name = "Paxtor pause clock",
        }.UnsafeStart();
        return this;
    }

    public override DateTimeOffset GetUtcNow() => real.GetUtcNow();

    public override long GetTimestamp()
    {
        lock (gate)
        {
            long now = real.GetTimestamp();
            if (now - lastRead > longestGap && skipsPauses && !disposed.IsSet)
                LeaveOut(lastRead - leftOut, now - lastRead);
            lastRead = now;
            return now - leftOut;
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        PausingTimer timer = new(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Ends the thread. The clock then runs as the real one does.</summary>
    public void Dispose() => disposed.Set();

    private void LeaveOut(long at, long gap)
    {
        // A pause counts against the allowance from its end, which is later than its start if only a part is left out.
        while (recent.TryPeek(out (long At, long Length) old) && at - old.At >= window)
            allowance += recent.Dequeue().Length;
        long length = Math.Min(gap, allowance);
        if (length == 0)
            return;
        allowance -= length;
        leftOut += length;
        recent.Enqueue((at + gap - length, length));
    }

    /// <summary>A real timer that is armed again when it fires before its time.</summary>
    private sealed class PausingTimer : ITimer
    {
        private readonly Lock gate = new();
        private readonly PausingClock clock;
        private readonly TimerCallback callback;
        private readonly object? state;
        private readonly ITimer real;
        private long? due;
        private TimeSpan period;

        public PausingTimer(PausingClock clock, TimerCallback callback, object? state)
        {
            this.clock = clock;
            this.callback = callback;
            this.state = state;
            real = clock.real.CreateTimer(
                static s => ((PausingTimer)s!).Fire(),
                this,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan
            );
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (gate)
            {
                this.period = period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan;
                due = dueTime < TimeSpan.Zero ? null : clock.GetTimestamp() + clock.ToTimestamp(dueTime);
                return real.Change(dueTime, Timeout.InfiniteTimeSpan);
            }
        }

        public void Dispose() => real.Dispose();

        public ValueTask DisposeAsync() => real.DisposeAsync();

        private void Fire()
        {
            lock (gate)
            {
                if (due is not { } at)
                    return;
                if (clock.Until(at) is { Ticks: > 0 } left)
                {
                    real.Change(
                        TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)),
                        Timeout.InfiniteTimeSpan
                    );
                    return;
                }

                Change(period, period);
            }

            callback(state);
        }
    }
}
