using Paxtor.Foundation.Boundary;

namespace Paxtor.Processes;

/// <summary>
/// Ends pending replies whose time-out has passed. One coarse timer serves the whole node, and runs only while a caller
/// waits. A time-out never comes early, and comes late by up to two intervals.
/// </summary>
/// <remarks>
/// Replies that no caller waits for are held by weak references. Those that are neither in a call nor in a pool can
/// then be collected. A reply that is used once is held until it has ended, which costs the garbage collector less.
/// </remarks>
/// <param name="scheduler">The clock and the timer.</param>
internal sealed class CallTimeoutSweeper(ProcessScheduler scheduler) : IThreadPoolWorkItem, IDisposable
{
    /// <summary>How often it checks the replies.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// A call that waits is checked for a cycle after 1, 2, 4 and 8 sweeps, and then whenever this many have passed.
    /// One without a time-out keeps the timer running only for that long, unless a process has made it.
    /// </summary>
    private const int CycleSweeps = 16;

    private readonly Lock gate = new();
    private Entry[] entries = new Entry[64];
    private int count;
    private ITimer? timer;
    private int armed;
    private bool disposed;
    private long timedOut;

    public ProcessScheduler Scheduler => scheduler;

    public CycleDetector? Cycles { get; set; }

    /// <summary>The number of replies that it checks, waiting or not.</summary>
    public int Count
    {
        get
        {
            lock (gate)
                return count;
        }
    }

    /// <summary>The number of replies that have timed out.</summary>
    public long TimedOut => Volatile.Read(ref timedOut);

    /// <summary>
    /// Converts a span of time to timestamps of the clock. A negative span is infinite: <see cref="long.MaxValue"/>.
    /// </summary>
    public long ToStamps(TimeSpan span) =>
        span < TimeSpan.Zero
            ? long.MaxValue
            : (long)Math.Min(span.TotalSeconds * scheduler.Time.TimestampFrequency, long.MaxValue / 2);

    /// <summary>Adds a reply to those that it checks. Once for each object.</summary>
    public void Add(PendingReply reply)
    {
        lock (gate)
        {
            if (disposed)
                return;
            if (count == entries.Length)
                Array.Resize(ref entries, count * 2);
            entries[count++] = reply.IsUsedOnce
                ? new Entry { Held = reply }
                : new Entry { Reply = new WeakReference<PendingReply>(reply) };
        }
    }

    /// <summary>
    /// Starts the timer if it is not running. Call it after a reply has begun to wait, and after a full memory barrier,
    /// such as the push into a mailbox.
    /// </summary>
    public void Wake()
    {
        if (Volatile.Read(ref armed) == 0)
            Arm();
    }

    /// <summary>
    /// Stops the checks, and drops all that leads to the node: pooled call objects still refer to this object.
    /// </summary>
    public void Dispose()
    {
        lock (gate)
        {
            disposed = true;
            Cycles = null;
            timer?.Dispose();
            timer = null;
            entries = [];
            count = 0;
        }
    }

    /// <summary>Checks all replies once.</summary>
    public void Execute()
    {
        long now = scheduler.CallTime.GetTimestamp();
        if (Sweep(now))
        {
            Restart();
            return;
        }

        // A thread that begins to wait now either sees that the timer is not running and starts it, or its reply is
        // seen below.
        Interlocked.Exchange(ref armed, 0);
        if (Sweep(now))
            Wake();
    }

    private void Arm()
    {
        if (Interlocked.Exchange(ref armed, 1) == 0)
            Restart();
    }

