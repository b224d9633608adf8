using System.Runtime.CompilerServices;

namespace Paxtor.Foundation.Pool;

/// <summary>
/// Keeps nodes alive while the application blocks all threads of the pool. It is one thread for the whole OS process,
/// and runs <see cref="GuardedWork"/> that the pool has not begun in time.
/// </summary>
/// <remarks>
/// .NET queues timers and socket completions behind all work that waits in the pool, so a starved pool would cost a
/// node its session. <c>ThreadPool.SetMinThreads</c> does not help, because the application blocks each new thread too.
/// A thread that only runs the loop would cost every message another thread switch.
/// </remarks>
internal static class PoolGuard
{
    /// <summary>
    /// The interval of the checks. Work that the pool has not begun at two checks in a row runs on the guard's thread.
    /// </summary>
    private const int PeriodMilliseconds = 50;

    private static readonly Lock Gate = new();
    private static readonly AutoResetEvent Woken = new(initialState: false);
    private static GuardedWork[] watched = [];
    private static bool runs;

    /// <summary>Adds work to the checks. Thread-safe.</summary>
    public static void Watch(GuardedWork work)
    {
        lock (Gate)
        {
            watched = [.. watched, work];
            if (!runs)
                new Thread(Run) { IsBackground = true, Name = "Paxtor pool guard" }.UnsafeStart();
            runs = true;
            // Otherwise the next check comes soon, and each further one would look at all nodes of the process.
            if (watched.Length == 1)
                Wake();
        }
    }

    /// <summary>Removes work from the checks. Then only the pool runs it. Thread-safe.</summary>
    public static void Unwatch(GuardedWork work)
    {
        lock (Gate)
            watched = Array.FindAll(watched, w => !ReferenceEquals(w, work));
    }

    /// <summary>Makes the guard check at once. Thread-safe.</summary>
    public static void Wake() => Woken.Set();

    private static void Run()
    {
        while (true)
            Woken.WaitOne(LookAtAll());
    }

    /// <summary>
    /// Returns the time until the next check. A method of its own, since the variables of <see cref="Run"/> would keep
    /// a disposed node alive while the thread sleeps.
    /// </summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int LookAtAll()
    {
        GuardedWork[] works = Volatile.Read(ref watched);
        foreach (GuardedWork work in works)
            work.Look();
        return works.Length == 0 ? Timeout.Infinite : PeriodMilliseconds;
    }
}
