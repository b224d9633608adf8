using Paxtor.Foundation;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Pool;
using Paxtor.Foundation.Time;

namespace Paxtor.Sessions;

/// <summary>
/// The watchdog of a real node. A thread that all nodes of the OS process share sleeps until the first deadline. Each
/// loss is handled on a thread of its own. So it needs neither the loop nor the thread pool to notify an owner, and a
/// node does not wait for the owners of another one.
/// </summary>
internal sealed class ThreadSessionWatchdog : ISessionWatchdog, IDisposable
{
    /// <summary>
    /// The longest sleep. While the machine is suspended, a sleeping thread's clock stands still, but the session's
    /// does not. Without this bound, owners on a machine that wakes up would be notified too late, by as long as it
    /// slept.
    /// </summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromMilliseconds(250);

    /// <summary>A longer time between two looks means that the process was paused.</summary>
    private static readonly TimeSpan ShortestPause = MaxSleep * 4;

    private readonly object gate = new();
    private readonly List<Session> watched = [];
    private readonly List<StopDeadline> deadlines = [];
    private readonly EventLoop loop;
    private readonly TimeSpan grace;
    private readonly Action<string> failFast;

    /// <summary>The number of its threads that notify owners or end the node.</summary>
    private int working;
    private long lookedAt;
    private bool isClosed;
    private bool disposed;

    /// <param name="loop">The node's loop, for its clock.</param>
    /// <param name="grace">
    /// The time from the session's deadline, or from an earlier loss, until the node is ended for owners with
    /// <see cref="OnLost.FailFast"/> that still run.
    /// </param>
    /// <param name="failFast">Ends the node. Its argument is the reason.</param>
    public ThreadSessionWatchdog(EventLoop loop, TimeSpan grace, Action<string> failFast)
    {
        this.loop = loop;
        this.grace = grace;
        this.failFast = failFast;
        lookedAt = loop.Time.GetTimestamp();
        DeadlineThread.Add(this);
    }

    /// <summary>
    /// Whether the process exits by itself once its node has stopped, as with a host. Then a handler that still runs
    /// has all the time that the lease allows.
    /// </summary>
    public bool ExitFollowsStop { get; init; }

    public void Watch(Session session)
    {
        lock (gate)
            watched.Add(session);
        // The next look finds a later deadline in time, and each further one would look at all nodes of the process.
        if (loop.Time.Until(session.Deadline) < ShortestPause)
            DeadlineThread.Wake();
    }

    public void Lose(Session session, SessionLoss loss)
    {
        lock (gate)
        {
            if (session.TryLose(loss) is not { } owned)
                return;
            TimeSpan pause = loop.Time.GetElapsedTime(lookedAt) is var gap && gap > ShortestPause ? gap : TimeSpan.Zero;
            StopDeadline[] stops = StopDeadline.Of(session, owned, loop.Time.ToTimestamp(grace), pause);
            if (ExitFollowsStop)
                stops = Array.FindAll(stops, static stop => !stop.OnlyHandlers);
            Notify(owned, stops, session.AllNotified);
        }
    }

    public void Lose(SessionResource resource, TimeSpan stopTimeout, Action notified)
    {
        long due = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(stopTimeout);
        lock (gate)
            Notify([resource], [new StopDeadline(due, [resource])], notified);
    }

    public void Keep(StopDeadline deadline)
    {
        lock (gate)
            deadlines.Add(deadline);
        DeadlineThread.Wake();
    }

    /// <summary>
    /// Ends the sessions of a node that leaves, however far the loop has come with that. Waits until their owners have
    /// stopped, or the node was ended for them. Deadlines that come later are still kept afterwards.
    /// </summary>
    /// <param name="margin">See <see cref="SessionOptions.Margin"/>. It waits for about that time at most.</param>
    public async Task CloseAsync(TimeSpan margin)
    {
        lock (gate)
        {
            foreach (Session session in watched)
                Lose(session, session.IsValid ? SessionLoss.Closed : SessionLoss.Expired);
        }

        long soon = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(margin);
        // The limit is for an OnFatal that waits for the end of the node.
        long limit = soon + loop.Time.ToTimestamp(margin);
        while (AwaitsOwners(soon) && loop.Time.GetTimestamp() < limit)
            await Task.Delay(SessionManager.StragglerPause, loop.Time).ConfigureAwait(false);
        lock (gate)
            isClosed = true;
        DeadlineThread.Wake();
    }

