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
        return NodeQueues
            .Of(node)
            .ReadAsync(queue, s => ReadRecurringAsync(s, afterId, count, cancellationToken), cancellationToken);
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
    private async ValueTask<JobPage> ReadRecurringAsync(
        QueueStore store,
        byte[] afterId,
        int count,
        CancellationToken cancellationToken
    )
    {
        await NodeQueues.Of(node).MigrateAsync(store, cancellationToken);
        StoreKey index = store.Keys.Recurring;
        KeyRange range = KeyRange.Between(index.Append(afterId).Append([0]), KeyRange.Prefix(index).End);
        // One entry more than fits the page shows whether there is a next one.
        KeyValue[] entries = (await store.ReadAsync(QueueStore.First(range, count + 1))).Results[0].Items;
        string[] ids = [.. entries.Take(count).Select(QueueKeys.IdOf)];

        List<QueuedJob> jobs = [];
        foreach (string[] some in ids.Chunk(JobScan.StepSize))
        {
            foreach (JobVersion version in await store.ReadJobsAsync(some))
            {
                // The job may have changed since its entry was read.
                if (version.Job?.Recurrence is not null)
                    jobs.Add(QueuedJob.Of(version.Job));
            }
        }

        return new JobPage(
            jobs,
            entries.Length > count ? Base64Url.EncodeToString(StoreKey.FromText(ids[^1]).Span) : null
        );
    }
}
