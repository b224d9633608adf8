using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Queues;

/// <summary>The queue of one system in one process. Its workers, if it has any, call <see cref="JobTally"/>.</summary>
internal interface IBenchQueue
{
    /// <summary>Returns when the job is durable.</summary>
    Task EnqueueAsync(BenchJob job);

    /// <summary>Returns how many jobs the store still holds as waiting or running.</summary>
    Task<long> CountUnfinishedAsync();

    /// <summary>Enqueues a job under one of many keys, each of which has a concurrency limit.</summary>
    Task EnqueueWithKeyAsync(BenchJob job) => throw new NotSupportedException("Only Paxtor is measured with keys.");

    /// <summary>Acquires and releases unrelated locks for a time.</summary>
    Task<Latencies> MeasureLocksAsync(TimeSpan time) => throw new NotSupportedException("Only Paxtor has locks.");
}
