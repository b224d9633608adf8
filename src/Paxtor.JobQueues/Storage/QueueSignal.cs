namespace Paxtor.JobQueues;

/// <summary>What a commit tells the workers of all nodes, since the indexes cannot be watched.</summary>
internal sealed record QueueSignal
{
    /// <summary>Stores keep a history of watched values, which larger jobs would displace.</summary>
    private const int MaxIncludedSize = 2048;

    public static QueueSignal None { get; } = new();

    public static QueueSignal Inspect { get; } = new() { NeedsInspection = true };

    /// <summary>The earliest <see cref="StoredJob.At"/> of the jobs that have become ready.</summary>
    public long? ReadyFrom { get; init; }

    /// <summary>The earliest <see cref="StoredJob.At"/> of the jobs that were scheduled.</summary>
    public long? ScheduledFrom { get; init; }

    /// <summary>Whether a running job must stop, a node has joined, or the queue was paused or resumed.</summary>
    public bool NeedsInspection { get; init; }

    /// <summary>The job, if only one has become ready. An idle worker claims it without reading anything.</summary>
    public StoredJob? OnlyJob { get; init; }

    public static QueueSignal Decode(ReadOnlySpan<byte> bytes)
    {
        QueueSignalProto read = QueueSignalProto.Read(bytes);
        return new QueueSignal
        {
            ReadyFrom = read.ReadyFrom,
            ScheduledFrom = read.ScheduledFrom,
            NeedsInspection = read.NeedsInspection,
            OnlyJob = read.OnlyJob.IsEmpty ? null : StoredJob.Decode(read.OnlyId, read.OnlyJob),
        };
    }

    /// <summary>Returns the signal for a commit that also writes the given job.</summary>
    public QueueSignal With(StoredJob job) =>
        job.Stage switch
        {
            JobStage.Ready => this with
            {
                ReadyFrom = Math.Min(job.At, ReadyFrom ?? job.At),
                OnlyJob = ReadyFrom is null && job.Size + job.Context.Length <= MaxIncludedSize ? job : null,
            },
            JobStage.Scheduled => this with { ScheduledFrom = Math.Min(job.At, ScheduledFrom ?? job.At) },
            JobStage.Running when job.Stop != JobStop.None => this with { NeedsInspection = true },
            _ => this,
        };

    public byte[] Encode() =>
        new QueueSignalProto(ReadyFrom, ScheduledFrom, NeedsInspection, OnlyJob?.Id, OnlyJob?.Encode()).ToArray();
}
