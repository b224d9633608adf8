using Microsoft.Extensions.Logging;

namespace Paxtor.Pool.Programs;

/// <summary>
/// Sums up the copies that a master is sending to its hosts, and reports them to its log and its program. Copies that
/// complete within the first interval are not reported. Thread-safe.
/// </summary>
internal sealed partial class CopyProgress(TimeProvider time, ILogger log)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private readonly Lock gate = new();
    private readonly List<Copy> running = [];
    private readonly List<Action<string>> watchers = [];
    private long sent;
    private long total;
    private long reportedAt;
    private bool wasReported;

    /// <summary>See <see cref="PoolOptions.Progress"/>.</summary>
    public IProgress<PoolCopyProgress>? Observer { get; set; }

    /// <summary>Begins a copy. Dispose of the result when the copy has completed or failed.</summary>
    /// <param name="host">The host that receives it.</param>
    /// <param name="bytes">Its length before compression.</param>
    public Copy Begin(string host, long bytes)
    {
        Copy copy = new(this, host) { Unsent = bytes };
        lock (gate)
        {
            if (running.Count == 0)
                (sent, total, reportedAt, wasReported) = (0, 0, time.GetTimestamp(), false);
            running.Add(copy);
            total += bytes;
        }

        return copy;
    }

    /// <summary>Calls a method with the host whenever a copy advances. The method must not block.</summary>
    public void Watch(Action<string> watcher)
    {
        lock (gate)
            watchers.Add(watcher);
    }

    /// <summary>The method is not called once this has returned.</summary>
    public void Unwatch(Action<string> watcher)
    {
        lock (gate)
            watchers.Remove(watcher);
    }

    private void Advance(Copy copy, long bytes)
    {
        lock (gate)
        {
            watchers.ForEach(watcher => watcher(copy.Host));
            copy.Unsent -= bytes;
            sent += bytes;
            if (time.GetElapsedTime(reportedAt) >= Interval)
                Report();
        }
    }

    private void End(Copy copy)
    {
        lock (gate)
        {
            if (!running.Remove(copy))
                return;
            // The rest of a failed copy is counted again when another copy sends it.
            if (running.Count > 0)
                total -= copy.Unsent;
            else if (wasReported)
                Report();
        }
    }

    // Under the lock, so that the reports arrive in order.
    private void Report()
    {
        (reportedAt, wasReported) = (time.GetTimestamp(), true);
        PoolCopyProgress progress = new([.. running.Select(static c => c.Host).Distinct()], sent, total);
        LogProgress(log, progress);
        try
        {
            Observer?.Report(progress);
        }
#pragma warning disable CA1031 // A progress display that fails must not fail the copy.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogObserverFailed(log, e);
        }
    }

    [LoggerMessage(EventId = 515, Level = LogLevel.Information, Message = "{Progress}")]
    private static partial void LogProgress(ILogger log, PoolCopyProgress progress);

    [LoggerMessage(EventId = 516, Level = LogLevel.Warning, Message = "PoolOptions.Progress threw an exception.")]
    private static partial void LogObserverFailed(ILogger log, Exception error);

    /// <summary>The files for one host.</summary>
    internal sealed class Copy(CopyProgress all, string host) : IDisposable
    {
        public string Host => host;

        /// <summary>Under the lock.</summary>
        public long Unsent { get; set; }

        /// <summary>Counts bytes that were sent, before compression.</summary>
        public void Advance(long bytes) => all.Advance(this, bytes);

        public void Dispose() => all.End(this);
    }
}
