using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Names;

/// <summary>
/// Removes the entries of a <see cref="NameCache"/> that this node has not used for the idle time-out of their process.
/// So the cache of a node that uses ever new keys stays far below its limit.
/// </summary>
/// <remarks>
/// The entry of a process that this node monitors stays. A one-way message may be on its way to it, and without the
/// entry a later one could find the next process and arrive first.
/// </remarks>
[OnLoop]
internal sealed class NameCacheExpiry : IDisposable
{
    /// <summary>The most entries that wait. Further ones stay until their generation is dropped.</summary>
    private const int MaxWaiting = 1 << 20;

    /// <summary>The most entries that are looked at before the loop does other work.</summary>
    private const int MaxLooks = 2_048;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private readonly PriorityQueue<(LockKey Key, NameCache.Entry Entry, long Timeout), long> waiting = new();
    private readonly EventLoop loop;
    private readonly NameCache cache;
    private readonly NameWatches watches;
    private readonly LoopTimer timer;
    private long armedFor = long.MaxValue;
    private bool disposed;

    public NameCacheExpiry(EventLoop loop, NameCache cache, NameWatches watches)
    {
        this.loop = loop;
        this.cache = cache;
        this.watches = watches;
        timer = loop.CreateTimer(static s => ((NameCacheExpiry)s!).Sweep(), this);
    }

    /// <summary>Follows a new entry. Does nothing for a process without a time-out.</summary>
    public void Add(LockKey key, NameCache.Entry entry, TimeSpan? idleTimeout)
    {
        if (idleTimeout is not { } span || waiting.Count >= MaxWaiting)
            return;
        long now = loop.Time.GetTimestamp();
        long timeout = loop.Time.ToTimestamp(span);
        waiting.Enqueue((key, entry, timeout), now + timeout);
        if (now + timeout < armedFor)
            Arm(now, span);
    }

    public void Dispose()
    {
        disposed = true;
        timer.Dispose();
    }

    private void Sweep()
    {
        long now = loop.Time.GetTimestamp();
        armedFor = long.MaxValue;
        for (int looks = 0; waiting.TryPeek(out _, out long due); looks++)
        {
            if (due > now || looks == MaxLooks)
            {
                TimeSpan left = loop.Time.GetElapsedTime(now, due);
                Arm(now, due <= now ? TimeSpan.Zero : TimeSpan.FromTicks(Math.Max(left.Ticks, ShortestPause.Ticks)));
                return;
            }

            (LockKey key, NameCache.Entry entry, long timeout) = waiting.Dequeue();
            if (entry.TakeUse() || watches.Has(entry.Pid))
                waiting.Enqueue((key, entry, timeout), now + timeout);
            else
                cache.Drop(key, entry.Pid);
        }

        waiting.TrimExcess();
    }

    private void Arm(long now, TimeSpan pause)
    {
        if (disposed)
            return;
        pause = pause < LongestPause ? pause : LongestPause;
        armedFor = now + loop.Time.ToTimestamp(pause);
        timer.Arm(pause);
    }
}
