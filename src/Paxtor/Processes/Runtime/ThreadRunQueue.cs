using System.Diagnostics.CodeAnalysis;

namespace Paxtor.Processes;

/// <summary>
/// The work that a turn has caused and that its pool thread runs next: the continuations of its replies, and the turns
/// of the processes that those call. Each thread has its own queue.
/// </summary>
/// <remarks>
/// <para>A call through a queue of the thread pool moves several cache lines between cores, even if it is the thread's
/// local queue. That costs more than the call, and how much depends on the cores on which the threads happen to run.
/// Work in this queue stays on its core.</para>
/// <para>No item depends on the thread, which may block. While there are items, this object stands in the pool's queue
/// as their guard. The thread that gets the guard moves them to the pool, unless the owner is fast. If the pool has no
/// other work, it keeps watching the owner, as it would otherwise spin in the pool. Only a watched owner runs more than
/// a few turns in a row, so other work is not kept waiting.</para>
/// </remarks>
/// <param name="pool">The thread pool.</param>
internal sealed class ThreadRunQueue(ThreadRunQueue.IPool pool) : IThreadPoolWorkItem
{
    /// <summary>The most turns in a row while other work may wait for the thread.</summary>
    internal const int TurnsInARow = 8;

    /// <summary>The number of continuations between two readings of the clock.</summary>
    internal const int RepliesPerReading = 8;

    /// <summary>
    /// The least steps between two looks of the guard. Slower items, of about 500 ns or more, gain more from other
    /// cores than they lose by moving there.
    /// </summary>
    internal const int StepsPerLook = 8;

    /// <summary>The most steps after the guard's last look, in case its thread is preempted.</summary>
    internal const int StepsAfterLook = 512;

    /// <summary>The time after which no more items begin while other work may wait for the thread.</summary>
    internal static readonly TimeSpan RepliesInARow = TimeSpan.FromMicroseconds(50);

    [ThreadStatic]
    private static ThreadRunQueue? ofThread;

    /// <summary>Structs, so that storing an item needs no check of its type.</summary>
    private readonly Queue<ValueTuple<IThreadPoolWorkItem>> items = new();

    /// <summary>Rarely contended. A <see cref="Lock"/> would take a tenth of the time of a call.</summary>
    private SpinLock gate = new(enableThreadOwnerTracking: false);

    /// <summary>Whether the guard is queued or watches. Under the lock.</summary>
    private bool isGuarded;

    /// <summary>The number of items that the owner has added, plus those it has taken. It may wrap around.</summary>
    private volatile int steps;

    /// <summary>The value of <see cref="steps"/> at the guard's last look.</summary>
    private volatile int lookedAt;
    private volatile bool isWatched;
    private volatile bool isOpen;

    /// <summary>What the queue needs of the thread pool. Thread-safe.</summary>
    internal interface IPool
    {
        TimeProvider Time { get; }

        /// <summary>Whether any work item waits for a thread.</summary>
        bool HasWork { get; }

        void Queue(IThreadPoolWorkItem item);

        /// <summary>Spins between two looks of the guard.</summary>
        void Pause();

        /// <summary>Lets one guard of the OS process watch at a time, since it keeps a core busy.</summary>
        bool TryBeginWatch() => true;

        void EndWatch() { }
    }

    /// <summary>The queue of this thread while it is open, or else null.</summary>
    public static ThreadRunQueue? Current => ofThread is { isOpen: true } queue ? queue : null;

    /// <summary>
    /// Whether a continuation runs that has not woken a process yet. Only the first process stays on this thread, so
    /// that calls to many run in parallel. Only for the owner.
    /// </summary>
    public bool TakesWakeUp { get; set; }

    /// <summary>Whether it has no items. Without the lock, so it may miss another thread's latest change.</summary>
    public bool IsEmpty => items.Count == 0;

    /// <summary>Opens the queue of this thread. The caller must call <see cref="RunAndClose"/>.</summary>
    /// <returns>Null if it is open already, or if the thread is not one of the pool.</returns>
    public static ThreadRunQueue? TryOpen()
    {
        ThreadRunQueue? queue = ofThread;
        if (queue is null && Thread.CurrentThread.IsThreadPoolThread)
            ofThread = queue = new ThreadRunQueue(SystemPool.Instance);
        if (queue is not { isOpen: false })
            return null;
        queue.Open();
        return queue;
    }

    public void Open() => isOpen = true;

