using Paxtor.Foundation.Pool;

namespace Paxtor.Foundation.Loop;

/// <summary>The production <see cref="EventLoop"/>, which runs on the thread pool, on one thread at a time.</summary>
/// <remarks>
/// An idle loop is run inline by the caller of <see cref="PostInline"/> or by the thread that polls its sockets. A
/// separate thread fires its timers, and runs it during thread pool starvation.
/// </remarks>
internal sealed class SerialLoop : EventLoop, IDisposable
{
    /// <summary>
    /// The maximum number of turns before the loop returns its thread to the pool, so that other work can run.
    /// </summary>
    private const int TurnsPerRun = 64;

    /// <summary>The maximum number of items with <see cref="LoopItem.IsPaced"/> in one turn.</summary>
    private const int PacedPerTurn = 1024;

    private static readonly LoopItem Idle = new Sentinel();
    private static readonly LoopItem Running = new Sentinel();

    [ThreadStatic]
    private static SerialLoop? current;

    private readonly TimeProvider time;
    private readonly Random random;
    private readonly Action<Exception> onFatal;
    private readonly List<Action> hooks = [];
    private readonly TimerQueue timers;
    private readonly Turns turns;

    /// <summary>The paced items that are left for later turns, the oldest first.</summary>
    private readonly Queue<LoopItem> postponed = new();

    /// <summary>
    /// A stack of the posted items, the latest first. The last element is <see cref="Idle"/> or <see cref="Running"/>.
    /// </summary>
    private LoopItem head = Idle;

    private volatile bool failed;

    /// <summary>Creates a loop.</summary>
    /// <param name="time">The clock; see <see cref="EventLoop.Time"/>.</param>
    /// <param name="seed">The seed of <see cref="EventLoop.Random"/>.</param>
    /// <param name="onFatal">Called once, if an item throws. The loop runs nothing after that.</param>
    public SerialLoop(TimeProvider time, int seed, Action<Exception> onFatal)
    {
        this.time = time;
        random = new Random(seed);
        this.onFatal = onFatal;
        timers = new TimerQueue(this);
        turns = new Turns(this);
        PoolGuard.Watch(turns, timers);
    }

    /// <inheritdoc/>
    public override TimeProvider Time => time;

    /// <inheritdoc/>
    public override Random Random => random;

    /// <inheritdoc/>
    public override bool IsCurrent => ReferenceEquals(current, this);

    /// <summary>Whether the calling code runs on any loop.</summary>
    internal static bool IsAnyCurrent => current is not null;

    /// <summary>Whether no item is queued or runs. Thread-safe.</summary>
    internal bool IsIdle => ReferenceEquals(Volatile.Read(ref head), Idle);

    /// <inheritdoc/>
    public override void Post(LoopItem item)
    {
        if (Push(item))
            turns.Schedule();
    }

    /// <inheritdoc/>
    public override void PostInline(LoopItem item)
    {
        if (!Push(item))
            return;
        // A fake clock fires timers on the thread of a test. Under its context or scheduler, .NET runs no continuation
        // of a task inline, so the loop's async methods would resume off the loop.
        bool isPlainThread = SynchronizationContext.Current is null && TaskScheduler.Current == TaskScheduler.Default;
        if (current is null && isPlainThread)
            Execute();
        else
            turns.Schedule();
    }

    /// <inheritdoc/>
    public override LoopTimer CreateTimer(Action<object?> callback, object? state) => timers.Create(callback, state);

    /// <inheritdoc/>
    public override void AtEndOfTurn(Action hook)
    {
        AssertCurrent();
        hooks.Add(hook);
    }

    /// <summary>Stops the timers. Items may still be posted and run.</summary>
    public void Dispose()
    {
        PoolGuard.Unwatch(turns);
        timers.Dispose();
    }

    /// <summary>
    /// Queues an item. Returns true if the loop was idle. Then the caller must call <see cref="RunOnce"/> until that
    /// returns false, or schedule the loop.
    /// </summary>
    internal bool Push(LoopItem item)
    {
        LoopItem seen = Volatile.Read(ref head);
        while (true)
        {
            bool wasIdle = ReferenceEquals(seen, Idle);
            item.Next = wasIdle ? Running : seen;
            LoopItem found = Interlocked.CompareExchange(ref head, item, seen);
            if (ReferenceEquals(found, seen))
                return wasIdle;
            seen = found;
        }
    }

    /// <summary>Runs a turn. Returns false if the loop is idle after it.</summary>
    internal bool RunOnce()
    {
        SerialLoop? outer = current;
        current = this;
        try
        {
            RunTurn();
        }
        finally
        {
            current = outer;
        }

        return (postponed.Count > 0 && !failed)
            || !ReferenceEquals(Interlocked.CompareExchange(ref head, Idle, Running), Running);
    }

    /// <summary>
    /// Runs the loop until its queue is empty. After 64 turns, it yields the thread and reschedules itself.
    /// </summary>
    internal void Execute()
    {
        for (int turn = 0; turn < TurnsPerRun; turn++)
        {
            if (!RunOnce())
                return;
        }

        turns.Schedule();
    }

    private void RunTurn()
    {
        LoopItem newest = Interlocked.Exchange(ref head, Running);
        if (ReferenceEquals(newest, Idle))
            throw new InvalidOperationException("An idle loop was run.");
        LoopItem? oldest = null;
        while (!ReferenceEquals(newest, Running))
        {
            LoopItem next = newest.Next!;
            newest.Next = oldest;
            oldest = newest;
            newest = next;
        }

        if (failed)
            return;
        try
        {
            int paced = 0;
            for (; paced < PacedPerTurn && postponed.TryDequeue(out LoopItem? earlier); paced++)
                earlier.Run();
            while (oldest is not null)
            {
                LoopItem item = oldest;
                oldest = item.Next;
                item.Next = null;
                if (item.IsPaced && ++paced > PacedPerTurn)
                    postponed.Enqueue(item);
                else
                    item.Run();
            }

            for (int i = 0; i < hooks.Count; i++)
                hooks[i]();
        }
#pragma warning disable CA1031 // The state may be broken: the owner is notified, and nothing runs again.
        catch (Exception e)
#pragma warning restore CA1031
        {
            failed = true;
            onFatal(e);
        }
    }

    /// <summary>Runs the loop on the thread pool.</summary>
    private sealed class Turns(SerialLoop loop) : GuardedWork
    {
        protected override void Run() => loop.Execute();
    }

    private sealed class Sentinel : LoopItem
    {
        public override void Run() => throw new InvalidOperationException("A sentinel is never run.");
    }
}
