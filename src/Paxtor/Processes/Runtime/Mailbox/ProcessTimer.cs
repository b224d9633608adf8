using Paxtor.Foundation.Boundary;
using Paxtor.Loop;

namespace Paxtor.Processes;

/// <summary>A timer of a process. It is also the message that is in the mailbox whenever the timer is due.</summary>
internal sealed class ProcessTimer : HandlerMessage, IDisposable
{
    private readonly ProcessCell cell;
    private readonly Func<ValueTask> callback;
    private readonly TimeSpan? period;
    private readonly ITimer clock;
    private volatile bool disposed;

    /// <summary>The least pause after the run that is due, in ticks. -1 while none is due.</summary>
    private long rest = -1;

    private ProcessTimer(ProcessCell cell, Func<ValueTask> callback, TimeSpan? period)
    {
        this.cell = cell;
        this.callback = callback;
        this.period = period;
        clock = Detached.CreateTimer(cell.Runtime.Scheduler.Time, static s => ((ProcessTimer)s!).Due(), this);
    }

    public override bool IsLimited => false;

    /// <summary>Whether it ties its process to the node, and its runs count as use.</summary>
    public bool KeepsAlive { get; private init; }

    public static ProcessTimer Start(
        ProcessCell cell,
        Func<ValueTask> callback,
        TimeSpan delay,
        TimeSpan? period,
        bool keepAlive
    )
    {
        ArgumentNullException.ThrowIfNull(callback);
        if (period == Timeout.InfiniteTimeSpan)
            period = null;
        bool isEverDue = delay != Timeout.InfiniteTimeSpan;
        if (isEverDue)
            ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, TimerLimits.Longest);
        if (period is { } span)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(span, TimeSpan.Zero, nameof(period));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(span, TimerLimits.Longest, nameof(period));
        }

        if (cell.Kind.IsBody)
            throw new InvalidOperationException(
                $"{cell.Kind.Name} runs a single task and handles no messages, so it cannot have timers."
            );
        ProcessTimer timer = new(cell, callback, period) { KeepsAlive = keepAlive && isEverDue };
        if (cell.Resources.TryAddTimer(timer))
            timer.Arm(delay);
        return timer;
    }

    /// <summary>
    /// Makes the timers that keep an unused process busy pause once, so that it is found idle. On the loop.
    /// </summary>
    /// <returns>Whether there is such a timer.</returns>
    public static bool TryRest(ProcessCell cell, TimeSpan pause)
    {
        if (cell.Interleaver?.Find(static m => m is not ProcessTimer) is not null)
            return false;
        bool any = false;
        lock (cell)
        {
            foreach (ProcessTimer timer in cell.TimersUnlessTied)
                any |= Interlocked.CompareExchange(ref timer.rest, pause.Ticks, 0) >= 0;
        }

        return any;
    }

    private void Arm(TimeSpan delay) => clock.Change(delay, Timeout.InfiniteTimeSpan);

    public void Dispose()
    {
        if (disposed)
            return;
        disposed = true;
        clock.Dispose();
        cell.Resources.RemoveTimer(this);
    }

    protected override ValueTask Handle(ProcessCell cell) => disposed ? ValueTask.CompletedTask : callback();

    // The timer is armed only after its message was handled, so that it is never in the mailbox twice.
    protected override void Handled(ProcessCell cell)
    {
        if (disposed)
            return;
        if (period is { } span)
            Arm(TimeSpan.FromTicks(Math.Max(span.Ticks, Interlocked.Exchange(ref rest, -1))));
        else
            Dispose();
    }

    private void Due()
    {
        Volatile.Write(ref rest, 0);
        if (!disposed)
            cell.Post(this);
    }
}
