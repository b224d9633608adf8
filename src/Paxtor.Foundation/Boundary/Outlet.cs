using System.Runtime.CompilerServices;
using Paxtor.Foundation.Pool;
using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Boundary;

/// <summary>
/// A bounded queue from nodes to code of the application, which may block. Its thread, which exits when idle, delivers
/// the items in order. Thread-safe.
/// </summary>
/// <param name="name">The name of the thread.</param>
/// <param name="capacity">The maximum number of undelivered items.</param>
/// <param name="deliver">Must not throw.</param>
/// <param name="time">The clock that limits <see cref="CatchUp"/>.</param>
internal sealed class Outlet<T>(string name, int capacity, Action<T> deliver, TimeProvider time)
{
    /// <summary>Items gather for this long, since waking a thread for each costs more than delivering it.</summary>
    private const int GatherMilliseconds = 10;
    private const int IdleMilliseconds = 5_000;
    private const int MaxBatch = 256;

    /// <summary>Callers of <see cref="CatchUp"/> together wait for one part in this many of the time.</summary>
    private const int Share = 100;

    private readonly object gate = new();
    private readonly Queue<T> waiting = new();
    private readonly List<T> batch = [];
    private Thread? thread;
    private bool isAsleep;

    // Positions in the sequence of items: the last one added, delivered, waited for, and waited for in vain.
    private long added;
    private long delivered;
    private long wanted;
    private long missed;

    /// <summary>The timestamp by which the waits so far are within their share.</summary>
    private long paidAt;

    /// <summary>The longest wait of <see cref="CatchUp"/>.</summary>
    public TimeSpan Patience { get; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The approximate number of undelivered items.</summary>
    public long Count => Volatile.Read(ref added) - Volatile.Read(ref delivered);

    /// <summary>Queues an item, or returns false if the queue is full.</summary>
    public bool TryAdd(in T item)
    {
        lock (gate)
        {
            if (thread is null)
                Start();
            else if (isAsleep)
                Monitor.PulseAll(gate);
            isAsleep = false;
            if (added - delivered >= capacity)
                return false;
            waiting.Enqueue(item);
            added++;
            return true;
        }
    }

    /// <summary>
    /// Briefly waits for a receiver that keeps up, so that the log and the metrics of a request usually precede its
    /// answer. A slow or blocked receiver is not waited for.
    /// </summary>
    public void CatchUp()
    {
        long done = Volatile.Read(ref delivered);
        if (done == Volatile.Read(ref added) || done < Volatile.Read(ref missed))
            return;
        long begun = time.GetTimestamp();
        long credit = time.ToTimestamp(Patience) * Share;
        if (Volatile.Read(ref paidAt) - begun >= credit)
            return;
        Flush(Patience);
        long now = time.GetTimestamp();
        lock (gate)
            paidAt = Math.Min(Math.Max(paidAt, begun) + ((now - begun) * Share), now + (2 * credit));
    }

    /// <summary>Waits until the items so far are delivered, or the limit has passed.</summary>
    public void Flush(TimeSpan limit)
    {
        long deadline = time.GetTimestamp() + time.ToTimestamp(limit);
        lock (gate)
        {
            if (delivered == added || thread == Thread.CurrentThread)
                return;
            long last = wanted = added;
            Monitor.PulseAll(gate);
            while (delivered < last)
            {
                if (Monitor.Wait(gate, time.Until(deadline)))
                    continue;
                missed = last;
                return;
            }
        }
    }

    private void Start()
    {
        try
        {
            (thread = new Thread(Run) { IsBackground = true, Name = name }).UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The system allows no more threads. The next item tries again.
            thread = null;
        }
    }

    private void Run()
    {
        PoolGuard.LastLoopEnded += Wake;
        while (TakeBatch())
            DeliverBatch();
        PoolGuard.LastLoopEnded -= Wake;
    }

    private void Wake()
    {
        lock (gate)
            Monitor.PulseAll(gate);
    }

    private bool TakeBatch()
    {
        lock (gate)
        {
            delivered += batch.Count;
            batch.Clear();
            Monitor.PulseAll(gate);
            if (wanted <= delivered && waiting.Count < MaxBatch)
                Monitor.Wait(gate, GatherMilliseconds);
            isAsleep = waiting.Count == 0;
            if (isAsleep && PoolGuard.HasLoops)
                Monitor.Wait(gate, IdleMilliseconds);
            while (batch.Count < MaxBatch && waiting.TryDequeue(out T? item))
                batch.Add(item);
            if (batch.Count > 0)
                return true;
            thread = null;
            waiting.TrimExcess();
            return false;
        }
    }

    /// <summary>A method of its own, since a variable of <see cref="Run"/> would keep the last item alive.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void DeliverBatch()
    {
        ExecutionContext clean = ExecutionContext.Capture()!;
        foreach (T item in batch)
        {
            deliver(item);
            ExecutionContext.Restore(clean);
        }
    }
}
