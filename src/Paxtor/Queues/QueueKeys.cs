using System.Buffers.Binary;
using System.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.JobQueues;

/// <summary>The keys of one job queue.</summary>
/// <remarks>
/// <code>
/// paxtor/state/wq/NAME                          Queue
/// paxtor/state/w/NAME/declared/ID               Declaration, for a recurring job that an application declares
///                    /from/ROW                  an outbox row was enqueued, and may still exist
///                    /job/ID                    StoredJob
/// paxtor/wake/q/NAME/STAGE/ AT ORDER ID         the index of each stage but "running"; see EntryValueOf
///                   /running/ LEASE WORKER      the same; its revision is the attempt's fencing token
///                   /line/KEY 0xFF PLACE ORDER ID   the same, for the blocked jobs of a key
///                   /recurring/ID               the same, for recurring jobs
///                   /failing/ID                 the same, for StoredJob.IsFailing
///                   /migrated                   empty once those two are complete; see IndexMigration
///                   /gate/KEY                   AdmittedCount, while the key has admitted jobs
///                   /count/ NUMBER [GENERATION] QueueCounts, in one of several counters; see QueueCounter
///                   /history                    QueueHistory, which is not rebuilt
///                   /relayed                    rewritten whenever keys under from/ are deleted
///                   /worker/ LEASE              under that lease: a writer's commit; see WriterValue and CommitStamp
///                   /client/ LEASE              the same
///                   /stamp/WRITER/ LEASE GENERATION   the same, for its later commits
///                   /declarer/ LEASE            under that lease: the hashes of the jobs that a node declares
/// paxtor/queues/NAME                            QueueSignal, the only key that can be watched; not always stored
/// </code>
/// Numbers have 8 bytes, big-endian. Backups skip <c>wake/</c>, and <see cref="QueueBackup"/> rebuilds it.
/// </remarks>
internal sealed class QueueKeys
{
    public const int MaxNameChars = 64;

    private static readonly string[] StageNames = ["scheduled", "blocked", "ready", "running", "failed", "completed"];

    private readonly StoreKey indexes;
    private readonly StoreKey[] stages;

    public QueueKeys(string name)
    {
        Name = name;
        indexes = AllIndexes.Append($"{name}/");
        stages = [.. StageNames.Select(stage => indexes.Append($"{stage}/"))];
        Queue = AllQueues.Append(name);
        Signal = WellKnownKeys.QueueSignalPrefix.Append(name);
        Jobs = WellKnownKeys.QueuedJobPrefix.Append($"{name}/job/");
        // Before the jobs, so a backup that has read a receipt also reads its job.
        Receipts = WellKnownKeys.QueuedJobPrefix.Append($"{name}/from/");
        Recurring = indexes.Append("recurring/");
        Failing = indexes.Append("failing/");
        Migrated = indexes.Append("migrated");
        Relayed = indexes.Append("relayed");
        Counts = indexes.Append("count/");
        History = indexes.Append("history");
        Workers = indexes.Append("worker/");
        Clients = indexes.Append("client/");
        Declarations = WellKnownKeys.QueuedJobPrefix.Append($"{name}/declared/");
        Declarers = indexes.Append("declarer/");
    }

    public static StoreKey AllQueues { get; } = WellKnownKeys.StatePrefix.Append("wq/"u8);

    /// <summary>Sorts after the keys of reminders, which begin with a digit.</summary>
    public static StoreKey AllIndexes { get; } = WellKnownKeys.WakePrefix.Append("q/"u8);

    public string Name { get; }

    public StoreKey Queue { get; }

    public StoreKey Signal { get; }

    public StoreKey Jobs { get; }

    public StoreKey Receipts { get; }

    public StoreKey Recurring { get; }

    public StoreKey Failing { get; }

    public StoreKey Migrated { get; }

    public StoreKey Relayed { get; }

    public StoreKey Counts { get; }

    public StoreKey History { get; }

    public StoreKey Workers { get; }

    public StoreKey Clients { get; }

    public StoreKey Declarations { get; }

    public StoreKey Declarers { get; }

    public static bool IsName(string name) =>
        name.Length is > 0 and <= MaxNameChars
        && char.IsAsciiLetterOrDigit(name[0])
        && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    /// <summary>Returns the name of the queue that a key belongs to, or null.</summary>
    public static string? ReadName(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<StoreKey> prefixes =
        [
            AllIndexes,
            WellKnownKeys.QueuedJobPrefix,
            WellKnownKeys.QueueSignalPrefix,
            AllQueues,
        ];
        foreach (StoreKey prefix in prefixes)
        {
            if (!key.StartsWith(prefix.Span))
                continue;
            ReadOnlySpan<byte> rest = key[prefix.Length..];
            int slash = rest.IndexOf((byte)'/');
            string name = Encoding.UTF8.GetString(slash < 0 ? rest : rest[..slash]);
            return IsName(name) ? name : null;
        }

        return null;
    }