    /// <summary>Adds an item. Only for the owner, while the queue is open.</summary>
    public void Add(IThreadPoolWorkItem item)
    {
        bool wasGuarded;
        using (new Held(ref gate))
        {
            items.Enqueue(new(item));
            (wasGuarded, isGuarded) = (isGuarded, true);
        }

        steps++;
        if (!wasGuarded)
            pool.Queue(this);
    }

    /// <summary>Runs the items and those that they add. Moves the rest to the pool when other work may wait.</summary>
    /// <param name="ambient">What each item starts with.</param>
    public void RunAndClose(in AmbientState ambient)
    {
        try
        {
            Run(ambient);
        }
        finally
        {
            TakesWakeUp = false;
            isOpen = false;
        }
    }

    private void Run(in AmbientState ambient)
    {
        Budget budget = default;
        while (TryTake(out IThreadPoolWorkItem? item))
        {
            steps++;
            bool isTurn = item is ProcessCell;
            if (isWatched && steps - lookedAt < StepsAfterLook)
            {
                budget = default;
            }
            else if (!budget.TrySpend(isTurn, pool))
            {
                pool.Queue(item);
                continue;
            }

            ambient.Restore();
            TakesWakeUp = !isTurn;
            item.Execute();
        }
    }

    /// <summary>Runs the guard.</summary>
    public void Execute()
    {
        bool isFast = false;
        if (isOpen && pool.TryBeginWatch())
        {
            isFast = Watch();
            isWatched = false;
            pool.EndWatch();
        }

        if (isFast)
        {
            pool.Queue(this);
            return;
        }

        int count;
        using (new Held(ref gate))
            (isGuarded, count) = (false, items.Count);
        // Later items have the next guard.
        if (count == 0 || !TryTake(out IThreadPoolWorkItem? first))
            return;
        while (--count > 0 && TryTake(out IThreadPoolWorkItem? next))
            pool.Queue(next);
        first.Execute();
    }

    /// <returns>True when other work needs this thread, and the owner will soon have run its items.</returns>
    private bool Watch()
    {
        for (bool isFast = false; isOpen; isFast = true)
        {
            bool isAlone = !pool.HasWork;
            // To run a single item is quicker than to look at its owner.
            if (!isAlone && (isFast || items.Count <= 1))
                return isFast;
            int before = steps;
            (lookedAt, isWatched) = (before, isAlone);
            pool.Pause();
            if (steps - before < StepsPerLook)
                break;
        }

        return false;
    }

    private bool TryTake([NotNullWhen(true)] out IThreadPoolWorkItem? item)
    {
        item = null;
        if (IsEmpty)
            return false;
        using (new Held(ref gate))
            item = items.TryDequeue(out ValueTuple<IThreadPoolWorkItem> taken) ? taken.Item1 : null;
        return item is not null;
    }

    private readonly ref struct Held
    {
        private readonly ref SpinLock gate;

        public Held(ref SpinLock gate)
        {
            this.gate = ref gate;
            bool isTaken = false;
            gate.Enter(ref isTaken);
        }

        public void Dispose() => gate.Exit(useMemoryBarrier: false);
    }

    /// <summary>What an owner that is not watched has run in a row.</summary>
    private struct Budget
    {
        private int turns;
        private int replies;
        private long begun;
        private bool isLate;

        public bool TrySpend(bool isTurn, IPool pool)
        {
            if (turns + replies == 0)
                begun = pool.Time.GetTimestamp();
            else if (!isLate && (isTurn || replies % RepliesPerReading == 0))
                isLate = pool.Time.GetElapsedTime(begun) > RepliesInARow;
            if (isTurn)
                return ++turns <= TurnsInARow && !isLate;
            replies++;
            return !isLate;
        }
    }

    private sealed class SystemPool : IPool
    {
        public static readonly SystemPool Instance = new();

        /// <summary>About 4 µs: .NET scales an iteration to about 37 ns on every processor.</summary>
        private const int SpinIterations = 108;

        private int watchers;

        public TimeProvider Time => TimeProvider.System;

        public bool HasWork => ThreadPool.PendingWorkItemCount > 0;

        public void Queue(IThreadPoolWorkItem item) => ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);

        public void Pause() => Thread.SpinWait(SpinIterations);

        public bool TryBeginWatch() => Volatile.Read(ref watchers) == 0 && Interlocked.Exchange(ref watchers, 1) == 0;

        public void EndWatch() => Volatile.Write(ref watchers, 0);
    }
}
