namespace Paxtor.JobQueues;

/// <summary>The number of jobs in each stage, and their <see cref="StoredJob.Size"/>.</summary>
/// <remarks>
/// They are stored because PostgreSQL and etcd take too long to count a large backlog. Each writer adds its changes to
/// one of several counters, so that writers rarely conflict.
/// </remarks>
internal readonly record struct QueueCounts(
    long Scheduled,
    long Blocked,
    long Ready,
    long Running,
    long Failed,
    long Completed,
    long Size
)
{
    public static QueueCounts Of(StoredJob? job)
    {
        QueueCounts counts = new() { Size = job?.Size ?? 0 };
        return job?.Stage switch
        {
            JobStage.Scheduled => counts with { Scheduled = 1 },
            JobStage.Blocked => counts with { Blocked = 1 },
            JobStage.Ready => counts with { Ready = 1 },
            JobStage.Running => counts with { Running = 1 },
            JobStage.Failed => counts with { Failed = 1 },
            JobStage.Completed => counts with { Completed = 1 },
            _ => counts,
        };
    }

    public static QueueCounts Decode(ReadOnlySpan<byte> bytes)
    {
        QueueCountsProto read = QueueCountsProto.Read(bytes);
        return new(read.Scheduled, read.Blocked, read.Ready, read.Running, read.Failed, read.Completed, read.Size);
    }

    public static QueueCounts operator +(QueueCounts left, QueueCounts right) => left.Add(right, 1);

    public static QueueCounts operator -(QueueCounts left, QueueCounts right) => left.Add(right, -1);

    public byte[] Encode() =>
        new QueueCountsProto(Scheduled, Blocked, Ready, Running, Failed, Completed, Size).ToArray();

    private QueueCounts Add(QueueCounts other, int sign) =>
        new(
            Scheduled + (sign * other.Scheduled),
            Blocked + (sign * other.Blocked),
            Ready + (sign * other.Ready),
            Running + (sign * other.Running),
            Failed + (sign * other.Failed),
            Completed + (sign * other.Completed),
            Size + (sign * other.Size)
        );
}
