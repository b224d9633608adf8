using Paxtor.Bench.Locks;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Waiters;

/// <summary>The figures of callers that all ask for one key in a loop, and release it at once.</summary>
/// <param name="Grants">Grants a second.</param>
/// <param name="Refusals">Refusals a second.</param>
/// <param name="MicrosecondsEach">The processor time of the nodes and the voters for each grant.</param>
/// <param name="BystanderMilliseconds">The median time of an acquire and release of another key.</param>
internal sealed record Crowd(double Grants, double Refusals, double MicrosecondsEach, double BystanderMilliseconds)
{
    private static readonly TimeProvider Clock = TimeProvider.System;

    /// <summary>The time between the first requests of all callers and the measurement.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(300);

    /// <summary>Asks for a lock. Returns null if it is refused.</summary>
    public delegate Task<IAsyncDisposable?> Ask(ILocks locks, string key, CancellationToken stop);

    public static async Task<Crowd> RunAsync(
        ILocks[] nodes,
        int callers,
        Ask ask,
        TimeSpan time,
        bool hasBystander = false
    )
    {
        using CancellationTokenSource stop = new();
        long grants = 0;
        long refusals = 0;
        Task all = Task.WhenAll(Enumerable.Range(0, callers).Select(i => CallAsync(nodes[i % nodes.Length])));
        // The requests of a node reach the store in order, so the queue is full after this one.
        foreach (ILocks locks in nodes)
            await (await locks.AcquireAsync("last", cancellationToken: stop.Token)).DisposeAsync();
        await Task.Delay(Settling, Clock, CancellationToken.None);

        Latencies bystander = new();
        TimeSpan processor = ProcessorTime.Total();
        long begun = Clock.GetTimestamp();
        Interlocked.Exchange(ref grants, 0);
        Interlocked.Exchange(ref refusals, 0);
        long end = begun + (long)(time.TotalSeconds * Clock.TimestampFrequency);
        await (
            hasBystander
                ? LockCallers.PairsAsync(nodes[0], "bystander", end, bystander)
                : Task.Delay(time, Clock, CancellationToken.None)
        );
        double seconds = Clock.GetElapsedTime(begun).TotalSeconds;
        long granted = Interlocked.Read(ref grants);
        Crowd crowd = new(
            granted / seconds,
            Interlocked.Read(ref refusals) / seconds,
            (ProcessorTime.Total() - processor).TotalMicroseconds / Math.Max(1, granted),
            hasBystander ? bystander.At(0.5) / 1000 : double.NaN
        );
        await stop.CancelAsync();
        await all;
        return crowd;

        async Task CallAsync(ILocks locks)
        {
            try
            {
                while (true)
                {
                    await using IAsyncDisposable? held = await ask(locks, "crowded", stop.Token);
                    Interlocked.Increment(ref held is null ? ref refusals : ref grants);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The measurement is over.
            }
        }
    }
}