    public static byte[] Number(long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }

    /// <summary>Returns the value of a writer's key: the number of its last commit.</summary>
    /// <remarks>The first byte is only for nodes of protocol 2, which warn of a worker whose value lacks it.</remarks>
    public static byte[] WriterValue(long commit) => [1, .. Number(commit)];

    /// <summary>Returns the value of a job's index entries: its id and, if it is ready, a null byte and key.</summary>
    public static byte[] EntryValueOf(StoredJob job) =>
        Encoding.UTF8.GetBytes(job.Stage == JobStage.Ready && job.Key.Length > 0 ? $"{job.Id}\0{job.Key}" : job.Id);

    /// <summary>Returns the job that an index entry refers to.</summary>
    public static string IdOf(KeyValue entry) => Encoding.UTF8.GetString(entry.Value.Span).Split('\0')[0];

    /// <summary>Returns the key of the job that an entry of the ready index refers to, or else its id.</summary>
    public static string KeyOrIdOf(KeyValue entry) => Encoding.UTF8.GetString(entry.Value.Span).Split('\0')[^1];

    /// <summary>Returns the first number in an index entry's key: a lease if the job runs, and else a time.</summary>
    public long NumberOf(KeyValue entry, JobStage stage) =>
        BinaryPrimitives.ReadInt64BigEndian(entry.Key.Span[Index(stage).Length..]);

    public StoreKey Job(string id) => Jobs.Append(id);

    public StoreKey Index(JobStage stage) => stages[stage - JobStage.Scheduled];

    /// <summary>Returns the lower bound of the entries whose first number is at least the given one.</summary>
    public StoreKey Index(JobStage stage, long number) => Index(stage).Append(Number(number));

    /// <summary>Returns a successor of a key under <see cref="Workers"/> or <see cref="Clients"/>.</summary>
    public StoreKey Stamp(StoreKey writer, long generation) =>
        new([.. indexes.Span, .. "stamp/"u8, .. writer.Span[indexes.Length..], .. Number(generation)]);

    /// <summary>Returns where the number of a key's admitted jobs is stored.</summary>
    public StoreKey Admitted(string key) => indexes.Append($"gate/{key}");

    /// <summary>Returns the prefix of the entries of a key's blocked jobs, in the order of their admission.</summary>
    /// <remarks>UTF-8 never contains the last byte, so no key's prefix begins with that of another.</remarks>
    public StoreKey BlockedOf(string key) => indexes.Append($"line/{key}").Append([0xFF]);

    /// <summary>Returns the index entries of a job, that of its stage first.</summary>
    public StoreKey[] EntriesOf(StoredJob job)
    {
        StoreKey[] ofStage = StageEntriesOf(job);
        if (job.Recurrence is null)
            return ofStage;
        StoreKey recurring = Recurring.Append(job.Id);
        return job.IsFailing ? [.. ofStage, recurring, Failing.Append(job.Id)] : [.. ofStage, recurring];
    }

    /// <summary>Returns the job of a record, or null if it is none of this queue's jobs, or is malformed.</summary>
    public StoredJob? ReadJob(KeyValue record)
    {
        if (!record.Key.Span.StartsWith(Jobs.Span))
            return null;
        try
        {
            return StoredJob.Decode(Encoding.UTF8.GetString(record.Key.Span[Jobs.Length..]), record.Value.Span);
        }
        catch (WireFormatException)
        {
            return null; // No node could run it, and one that tries logs that.
        }
    }

    private StoreKey[] StageEntriesOf(StoredJob job)
    {
        // A worker's next job usually overwrites the entry of its last, which saves PostgreSQL a deletion.
        if (job.Stage == JobStage.Running)
            return [Entry(Index(job.Stage), job.Lease, job.Worker, "")];
        StoreKey entry = Entry(Index(job.Stage), job.At, job.Order, job.Id);
        if (job.Stage == JobStage.Blocked)
            return [entry, Entry(BlockedOf(job.Key), job.Place, job.Order, job.Id)];
        return [entry];
    }

    private static StoreKey Entry(StoreKey prefix, long first, long second, string id) =>
        new([.. prefix.Span, .. Number(first), .. Number(second), .. Encoding.UTF8.GetBytes(id)]);
}
