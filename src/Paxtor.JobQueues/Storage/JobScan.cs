using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>Goes through the jobs of one stage, or those of them that have a key, in steps.</summary>
/// <remarks>Only blocked jobs are indexed by key, since another index would slow every job.</remarks>
[OnLoop]
internal sealed class JobScan
{
    /// <summary>The most records that a step reads.</summary>
    public const int StepSize = 100;

    private readonly QueueStore queue;
    private readonly JobStage stage;
    private readonly string? key;
    private readonly StoreKey prefix;
    private readonly IndexReader index;
    private Queue<KeyValue> entries = [];

    /// <param name="queue">The queue.</param>
    /// <param name="from">The stage, and where in it to continue.</param>
    /// <param name="key">The key; null for all jobs.</param>
    /// <param name="isBackwards">Whether to begin with the latest job.</param>
    public JobScan(QueueStore queue, JobCursor from, string? key, bool isBackwards)
    {
        this.queue = queue;
        this.key = key;
        stage = from.Stage;
        prefix = stage == JobStage.Blocked && key is not null ? queue.Keys.BlockedOf(key) : queue.Keys.Index(stage);
        index = new IndexReader(queue, prefix, isBackwards, from.Entry);
        Position = from;
    }

    /// <summary>Where the last step has ended.</summary>
    public JobCursor Position { get; private set; }

    public bool IsDone { get; private set; }

    public JobCursor PositionOf(KeyValue entry) => new(stage, entry.Key.Span[prefix.Length..].ToArray());

    /// <summary>Returns the next jobs with their index entries. There may be none, although it is not done.</summary>
    public async ValueTask<List<(KeyValue Entry, StoredJob Job)>> StepAsync(int maxRecords = StepSize)
    {
        if (entries.Count == 0)
            entries = new Queue<KeyValue>(await index.ReadAsync());
        IsDone = entries.Count == 0;

        List<KeyValue> candidates = [];
        KeyValue? last = null;
        while (candidates.Count < maxRecords && entries.TryDequeue(out KeyValue? entry))
        {
            last = entry;
            if (MayHaveKey(entry))
                candidates.Add(entry);
        }

        if (last is not null)
            Position = PositionOf(last);
        JobVersion[] versions = await queue.ReadJobsAsync([.. candidates.Select(QueueKeys.IdOf)]);
        List<(KeyValue, StoredJob)> found = [];
        foreach ((KeyValue entry, JobVersion version) in candidates.Zip(versions))
        {
            // The job may have changed since its entry was read.
            if (version.Job?.Stage == stage && (key is null || version.Job.Key == key))
                found.Add((entry, version.Job));
        }

        return found;
    }

    /// <summary>The entries of ready jobs contain their keys, which saves reading the records of a backlog.</summary>
    private bool MayHaveKey(KeyValue entry) =>
        key is null || stage != JobStage.Ready || QueueKeys.KeyOrIdOf(entry) == key;
}
