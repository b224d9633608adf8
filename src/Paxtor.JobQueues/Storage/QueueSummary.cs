using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>The summary of a queue at one revision. Only its failing jobs are counted one by one.</summary>
/// <param name="Info">What applications see.</param>
/// <param name="Workers">The sessions of the nodes that have workers.</param>
/// <param name="FirstReady">The earliest <see cref="StoredJob.At"/> of a ready job.</param>
/// <param name="FirstScheduled">The earliest <see cref="StoredJob.At"/> of a scheduled job.</param>
/// <param name="Revision">The revision.</param>
internal sealed record QueueSummary(
    JobQueueInfo Info,
    long[] Workers,
    long? FirstReady,
    long? FirstScheduled,
    long Revision
)
{
    /// <summary>Whether the <see cref="IndexMigration"/> has yet to finish.</summary>
    public bool NeedsMigration { get; init; }

    /// <summary>The earliest <see cref="StoredJob.At"/> of a blocked job.</summary>
    public long? FirstBlocked { get; init; }

    /// <summary>Also updates the queue's <see cref="QueueStore.Head"/>.</summary>
    [OnLoop]
    public static ValueTask<QueueSummary> ReadAsync(QueueStore queue) => ReadAsync(queue, floors: default);

    /// <inheritdoc cref="ReadAsync(QueueStore)"/>
    /// <remarks>Reads the indexes from their floors on, and whole if that misses all jobs of a stage.</remarks>
    [OnLoop]
    public static async ValueTask<QueueSummary> ReadAsync(QueueStore queue, IndexFloors floors)
    {
        QueueKeys keys = queue.Keys;
        Operation[] reads =
        [
            Operation.Get(KeyRange.Prefix(keys.Workers)),
            ReadFirst(JobStage.Ready, floors.Ready),
            ReadFirst(JobStage.Scheduled, floors.Scheduled),
            ReadFirst(JobStage.Blocked, floors.Blocked),
            Operation.Get(KeyRange.Prefix(keys.Failing), countOnly: true),
            Operation.Get(keys.Migrated),
            .. queue.Head.Reads,
        ];
        TransactionResult read = await queue.ReadAsync(reads);
        queue.Head.Update(read);

        long[] workers = [.. read.Results[0].Items.Select(static worker => worker.Lease.Value)];
        long? ready = TimeOf(read.Results[1].First, JobStage.Ready);
        long? scheduled = TimeOf(read.Results[2].First, JobStage.Scheduled);
        long? blocked = TimeOf(read.Results[3].First, JobStage.Blocked);
        long now = queue.Now;
        long oldest = new[] { now, ready ?? now, scheduled ?? now, blocked ?? now }.Min();
        QueueCounts counts = queue.Head.Total;
        bool missesStage =
            (ready is null && counts.Ready > 0)
            || (scheduled is null && counts.Scheduled > 0)
            || (blocked is null && counts.Blocked > 0);
        if (missesStage && floors != default)
            return await ReadAsync(queue);

        JobQueueInfo info = new()
        {
            Name = keys.Name,
            IsPaused = queue.Head.IsPaused,
            IsFull = counts.Size >= queue.Head.BacklogLimit || queue.Node.StoreRefusesJobs,
            Nodes = workers.Length,
            Scheduled = counts.Scheduled,
            Blocked = counts.Blocked,
            Ready = counts.Ready,
            Running = counts.Running,
            Failed = counts.Failed,
            Failing = read.Results[4].Count,
            OldestAge = TimeSpan.FromMilliseconds(now - oldest),
            BacklogBytes = counts.Size,
        };
        return new QueueSummary(info, workers, ready, scheduled, read.Revision)
        {
            NeedsMigration = queue.Head.Revision != 0 && !IndexMigration.IsDone(read.Results[5].First),
            FirstBlocked = blocked,
        };

        Operation ReadFirst(JobStage stage, long floor) =>
            QueueStore.First(KeyRange.Between(keys.Index(stage, floor), KeyRange.Prefix(keys.Index(stage)).End), 1);

        long? TimeOf(KeyValue? entry, JobStage stage) => entry is null ? null : keys.NumberOf(entry, stage);
    }
}
