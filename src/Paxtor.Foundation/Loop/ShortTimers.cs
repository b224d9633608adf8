namespace Paxtor.Foundation.Loop;

/// <summary>
/// Fires the timers of loops that are due within a few milliseconds. It is one thread for the whole OS process, which
/// looks at them each millisecond, and sleeps when there have been none for a while.
/// </summary>
/// <remarks>
/// A busy leader arms such timers all the time. One of .NET wakes its timer thread twice and then a thread of the pool,
/// which spins afterwards. It also follows the coarse clock of the system, so it is several milliseconds late.
/// </remarks>
internal static class ShortTimers
{
    /// <summary>The longest time for which a timer counts as short.</summary>
    public const int MaxMilliseconds = 4;

    private static readonly Lock Gate = new();
    private static readonly SharedThread Thread = new("Paxtor timers", LookAtAll);
    private static readonly List<TimerQueue> Added = [];
    private static readonly List<TimerQueue> Watched = [];
    private static bool sleeps = true;

    /// <summary>Calls <see cref="TimerQueue.Look"/> each millisecond until that returns false. Thread-safe.</summary>
    public static void Watch(TimerQueue timers)
    {
        lock (Gate)
        {
            Added.Add(timers);
            if (sleeps)
                Thread.Wake();
            sleeps = false;
        }
    }

    private static int LookAtAll()
    {
        Watched.RemoveAll(static timers => !timers.Look());
        lock (Gate)
        {
            Watched.AddRange(Added);
            Added.Clear();
            sleeps = Watched.Count == 0;
            return sleeps ? Timeout.Infinite : 1;
        }
    }
}
