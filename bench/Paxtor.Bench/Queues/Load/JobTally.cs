using System.Diagnostics;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Queues;

/// <summary>
/// The handler of all systems, which only counts its jobs. While it is held, each worker waits in it, and a backlog
/// builds up. Unlike a system's own way to pause, that adds no restart or polling interval to the time of a drain.
/// </summary>
internal static class JobTally
{
    private static readonly Lock Sync = new();
    private static TaskCompletionSource? released;
    private static Latencies waits = new();
    private static long ran;
    private static long checksum;
    private static long lastRunAt;
    private static int held;

    public static Task RunAsync(BenchJob job)
    {
        lock (Sync)
        {
            if (released is not null)
            {
                held++;
                return RunAfterAsync(released.Task, job);
            }

            ran++;
            checksum += BenchJob.ChecksumOf(job.Id);
            lastRunAt = Stopwatch.GetTimestamp();
            waits.Add(lastRunAt - job.EnqueuedAt);
            return Task.CompletedTask;
        }
    }

    public static JobProgress Hold()
    {
        lock (Sync)
        {
            released ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return Read();
        }
    }

    /// <summary>Returns the progress from just before the release.</summary>
    public static JobProgress Release()
    {
        lock (Sync)
        {
            JobProgress before = Read();
            released?.SetResult();
            released = null;
            held = 0;
            return before;
        }
    }

    public static JobProgress Read()
    {
        lock (Sync)
            return new JobProgress(ran, checksum, held, lastRunAt);
    }

    /// <summary>Returns the times from enqueue to start since the last call.</summary>
    public static Latencies TakeWaits()
    {
        lock (Sync)
        {
            Latencies taken = waits;
            waits = new Latencies();
            return taken;
        }
    }

    private static async Task RunAfterAsync(Task release, BenchJob job)
    {
        await release;
        await RunAsync(job);
    }
}
