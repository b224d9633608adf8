using Paxtor.Foundation.Text;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Store;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>See <see cref="JobQueueInfo"/>.</summary>
internal sealed record QueueRow(
    string Name,
    bool IsPaused,
    int Nodes,
    long Ready,
    long Blocked,
    long Scheduled,
    long Running,
    long Failed,
    long OldestAgeSeconds,
    long Failing,
    bool IsFull,
    bool LacksWorkers
)
{
    public static QueueRow Of(JobQueueInfo queue) =>
        new(
            queue.Name,
            queue.IsPaused,
            queue.Nodes,
            queue.Ready,
            queue.Blocked,
            queue.Scheduled,
            queue.Running,
            queue.Failed,
            (long)queue.OldestAge.TotalSeconds,
            queue.Failing,
            queue.IsFull,
            queue.LacksWorkers
        );

    /// <summary>Returns the given name or, if it is empty, those of all queues in ordinal order.</summary>
    public static async Task<string[]> NamesAsync(PaxtorNode node, string queue, CancellationToken cancellationToken)
    {
        if (queue.Length > 0)
            return [queue];
        return [.. await new QueueAdmin(NodeQueues.Of(node)).ListNamesAsync(cancellationToken).ConfigureAwait(false)];
    }
}

/// <summary>A <see cref="QueuedJob"/> without its arguments, which not every viewer may read.</summary>
/// <remarks>Links and actions need the exact <c>Id</c>, so the page shows the escaped <c>Label</c>.</remarks>
internal sealed record QueuedJobRow(
    string Queue,
    string Id,
    string Label,
    QueuedJobState State,
    bool IsStopping,
    string? Key,
    string? Schedule,
    DateTimeOffset EnqueuedAt,
    DateTimeOffset? Since,
    DateTimeOffset? NextAttemptAt,
    int Attempts,
    string? Node,
    string? Error,
    bool IsFailing,
    LastRunRow? LastRun
)
{
    public const int MaxListed = 50;

    /// <summary>Reads the earliest jobs in a state, or the failing ones. The default is the failed ones.</summary>
    /// <exception cref="ArgumentException">The name or the state is invalid.</exception>
    public static async Task<QueuedJobRow[]> ListAsync(
        PaxtorNode node,
        string queue,
        string? state,
        CancellationToken cancellationToken
    )
    {
        IJobQueues queues = node.GetJobQueues();
        IAsyncEnumerable<QueuedJob> jobs = string.Equals(state, "failing", StringComparison.OrdinalIgnoreCase)
            ? queues.ListFailingJobsAsync(queue, cancellationToken)
            : queues.ListJobsAsync(queue, ParseState(state), cancellationToken);
        return await jobs.Take(MaxListed)
            .Select(job => Of(queue, job))
            .ToArrayAsync(cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Reads the job with the path <c>QUEUE/ID</c>. Null if there is none.</summary>
    public static async Task<QueuedJobRow?> ReadAsync(PaxtorNode node, string path, CancellationToken cancellationToken)
    {
        QueuedJob? job = await FindAsync(node, path, cancellationToken).ConfigureAwait(false);
        return job is null ? null : Of(path.Split('/')[0], job);
    }

    /// <summary>Reads its arguments and request context. Null if it has completed, or there is none.</summary>
    public static async Task<JobArguments?> ReadArgumentsAsync(
        PaxtorNode node,
        string path,
        CancellationToken cancellationToken
    )
    {
        QueuedJob? job = await FindAsync(node, path, cancellationToken).ConfigureAwait(false);
        return job is null || job.State == QueuedJobState.Completed ? null : JobArguments.Of(job);
    }

    public static QueuedJobState ParseState(string? state)
    {
        if (state is null)
            return QueuedJobState.Failed;
        if (Enum.TryParse(state, ignoreCase: true, out QueuedJobState parsed))
            return parsed;
        throw new ArgumentException(
            $"The state must be one of {string.Join(", ", Enum.GetNames<QueuedJobState>())}, Failing."
        );
    }

    public static QueuedJobRow Of(string queue, QueuedJob job) =>
        new(
            queue,
            job.Id,
            VisibleText.Line(job.Id),
            job.State,
            job.IsStopping,
            job.Key is null ? null : VisibleText.Line(job.Key),
            job.Schedule?.ToString(),
            job.EnqueuedAt,
            job.Since,
            job.NextAttemptAt,
            job.Attempts,
            job.Node,
            job.Error is null ? null : VisibleText.Lines(job.Error),
            job.IsFailing,
            job.LastRun is null ? null : LastRunRow.Of(job.LastRun)
        );

    private static Task<QueuedJob?> FindAsync(PaxtorNode node, string path, CancellationToken cancellationToken)
    {
        // Only the id can contain a slash.
        string[] parts = path.Split('/', 2);
        return parts.Length == 2
            ? node.GetJobQueues().GetJobAsync(parts[0], parts[1], cancellationToken)
            : Task.FromResult<QueuedJob?>(null);
    }
}

/// <summary>See <see cref="LastRun"/>.</summary>
internal sealed record LastRunRow(RunResult Result, DateTimeOffset Ended, long Milliseconds)
{
    public static LastRunRow Of(LastRun run) => new(run.Result, StoredTime.Read(run.Ended), run.Milliseconds);
}

/// <summary>The application's data in a job: its arguments, as a <see cref="StateText"/>, and its context.</summary>
internal sealed record JobArguments(
    string Format,
    string Text,
    int Bytes,
    int ShownBytes,
    int Version,
    ContextRow[] Context
)
{
    public static JobArguments Of(QueuedJob job)
    {
        StateText text = StateText.Of(job.Arguments.Span, 0);
        return new JobArguments(text.Format, text.Text, text.Bytes, text.ShownBytes, text.Version, ContextOf(job));
    }

    private static ContextRow[] ContextOf(QueuedJob job)
    {
        try
        {
            return
            [
                .. job.Context.Select(static e => new ContextRow(VisibleText.Line(e.Key), VisibleText.Line(e.Value))),
            ];
        }
        catch (WireFormatException e)
        {
            throw new InvalidOperationException("The job's request context is malformed. Delete the job.", e);
        }
    }
}

/// <summary>An entry of a <see cref="PaxtorRequestContext"/>.</summary>
internal sealed record ContextRow(string Key, string Value);
