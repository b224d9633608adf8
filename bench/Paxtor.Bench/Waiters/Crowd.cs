using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Waiters;

/// <summary>Callers that all wait for one key in a loop, and release it at once.</summary>
internal static class Crowd
{
    private static readonly TimeProvider Clock = TimeProvider.System;

    /// <summary>The time between the first requests of all callers and the measurement.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(300);

    /// <summary>Asks for a lock.</summary>
    public delegate Task<IAsyncDisposable> Ask(ILocks locks, string key, CancellationToken stop);

    /// <summary>Returns the processor time of the nodes and the voters for each grant, in microseconds.</summary>
    public static async Task<double> RunAsync(ILocks[] nodes, int callers, Ask ask, TimeSpan time)
    {
        using CancellationTokenSource stop = new();
        long grants = 0;
        Task all = Task.WhenAll(Enumerable.Range(0, callers).Select(i => CallAsync(nodes[i % nodes.Length])));
        // The requests of a node reach the store in order, so the queue is full after this one.
        foreach (ILocks locks in nodes)
            await (await locks.AcquireAsync("last", cancellationToken: stop.Token)).DisposeAsync();
        await Task.Delay(Settling, Clock, CancellationToken.None);

        TimeSpan processor = ProcessorTime.Total();
        Interlocked.Exchange(ref grants, 0);
        await Task.Delay(time, Clock, CancellationToken.None);
        double each = (ProcessorTime.Total() - processor).TotalMicroseconds / Math.Max(1, Interlocked.Read(ref grants));
        await stop.CancelAsync();
        await all;
        return each;

        async Task CallAsync(ILocks locks)
        {
            try
            {
                while (true)
                {
                    await using IAsyncDisposable held = await ask(locks, "crowded", stop.Token);
                    Interlocked.Increment(ref grants);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The measurement is over.
            }
        }
    }
}
