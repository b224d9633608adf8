using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Names;

/// <summary>
/// Ends the processes of this node that were idle for their <see cref="NameOptions.IdleTimeout"/>, and those that
/// <see cref="NameRoom"/> chooses.
/// </summary>
/// <remarks>
/// <para>A process that runs only copies <see cref="UseTime"/>. Its name stays in the queue under the old
/// deadline, and gets a later one when that has come. So a busy process costs one look per time-out.</para>
/// <para>A process exits only while its mailbox is empty. What is sent to it later takes the same ways as after any
/// other exit: calls are sent again, and <see cref="MailForwarding"/> passes on one-way messages.</para>
/// </remarks>
[OnLoop]
internal sealed class IdleDeactivation
{
    /// <summary>The most exits that overlap. Those that take longer than a tick do not count any more.</summary>
    private const int MaxExiting = 2_048;

    /// <summary>The most names that are looked at before the loop does other work.</summary>
    private const int MaxLooks = 512;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest pause before another look at a process that is tied to this node.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    public static readonly ExitReason IdleReason = ExitReason.ShutdownWith("the actor was idle");
    private static readonly ExitReason RoomReason = ExitReason.ShutdownWith(
        "the actor was idle, and the store is almost full"
    );

    private readonly NameService service;
    private readonly LoopTimer timer;

    /// <summary>The names with a time-out, by the timestamp before which it cannot have passed.</summary>
    private PriorityQueue<Activation, long> timed = new();

    /// <summary>The number of names in <see cref="timed"/> whose process has ended for another reason.</summary>
    private int ended;
    private int exiting;
    private long useTime;
    private bool isTicking;
    private bool isPosted;
    private bool closed;

    public IdleDeactivation(NameService service)
    {
        this.service = service;
        timer = service.Loop.CreateTimer(static s => ((IdleDeactivation)s!).OnTick(), this);
        Room = new NameRoom(service);
        Releases = new ClaimReleases(service.Store);
    }

    /// <summary>
    /// The timestamp to record for a use at this moment. It is that of the next tick, so no time-out passes early,
    /// and a clock that leaps, as in tests, does not make earlier uses look recent. Thread-safe.
    /// </summary>
    public long UseTime => Volatile.Read(ref useTime);

    public NameRoom Room { get; }

    public ClaimReleases Releases { get; }

    /// <summary>The number of names that wait for their time-out, with those that have ended. For checks.</summary>
    public int Count => timed.Count;

    private TimeProvider Time => service.Loop.Time;

    /// <summary>Returns the option of a name, or else that of its class. It may be infinite.</summary>
    public TimeSpan? OptionOf(StartNameRequest request) =>
        request.IdleTimeout ?? service.Runtime.Declarations.Find(request.Class)?.Names.IdleTimeout;

    /// <summary>Returns the time-out of a name. Null when it has none.</summary>
    public TimeSpan? TimeoutOf(StartNameRequest request) =>
        request.Restart == NameRestart.Temporary && OptionOf(request) is { Ticks: > 0 } timeout ? timeout : null;

    /// <summary>Begins to follow a name whose process has started.</summary>
    public void Add(Activation name)
    {
        if (name.HasEnded)
            return;
        TimeSpan? timeout = TimeoutOf(name.Request);
        Room.Count(name, hasTimeout: timeout is not null, 1);
        if (timeout is not null || Room.IsLow)
            StartTicking();
        else if (!isTicking)
            Volatile.Write(ref useTime, Time.GetTimestamp());
        name.MarkUsed();
        name.Idleness = timeout is null ? Idleness.Counted : Idleness.Timed;
        if (timeout is { } span)
            timed.Enqueue(name, UseTime + Time.ToTimestamp(span));
    }

    /// <summary>Forgets a name whose process has ended.</summary>
    public void Remove(Activation name)
    {
        if (name.Idleness == Idleness.Unknown)
            return;
        Room.Count(name, hasTimeout: TimeoutOf(name.Request) is not null, -1);
        // Otherwise, processes that exit by themselves would stay in memory until their deadlines.
        if (name.Idleness == Idleness.Timed && ++ended > timed.Count / 2)
            (timed, ended) = (new(timed.UnorderedItems.Where(static n => !n.Element.HasEnded)), 0);
    }

