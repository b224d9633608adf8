using Microsoft.Extensions.Logging;
using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Pool;

/// <summary>
/// Measures jobs with much data, between the master and one worker of this machine: a table that every job reads, large
/// arguments and results, and the memory of a reader that takes no results.
/// </summary>
/// <param name="pool">The pool. Its master takes no jobs.</param>
internal sealed class DataMeasures(WorkerPool pool)
{
    private const int Jobs = 400;
    private const int ShortJobs = 200_000;
    private const int TableEntries = 250_000;
    private const int TableBytes = 5_000_000;
    private const int LargeBytes = 200_000_000;
    private const int ResultBytes = 1_600_000;
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(8);

    public static async IAsyncEnumerable<ProcessRow> RunAsync(Func<string, bool> isChosen)
    {
        using ILoggerFactory log = PoolMeasures.Log();
        await using WorkerPool pool = await WorkerPool.StartAsync(
            PoolMeasures.Options(workers: 1, masterTakesJobs: false),
            log
        );
        DataMeasures measures = new(pool);
        int[] inputs = [.. Enumerable.Range(0, Jobs)];
        Dictionary<string, int> table = Enumerable.Range(0, TableEntries).ToDictionary(static i => $"entry {i:D6}");
        byte[] bytes = new byte[TableBytes];
        byte[] large = new byte[LargeBytes];
        if (isChosen("data-none"))
            yield return await measures.MapAsync("without a table", pool.MapAsync(inputs, x => PoolJobs.Echo(x)));
        for (int i = 0; i < 4 && isChosen("data-short"); i++)
        {
            // A collection and a lazy sequence are read in different ways.
            IEnumerable<int> range = Enumerable.Range(0, ShortJobs);
            yield return await measures.MapAsync(
                "of a collection",
                pool.MapAsync(range, x => PoolJobs.Echo(x)),
                ShortJobs
            );
            yield return await measures.MapAsync(
                "of a lazy sequence",
                pool.MapAsync(range.Where(static x => x >= 0), x => PoolJobs.Echo(x)),
                ShortJobs
            );
        }

        if (isChosen("data-bytes"))
            yield return await measures.MapAsync(
                "with 5 MB of bytes",
                pool.MapAsync(inputs, x => PoolJobs.ByteAt(x, bytes))
            );
        if (isChosen("data-table"))
            yield return await measures.MapAsync(
                "with a dictionary of 5 MB",
                pool.MapAsync(inputs, x => PoolJobs.Find(x, table))
            );
        if (isChosen("data-readonly"))
            yield return await measures.MapAsync(
                "with a read-only dictionary of 5 MB",
                pool.MapAsync(inputs, x => PoolJobs.FindReadOnly(x, table))
            );
        if (isChosen("data-results"))
            yield return await measures.MapAsync(
                "with a result of 1.6 MB",
                pool.MapAsync(inputs, x => PoolJobs.Bytes(ResultBytes))
            );
        for (int i = 0; i < 3 && isChosen("data-large"); i++)
            yield return await measures.TimeAsync("200 MB there and back", 1, () =>
                pool.RunAsync(() => PoolJobs.Return(large))
            );
        if (isChosen("data-reader"))
            yield return await measures.SlowReaderAsync();
    }

    private Task<ProcessRow> MapAsync<T>(string what, IAsyncEnumerable<JobResult<int, T>> results, int jobs = Jobs) =>
        TimeAsync($"{jobs} jobs {what}", jobs, async () =>
        {
            await foreach (JobResult<int, T> result in results)
                _ = result.Result;
        });

    /// <summary>Measures the time, and the processor time of master and worker.</summary>
    private async Task<ProcessRow> TimeAsync(string what, int jobs, Func<Task> action)
    {
        double processor = await ProcessorAsync();
        long begun = TimeProvider.System.GetTimestamp();
        await action();
        double ms = TimeProvider.System.GetElapsedTime(begun).TotalMilliseconds;
        return new ProcessRow("Paxtor", $"{what}, ms", 1, ms)
        {
            ProcessorEach = (await ProcessorAsync() - processor) / jobs,
        };
    }

    private async Task<double> ProcessorAsync() =>
        PoolJobs.ProcessorMicroseconds() + await pool.RunAsync(() => PoolJobs.ProcessorMicroseconds());

    private async Task<ProcessRow> SlowReaderAsync()
    {
        IAsyncEnumerator<JobResult<int, byte[]>> results = pool.MapAsync(Enumerable.Range(0, 10_000), x =>
                PoolJobs.Bytes(ResultBytes)
            )
            .GetAsyncEnumerator();
        await using (results)
        {
            long before = GC.GetTotalMemory(forceFullCollection: true);
            await results.MoveNextAsync();
            await Task.Delay(Slow);
            return new ProcessRow(
                "Paxtor",
                "memory of results that wait for a slow reader, bytes",
                1,
                GC.GetTotalMemory(forceFullCollection: true) - before
            );
        }
    }
}
