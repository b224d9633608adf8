using System.Collections.Concurrent;
using Paxtor.Foundation.Loop;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// The cache of names and their processes. An entry may be out of date. Then the call does not reach the process, and
/// the caller looks the name up. Thread-safe.
/// </summary>
/// <remarks>
/// It has two generations. An entry of the old generation that is used moves to the young one. When the young
/// generation is full, it becomes the old one. So entries that are not used are dropped in time, and never all at once.
/// </remarks>
/// <param name="most">The number of entries in a generation.</param>
internal sealed class NameCache(int most = 1 << 20)
{
    private readonly Lock turning = new();
    private volatile ConcurrentDictionary<LockKey, Entry> young = new();
    private volatile ConcurrentDictionary<LockKey, Entry> old = new();
    private int count;

    /// <summary>
    /// Returns the process of a name; null when it is not known. The class and the kind of the name must be the same.
    /// </summary>
    public Pid? Find(NamedProcessSpec spec)
    {
        if (!young.TryGetValue(spec.Key, out Entry? entry))
        {
            if (!old.TryGetValue(spec.Key, out entry))
                return null;
            Add(spec.Key, entry);
            // It is added first, so that another thread finds it in one of the two.
            old.TryRemove(spec.Key, out _);
        }

        entry.Use();
        return entry.Class == spec.Class && entry.Restart == spec.Restart ? entry.Pid : null;
    }

    /// <summary>The number of entries. Slow.</summary>
    public int Count => young.Count + old.Count;

    public Entry Set(NamedProcessSpec spec, Pid pid)
    {
        Entry entry = new(pid, spec.Class, spec.Restart);
        Add(spec.Key, entry);
        return entry;
    }

    /// <summary>Removes an entry that is out of date.</summary>
    public void Drop(NamedProcessSpec spec, Pid pid) => Drop(spec.Key, pid);

    /// <inheritdoc cref="Drop(NamedProcessSpec, Pid)"/>
    public void Drop(LockKey key, Pid pid)
    {
        Drop(young, key, pid);
        Drop(old, key, pid);
    }

    private static void Drop(ConcurrentDictionary<LockKey, Entry> generation, LockKey key, Pid pid)
    {
        if (generation.TryGetValue(key, out Entry? entry) && entry.Pid == pid)
            generation.TryRemove(new KeyValuePair<LockKey, Entry>(key, entry));
    }

    private void Add(LockKey key, Entry entry)
    {
        if (Interlocked.Increment(ref count) > most)
        {
            lock (turning)
            {
                if (Volatile.Read(ref count) > most)
                {
                    old = young;
                    young = new ConcurrentDictionary<LockKey, Entry>();
                    Volatile.Write(ref count, 1);
                }
            }
        }

        young[key] = entry;
    }

    public sealed class Entry(Pid pid, string className, NameRestart? restart)
    {
        private bool isUsed;

        public Pid Pid => pid;

        public string Class => className;

        public NameRestart? Restart => restart;

        public void Use()
        {
            // Callers on many cores share the entry of a busy name.
            if (!isUsed)
                isUsed = true;
        }

        /// <summary>Returns whether it was found since the last call.</summary>
        public bool TakeUse() => Interlocked.Exchange(ref isUsed, false);
    }
}

/// <summary>
/// Monitors the processes of other nodes that get one-way messages by name. Each process has one monitor of this node,
/// however many references send to it. Thread-safe.
/// </summary>
/// <remarks>
/// A process that is monitored does not move. So monitors end after one to two minutes without a message.
/// </remarks>
internal sealed class NameWatches : IDisposable
{
    private static readonly TimeSpan UnusedTime = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<Pid, NameWatch> open = new();

    /// <summary>The names whose last process has ended while messages of this node may still be on their way.</summary>
    private readonly ConcurrentDictionary<LockKey, Task> settling = new();
    private int settlingCount;
    private readonly ProcessRuntime runtime;
    private readonly NameCache cache;
    private readonly LoopTimer timer;

    public NameWatches(EventLoop loop, ProcessRuntime runtime, NameCache cache)
    {
        this.runtime = runtime;
        this.cache = cache;
        timer = loop.CreateTimer(static s => ((NameWatches)s!).DropUnused(), this);
        timer.Arm(UnusedTime);
    }

    /// <summary>The number of processes that are monitored.</summary>
    public int Count => open.Count;

    public bool Has(Pid pid) => open.ContainsKey(pid);

    /// <summary>Returns the monitor of a process on another node. The first call starts it.</summary>
    public NameWatch Of(NamedProcessSpec spec, Pid pid)
    {
        while (true)
        {
            if (!open.TryGetValue(pid, out NameWatch? watch))
            {
                NameWatch made = new();
                watch = open.GetOrAdd(pid, made);
                if (ReferenceEquals(watch, made))
                    _ = FollowAsync(spec, pid, watch);
            }

            if (!watch.Dropped.IsCancellationRequested)
                return watch;
            open.TryRemove(new KeyValuePair<Pid, NameWatch>(pid, watch));
        }
    }

    /// <summary>Monitors a process on another node, and returns whether it ran when the monitor arrived.</summary>
    public ValueTask<bool> TryWatchAsync(NamedProcessSpec spec, Pid pid)
    {
        Of(spec, pid);
        return AskAsync(runtime, pid);
    }