    /// <summary>Stops to watch, and ends the node no more. The resources that are lost are still notified.</summary>
    public void Dispose()
    {
        lock (gate)
            disposed = true;
        DeadlineThread.Remove(this);
    }

    private bool AwaitsOwners(long until)
    {
        lock (gate)
            return working > 0 || deadlines.Exists(d => d.Due <= until && d.Straggler is not null);
    }

    /// <summary>Begins to handle what is due, and returns the time until the next deadline.</summary>
    private TimeSpan Look()
    {
        lock (gate)
        {
            if (disposed)
                return MaxSleep;
            long begun = loop.Time.GetTimestamp();
            foreach (Session session in watched)
            {
                if (!session.IsValid)
                    Lose(session, SessionLoss.Expired);
            }

            // The guard's sleep has stood still too if the machine was suspended, and a renewal may be overdue.
            if (loop.Time.GetElapsedTime(lookedAt, begun) > MaxSleep * 2 && PoolGuard.HasLoops)
                PoolGuard.Wake();
            lookedAt = begun;
            watched.RemoveAll(static s => s.IsLost);
            long now = loop.Time.GetTimestamp();
            // While the node runs, each resource is asked only when its time is over, because an owner may be getting
            // its handle at this moment.
            if (isClosed)
                deadlines.RemoveAll(static d => d.Straggler is null);
            foreach (StopDeadline late in deadlines.FindAll(d => d.Due <= now))
                Work(() => late.Enforce(failFast));
            deadlines.RemoveAll(d => d.Due <= now);
            if (isClosed && working == 0 && deadlines.Count == 0)
                Dispose();
            long due = long.MaxValue;
            foreach (Session session in watched)
                due = Math.Min(due, session.Deadline);
            foreach (StopDeadline deadline in deadlines)
                due = Math.Min(due, deadline.Due);
            return due < long.MaxValue && loop.Time.Until(due) is var left && left < MaxSleep
                ? left + TimeSpan.FromMilliseconds(1)
                : MaxSleep;
        }
    }

    /// <summary>Begins to notify resources. Under the lock.</summary>
    private void Notify(SessionResource[] owned, StopDeadline[] stops, Action notified) =>
        Work(() =>
        {
            LostNotifier notifier = new(owned);
            // After a long pause the time is over already. An owner that stops at once may still spare its node.
            long earliest = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(grace / 10);
            foreach (StopDeadline stop in stops)
                Keep(stop with { Due = Math.Max(stop.Due, earliest) });
            notifier.RunCallbacks(grace);
            notified();
        });

    /// <summary>Runs code that may block on a thread of its own. Under the lock.</summary>
    private void Work(Action work)
    {
        new Thread(() =>
        {
            work();
            lock (gate)
                working--;
        })
        {
            IsBackground = true,
            Name = "Paxtor session watchdog",
            Priority = ThreadPriority.Highest,
        }.UnsafeStart();
        working++;
    }

    /// <summary>
    /// The thread that looks at the deadlines of all nodes of this OS process. A thread for each node would make a
    /// process with a thousand nodes wake four thousand times a second.
    /// </summary>
    private static class DeadlineThread
    {
        private static readonly Lock Gate = new();
        private static readonly SharedThread Thread = new(
            "Paxtor session deadlines",
            LookAtAll,
            ThreadPriority.Highest
        );
        private static ThreadSessionWatchdog[] all = [];

        public static void Add(ThreadSessionWatchdog watchdog)
        {
            lock (Gate)
            {
                all = [.. all, watchdog];
                if (all.Length == 1 || !Thread.Runs)
                    Wake();
            }
        }

        public static void Remove(ThreadSessionWatchdog watchdog)
        {
            lock (Gate)
                all = Array.FindAll(all, w => !ReferenceEquals(w, watchdog));
        }

        /// <summary>Makes the thread look at once.</summary>
        public static void Wake() => Thread.Wake();

        private static int LookAtAll()
        {
            ThreadSessionWatchdog[] watchdogs = Volatile.Read(ref all);
            TimeSpan sleep = MaxSleep;
            foreach (ThreadSessionWatchdog watchdog in watchdogs)
            {
                if (watchdog.Look() is var next && next < sleep)
                    sleep = next;
            }

            return watchdogs.Length == 0 ? Timeout.Infinite : (int)sleep.TotalMilliseconds;
        }
    }
}
