namespace Paxtor.Processes;

/// <summary>
/// Runs the processes of a node, and provides clock and timers. A real node uses <see cref="ThreadPoolScheduler"/>. The
/// simulator queues all code on its one thread, under the context that keeps the application's awaits there. The
/// runtime takes threads and timers only from here.
/// </summary>
internal abstract class ProcessScheduler
{
    /// <summary>The clock and the timers. Callbacks of timers run on any thread of this scheduler.</summary>
    public abstract TimeProvider Time { get; }

    /// <summary>The timestamps by which calls time out. They may stand still while another node is paused.</summary>
    public virtual TimeProvider CallTime => Time;

    /// <summary>Whether runs must repeat exactly. Then code must not depend on threads or on earlier runs.</summary>
    public virtual bool IsDeterministic => false;

    /// <summary>Whether an item would certainly get a thread at once. Thread-safe.</summary>
    public virtual bool HasSpareThread => false;

    /// <summary>Runs an item soon, after the items that are queued, and never inside this call. Thread-safe.</summary>
    public abstract void Queue(IThreadPoolWorkItem item);

    /// <summary>Queues code as an item.</summary>
    public void Queue<TState>(Action<TState> code, TState state) => Queue(new Item<TState>(code, state));

    private sealed class Item<TState>(Action<TState> code, TState state) : IThreadPoolWorkItem
    {
        public void Execute() => code(state);
    }
}

/// <summary>
/// Runs processes on the .NET thread pool, from its global queue. On a thread's local queue, two processes that
/// call each other would keep the thread and block all others.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="callTime">The clock for timeouts of calls, if it is another one.</param>
internal sealed class ThreadPoolScheduler(TimeProvider time, TimeProvider? callTime = null) : ProcessScheduler
{
    public override TimeProvider Time => time;

    public override TimeProvider CallTime { get; } = callTime ?? time;

    /// <summary>Up to its minimum, the pool adds threads without delay.</summary>
    public override bool HasSpareThread
    {
        get
        {
            ThreadPool.GetMinThreads(out int fewest, out _);
            ThreadPool.GetMaxThreads(out int most, out _);
            ThreadPool.GetAvailableThreads(out int available, out _);
            return most - available < fewest && ThreadPool.PendingWorkItemCount == 0;
        }
    }

    public override void Queue(IThreadPoolWorkItem item) =>
        ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);
}