    /// <summary>Called when a name that was deactivated is released.</summary>
    public void OnReleased()
    {
        exiting = Math.Max(0, exiting - 1);
        if (exiting <= MaxExiting / 2)
            SweepSoon();
    }

    /// <summary>Takes what a voter reports; see <see cref="NameRoom.Report"/>.</summary>
    public void OnStoreSize(long bytes, long limit)
    {
        Room.Report(bytes, limit);
        if (!isTicking && Room.IsLow)
            StartTicking();
    }

    public void Close()
    {
        closed = true;
        timer.Dispose();
    }

    private void StartTicking()
    {
        if (isTicking || closed)
            return;
        isTicking = true;
        Volatile.Write(ref useTime, Time.GetTimestamp() + Time.ToTimestamp(Tick));
        timer.Arm(Tick);
    }

    private void OnTick()
    {
        (isTicking, exiting) = (false, 0);
        if (timed.Count > 0 || Room.IsLow)
            StartTicking();
        if (timed.Count == 0)
            timed.TrimExcess();
        Room.Check();
        Sweep();
    }

    private void SweepSoon()
    {
        if (isPosted)
            return;
        isPosted = true;
        service.Loop.PostPaced(
            static s =>
            {
                s.isPosted = false;
                s.Sweep();
            },
            this
        );
    }

    private void Sweep()
    {
        // Without a quorum, a process still serves calls, but its name could be neither released nor claimed again.
        if (closed || service.Host.IsLeaving || !service.Store.HasQuorum)
            return;
        long now = Time.GetTimestamp();
        for (int looks = 0; exiting < MaxExiting; looks++)
        {
            if (looks == MaxLooks)
            {
                SweepSoon();
                return;
            }

            if (timed.TryPeek(out _, out long deadline) && deadline <= now)
                Look(timed.Dequeue(), now);
            else if (Room.TakeChosen() is not (var name, var usedAt))
                return;
            else if (name.UsedAt == usedAt && TryDeactivate(name, RoomReason, despiteMonitors: false))
                service.Metrics.Evicted();
        }
    }

    private void Look(Activation name, long now)
    {
        if (name.HasEnded)
        {
            ended--;
            return;
        }

        long timeout = Time.ToTimestamp(TimeoutOf(name.Request)!.Value);
        long deadline = name.UsedAt + timeout;
        if (deadline > now)
        {
            timed.Enqueue(name, deadline);
        }
        else if (TryDeactivate(name, IdleReason, despiteMonitors: true))
        {
            name.Idleness = Idleness.Counted;
            service.Metrics.Deactivated();
        }
        else
        {
            // A process may still be in the turn of its last reply. The pause of timers grows until all rest at once.
            long pause = Math.Min(((2 * Tick) + Time.GetElapsedTime(deadline, now)).Ticks, LongestPause.Ticks);
            bool isBusy = name.TryRestTimers(new(pause)) || !name.IsIdle;
            timed.Enqueue(name, now + Math.Min(timeout, Time.ToTimestamp(isBusy ? Tick : LongestPause)));
        }
    }

    private bool TryDeactivate(Activation name, ExitReason reason, bool despiteMonitors)
    {
        // A node monitors a process as long as it sends one-way messages to it. Such a process needs a forwarder. While
        // there are too many, it waits until its monitors have ended, and then needs none.
        bool keepsForwarder = service.Host.Forwarding.HasRoom;
        if (!name.TryDeactivate(reason, despiteMonitors && keepsForwarder, keepsForwarder))
            return false;
        exiting++;
        return true;
    }
}

/// <summary>What <see cref="IdleDeactivation"/> knows of a name.</summary>
internal enum Idleness : byte
{
    /// <summary>Its process has not started.</summary>
    Unknown,

    /// <summary>It is counted in <see cref="NameRoom"/>.</summary>
    Counted,

    /// <summary>It is counted, and waits for its time-out.</summary>
    Timed,
}
