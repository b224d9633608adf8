using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Foundation.Pool;

/// <summary>
/// The one thread of the OS process that does for all loops what the thread pool would do too late. It fires their
/// timers, and runs <see cref="GuardedWork"/> that the pool has not begun in time. It sleeps while neither is due.
/// </summary>
/// <remarks>
/// .NET queues timers and socket completions behind all work that waits in the pool, so a starved pool would cost a
/// node its session. <c>ThreadPool.SetMinThreads</c> does not help, because the application blocks each new thread too.
/// A thread that only runs the loop would cost every message another thread switch.
/// <para>A timer of .NET wakes its timer thread several times and then a thread of the pool, which spins afterwards. It
/// also follows the coarse clock of the system, so it is milliseconds late.</para>
/// </remarks>
internal static class PoolGuard
{
    /// <summary>The longest timer after which the guard expects more of its kind, as a busy leader arms them.</summary>
    public const int ShortMilliseconds = 4;

    /// <summary>
    /// The interval of the checks. Work that the pool has not begun at two checks in a row runs on the guard's thread.
    /// </summary>
    private const int PeriodMilliseconds = 50;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly Lock Gate = new();
    private static readonly SharedThread Thread = new("Paxtor pool guard", LookAtAll);

    private static (GuardedWork Turns, TimerQueue Timers)[] watched = [];
    private static bool isCheckRequested;

    /// <summary>Whether any work was scheduled since the last check.</summary>
    private static bool hasNewWork;

    /// <summary>Whether the last check may have left work for the next. Only the guard uses it.</summary>
    private static bool hasOldWork;
    private static long checkedAt;

    /// <summary>How many more times the guard sleeps for only a millisecond. A lost update costs one wake-up.</summary>
    private static int pollsLeft;

    /// <summary>
    /// The timestamp at which the guard wakes by itself. It is the maximum while the guard looks, since it may already
    /// have passed what another thread changes then.
    /// </summary>
    private static long wakesAt = long.MaxValue;

#pragma warning disable MA0046 // There is no sender.
    public static event Action? LastLoopEnded;
#pragma warning restore MA0046

    /// <summary>Whether any node of this OS process runs.</summary>
    public static bool HasLoops => Volatile.Read(ref watched).Length > 0;

    /// <summary>Begins to guard a loop. Thread-safe.</summary>
    public static void Watch(GuardedWork turns, TimerQueue timers)
    {
        lock (Gate)
        {
            watched = [.. watched, (turns, timers)];
            // A further loop has nothing due yet, and each look would be at all nodes of the process.
            if (watched.Length == 1 || !Thread.Runs)
                Wake();
        }
    }

    /// <summary>Stops to guard a loop. Then only the pool runs it, and its timers do not fire. Thread-safe.</summary>
    public static void Unwatch(GuardedWork turns)
    {
        lock (Gate)
            watched = Array.FindAll(watched, w => !ReferenceEquals(w.Turns, turns));
        if (!HasLoops)
            LastLoopEnded?.Invoke();
    }

    /// <summary>Makes the guard check at once. Thread-safe.</summary>
    public static void Wake()
    {
        Volatile.Write(ref isCheckRequested, true);
        Thread.Wake();
    }

    /// <summary>Makes the guard check twice more. Call it after the work's state is written. Thread-safe.</summary>
    public static void OnScheduled()
    {
        if (!Volatile.Read(ref hasNewWork) && !Interlocked.Exchange(ref hasNewWork, true))
            LookWithin(PeriodMilliseconds);
    }

    /// <summary>Makes the guard poll briefly, so the next short timers need not wake it. Thread-safe.</summary>
    public static void OnShortTimer() => Volatile.Write(ref pollsLeft, ShortMilliseconds);

    /// <summary>Wakes the guard, unless it looks in time anyway. Call it after the change. Thread-safe.</summary>
    public static void LookWithin(int milliseconds)
    {
        // Either the guard sees the caller's change, or the caller sees that the guard has begun to look.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref wakesAt) > After(milliseconds) && HasLoops)
            Thread.Wake();
    }

    private static int LookAtAll()
    {
        Interlocked.Exchange(ref wakesAt, long.MaxValue);
        // The check comes first, or it would take the loops that the timers have just given to the pool.
        int sleep = Math.Min(CheckWork(), FireTimers());
        if (Volatile.Read(ref pollsLeft) > 0 && Interlocked.Decrement(ref pollsLeft) >= 0)
            sleep = Math.Min(sleep, 1);
        if (sleep == int.MaxValue || !HasLoops)
            return Timeout.Infinite;
        Volatile.Write(ref wakesAt, After(sleep));
        return sleep;
    }

    /// <summary>Returns the milliseconds until the next timer, or the maximum.</summary>
    private static int FireTimers()
    {
        int sleep = int.MaxValue;
        (GuardedWork Turns, TimerQueue Timers)[] loops = Volatile.Read(ref watched);
        foreach ((GuardedWork turns, TimerQueue timers) in loops)
        {
            int left = timers.MillisecondsLeft;
            if (left > 0)
            {
                sleep = Math.Min(sleep, left);
                continue;
            }

            // On this thread, a slow loop would delay the timers of the others. So the pool has until the next check.
            if (timers.PostOnce(mayRunInline: loops.Length == 1))
                turns.Look();
        }

        return sleep;
    }

    /// <summary>Returns the milliseconds until the next check, or the maximum.</summary>
    private static int CheckWork()
    {
        // A check at each timer would take work from a pool that is merely busy.
        int untilCheck = PeriodMilliseconds - (int)Math.Min(Time.GetElapsedTime(checkedAt).TotalMilliseconds, 1_000);
        if (Interlocked.Exchange(ref isCheckRequested, false) || untilCheck <= 0)
        {
            hasOldWork = Interlocked.Exchange(ref hasNewWork, false);
            foreach ((GuardedWork turns, _) in Volatile.Read(ref watched))
                turns.Look();
            PoolSwitch.Look();
            (checkedAt, untilCheck) = (Time.GetTimestamp(), PeriodMilliseconds);
        }

        return hasOldWork || Volatile.Read(ref hasNewWork) ? untilCheck : int.MaxValue;
    }

    private static long After(int milliseconds) =>
        Time.GetTimestamp() + Time.ToTimestamp(TimeSpan.FromMilliseconds(milliseconds));
}
