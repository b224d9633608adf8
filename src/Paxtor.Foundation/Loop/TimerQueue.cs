using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Pool;
using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Loop;

/// <summary>The timers of a <see cref="SerialLoop"/>, in a heap. One timer of .NET wakes it.</summary>
/// <remarks>
/// Each timer knows its index in the heap. So it can be moved or removed at once. Otherwise a timer that every message
/// moves, such as an election timer, would leave thousands of old entries.
/// </remarks>
internal sealed class TimerQueue : LoopItem, IDisposable
{
    /// <summary>The longest wait that <see cref="PoolGuard"/> times, in place of the timer of .NET.</summary>
    private const int ShortMilliseconds = 4;

    private readonly SerialLoop loop;
    private readonly ITimer wake;

    /// <summary>Whether the timer of .NET needs the thread pool. That of a test's clock does not.</summary>
    private readonly bool needsPool;

    /// <summary>A binary heap by due time, then by the order of arming.</summary>
    private Entry[] heap = new Entry[16];
    private int count;
    private long order;
    private long wakeDue = long.MaxValue;
    private bool firing;
    private int posted;

    /// <summary>The polls that remain once no short timer is pending. 0 while the guard does not poll.</summary>
    private int pollsLeft;
    private volatile bool isDisposed;

    public TimerQueue(SerialLoop loop)
    {
        this.loop = loop;
        needsPool = ReferenceEquals(loop.Time, TimeProvider.System) || loop.Time is BootTimeProvider or PausingClock;
        wake = Detached.CreateTimer(loop.Time, static s => ((TimerQueue)s!).PostOnce(), this);
    }

    /// <summary>The number of armed timers.</summary>
    public int Count => count;

    public LoopTimer Create(Action<object?> callback, object? state) => new Entry(this, callback, state);

    public void Dispose()
    {
        isDisposed = true;
        wake.Dispose();
    }

    /// <summary>Fires due timers for <see cref="PoolGuard"/>. Returns whether it must poll again.</summary>
    public bool Poll()
    {
        if (isDisposed)
            return false;
        FireWhenDue();
        // Other work wakes the guard too, so the number of polls does not show that the time is over.
        TimeSpan left = loop.Time.GetElapsedTime(loop.Time.GetTimestamp(), Volatile.Read(ref wakeDue));
        return left.TotalMilliseconds is > 0 and <= ShortMilliseconds || Interlocked.Decrement(ref pollsLeft) > 0;
    }

    /// <summary>
    /// Fires due timers if the timer of .NET is late, because its callback waits for a thread of the pool.
    /// <see cref="PoolGuard"/> calls it at each check.
    /// </summary>
    public void FireWhenDue()
    {
        if (needsPool && Volatile.Read(ref wakeDue) <= loop.Time.GetTimestamp())
            PostOnce();
    }

    /// <summary>Fires the due timers, and arms the timer of .NET for the next one. On the loop.</summary>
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

    private void PostOnce()
    {
        if (Interlocked.Exchange(ref posted, 1) == 0)
            loop.PostInline(this);
    }

    private void Arm(Entry timer, TimeSpan dueTime)
    {
        loop.AssertCurrent();
        long now = loop.Time.GetTimestamp();
        timer.Due = now + Ticks(dueTime, long.MaxValue - now);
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
        {
            PostOnce();
            return;
        }

        double milliseconds = Math.Ceiling((due - now) * 1000.0 / loop.Time.TimestampFrequency);
        if (!needsPool || milliseconds > ShortMilliseconds)
            wake.Change(TimeSpan.FromMilliseconds(Math.Min(milliseconds, int.MaxValue)), Timeout.InfiniteTimeSpan);
        else if (Interlocked.Exchange(ref pollsLeft, ShortMilliseconds) == 0)
            PoolGuard.Poll(this);
    }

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

        public override void Arm(TimeSpan dueTime) => queue.Arm(this, dueTime);

        public override void Cancel()
        {
            queue.loop.AssertCurrent();
            if (Index >= 0)
                queue.Remove(this);
        }

        public void Fire() => callback(state);
    }
}
