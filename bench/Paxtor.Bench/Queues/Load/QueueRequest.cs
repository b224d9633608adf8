namespace Paxtor.Bench.Queues;

/// <summary>A line that the suite sends to a <see cref="QueueLoop"/>, as JSON.</summary>
internal sealed record QueueRequest(QueueCommand Command)
{
    /// <summary>The most jobs to enqueue.</summary>
    public int Jobs { get; init; } = int.MaxValue;

    /// <summary>The longest time to enqueue or to lock.</summary>
    public TimeSpan Time { get; init; } = TimeSpan.MaxValue;

    /// <summary>The number of jobs that all processes have enqueued so far.</summary>
    public long FirstId { get; init; }

    public int Callers { get; init; }

    /// <summary>The jobs per second of all callers together; null for as many as they can.</summary>
    public int? Rate { get; init; }

    public bool WithKeys { get; init; }
}

internal enum QueueCommand
{
    Enqueue,
    Trickle,
    CountUnfinished,
    Hold,
    Release,
    ReadProgress,
    TakeWaits,
    MeasureMemory,
    MeasureLocks,
}

/// <summary>What the handlers have done so far.</summary>
/// <param name="Ran">The number of jobs that have run.</param>
/// <param name="Checksum">The sum of their <see cref="BenchJob.ChecksumOf"/>.</param>
/// <param name="Held">The number of handlers that wait to be released.</param>
/// <param name="LastRunAt">The timestamp of the last job.</param>
internal sealed record JobProgress(long Ran, long Checksum, int Held, long LastRunAt);

internal sealed record WorkerMemory(long PrivateBytes, long ManagedBytes);
