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
    private static readonly SharedThread Thread = new("Paxtor pool guard", LookAtAll);
    private static GuardedWork[] watched = [];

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
    public static void Wake() => Thread.Wake();

    private static int LookAtAll()
    {
        GuardedWork[] works = Volatile.Read(ref watched);
        foreach (GuardedWork work in works)
            work.Look();
        PoolSwitch.Look();
        return works.Length == 0 ? Timeout.Infinite : PeriodMilliseconds;
    }
}
