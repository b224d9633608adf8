using System.Diagnostics;
using System.Globalization;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Postgres;

/// <summary>Measures one step of a long load: the times of its pairs, the server's work and the tables.</summary>
internal sealed class LoadStep(Database database, ILocks locks)
{
    private static readonly TimeSpan SizeInterval = TimeSpan.FromSeconds(1);

    private readonly Latencies times = new();
    private readonly Lock gate = new();
    private int failures;

    /// <summary>Acquires and releases a lock, optionally on another node. Thread-safe.</summary>
    public async Task PairAsync(LockKey key, ILocks? other = null)
    {
        long begun = Stopwatch.GetTimestamp();
        try
        {
            LockHandle handle = await (other ?? locks).AcquireAsync(key);
            await handle.DisposeAsync();
            long ticks = Stopwatch.GetTimestamp() - begun;
            lock (gate)
                times.Add(ticks);
        }
        catch (PaxtorException e)
        {
            if (Interlocked.Increment(ref failures) == 1)
                Console.Error.WriteLine(e.Message);
        }
    }

    /// <param name="name">The name of the step.</param>
    /// <param name="load">Calls <see cref="PairAsync"/>, and completes after the last pair.</param>
    public async Task<LoadRow> MeasureAsync(string name, Func<LoadStep, Task> load)
    {
        TimeSpan server = database.ProcessorTime;
        long begun = Stopwatch.GetTimestamp();
        Task running = Task.Run(() => load(this));
        long largest = 0;
        while (await Task.WhenAny(running, Task.Delay(SizeInterval)) != running)
            largest = Math.Max(largest, (await database.ReadSizesAsync()).Sum(static s => s.KiB));
        await running;
        TimeSpan elapsed = Stopwatch.GetElapsedTime(begun);
        server = database.ProcessorTime - server;
        List<(string Table, long KiB)> sizes = await database.ReadSizesAsync();
        long size = sizes.Sum(static s => s.KiB);
        return new LoadRow(
            name,
            times.Count,
            times.Count / elapsed.TotalSeconds,
            times.At(0.5),
            times.At(0.99),
            failures,
            server / elapsed * 100,
            Math.Max(largest, size),
            size,
            string.Join(
                ", ",
                sizes.Select(static s => string.Create(CultureInfo.InvariantCulture, $"{s.Table} {s.KiB}"))
            )
        );
    }
}