    private void Restart()
    {
        lock (gate)
        {
            if (disposed)
                return;
            timer ??= Detached.CreateTimer(scheduler.Time, static s => ((CallTimeoutSweeper)s!).OnTimer(), this);
            timer.Change(Interval, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer() => scheduler.Queue(this);

    /// <summary>Checks all replies. Returns whether any of them still waits.</summary>
    private bool Sweep(long now)
    {
        bool waiting = false;
        List<(PendingReply Reply, long Word)>? late = null;
        List<SlowCall>? slow = null;
        lock (gate)
        {
            int kept = 0;
            for (int i = 0; i < count; i++)
            {
                ref Entry entry = ref entries[i];
                PendingReply? reply = entry.Held;
                if (reply is null && !entry.Reply!.TryGetTarget(out reply))
                    continue;
                // Read the word before the sweeper. If the object serves a call on another node by now, the sweeper
                // that is read later belongs to that node too.
                long word = reply.Word;
                if (
                    !ReferenceEquals(reply.Sweeper, this)
                    || PendingReply.StatusOf(word) is PendingReplyStatus.TimedOut or PendingReplyStatus.Cancelled
                    || (entry.Reply is null && PendingReply.HasBegun(word) && !PendingReply.IsWaitingWord(word))
                )
                    continue;
                if (Check(ref entry, reply, word, now, ref waiting, ref late) && reply.AwaitsProcess)
                {
                    bool isLate = IsLate(ref entry, reply.TimeoutStamps, now - entry.Since);
                    if (IsDueForCycles(++entry.Sweeps) || isLate || reply.Origin is { DelaysExit: true })
                        (slow ??= []).Add(new SlowCall(reply, word, entry.Sweeps, isLate));
                }

                entries[kept++] = entry;
            }

            Array.Clear(entries, kept, count - kept);
            count = kept;
        }

        Cycles?.OnSwept(slow);
        if (late is null)
            return waiting;
        foreach ((PendingReply reply, long word) in late)
        {
            if (reply.TryTimeOut(word, Cycles?.Explain(reply, word)))
                Interlocked.Increment(ref timedOut);
        }

        return waiting;
    }

    private static bool IsDueForCycles(int sweeps) => int.IsPow2(sweeps) || sweeps % CycleSweeps == 0;

    /// <summary>
    /// Whether it is time to look for the cause of a call's timeout: whenever the wait has doubled, and ever more often
    /// towards the timeout, because a cycle may close late.
    /// </summary>
    private static bool IsLate(ref Entry entry, long timeout, long waited)
    {
        if (waited < entry.LateAfter)
            return false;
        entry.LateAfter = waited + Math.Min(waited, (timeout - waited) / 2);
        return true;
    }

    /// <returns>Whether the call was seen before, and waits on.</returns>
    private bool Check(
        ref Entry entry,
        PendingReply reply,
        long word,
        long now,
        ref bool waiting,
        ref List<(PendingReply Reply, long Word)>? late
    )
    {
        long version = word >> PendingReply.StatusBits;
        if (
            !PendingReply.IsWaitingWord(word)
            || (
                reply.TimeoutStamps == long.MaxValue
                && (
                    !reply.AwaitsProcess
                    || (entry.Version == version && entry.Sweeps >= CycleSweeps && reply.Origin is null)
                )
            )
        )
        {
            if (entry.Reply is not null)
                entry.Held = null;
            return false;
        }

        waiting = true;
        if (entry.Version != version)
        {
            entry.Version = version;
            entry.Sweeps = 0;
            entry.LateAfter = Math.Min(reply.TimeoutStamps, ToStamps(CallOptions.Default.Timeout)) / 2;
            // The time now and not the start of this sweep, because the call may have begun after that.
            entry.Since = reply.SeenAt = scheduler.CallTime.GetTimestamp();
            entry.Held = reply;
            return false;
        }

        if (now - entry.Since < reply.TimeoutStamps)
            return true;
        (late ??= []).Add((reply, word));
        return false;
    }

    private struct Entry
    {
        /// <summary>The reply. Null if it is used once.</summary>
        public WeakReference<PendingReply>? Reply;

        /// <summary>
        /// The same reply while it was seen waiting, or until it has ended if it is used once. This reference keeps it
        /// alive, so it times out even if nothing else refers to it.
        /// </summary>
        public PendingReply? Held;

        /// <summary>The version of the call that was seen waiting, and the time when it was first seen.</summary>
        public long Version;
        public long Since;
        public long LateAfter;

        /// <summary>The number of sweeps that have seen the call again.</summary>
        public int Sweeps;
    }
}

/// <summary>A call that has waited for a number of sweeps. If it is late, it may time out.</summary>
internal readonly record struct SlowCall(PendingReply Reply, long Word, int Sweeps, bool IsLate);
