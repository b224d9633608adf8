using System.Diagnostics;
using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Distributed;

/// <summary>
/// Callers of a client process that use locks for a while. It also checks that no more callers hold a lock than may.
/// </summary>
/// <param name="system">The system whose locks they use.</param>
/// <param name="use">How they use them.</param>
/// <param name="callers">Their number.</param>
internal sealed class LockLoad(LockSystem system, LockUse use, int callers)
{
    /// <summary>The share of a writer or an exclusive owner. Other owners count as one.</summary>
    private const int Whole = 1_000;
    private static readonly TimeProvider Clock = TimeProvider.System;

    private readonly string name = use.ToString();
    private readonly long[] counts = new long[callers];
    private readonly Latencies times = new();
    private int held;
    private int last = -1;
    private long changes;
    private long longest;
    private int failures;

    public async Task<LoadAnswer> RunAsync(TimeSpan time)
    {
        long end = Clock.GetTimestamp() + (long)(time.TotalSeconds * Clock.TimestampFrequency);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(i => Task.Run(() => CallAsync(i, end))));
        return new LoadAnswer(
            times.Count / time.TotalSeconds,
            changes / time.TotalSeconds,
            times.Sparse(),
            longest * 1e3 / Clock.TimestampFrequency,
            counts.Min(),
            failures
        );
    }

    /// <summary>Counts only what is done before the end, since the last locks of a slow system take long.</summary>
    private async Task CallAsync(int caller, long end)
    {
        bool writes = use == LockUse.ReadersAndWriters && caller % 10 == 0;
        bool alone = use == LockUse.Pairs;
        string key = alone ? string.Create(CultureInfo.InvariantCulture, $"{Environment.ProcessId}/{caller}") : name;
        Func<ValueTask<IAsyncDisposable>> acquire = system.Lock(use, key, writes);
        int share = use switch
        {
            LockUse.Pairs => 0,
            LockUse.OneKey => Whole,
            _ when writes => Whole,
            LockUse.Semaphore => Whole / LockSystem.SemaphoreCount,
            _ => 1,
        };
        while (Clock.GetTimestamp() is long asked && asked < end)
        {
            bool changed;
            long done;
            try
            {
                IAsyncDisposable handle = await acquire();
                done = Clock.GetTimestamp();
                if (Interlocked.Add(ref held, share) > Whole)
                    throw new UnreachableException($"Too many callers hold the lock {key}.");
                changed = !alone && Interlocked.Exchange(ref last, caller) != caller;
                Interlocked.Add(ref held, -share);
                await handle.DisposeAsync();
            }
            catch (Exception e) when (LockSystem.IsFailure(e))
            {
                Interlocked.Increment(ref failures);
                continue;
            }

            if (alone)
                done = Clock.GetTimestamp();
            InterlockedMax(done - asked);
            if (done > end)
                break;
            times.Add(done - asked);
            counts[caller]++;
            if (changed)
                Interlocked.Increment(ref changes);
        }
    }

    private void InterlockedMax(long ticks)
    {
        for (long seen = Volatile.Read(ref longest); ticks > seen; )
        {
            long now = Interlocked.CompareExchange(ref longest, ticks, seen);
            if (now == seen)
                return;
            seen = now;
        }
    }
}
