namespace Paxtor.Foundation.Pool;

/// <summary>
/// Work for the thread pool that also runs while all threads of the pool are blocked. <see cref="PoolGuard"/> then runs
/// it on its own thread. It must not block.
/// </summary>
internal abstract class GuardedWork : IThreadPoolWorkItem
{
    /// <summary>The item is in the queue of the pool. It stays there after the guard has run the work.</summary>
    private const int InPool = 1;

    /// <summary>The work is scheduled, and does not run yet.</summary>
    private const int Wanted = 2;

    /// <summary>The guard runs the work at its next check.</summary>
    private const int Late = 4;

    private int state;

    /// <summary>Schedules the work. Calls before it begins have no further effect. Thread-safe.</summary>
    public void Schedule()
    {
        int seen = Volatile.Read(ref state);
        while (true)
        {
            // The guard has run the work before, and the pool has still not begun the item. So do not wait for the pool
            // again.
            bool isStarved = (seen & (InPool | Wanted)) == InPool;
            int found = Interlocked.CompareExchange(ref state, seen | InPool | Wanted | (isStarved ? Late : 0), seen);
            if (found != seen)
            {
                seen = found;
                continue;
            }

            if (isStarved)
                PoolGuard.Wake();
            else if ((seen & InPool) == 0)
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            PoolGuard.OnScheduled();
            return;
        }
    }

    /// <inheritdoc/>
    void IThreadPoolWorkItem.Execute()
    {
        if ((Interlocked.Exchange(ref state, 0) & Wanted) != 0)
            Run();
    }

    /// <summary>Runs the work if it was already late at the last check. The guard calls it at each check.</summary>
    public void Look()
    {
        int seen = Volatile.Read(ref state);
        if ((seen & Wanted) == 0)
            return;
        if ((seen & Late) == 0)
            Interlocked.CompareExchange(ref state, seen | Late, seen);
        else if ((Interlocked.And(ref state, InPool) & Wanted) != 0)
            Run();
    }

    /// <summary>Does the work. Called once for each time that it was scheduled.</summary>
    protected abstract void Run();
}
