using System.Diagnostics;
using System.Text.Json;
using Paxtor.Bench.Nodes;

namespace Paxtor.Bench.Queues;

/// <summary>
/// The main loop of a process of the suite <c>queue</c>, for Paxtor and for the peers in bench/Queues. Prints
/// <c>ready</c>, and then answers each <see cref="QueueRequest"/> with a line of JSON.
/// </summary>
internal sealed class QueueLoop(IBenchQueue queue)
{
    private long enqueued;

    /// <summary>Reading the console blocks, and must not take one of the few pool threads from the workers.</summary>
    public Task RunAsync() =>
        Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Run()
    {
        Console.WriteLine("ready");
        while (Console.ReadLine() is { } line)
        {
            object answer = AnswerAsync(JsonSerializer.Deserialize<QueueRequest>(line)!).GetAwaiter().GetResult();
            Console.WriteLine(JsonSerializer.Serialize(answer));
        }
    }

    private async Task<object> AnswerAsync(QueueRequest request) =>
        request.Command switch
        {
            QueueCommand.Enqueue => await EnqueueAsync(request),
            QueueCommand.Trickle => await TrickleAsync(request),
            QueueCommand.CountUnfinished => await queue.CountUnfinishedAsync(),
            QueueCommand.Hold => JobTally.Hold(),
            QueueCommand.Release => JobTally.Release(),
            QueueCommand.ReadProgress => JobTally.Read(),
            QueueCommand.TakeWaits => JobTally.TakeWaits().Sparse(),
            QueueCommand.MeasureMemory => new WorkerMemory(ProcessMemory.PrivateBytes(), ProcessMemory.ManagedBytes()),
            QueueCommand.MeasureLocks => (await queue.MeasureLocksAsync(request.Time)).Sparse(),
            _ => throw new ArgumentException($"Unknown command {request.Command}.", nameof(request)),
        };

    /// <summary>Runs callers that each enqueue one job at a time. Returns the number of all jobs so far.</summary>
    private async Task<long> EnqueueAsync(QueueRequest request)
    {
        enqueued = request.FirstId;
        long begun = Stopwatch.GetTimestamp();
        Func<BenchJob, Task> enqueue = request.WithKeys ? queue.EnqueueWithKeyAsync : queue.EnqueueAsync;
        await Task.WhenAll(Enumerable.Range(0, request.Callers).Select(caller => Task.Run(() => CallAsync(caller))));
        return enqueued;

        async Task CallAsync(int caller)
        {
            for (long i = caller; i < request.Jobs && HasTime(); i += request.Callers)
            {
                TimeSpan early = TimeSpan.FromSeconds((double)i / request.Rate ?? 0) - Stopwatch.GetElapsedTime(begun);
                if (early > TimeSpan.Zero)
                    await Task.Delay(early);
                await enqueue(NextJob());
            }
        }

        bool HasTime() => Stopwatch.GetElapsedTime(begun) < request.Time;
    }

    /// <summary>Enqueues so rarely that each job finds idle workers. Returns the number of all jobs so far.</summary>
    private async Task<long> TrickleAsync(QueueRequest request)
    {
        enqueued = request.FirstId;
        // Even gaps could stay in step with a polling interval.
        Random gaps = new(1);
        long begun = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(begun) < request.Time)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(gaps.Next(20, 60)));
            await queue.EnqueueAsync(NextJob());
        }

        return enqueued;
    }

    private BenchJob NextJob() => new(Interlocked.Increment(ref enqueued) - 1, Stopwatch.GetTimestamp());
}
