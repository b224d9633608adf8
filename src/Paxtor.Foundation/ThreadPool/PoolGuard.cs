using System.Collections.Concurrent;
using Paxtor.Foundation.Loop;

namespace Paxtor.Foundation.Pool;

/// <summary>
/// The one thread of the OS process that does for all loops what the thread pool would do too late. It runs
/// <see cref="GuardedWork"/> that the pool has not begun in time, and fires timers of a few milliseconds.
/// </summary>
/// <remarks>
/// .NET queues timers and socket completions behind all work that waits in the pool, so a starved pool would cost a
/// node its session. <c>ThreadPool.SetMinThreads</c> does not help, because the application blocks each new thread too.
/// A thread that only runs the loop would cost every message another thread switch.
/// <para>A busy leader arms short timers all the time. One of .NET wakes its timer thread twice and then a thread of
/// the pool, which spins afterwards. It also follows the coarse clock of the system, so it is milliseconds late.</para>
/// </remarks>
internal static class PoolGuard
{
    /// <summary>
    /// The interval of the checks. Work that the pool has not begun at two checks in a row runs on the guard's thread.
    /// </summary>
    private const int PeriodMilliseconds = 50;

    private static readonly Lock Gate = new();
    private static readonly SharedThread Thread = new("Paxtor pool guard", LookAtAll);

    /// <summary>The timers that are polled each millisecond, each at most once. Only the guard dequeues.</summary>
    private static readonly ConcurrentQueue<TimerQueue> Polled = new();

    private static GuardedWork[] watched = [];
    private static bool isCheckRequested;
    private static long checkedAt;

#pragma warning disable MA0046 // There is no sender.
    public static event Action? LastLoopEnded;
#pragma warning restore MA0046

    /// <summary>Whether any node of this OS process runs.</summary>
    public static bool HasLoops => Volatile.Read(ref watched).Length > 0;

    /// <summary>Adds the work of a loop to the checks. Thread-safe.</summary>
    public static void Watch(GuardedWork work)
    {
        lock (Gate)
        {
            watched = [.. watched, work];
            // Otherwise the next check comes soon, and each further one would look at all nodes of the process.
            if (watched.Length == 1 || !Thread.Runs)
                Wake();
        }
    }

    /// <summary>Removes work from the checks. Then only the pool runs it. Thread-safe.</summary>
    public static void Unwatch(GuardedWork work)
    {
        lock (Gate)
            watched = Array.FindAll(watched, w => !ReferenceEquals(w, work));
        if (!HasLoops)
            LastLoopEnded?.Invoke();
    }

    /// <summary>Makes the guard check at once. Thread-safe.</summary>
    public static void Wake()
    {
        Volatile.Write(ref isCheckRequested, true);
        Thread.Wake();
    }

    /// <summary>Calls <see cref="TimerQueue.Poll"/> each millisecond until that returns false. Thread-safe.</summary>
    public static void Poll(TimerQueue timers)
    {
        Polled.Enqueue(timers);
        Thread.Wake();
    }

    private static int LookAtAll()
    {
        for (int left = Polled.Count; left > 0; left--)
        {
            if (Polled.TryDequeue(out TimerQueue? timers) && timers.Poll())
                Polled.Enqueue(timers);
        }

        // A check at each poll would take work from a pool that is merely busy.
        double untilCheck = PeriodMilliseconds - TimeProvider.System.GetElapsedTime(checkedAt).TotalMilliseconds;
        if (Interlocked.Exchange(ref isCheckRequested, false) || untilCheck < 1)
        {
            foreach (GuardedWork work in Volatile.Read(ref watched))
                work.Look();
            PoolSwitch.Look();
            (checkedAt, untilCheck) = (TimeProvider.System.GetTimestamp(), PeriodMilliseconds);
        }

        return !Polled.IsEmpty ? 1
            : HasLoops ? (int)untilCheck
            : Timeout.Infinite;
    }
}