    /// <summary>Whether calls and messages to a name must wait by <see cref="SettledAsync"/>.</summary>
    public bool IsSettling(LockKey key) => Volatile.Read(ref settlingCount) != 0 && settling.ContainsKey(key);

    /// <summary>Completes when the messages to the last process of a name have reached the next one.</summary>
    public Task SettledAsync(LockKey key) => settling.GetValueOrDefault(key) ?? Task.CompletedTask;

    /// <summary>
    /// Holds back what this node sends to a name, until the node of a process that has ended has passed on what was
    /// sent to that process so far.
    /// </summary>
    public void Settle(LockKey key, Pid ended)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task earlier;
        Interlocked.Increment(ref settlingCount);
        lock (settling)
        {
            earlier = SettledAsync(key);
            settling[key] = done.Task;
        }

        // Not on the sender's context, which may be that of a process that waits for this.
        runtime.Scheduler.Queue(w => _ = w.SettleAsync(key, ended, earlier, done), this);
    }

    /// <summary>
    /// Completes when the node of a process has received what this node has sent so far, and has passed on what the
    /// process has left. Also completes when that node is gone.
    /// </summary>
    public static ValueTask<bool> RoundTripAsync(ProcessRuntime runtime, Pid pid) =>
        runtime.Remoting!.IsConnected(pid) ? AskAsync(runtime, pid) : new(false);

    /// <summary>Ends. On the loop.</summary>
    public void Dispose() => timer.Dispose();

    private static async ValueTask<bool> AskAsync(ProcessRuntime runtime, Pid pid)
    {
        try
        {
            return await runtime.Processes.IsAliveAsync(pid).ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (Exception e) when (e is PaxtorException or TimeoutException)
        {
            // A process that cannot be reached is as good as one that has ended.
            return false;
        }
    }

    private async Task SettleAsync(LockKey key, Pid ended, Task earlier, TaskCompletionSource done)
    {
        await RoundTripAsync(runtime, ended).ConfigureAwait(OwnContext.IsCurrent);
        await earlier.ConfigureAwait(OwnContext.IsCurrent);
        settling.TryRemove(new KeyValuePair<LockKey, Task>(key, done.Task));
        Interlocked.Decrement(ref settlingCount);
        done.SetResult();
    }

    private void DropUnused()
    {
        timer.Arm(UnusedTime);
        // In an order that does not change from run to run, for the simulator.
        foreach (
            KeyValuePair<Pid, NameWatch> entry in open.OrderBy(static w => w.Key.Node, StringComparer.Ordinal)
                .ThenBy(static w => w.Key.Number)
        )
        {
            if (entry.Value.TryDrop())
                open.TryRemove(entry);
        }
    }

    // The await continues on the caller's context, if there is one. The simulator's context keeps it on the loop.
    private async Task FollowAsync(NamedProcessSpec spec, Pid pid, NameWatch watch)
    {
        ExitReason reason;
        try
        {
            reason = await runtime.Signals.WaitForExitAsync(pid, watch.Dropped).ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (OperationCanceledException)
        {
            return;
        }

        watch.SetOver();
        if (watch.IsConfirmed)
            Settle(spec.Key, pid);
        // The reason is set last: a sender that sees it must not find this monitor or the process again.
        open.TryRemove(new KeyValuePair<Pid, NameWatch>(pid, watch));
        cache.Drop(spec, pid);
        watch.Reason = reason;
    }
}

/// <summary>The monitor of one process. Thread-safe.</summary>
internal sealed class NameWatch
{
    private const int Unused = 0;
    private const int Used = 1;
    private const int Ended = 2;

    private readonly CancellationTokenSource dropped = new();
    private int use = Used;
    private bool isOver;

    /// <summary>
    /// Whether the end of the process was reported. Set before <see cref="Reason"/>. A sender that sees it after its
    /// message has left must call <see cref="NameWatches.Settle"/> for that message.
    /// </summary>
    public bool IsOver => Volatile.Read(ref isOver);

    public void SetOver() => Interlocked.Exchange(ref isOver, true);

    /// <summary>Cancelled when the monitor was not used for some time.</summary>
    public CancellationToken Dropped => dropped.Token;

    /// <summary>Whether the process ran when it was already monitored.</summary>
    public volatile bool IsConfirmed;

    /// <summary>
    /// The exit reason of the process, or the reason why nothing is known of it any more. Null while it runs.
    /// </summary>
    public volatile ExitReason? Reason;

    /// <summary>Whether a message can be sent to the process. The monitor then stays for a minute at least.</summary>
    public bool TryUse() =>
        IsConfirmed
        && Reason is null
        && (Volatile.Read(ref use) == Used || Interlocked.CompareExchange(ref use, Used, Unused) != Ended);

    /// <summary>Ends the monitor if it was not used since the last call.</summary>
    public bool TryDrop()
    {
        if (
            Interlocked.CompareExchange(ref use, Unused, Used) == Used
            || Interlocked.CompareExchange(ref use, Ended, Unused) != Unused
        )
            return false;
        dropped.Cancel();
        return true;
    }
}
