using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Pool;
using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Loop;

/// <summary>The timers of a <see cref="SerialLoop"/>, in a heap.</summary>
/// <remarks>
/// Each timer knows its index in the heap. So it can be moved or removed at once. Otherwise a timer that every message
/// moves, such as an election timer, would leave thousands of old entries.
/// <para>On a real clock, <see cref="PoolGuard"/> posts the queue when the first timer is due.</para>
/// </remarks>
internal sealed class TimerQueue : LoopItem, IDisposable
{
    private readonly SerialLoop loop;

    /// <summary>The timer of a test's clock, which the guard cannot wait for. Null on a real clock.</summary>
    private readonly ITimer? testTimer;

    /// <summary>The timestamp from which ticks count. Each loop has its own, so not all wake at once.</summary>
    private readonly long origin;

    /// <summary>A binary heap by due time, then by the order of arming.</summary>
    private Entry[] heap = new Entry[16];
    private int count;
    private long order;

    /// <summary>The due time of the first timer. While timers fire, it keeps its past value.</summary>
    private long wakeDue = long.MaxValue;
    private bool firing;
    private int posted;

    public TimerQueue(SerialLoop loop)
    {
        this.loop = loop;
        origin = loop.Time.GetTimestamp();
        if (!ReferenceEquals(loop.Time, TimeProvider.System) && loop.Time is not (BootTimeProvider or PausingClock))
            testTimer = Detached.CreateTimer(loop.Time, static s => ((TimerQueue)s!).PostOnce(true), this);
    }

    /// <summary>The number of armed timers.</summary>
    public int Count => count;

    /// <summary>The time until the guard must post the queue: 0 if a timer is due, and the maximum for never.</summary>
    public int MillisecondsLeft =>
        testTimer is null && Volatile.Read(ref wakeDue) is var due and not long.MaxValue
            ? Milliseconds(due - loop.Time.GetTimestamp())
            : int.MaxValue;

    public LoopTimer Create(Action<object?> callback, object? state) => new Entry(this, callback, state);

    public void Dispose() => testTimer?.Dispose();

    /// <summary>Posts the queue to its loop. Returns false if it is there already. Thread-safe.</summary>
    public bool PostOnce(bool mayRunInline)
    {
        if (Interlocked.Exchange(ref posted, 1) != 0)
            return false;
        if (mayRunInline)
            loop.PostInline(this);
        else
            loop.Post(this);
        return true;
    }

    /// <summary>Fires the due timers, and sets the wake-up for the next one. On the loop.</summary>
    public override void Run()
    {
        Volatile.Write(ref posted, 0);
        long now = loop.Time.GetTimestamp();

        // A timer that its callback arms for "now" fires in the next run. In this one it could go on for ever.
        long last = order;
        firing = true;
        while (count > 0 && heap[0].Due <= now && heap[0].Order <= last)
        {
            Entry due = heap[0];
            Remove(due);
            due.Fire();
        }

        firing = false;
        Volatile.Write(ref wakeDue, long.MaxValue);
        if (count > 0)
            SetWake(heap[0].Due, now);
    }

    private void Arm(Entry timer, TimeSpan dueTime, bool isTick)
    {
        loop.AssertCurrent();
        long now = loop.Time.GetTimestamp();
        long length = Ticks(dueTime, long.MaxValue - now);
        timer.Due = now + length - (isTick ? (now - origin) % length : 0);
        if (testTimer is null && dueTime.TotalMilliseconds is > 0 and <= PoolGuard.ShortMilliseconds)
            PoolGuard.OnShortTimer();
        timer.Order = ++order;
        if (timer.Index < 0)
        {
            if (count == heap.Length)
                Array.Resize(ref heap, count * 2);
            Place(timer, count++);
        }

        SiftUp(timer);
        SiftDown(timer);
        if (!firing && heap[0].Due < wakeDue)
            SetWake(heap[0].Due, now);
        else
            PostponeWake();
    }

    /// <summary>Spares the loop a turn, and often the guard a wake-up, for a moved or cancelled timer.</summary>
    private void PostponeWake()
    {
        if (!firing)
            Volatile.Write(ref wakeDue, count > 0 ? heap[0].Due : long.MaxValue);
    }

    private long Ticks(TimeSpan dueTime, long most)
    {
        if (dueTime <= TimeSpan.Zero)
            return 0;
        double ticks = Math.Ceiling(dueTime.TotalSeconds * loop.Time.TimestampFrequency);
        return ticks < most ? (long)ticks : most;
    }

    private void SetWake(long due, long now)
    {
        Volatile.Write(ref wakeDue, due);
        if (due <= now)
            PostOnce(mayRunInline: false);
        else if (testTimer is not null)
            testTimer.Change(TimeSpan.FromMilliseconds(Milliseconds(due - now)), Timeout.InfiniteTimeSpan);
        else
            PoolGuard.LookWithin(Milliseconds(due - now));
    }

    /// <summary>Rounds up. The result stays below the maximum, which means never.</summary>
    private int Milliseconds(long ticks) =>
        (int)Math.Clamp(Math.Ceiling(ticks * 1000.0 / loop.Time.TimestampFrequency), 0, int.MaxValue - 1);

    private void Remove(Entry timer)
    {
        Entry moved = heap[--count];
        heap[count] = null!;
        if (!ReferenceEquals(moved, timer))
        {
            Place(moved, timer.Index);
            SiftUp(moved);
            SiftDown(moved);
        }

        timer.Index = -1;
    }

    private void Place(Entry timer, int index)
    {
        heap[index] = timer;
        timer.Index = index;
    }

    private void SiftUp(Entry timer)
    {
        while (timer.Index > 0)
        {
            Entry parent = heap[(timer.Index - 1) / 2];
            if (!timer.IsBefore(parent))
                return;
            Swap(parent, timer);
        }
    }

    private void SiftDown(Entry timer)
    {
        while (true)
        {
            int left = (2 * timer.Index) + 1;
            if (left >= count)
                return;
            Entry child = heap[left];
            if (left + 1 < count && heap[left + 1].IsBefore(child))
                child = heap[left + 1];
            if (!child.IsBefore(timer))
                return;
            Swap(timer, child);
        }
    }

    private void Swap(Entry upper, Entry lower)
    {
        (int up, int down) = (upper.Index, lower.Index);
        Place(lower, up);
        Place(upper, down);
    }

    private sealed class Entry(TimerQueue queue, Action<object?> callback, object? state) : LoopTimer
    {
        /// <summary>The index in the heap; -1 if the timer is not armed.</summary>
        public int Index = -1;

        public long Due;

        public long Order;

        public bool IsBefore(Entry other) => Due != other.Due ? Due < other.Due : Order < other.Order;

        public override void Arm(TimeSpan dueTime) => queue.Arm(this, dueTime, isTick: false);

        internal override void ArmTick(TimeSpan period) => queue.Arm(this, period, isTick: true);

        public override void Cancel()
        {
            queue.loop.AssertCurrent();
            if (Index < 0)
                return;
            queue.Remove(this);
            queue.PostponeWake();
        }

        public void Fire() => callback(state);
    }
}
