using Paxtor.Foundation.Text;
using Paxtor.JobQueues;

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
    bool IsFailing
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
        return await jobs.Take(MaxListed).Select(Of).ToArrayAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the job with the path <c>QUEUE/ID</c>. Null if there is none.</summary>
    public static async Task<QueuedJobRow?> ReadAsync(PaxtorNode node, string path, CancellationToken cancellationToken)
    {
        QueuedJob? job = await FindAsync(node, path, cancellationToken).ConfigureAwait(false);
        return job is null ? null : Of(job);
    }

    /// <summary>Reads its arguments. Null if it has completed, or there is none.</summary>
    public static async Task<StateText?> ReadArgumentsAsync(
        PaxtorNode node,
        string path,
        CancellationToken cancellationToken
    )
    {
        QueuedJob? job = await FindAsync(node, path, cancellationToken).ConfigureAwait(false);
        return job is null || job.State == QueuedJobState.Completed ? null : StateText.Of(job.Arguments.Span, 0);
    }

    private static QueuedJobState ParseState(string? state)
    {
        if (state is null)
            return QueuedJobState.Failed;
        if (Enum.TryParse(state, ignoreCase: true, out QueuedJobState parsed))
            return parsed;
        throw new ArgumentException(
            $"The state must be one of {string.Join(", ", Enum.GetNames<QueuedJobState>())}, Failing."
        );
    }

    private static Task<QueuedJob?> FindAsync(PaxtorNode node, string path, CancellationToken cancellationToken)
    {
        // Only the id can contain a slash.
        string[] parts = path.Split('/', 2);
        return parts.Length == 2
            ? node.GetJobQueues().GetJobAsync(parts[0], parts[1], cancellationToken)
            : Task.FromResult<QueuedJob?>(null);
    }

    private static QueuedJobRow Of(QueuedJob job) =>
        new(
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
            job.IsFailing
        );
}
