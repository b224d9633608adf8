using System.Diagnostics;
using System.Text.Json;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Queues;

/// <summary>The producer process and the worker processes of one system, each with a <see cref="QueueLoop"/>.</summary>
/// <param name="start">Starts a process with a number of workers.</param>
internal sealed class QueueProcesses(Func<int, ChildProcess> start) : IAsyncDisposable
{
    public const int WorkerProcesses = 3;
    public const int Workers = 60;

    /// <summary>The handlers note their own times, so this interval does not limit the precision.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(60);
    private readonly ChildProcess producer = start(0);
    private readonly List<ChildProcess> workers = [];

    /// <summary>The number of all jobs so far.</summary>
    public long Enqueued { get; private set; }

    public async Task StartWorkersAsync()
    {
        // The producer creates the tables.
        await producer.ReadAsync();
        for (int i = 0; i < WorkerProcesses; i++)
            workers.Add(start(Workers / WorkerProcesses));
        await Task.WhenAll(workers.Select(static w => w.ReadAsync()));
    }

    public async Task EnqueueAsync(QueueRequest request, bool fromWorker = false) =>
        Enqueued = await AskAsync<long>(fromWorker ? workers[^1] : producer, request with { FirstId = Enqueued });

    public Task<JobProgress> HoldAsync() => SumAsync(QueueCommand.Hold);

    /// <inheritdoc cref="JobTally.Release"/>
    public Task<JobProgress> ReleaseAsync() => SumAsync(QueueCommand.Release);

    /// <exception cref="TimeoutException">The workers make no progress.</exception>
    public async Task<JobProgress> WaitUntilAsync(Func<JobProgress, bool> isReached)
    {
        JobProgress progress = await SumAsync(QueueCommand.ReadProgress);
        Stopwatch stalled = Stopwatch.StartNew();
        while (!isReached(progress))
        {
            await Task.Delay(PollInterval);
            JobProgress before = progress;
            progress = await SumAsync(QueueCommand.ReadProgress);
            if (progress != before)
                stalled.Restart();
            else if (stalled.Elapsed > StallTimeout)
                throw new TimeoutException(
                    $"The queue stalled: {progress.Ran} of {Enqueued} jobs ran, and {progress.Held} workers have one."
                );
        }

        return progress;
    }

    /// <summary>Waits until all jobs are completed in the store, and checks that each has run exactly once.</summary>
    public async Task<JobProgress> FinishAsync()
    {
        await WaitUntilAsync(p => p.Ran >= Enqueued);
        Stopwatch waited = Stopwatch.StartNew();
        while (await AskAsync<long>(producer, new QueueRequest(QueueCommand.CountUnfinished)) > 0)
        {
            if (waited.Elapsed > StallTimeout)
                throw new TimeoutException("All jobs ran, but the store still has unfinished ones.");
            await Task.Delay(PollInterval);
        }

        long checksum = 0;
        for (long id = 0; id < Enqueued; id++)
            checksum += BenchJob.ChecksumOf(id);
        JobProgress progress = await SumAsync(QueueCommand.ReadProgress);
        if (progress.Ran != Enqueued || progress.Checksum != checksum)
            throw new InvalidOperationException($"Jobs were lost or repeated: {Enqueued} had {progress.Ran} runs.");
        return progress;
    }

    /// <inheritdoc cref="JobTally.TakeWaits"/>
    public async Task<Latencies> TakeWaitsAsync()
    {
        Latencies all = new();
        foreach (long[] waits in await AskWorkersAsync<long[]>(QueueCommand.TakeWaits))
            all.Add(waits);
        return all;
    }

    /// <summary>Uses the node of a worker process, where locks share the connections of the queue.</summary>
    public async Task<Latencies> MeasureLocksAsync(TimeSpan time)
    {
        Latencies times = new();
        times.Add(await AskAsync<long[]>(workers[0], new QueueRequest(QueueCommand.MeasureLocks) { Time = time }));
        return times;
    }

    public Task<WorkerMemory[]> MeasureMemoryAsync() => AskWorkersAsync<WorkerMemory>(QueueCommand.MeasureMemory);

    public async ValueTask DisposeAsync()
    {
        // Their store is deleted next, so a graceful shutdown would only take time.
        foreach (ChildProcess process in workers.Append(producer))
        {
            process.Kill();
            await process.DisposeAsync();
        }
    }

    private async Task<JobProgress> SumAsync(QueueCommand command)
    {
        JobProgress[] all = await AskWorkersAsync<JobProgress>(command);
        return new JobProgress(
            all.Sum(static p => p.Ran),
            all.Aggregate(0L, static (sum, p) => unchecked(sum + p.Checksum)),
            all.Sum(static p => p.Held),
            all.Max(static p => p.LastRunAt)
        );
    }

    private Task<T[]> AskWorkersAsync<T>(QueueCommand command) =>
        Task.WhenAll(workers.Select(w => AskAsync<T>(w, new QueueRequest(command))));

    private static async Task<T> AskAsync<T>(ChildProcess process, QueueRequest request) =>
        JsonSerializer.Deserialize<T>(await process.AskAsync(JsonSerializer.Serialize(request)))!;
}
