using System.Buffers.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>A part of a list of jobs.</summary>
/// <param name="Jobs">The jobs. There may be fewer than were requested, or none, before the end of the list.</param>
/// <param name="Next">An opaque, URL-safe cursor for the next page; null at the end.</param>
internal sealed record JobPage(IReadOnlyList<QueuedJob> Jobs, string? Next)
{
    /// <summary>The steps of a <see cref="JobScan"/> that have read jobs for it, which measure its cost.</summary>
    public int Steps { get; init; }
}

/// <summary>Lists the jobs of a queue in pages, for the command and the dashboard. Thread-safe.</summary>
/// <remarks>
/// Each call does bounded work. A job that changes meanwhile may be missed or repeated. The methods throw
/// <see cref="ArgumentException"/> for an invalid name, state, key, cursor or count.
/// </remarks>
internal sealed class JobSearch(PaxtorNode node, string queue)
{
    /// <summary>The most jobs in a page.</summary>
    public const int MaxCount = 500;

    /// <summary>The most steps of a <see cref="JobScan"/> in a call.</summary>
    private const int MaxSteps = 50;

    /// <summary>The most jobs of a stage among which a call looks for recurring jobs that are not indexed.</summary>
    private const int MaxUnindexed = 500;

    private static readonly JobStage[] AllStages =
    [
        JobStage.Failed,
        JobStage.Running,
        JobStage.Ready,
        JobStage.Blocked,
        JobStage.Scheduled,
        JobStage.Completed,
    ];

    public string Queue => queue;

    /// <summary>For the command's JSON, whose released order must stay.</summary>
    public bool ListsEarliestFirst { get; init; }

    /// <summary>Lists failed and completed jobs newest first, and others earliest first.</summary>
    /// <param name="state">Null for all: failed, running, ready, blocked, scheduled, and then completed jobs.</param>
    /// <param name="key">The jobs' <see cref="QueuedJob.Key"/>; null for all jobs.</param>
    /// <param name="after">The <see cref="JobPage.Next"/> of the same search; null for the first page.</param>
    /// <param name="count">The most jobs to return, up to <see cref="MaxCount"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<JobPage> FindAsync(
        QueuedJobState? state,
        string? key,
        string? after,
        int count,
        CancellationToken cancellationToken
    )
    {
        CheckCount(count);
        if (key is not null)
            NewJob.CheckText(key, "key", nameof(key));
        JobStage[] stages = state is null ? AllStages : [QueuedJob.StageOf(state.Value)];
        JobCursor from = after is null ? new JobCursor(stages[0], []) : JobCursor.Parse(after);
        if (!stages.Contains(from.Stage))
            throw JobCursor.Invalid(nameof(after));
        return NodeQueues.Of(node).ReadAsync(queue, s => ScanAsync(s, stages, from, key, count), cancellationToken);
    }

    /// <summary>Lists the recurring jobs in all states, by id, in pages like <see cref="FindAsync"/>.</summary>
    public Task<JobPage> ListRecurringAsync(string? after, int count, CancellationToken cancellationToken)
    {
        CheckCount(count);
        byte[] afterId = after is null ? [] : JobCursor.Decode(after);
        return NodeQueues.Of(node).ReadAsync(queue, s => ReadRecurringAsync(s, afterId, count), cancellationToken);
    }

    private static void CheckCount(int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, MaxCount);
    }

    private bool IsNewestFirst(JobStage stage) => !ListsEarliestFirst && stage is JobStage.Failed or JobStage.Completed;

    [OnLoop]
    private async ValueTask<JobPage> ScanAsync(
        QueueStore store,
        JobStage[] stages,
        JobCursor from,
        string? key,
        int count
    )
    {
        List<QueuedJob> jobs = [];
        JobCursor lastFound = from;
        int steps = 0;
        foreach (JobStage stage in stages.SkipWhile(stage => stage != from.Stage))
        {
            JobCursor start = stage == from.Stage ? from : new JobCursor(stage, []);
            JobScan scan = new(store, start, key, isBackwards: IsNewestFirst(stage));
            while (!scan.IsDone)
            {
                if (steps == MaxSteps)
                    return new JobPage(jobs, scan.Position.ToText());

                // One job more than fits the page shows whether there is a next one.
                int records = key is null ? Math.Min(count + 1 - jobs.Count, JobScan.StepSize) : JobScan.StepSize;
                foreach ((KeyValue entry, StoredJob job) in await scan.StepAsync(records))
                {
                    if (jobs.Count == count)
                        return new JobPage(jobs, lastFound.ToText());
                    jobs.Add(QueuedJob.Of(job));
                    lastFound = scan.PositionOf(entry);
                }

                steps += scan.IsDone ? 0 : 1;
            }
        }

        return new JobPage(jobs, null) { Steps = steps };
    }

    [OnLoop]
    private static async ValueTask<JobPage> ReadRecurringAsync(QueueStore store, byte[] afterId, int count)
    {
        StoreKey index = store.Keys.Recurring;
        KeyRange range = KeyRange.Between(index.Append(afterId).Append([0]), KeyRange.Prefix(index).End);
        // A job that a node of 8f85121c has created lacks its entry until a worker's IndexRepair has added it.
        TransactionResult read = await store.ReadAsync(
            QueueStore.First(range, count + 1),
            QueueStore.First(KeyRange.Prefix(store.Keys.Index(JobStage.Scheduled)), MaxUnindexed),
            QueueStore.First(KeyRange.Prefix(store.Keys.Index(JobStage.Running)), MaxUnindexed)
        );
        KeyValue[] indexed = read.Results[0].Items;
        bool hasMore = indexed.Length > count;
        if (hasMore)
            range = KeyRange.Between(range.Start, indexed[^1].Key);
        IEnumerable<string> ids = read
            .Results.SelectMany(static result => result.Items)
            .Select(QueueKeys.IdOf)
            .Distinct()
            .Where(id => range.Contains(index.Append(id).Span))
            .OrderBy(id => index.Append(id));

        List<QueuedJob> jobs = [];
        foreach (string[] some in ids.Chunk(JobScan.StepSize))
        {
            foreach (JobVersion version in await store.ReadJobsAsync(some))
            {
                if (version.Job?.Recurrence is null)
                    continue;
                if (jobs.Count == count)
                    return new JobPage(jobs, After(jobs[^1].Id));
                jobs.Add(QueuedJob.Of(version.Job));
            }
        }

        if (!hasMore)
            return new JobPage(jobs, null);
        // The last job may be one without an entry, which lies beyond the last entry of the page.
        string lastIndexed = QueueKeys.IdOf(indexed[^2]);
        return new JobPage(jobs, After(jobs.Select(static j => j.Id).Append(lastIndexed).MaxBy(StoreKey.FromText)!));

        static string After(string id) => Base64Url.EncodeToString(StoreKey.FromText(id).Span);
    }
}
